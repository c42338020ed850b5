"""python relay.py librdkafka|aiokafka|kafka-python: an at-least-once relay from orders to invoices."""

import asyncio
import inspect
import os
import ssl
import sys

env = os.environ
RACK = env.get("KAFKA_CLIENT_RACK", "")
GROUP = dict(group_id="relay", auto_offset_reset="earliest", enable_auto_commit=False)


def python_options(consumer=None):
    options = dict(bootstrap_servers=env["KAFKA_BOOTSTRAP_SERVERS"].split(","))
    if "KAFKA_SASL_USERNAME" in env:
        options.update(
            security_protocol="SASL_SSL",
            ssl_context=ssl.create_default_context(cafile=env["KAFKA_SSL_CA_LOCATION"]),
            sasl_mechanism=env["KAFKA_SASL_MECHANISM"],
            sasl_plain_username=env["KAFKA_SASL_USERNAME"],
            sasl_plain_password=env["KAFKA_SASL_PASSWORD"],
        )
    if consumer is not None:
        known = getattr(consumer, "DEFAULT_CONFIG", None) or inspect.signature(consumer).parameters
        options.update(GROUP, **({"client_rack": RACK} if RACK and "client_rack" in known else {}))
    return options


def librdkafka():
    from confluent_kafka import Consumer, KafkaException, Producer

    options = {"bootstrap.servers": env["KAFKA_BOOTSTRAP_SERVERS"]}
    if "KAFKA_SASL_USERNAME" in env:
        options |= {
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": env["KAFKA_SSL_CA_LOCATION"],
            "sasl.mechanism": env["KAFKA_SASL_MECHANISM"],
            "sasl.username": env["KAFKA_SASL_USERNAME"],
            "sasl.password": env["KAFKA_SASL_PASSWORD"],
        }
    group = {name.replace("_", "."): value for name, value in GROUP.items()}
    producer = Producer(options | {"enable.idempotence": True})
    consumer = Consumer(options | group | {"client.rack": RACK})
    consumer.subscribe(["orders"])

    errors = []
    while True:
        polled = consumer.consume(500, 0.1)
        records = [record for record in polled if not record.error()]
        for record in records:
            producer.produce(
                "invoices", record.value(), record.key(), on_delivery=lambda e, _: e and errors.append(e)
            )
        producer.flush()
        if errors:
            sys.exit(str(errors[0]))

        try:
            records and consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(error, flush=True)


def kafka_python():
    from kafka import KafkaConsumer, KafkaProducer

    producer = KafkaProducer(acks="all", **python_options())
    consumer = KafkaConsumer("orders", **python_options(KafkaConsumer))

    while True:
        records = [record for batch in consumer.poll(100).values() for record in batch]
        for sent in [producer.send("invoices", record.value, record.key) for record in records]:
            sent.get()
        if records:
            consumer.commit()


async def aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
    from aiokafka.errors import KafkaError

    async def write(records):
        try:
            await asyncio.gather(*[await producer.send("invoices", r.value, r.key) for r in records])
            return True
        except KafkaError as error:
            print(repr(error), flush=True)
            return False

    async with (
        AIOKafkaProducer(acks="all", **python_options()) as producer,
        AIOKafkaConsumer("orders", **python_options(AIOKafkaConsumer)) as consumer,
    ):
        while True:
            batches = await consumer.getmany(timeout_ms=100)
            records = [record for batch in batches.values() for record in batch]
            while not await write(records):
                await asyncio.sleep(1)

            try:
                records and await consumer.commit()
            except KafkaError as error:
                print(repr(error), flush=True)


RELAYS = {"librdkafka": librdkafka, "kafka-python": kafka_python, "aiokafka": lambda: asyncio.run(aiokafka())}
RELAYS[sys.argv[1]]()
