"""A replacement for `testcontainers.kafka.KafkaContainer`, so that only the import changes."""

import re
from typing import Any, Self

from ._container import Container, ExecResult, warn_of_ignored

__all__ = ["ExecResult", "KafkaContainer"]


class KafkaContainer(Container):
    """One broker, with the variables, listeners and start script of Testcontainers' class.

    The image is not pulled, but its tag selects the Kafka release. Without an image, the broker
    runs as the default release.
    """

    TC_START_SCRIPT = "/tc-start.sh"

    def __init__(
        self,
        image: str = "confluentinc/cp-kafka",
        port: int = 9093,
        wait_strategy_check_string: str = r".*\[KafkaServer id=\d+\] started.*",
        listener_name: str = "PLAINTEXT",
        security_protocol: str = "PLAINTEXT",
        **kwargs: Any,
    ) -> None:
        super().__init__(image, **kwargs)
        self.port = port
        self.listener_name = listener_name
        self.security_protocol = security_protocol
        self._broker_port = 9093 if port == 9092 else 9092
        self.listeners = f"{listener_name}://0.0.0.0:{port},BROKER://0.0.0.0:{self._broker_port}"
        self.security_protocol_map = f"BROKER:PLAINTEXT,{listener_name}:{security_protocol}"
        self.kraft_enabled = False
        self.cluster_id = "MkU3OEVBNTcwNTJENDM2Qk"
        self.boot_command = ""
        # Only subclasses read this, because `start` knows when the broker is ready.
        self.wait_for = re.compile(wait_strategy_check_string)

        self.with_exposed_ports(port).with_envs(
            KAFKA_BROKER_ID=1,
            KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0,
            KAFKA_INTER_BROKER_LISTENER_NAME="BROKER",
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=self.security_protocol_map,
            KAFKA_LISTENERS=self.listeners,
            KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=10_000_000,
            KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1,
            KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1,
            # The real class leaves these at 3 and 2, with which one broker has no transactions.
            KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1,
            KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1,
        )
        self._default_env = dict(self.env)

    def with_kraft(self) -> Self:
        """Without this call, a release before Kafka 4 responds to clients as in ZooKeeper mode."""
        self.kraft_enabled = True
        return self

    def with_protocol(self, release: str) -> Self:
        """Runs as this Kafka release, whatever the image's tag. Only Kafkette has this method."""
        return self.with_env("KAFKA_KAFKETTE_PROTOCOL_VERSION", release)

    def with_cluster_id(self, cluster_id: str) -> Self:
        self.cluster_id = cluster_id
        return self.with_env("CLUSTER_ID", cluster_id)

    def get_bootstrap_server(self) -> str:
        return f"{self.get_container_host_ip()}:{self.get_exposed_port(self.port)}"

    def start(self, timeout: float = 30) -> Self:
        """Returns when the broker is ready. Raises `KafketteError` ENGINE_START otherwise."""
        self.configure()
        self._create()
        self.tc_start()
        self._run(_broker_image(self.image), ["sh", self.TC_START_SCRIPT], timeout)
        return self

    def configure(self) -> None:
        """In KRaft mode, `listeners` and `security_protocol_map` replace their variables."""
        if not self.kraft_enabled:
            self.boot_command = "export KAFKA_ZOOKEEPER_CONNECT=localhost:2181"
            return

        node_id = self.env["KAFKA_BROKER_ID"]
        self.wait_for = re.compile(".*Kafka Server started.*")
        self.env.setdefault("CLUSTER_ID", self.cluster_id)
        self.with_envs(
            KAFKA_CONTROLLER_LISTENER_NAMES="CONTROLLER",
            KAFKA_CONTROLLER_QUORUM_VOTERS=f"{node_id}@localhost:9094",
            KAFKA_NODE_ID=node_id,
            KAFKA_PROCESS_ROLES="broker,controller",
        )
        for key, value, controller in [
            ("KAFKA_LISTENERS", self.listeners, "://0.0.0.0:9094"),
            ("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", self.security_protocol_map, ":PLAINTEXT"),
        ]:
            given, self.env[key] = self.env[key], f"{value},CONTROLLER{controller}"
            if given not in (self._default_env[key], value, self.env[key]):
                warn_of_ignored(f"{key}; with_kraft uses listeners and security_protocol_map")

    def tc_start(self) -> None:
        """Writes the start script. A subclass can write its own, to advertise other listeners."""
        if "KAFKA_ADVERTISED_LISTENERS" in self.env:
            warn_of_ignored("KAFKA_ADVERTISED_LISTENERS; override tc_start to set it")

        client = f"{self.listener_name}://{self.get_bootstrap_server()}"
        broker = f"BROKER://$(hostname -i):{self._broker_port}"
        lines = [
            self.boot_command,
            f"export KAFKA_ADVERTISED_LISTENERS={client},{broker}",
            "/etc/confluent/docker/run",
        ]
        self.create_file("\n".join(lines).encode(), self.TC_START_SCRIPT)

    def create_file(self, content: bytes, path: str) -> None:
        if self._running is None:
            self.with_copy_into_container(content, path)
        else:
            self.copy_into_container(content, path)

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, kind: type[BaseException] | None, *rest: object) -> None:
        self.cluster.__exit__(kind, *rest)


def _broker_image(image: str) -> str:
    """The class uses the variables and launcher of cp-kafka, whatever its image is called."""
    name, _, tag = image.rpartition("/")[2].partition(":")
    if name == "confluent-local":
        return image.replace(name, "cp-kafka")
    return image if re.search("kafka|cp-server", name) else f"kafka:{tag or 'latest'}"
