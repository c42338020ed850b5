"""What only Kafkette's KafkaContainer does. Other tests compare it with the real class."""

from pathlib import Path

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient

from kafkette import KafketteError, KafketteWarning
from kafkette.testcontainers import KafkaContainer


def test_replaces_a_container() -> None:
    with KafkaContainer().with_kraft().with_env("KAFKA_NUM_PARTITIONS", 4) as container:
        address = f"{container.get_container_host_ip()}:{container.get_exposed_port(9093)}"
        assert address == container.get_bootstrap_server()
        topic = container.cluster.topic()
        metadata = AdminClient({"bootstrap.servers": address}).list_topics(timeout=30)
        assert len(metadata.topics[topic].partitions) == 4


@pytest.mark.parametrize(
    "image", ["shop/queue:1", "confluentinc/confluent-local:7.5.0", "redpandadata/redpanda:v24.2.4"]
)
def test_runs_a_broker_for_any_image(image: str) -> None:
    with KafkaContainer(image) as container:
        admin = AdminClient({"bootstrap.servers": container.get_bootstrap_server()})
        assert len(admin.list_topics(timeout=30).brokers) == 1


def test_binds_a_port_and_runs_commands_in_a_container() -> None:
    with KafkaContainer() as first:
        port = first.get_exposed_port(9093)
    create = "kafka-topics --zookeeper localhost:2181 --create --topic $TOPIC --partitions 2"
    container = KafkaContainer("confluentinc/cp-kafka:6.2.0").with_env("TOPIC", "orders")

    with container.with_name("shop").with_bind_ports(9093, port):
        assert container.get_bootstrap_server().endswith(f":{port}")
        assert b"Kafka Server started" in container.get_logs()[0]
        assert container.exec(["sh", "-c", f"{create} --replication-factor 1"]).exit_code == 0
        listing = container.exec("kafka-topics --bootstrap-server localhost:9092 --list")
        assert listing == (0, b"orders\n")
        with pytest.raises(KafketteError, match="cannot run java"):
            container.exec("java -version")
    with pytest.raises(AttributeError, match="kafkette containers"):
        container.get_wrapped_container()


@pytest.mark.parametrize(("protocol", "release"), [(None, "3.5"), ("2.8", "2.8")])
def test_selects_the_release_of_a_container(
    protocol: str | None, release: str, capsys: pytest.CaptureFixture[str]
) -> None:
    container = KafkaContainer("confluentinc/cp-kafka:7.5.0")
    container.with_env("KAFKA_LOG_SEGMENT_BYTES", 4096)
    with container if protocol is None else container.with_protocol(protocol):
        report = container.cluster.upgrade_check()

    assert report["release"] == release
    assert "log.segment.bytes" in report["findings"][0]["subject"]
    assert release in capsys.readouterr().err


def test_has_transactions_faults_and_a_reset() -> None:
    with KafkaContainer(port=9092).with_kraft().with_env("KAFKA_BROKER_ID", 2) as container:
        kafka = container.cluster
        Producer({**kafka.client_config(), "transactional.id": "shop"}).init_transactions(60)
        kafka.topic("orders", records=["first"])
        kafka.broker(2).restart()
        assert [record.value for record in kafka.read("orders")] == [b"first"]

        kafka.reset()
        assert kafka.read(kafka.topic("orders")) == []


@pytest.mark.parametrize(
    ("container", "message"),
    [
        (KafkaContainer(mem_limit="1g", hostname="kafka"), "ignores mem_limit$"),
        (KafkaContainer().with_network(object()), "other containers cannot reach"),
        (KafkaContainer().with_env("KAFKA_ADVERTISED_LISTENERS", "A://a:1"), "override tc_start"),
        (KafkaContainer().with_kraft().with_env("KAFKA_LISTENERS", "A://:1"), "with_kraft uses"),
    ],
)
def test_warns_of_a_setting_without_effect(container: KafkaContainer, message: str) -> None:
    with pytest.raises(KafketteWarning, match=message):
        container.start()


def test_rejects_bad_input_and_leaves_no_files(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    container = KafkaContainer().with_env("KAFKA_AUTHORIZER_CLASS_NAME", "my.Own")

    with pytest.raises(KafketteError, match="STOPPED"):
        container.get_bootstrap_server()
    with pytest.raises(KafketteError, match="Expected a TCP port"):
        container.with_exposed_ports("53/udp")
    with pytest.raises(KafketteError, match="a Path that exists"):
        container.with_copy_into_container(tmp_path / "absent", "/absent")
    with pytest.raises(KafketteError, match=r"ENGINE_START: .*my\.Own"):
        container.start()
    assert list(tmp_path.iterdir()) == []
