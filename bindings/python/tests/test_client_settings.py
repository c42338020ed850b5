"""The settings of aiokafka and kafka-python, with the real clients."""

import asyncio
import gc
from contextlib import closing
from typing import Any, Literal

import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer  # type: ignore[import-untyped]
from kafka import KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

from kafkette import Cluster, KafketteError

MECHANISMS = ["PLAIN", "SCRAM-SHA-512", "OAUTHBEARER"]
SECURED = pytest.mark.kafkette(
    security={"tls": True, "users": {"shop": "se cret"}, "mechanisms": MECHANISMS}
)
MUTUAL = pytest.mark.kafkette(security={"tls": "mutual"})


async def echo_with_aiokafka(topic: str, writer: dict[str, Any], reader: dict[str, Any]) -> Any:
    async with AIOKafkaProducer(**writer) as producer:
        await producer.send_and_wait(topic, b"a lamp")
    async with AIOKafkaConsumer(topic, **reader) as consumer:
        return await asyncio.wait_for(consumer.getone(), 60)


def echo_with_kafka_python(topic: str, writer: dict[str, Any], reader: dict[str, Any]) -> Any:
    with closing(KafkaProducer(**writer)) as producer:
        producer.send(topic, b"a lamp").get(60)
    with closing(KafkaConsumer(topic, consumer_timeout_ms=60_000, **reader)) as consumer:
        return next(consumer)


@pytest.mark.filterwarnings("ignore:unclosed:ResourceWarning")
@pytest.mark.parametrize("client", ["aiokafka", "kafka-python"])
@pytest.mark.parametrize(
    "mechanism",
    [
        pytest.param(None, id="plaintext"),
        pytest.param(None, id="mutual", marks=MUTUAL),
        *(pytest.param(name, marks=SECURED) for name in MECHANISMS),
    ],
)
def test_produces_and_consumes(
    kafka: Cluster, client: Literal["aiokafka", "kafka-python"], mechanism: str | None
) -> None:
    topic = kafka.topic()
    writer = kafka.client_config(client, mechanism=mechanism)
    reader = kafka.client_config(client, mechanism=mechanism, consumer=True)
    reader |= {"group_id": "shop", "auto_offset_reset": "earliest"}

    if client == "aiokafka":
        record = asyncio.run(echo_with_aiokafka(topic, writer, reader))
    else:
        record = echo_with_kafka_python(topic, writer, reader)
        # kafka-python can leave a socket open, whose warning would fail a later test.
        gc.collect()
    assert record.value == b"a lamp"


def test_rejects_the_consumer_protocol(kafka: Cluster) -> None:
    with pytest.raises(KafketteError, match='must be "classic"'):
        kafka.client_config("aiokafka", consumer=True, group_protocol="consumer")
