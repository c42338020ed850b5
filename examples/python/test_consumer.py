import pytest
from confluent_kafka import Consumer


@pytest.fixture
def consumer(kafka):
    settings = {"group.id": "shop", "auto.offset.reset": "earliest"}
    consumer = Consumer({**kafka.client_config(consumer=True), **settings})
    yield consumer
    # Unlike the last line of a test, this also runs after a failure.
    consumer.close()


def test_reads_an_order(kafka, consumer):
    consumer.subscribe([kafka.topic(records=["two books"])])

    assert consumer.poll(30).value() == b"two books"
