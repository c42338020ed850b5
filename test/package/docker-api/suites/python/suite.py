"""A user's tests with Testcontainers for Python. `kafkette containers` runs them."""

import os
import unittest

from confluent_kafka import Consumer, Producer
from docker.errors import APIError
from testcontainers.community.kafka import KafkaContainer, RedpandaContainer
from testcontainers.core.container import DockerContainer

TIMEOUT_SECONDS = 60


def setUpModule() -> None:
    # Without the variable, the library would use this machine's engine.
    assert os.environ.get("DOCKER_HOST"), "DOCKER_HOST is not set"


class Suite(unittest.TestCase):
    def test_zookeeper_mode(self) -> None:
        with KafkaContainer("confluentinc/cp-kafka:7.6.0") as kafka:
            self.check_broker(
                kafka, "kafka-topics --bootstrap-server localhost:9092 --create --topic orders"
            )

    def test_kraft(self) -> None:
        with KafkaContainer("confluentinc/cp-kafka:7.6.0").with_kraft() as kafka:
            self.check_broker(
                kafka, "kafka-topics --bootstrap-server localhost:9092 --create --topic orders"
            )

    def test_redpanda(self) -> None:
        with RedpandaContainer("redpandadata/redpanda:v24.2.1") as redpanda:
            self.check_broker(redpanda, "rpk topic create orders -X brokers=localhost:29092")

    def test_other_image(self) -> None:
        """Passes without its container, like a suite that skips its tests if Docker fails."""
        with self.assertRaises(APIError):
            DockerContainer("postgres:17").start()

    def check_broker(self, container: KafkaContainer | RedpandaContainer, create: str) -> None:
        created = container.exec(create)
        self.assertEqual(created.exit_code, 0, created.output)
        self.assertIn(b"orders", created.output)

        servers = {"bootstrap.servers": container.get_bootstrap_server()}
        producer = Producer(servers)
        producer.produce("orders", b"first")
        self.assertEqual(producer.flush(TIMEOUT_SECONDS), 0)

        consumer = Consumer({**servers, "group.id": "readers", "auto.offset.reset": "earliest"})
        consumer.subscribe(["orders"])
        message = consumer.poll(TIMEOUT_SECONDS)
        consumer.close()
        self.assertEqual(message and message.value(), b"first")
