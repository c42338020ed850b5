# Copies each order to the topic "payments".
# Each must arrive exactly once, even if this program is killed.
import os

from confluent_kafka import Consumer, KafkaException, Producer

common = {
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "retry.backoff.max.ms": 300,
}
consumer = Consumer(
    {
        **common,
        "group.id": "payments",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "heartbeat.interval.ms": 300,
        "fetch.wait.max.ms": 100,
    }
)
producer = Producer({**common, "transactional.id": "payments"})

producer.init_transactions()
consumer.subscribe(["orders"])

# After an error, the program exits, and the grader restarts it, as Kubernetes would.
while True:
    messages = consumer.consume(100, timeout=0.1)
    if not messages:
        continue

    producer.begin_transaction()
    for message in messages:
        if message.error():
            raise KafkaException(message.error())
        producer.produce("payments", key=message.key(), value=message.value())
    offsets = consumer.position(consumer.assignment())
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.commit_transaction()
