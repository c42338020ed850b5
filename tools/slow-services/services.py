"""The Python services. The arguments are a service's name, and "slow" or "fixed"."""

import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from confluent_kafka import Consumer, Producer
from kafka import KafkaConsumer, KafkaProducer

SERVERS = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
IS_FIXED = sys.argv[2] == "fixed"
GROUP = {"bootstrap.servers": SERVERS, "group.id": "billing", "auto.offset.reset": "earliest"}


def flush() -> None:
    """Flushes the producer after each record."""
    consumer = Consumer(GROUP)
    producer = Producer({"bootstrap.servers": SERVERS})
    consumer.subscribe(["orders"])

    while True:
        order = consumer.poll(1)
        if order is None or order.error():
            continue

        producer.produce("invoices", order.value(), order.key())
        if IS_FIXED:
            producer.poll(0)
        else:
            producer.flush()


def transactor() -> None:
    """Commits a transaction for each record."""
    consumer = Consumer({**GROUP, "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": SERVERS, "transactional.id": "billing"})
    producer.init_transactions()
    consumer.subscribe(["orders"])

    while True:
        orders = [it for it in consumer.consume(5000 if IS_FIXED else 1, 0.02) if not it.error()]
        if not orders:
            continue

        producer.begin_transaction()
        for order in orders:
            producer.produce("invoices", order.value(), order.key())

        offsets = consumer.position(consumer.assignment())
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()


def short_lived() -> None:
    """Creates a consumer for each poll."""
    producer = KafkaProducer(bootstrap_servers=SERVERS)

    def join() -> KafkaConsumer:
        return KafkaConsumer(
            "orders", bootstrap_servers=SERVERS, group_id="billing", auto_offset_reset="earliest"
        )

    consumer = join()
    while True:
        partitions = consumer.poll(timeout_ms=5000)
        for orders in partitions.values():
            for order in orders:
                producer.send("invoices", order.value, order.key)
        producer.flush()

        if not IS_FIXED:
            consumer.close()
            consumer = join()


async def work_queue() -> None:
    """Each task takes 20 ms. The fix is in the number of partitions."""
    consumer = AIOKafkaConsumer(
        "orders", bootstrap_servers=SERVERS, group_id="billing", auto_offset_reset="earliest"
    )

    async with consumer, AIOKafkaProducer(bootstrap_servers=SERVERS) as producer:
        async for order in consumer:
            await asyncio.sleep(0.02)
            await producer.send("invoices", order.value, order.key)


SERVICES = {
    "flush": flush,
    "transactor": transactor,
    "short-lived": short_lived,
    "work-queue": lambda: asyncio.run(work_queue()),
}
SERVICES[sys.argv[1]]()
