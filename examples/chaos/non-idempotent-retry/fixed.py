"""Writes an invoice for each order, and skips orders that already have one.

Fix: the producer is idempotent, so the broker discards a retry that it has already appended.
"""

import json
import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing"}
producer = Producer({**cluster, "acks": "all", "linger.ms": 0, "enable.idempotence": True})


def read_invoiced_keys():
    reader = Consumer({**cluster, "group.id": "billing-reader", "enable.auto.commit": False,
                       "enable.partition.eof": True, "fetch.wait.max.ms": 10})
    unread = set(reader.list_topics("invoices").topics["invoices"].partitions)
    reader.assign([TopicPartition("invoices", partition, 0) for partition in unread])
    keys = set()
    while unread:
        message = reader.poll()
        if message.error() is None:
            keys.add(message.key())
        elif message.error().code() == KafkaError._PARTITION_EOF:
            unread.discard(message.partition())
    reader.close()
    return keys


def on_delivery(error, _message):
    if error is not None:
        raise KafkaException(error)


invoiced = read_invoiced_keys()
consumer = Consumer({**cluster, "group.id": "billing", "auto.offset.reset": "earliest",
                     "enable.auto.offset.store": False, "auto.commit.interval.ms": 200})
consumer.subscribe(["orders"])
while True:
    order = consumer.poll()
    if order.error() is not None:
        print(order.error())
        continue
    if order.key() not in invoiced:
        invoice = json.dumps({"order": json.loads(order.value()), "total": 20})
        producer.produce("invoices", invoice, order.key(), on_delivery=on_delivery)
        producer.flush()
        invoiced.add(order.key())
    consumer.store_offsets(order)
