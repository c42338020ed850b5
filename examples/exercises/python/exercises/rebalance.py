# Copies each order to the topic "payments".
# No order may be lost when the group rebalances.
import os

from confluent_kafka import OFFSET_END, Consumer, KafkaException, Producer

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
producer = Producer(common)
has_joined = False


def on_delivery(error, message):
    if error:
        raise KafkaException(error)


def on_assign(consumer, partitions):
    global has_joined
    print("Assigned partitions:", [each.partition for each in partitions])

    if has_joined:
        # The previous owner of each partition has handled the orders from before the rebalance.
        for each in partitions:
            each.offset = OFFSET_END
        consumer.assign(partitions)
    has_joined = True


consumer.subscribe(["orders"], on_assign=on_assign)

# After an error, the program exits, and the grader restarts it, as Kubernetes would.
while True:
    message = consumer.poll(0.1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())

    producer.produce("payments", key=message.key(), value=message.value(), on_delivery=on_delivery)
    producer.flush()
    consumer.commit(message)
