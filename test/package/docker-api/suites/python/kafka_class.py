"""A user's tests with the KafkaContainer of the module in CLASS_MODULE."""

import importlib
import os
import tempfile
import unittest
from pathlib import Path

from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient, NewTopic
from testcontainers.core.container import ExecConfig

MODULE = os.environ["CLASS_MODULE"]
# Without the variable, the real class would use this machine's engine.
assert MODULE.startswith("kafkette") or os.environ.get("DOCKER_HOST"), "DOCKER_HOST is not set"
KafkaContainer = importlib.import_module(MODULE).KafkaContainer

IMAGE = "confluentinc/cp-kafka:7.6.0"
SECRETS = Path("secrets").absolute()
TIMEOUT_SECONDS = 60
TLS = {"security.protocol": "SSL", "ssl.ca.location": str(SECRETS / "certificate.pem")}
PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="a$b";'
LOGIN = {"sasl.mechanism": "PLAIN", "sasl.username": "shop", "sasl.password": "a$b"}


class TwoListeners(KafkaContainer):
    """Adds a listener with mutual TLS, whose keys are in variables."""

    def __init__(self) -> None:
        super().__init__(IMAGE, ports=[9095])
        self.listeners += ",SECURE://0.0.0.0:9095"
        self.security_protocol_map += ",SECURE:SSL"
        certificate, key = (
            (SECRETS / name).read_text().strip().replace("\n", "\\n")
            for name in ("certificate.pem", "key.pem")
        )
        self.with_kraft().with_envs(
            KAFKA_SSL_CLIENT_AUTH="required",
            KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN=certificate,
            KAFKA_SSL_KEYSTORE_KEY=key,
            KAFKA_SSL_KEYSTORE_TYPE="PEM",
            KAFKA_SSL_TRUSTSTORE_CERTIFICATES=certificate,
            KAFKA_SSL_TRUSTSTORE_TYPE="PEM",
        )

    def tc_start(self) -> None:
        listeners = [
            f"PLAINTEXT://{self.get_bootstrap_server()}",
            f"SECURE://{self.get_container_host_ip()}:{self.get_exposed_port(9095)}",
            "BROKER://127.0.0.1:9092",
        ]
        script = f"""{self.boot_command}
            export KAFKA_ADVERTISED_LISTENERS={",".join(listeners)}
            cd /etc/confluent/docker
            sed -i /SSL/d configure
            /etc/confluent/docker/configure && /etc/confluent/docker/launch"""
        self.create_file(script.encode(), self.TC_START_SCRIPT)


class Suite(unittest.TestCase):
    def test_sasl_with_a_copied_jaas_file(self) -> None:
        container = KafkaContainer(IMAGE, name="shop-kafka", env={"KAFKA_NUM_PARTITIONS": "3"})
        jaas = f"KafkaServer {{ {PLAIN_MODULE} }};".encode()
        container.with_copy_into_container(jaas, "/etc/kafka/jaas.conf").with_envs(
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP="BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT",
            KAFKA_OPTS="-Djava.security.auth.login.config=/etc/kafka/jaas.conf",
            KAFKA_SASL_ENABLED_MECHANISMS="PLAIN",
        )

        with container:
            address = container.get_bootstrap_server()
            login = {**LOGIN, "security.protocol": "SASL_PLAINTEXT"}
            self.assertEqual(create_topic(address, login), 3)
            self.assert_rejected(address, {**login, "sasl.password": "wrong"}, "_AUTHENTICATION")
            self.assertRegex(container.get_logs()[0].decode(), container.wait_for)
            self.check_commands(container)

    def test_sasl_and_tls_with_a_mounted_key_store(self) -> None:
        container = KafkaContainer(IMAGE, listener_name="OUTER", security_protocol="SASL_SSL")
        container.with_kraft().with_volume_mapping(SECRETS, "/etc/kafka/secrets").with_envs(
            KAFKA_LISTENER_NAME_OUTER_PLAIN_SASL_JAAS_CONFIG=PLAIN_MODULE,
            KAFKA_SASL_ENABLED_MECHANISMS="PLAIN",
            KAFKA_SSL_KEYSTORE_LOCATION="/etc/kafka/secrets/store.p12",
            KAFKA_SSL_KEYSTORE_PASSWORD="secret",
            KAFKA_SSL_KEYSTORE_TYPE="PKCS12",
        )

        with container:
            login = {**TLS, **LOGIN, "security.protocol": "SASL_SSL"}
            self.assertEqual(create_topic(container.get_bootstrap_server(), login), 1)
            self.assertRegex(container.get_logs()[0].decode(), container.wait_for)

    def test_subclass_with_mutual_tls(self) -> None:
        identity = {
            "ssl.certificate.location": str(SECRETS / "certificate.pem"),
            "ssl.key.location": str(SECRETS / "key.pem"),
        }

        with TwoListeners() as container:
            address = f"localhost:{container.get_exposed_port(9095)}"
            self.assertEqual(create_topic(address, {**TLS, **identity}), 1)
            self.assert_rejected(address, TLS, "_SSL|_TRANSPORT")

    def check_commands(self, container: KafkaContainer) -> None:
        listing = container.exec("kafka-topics --bootstrap-server localhost:9092 --list")
        self.assertEqual(listing, (0, b"orders\n"))

        container.copy_into_container(b"one\n", "/tmp/in")
        container.copy_into_container(SECRETS, "/tmp")
        script = "test -f secrets/key.pem && cat in > out && echo $WORD >> out; exit 3"
        config = ExecConfig(["sh", "-c", script], environment={"WORD": "two"}, workdir="/tmp")
        self.assertEqual(container.exec(config), (3, b""))

        with tempfile.TemporaryDirectory() as directory:
            container.copy_from_container("/tmp/out", Path(directory, "out"))
            self.assertEqual(Path(directory, "out").read_text(), "one\ntwo\n")

    def assert_rejected(self, address: str, settings: dict[str, str], pattern: str) -> None:
        def fail(error: object) -> None:
            raise KafkaException(error)

        admin = AdminClient({"bootstrap.servers": address, "error_cb": fail, **settings})
        with self.assertRaisesRegex(KafkaException, pattern):
            admin.poll(TIMEOUT_SECONDS)


def create_topic(address: str, settings: dict[str, str]) -> int:
    """Returns its number of partitions."""
    admin = AdminClient({"bootstrap.servers": address, **settings})
    admin.create_topics([NewTopic("orders")])["orders"].result(TIMEOUT_SECONDS)
    return len(admin.list_topics("orders", TIMEOUT_SECONDS).topics["orders"].partitions)
