"""Tests groups and transactions with librdkafka. Prints one line per step; exits 1 on failure."""

import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

BOOTSTRAP = sys.argv[1]
NAME = f"librdkafka-flows-{os.getpid()}"
PARTITIONS = 4
TIMEOUT_S = 40
admin = AdminClient({"bootstrap.servers": BOOTSTRAP})


def check(seen, wanted):
    if seen != wanted:
        raise RuntimeError(f"expected {wanted}, got {seen}")


def until(what, is_there):
    end = time.monotonic() + TIMEOUT_S
    while not is_there():
        if time.monotonic() > end:
            raise RuntimeError(f"waited in vain for {what}")


def create_topic(suffix, partitions):
    topic = f"{NAME}-{suffix}"
    for future in admin.create_topics([NewTopic(topic, partitions, 1)]).values():
        future.result(TIMEOUT_S)
    return topic


def send(topic, first, end):
    producer = Producer({"bootstrap.servers": BOOTSTRAP})
    for value in range(first, end):
        producer.produce(topic, key=str(value), value=str(value))
    check(producer.flush(TIMEOUT_S), 0)


def consumer(group, protocol, **settings):
    return Consumer(
        {
            "bootstrap.servers": BOOTSTRAP,
            "group.id": group,
            "group.protocol": protocol,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            **settings,
        }
    )


def read(member, seen):
    """Polls and commits, and returns the number of assigned partitions."""
    messages = member.consume(100, 0.1)
    for message in messages:
        if message.error():
            raise RuntimeError(str(message.error()))
        seen.append(message.value().decode())
    if messages:
        member.commit(asynchronous=False)
    return len(member.assignment())


def two_members(protocol):
    """A second member joins and the first leaves. Every record must be read exactly once."""
    topic = create_topic(protocol, PARTITIONS)
    seen = []
    first = consumer(topic, protocol)
    second = consumer(topic, protocol)
    first.subscribe([topic])
    until("all partitions", lambda: read(first, seen) == PARTITIONS)
    second.subscribe([topic])
    until("a half each", lambda: [read(first, seen), read(second, seen)] == [2, 2])
    send(topic, 0, 40)
    until("40 records", lambda: read(first, seen) + read(second, seen) and len(seen) >= 40)
    first.close()
    until("what the other had", lambda: read(second, seen) == PARTITIONS)
    send(topic, 40, 80)
    until("80 records", lambda: read(second, seen) and len(seen) >= 80)
    second.close()
    check(sorted(seen, key=int), [str(value) for value in range(80)])


def transactional():
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "transactional.id": NAME})
    producer.init_transactions(TIMEOUT_S)
    return producer


def transactions():
    """Copies with transactional offsets. Aborted records stay invisible; a zombie is fenced."""
    source = create_topic("from", 1)
    target = create_topic("to", 1)
    send(source, 0, 10)
    reader = consumer(source, "classic")
    reader.subscribe([source])
    records = []
    until("10 records", lambda: records.extend(reader.consume(10, 0.1)) or len(records) == 10)

    def copy(producer):
        producer.begin_transaction()
        for record in records:
            producer.produce(target, record.value())
        offsets = [TopicPartition(source, 0, len(records))]
        producer.send_offsets_to_transaction(offsets, reader.consumer_group_metadata(), TIMEOUT_S)

    zombie = transactional()
    copy(zombie)
    zombie.abort_transaction(TIMEOUT_S)
    check(reader.committed([TopicPartition(source, 0)], TIMEOUT_S)[0].offset < 0, True)
    copy(zombie)
    zombie.commit_transaction(TIMEOUT_S)
    check(reader.committed([TopicPartition(source, 0)], TIMEOUT_S)[0].offset, 10)
    zombie.begin_transaction()
    zombie.produce(target, "late")
    successor = transactional()
    try:
        zombie.commit_transaction(TIMEOUT_S)
        raise RuntimeError("a zombie has committed")
    except KafkaException as error:
        check(error.args[0].fatal(), True)
    successor.begin_transaction()
    successor.produce(target, "last")
    successor.commit_transaction(TIMEOUT_S)
    seen = []
    committed = consumer(target, "consumer", **{"isolation.level": "read_committed"})
    committed.subscribe([target])
    until("what was committed", lambda: read(committed, seen) and "last" in seen)
    committed.close()
    reader.close()
    check(len(seen), 11)


STEPS = {
    "classic": lambda: two_members("classic"),
    "consumer": lambda: two_members("consumer"),
    "transactions": transactions,
}
for name, step in STEPS.items():
    try:
        step()
        print(f"{name} ok", flush=True)
    except Exception as error:
        print(f"{name} failed: {error}", flush=True)
        os._exit(1)
os._exit(0)
