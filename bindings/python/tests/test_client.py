"""Every typed method, against a real engine."""

import math
import os
import subprocess
import sys
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
from confluent_kafka import Consumer, Producer

from kafkette import Cluster, KafketteError, NewRecord

pytestmark = pytest.mark.kafkette(brokers=3, topics={"orders": {"partitions": 1}})


def send(kafka: Cluster, value: str, **settings: object) -> None:
    producer = Producer({**kafka.client_config(), "linger.ms": 0, **settings})
    producer.produce("orders", value)
    assert producer.flush(30) == 0


def raises(code: str, text: str = "") -> Any:
    return pytest.raises(KafketteError, match=f"(?s)^{code}: .*{text}")


def test_records_survive_a_round_trip(kafka: Cluster) -> None:
    headers: list[tuple[str, Any]] = [("2", b"\xff"), ("1", None), ("2", b""), ("é", b"x")]
    records: list[NewRecord] = [
        {"key": b"\x00\xfe", "value": bytes(range(256)), "headers": headers},
        {"key": "", "value": None, "timestamp_ms": 1_700_000_000_000},
        {"key": 7, "value": {"2": 2**70, "1": "é"}, "headers": {"from": "test"}},
    ]
    written = kafka.produce("orders", [*records, "\ufeff😀", b""])
    read = kafka.read("orders")
    assert [each.offset for each in written] == [each.offset for each in read] == [0, 1, 2, 3, 4]
    assert [(each.key, each.value, each.headers) for each in read] == [
        (b"\x00\xfe", bytes(range(256)), headers),
        (b"", None, []),
        (b"7", '{"2":1180591620717411303424,"1":"é"}'.encode(), [("from", b"test")]),
        (None, "\ufeff😀".encode(), []),
        (None, b"", []),
    ]
    assert read[1].timestamp_ms == 1_700_000_000_000
    assert (read[2].json()["2"], read[3].text) == (2**70, "\ufeff😀")


def test_reads_a_selection(kafka: Cluster) -> None:
    topic = kafka.topic(partitions=2, replication_factor=2, configs={"retention.ms": -1})
    keys = ["a", "b &=/?é", "c"]
    kafka.produce(
        topic,
        [
            {"key": key, "value": "", "partition": 1, "timestamp_ms": 1000 * (index + 1)}
            for index, key in enumerate(keys)
        ],
    )
    selections: list[tuple[dict[str, Any], list[int]]] = [
        ({"count": 1}, [0]),
        ({"until_key": keys[1]}, [0, 1]),
        ({"partition": 0}, []),
        ({"start": 2, "isolation": "read_uncommitted"}, [2]),
        ({"start": datetime.fromtimestamp(2, timezone(timedelta(hours=2)))}, [1, 2]),
    ]
    for selection, offsets in selections:
        assert [each.offset for each in kafka.read(topic, **selection)] == offsets
    with raises("CONFIG", "negative"):
        kafka.read(topic, start=-1)
    with raises("TIMEOUT", "waited 50 ms"):
        kafka.read(topic, count=4, timeout=0.05)


@pytest.mark.parametrize(
    "records",
    ["text", {"value": 1}, [{"id": 1}], [{"value": 1, "k": 2}], [{"value": 1, "headers": ["ab"]}]],
)
def test_rejects_malformed_records(kafka: Cluster, records: Any) -> None:
    with raises("CONFIG", "record"):
        kafka.produce("orders", records)
    assert kafka.read("orders") == []


def test_escapes_names(kafka: Cluster) -> None:
    assert kafka.topic("a.b", records=["x"]) == "a.b"
    with raises("INVALID_TOPIC_EXCEPTION"):
        kafka.read("a.b/records?x=é")
    with raises("TIMEOUT", "a/b é"):
        kafka.until.group_stable("a/b é", timeout=0)


def test_controls_brokers(kafka: Cluster) -> None:
    assert [each.id for each in kafka.brokers] == [1, 2, 3]
    controller = kafka.until.quorum_leader()
    broker = next(each for each in kafka.brokers if each.id != controller)
    steps = [
        (broker.pause, True, True),
        (broker.resume, True, False),
        (broker.stop, False, False),
        (broker.start, True, False),
        (broker.restart, True, False),
        (broker.kill, False, False),
    ]
    for act, is_running, is_paused in steps:
        act()
        state = kafka.request("GET", "/brokers")[broker.id - 1]
        assert (state["isRunning"], state["isPaused"]) == (is_running, is_paused)
    kafka.reset()
    kafka.until.isr("orders", 0, 3)
    kafka.until.quiet()
    with raises("NO_BROKER"):
        kafka.broker(9).kill()


def test_waits_for_a_group(kafka: Cluster) -> None:
    kafka.produce("orders", ["a", "b"])
    settings = {"group.id": "shop/é", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    with Consumer({**kafka.client_config(), **settings}) as consumer:
        consumer.subscribe(["orders"])
        message = consumer.poll(30)
        assert message is not None
        consumer.commit(message=message, asynchronous=False)
        kafka.until.group_stable("shop/é")
        kafka.until.assigned("shop/é", 1)
        kafka.until.consuming("shop/é", 1)
        kafka.until.offsets_committed("shop/é", {("orders", 0): 1})
        kafka.until.lag("shop/é", 1)
        with raises("TIMEOUT"):
            kafka.until.lag("shop/é", timeout=0)


def test_finds_the_duplicate_after_a_lost_response(kafka: Cluster) -> None:
    with kafka.fault("Produce", disconnect=True, applied=True, topic="orders") as fault:
        assert fault.hits == 0
        send(kafka, "once")
        fault.hit()
    assert fault.hits == 1
    fault.remove()
    kafka.check.no_acked_loss()
    kafka.check.order("orders")
    with raises("CHECK_FAILED"):
        kafka.check.no_duplicates()


def test_checks_the_order_of_numbers(kafka: Cluster) -> None:
    kafka.check.order(kafka.topic(records=["9", "10"]), by="value")
    with raises("CHECK_FAILED"):
        kafka.check.order(kafka.topic(records=["10", "9"]), by="value")


def test_checks_a_pipeline(kafka: Cluster) -> None:
    kafka.produce("orders", ["a", "b"])
    sink = kafka.topic(records=["b"])
    with raises("CHECK_FAILED"):
        kafka.check.exactly_once("orders", sink, by="value")
    kafka.produce(sink, ["a"])
    kafka.check.exactly_once("orders", sink, by="value")
    kafka.check.no_duplicates(sink, by="value")


def test_cuts_and_disk_faults(kafka: Cluster) -> None:
    with kafka.cut(1, [2, 3]) as cut:
        cut.hit()
    kafka.until.quiet()
    topic = kafka.topic(configs={"flush.messages": 1})
    with kafka.disk_fault(broker=kafka.until.leader(topic, 0), delay=0.001) as slow:
        kafka.produce(topic, ["a"])
        slow.hit()
    assert cut.hits > 0
    assert slow.hits > 0


def test_reports_faults_that_never_fired(kafka: Cluster) -> None:
    with raises("FAULT_NOT_FIRED"), kafka.fault("Produce", delay=0.1, times=math.inf):
        pass
    with pytest.raises(ZeroDivisionError), kafka.cut("shop", 1, one_way=True):
        raise ZeroDivisionError
    optional = kafka.fault("Produce", silence=True, optional=True)
    kafka.end_faults()
    optional.remove()
    kafka.request("POST", "/faults", {"api": "EndTxn", "disconnect": True})
    with raises("FAULT_NOT_FIRED", "EndTxn"):
        kafka.end_faults()


def test_waits_for_throttling(kafka: Cluster) -> None:
    command = [sys.executable, "-m", "kafkette", "configs", "--alter", "--client", "shop"]
    quota = ["--add-config", "producer_byte_rate=10000"]
    subprocess.run([*command, *quota, "--bootstrap-server", kafka.bootstrap_servers], check=True)
    send(kafka, "x" * 102_000, **{"client.id": "shop"})
    kafka.until.throttled("shop")


@pytest.mark.kafkette(
    brokers=1,
    first_broker_id=0,
    clock="virtual",
    registry=True,
    connect=True,
    security={"users": {"a_b": "secret"}},
    topics={
        "orders": {"replication_factor": 1, "records": [{"value": "😀", "headers": {"h": b"1"}}]}
    },
)
def test_options(kafka: Cluster) -> None:
    assert kafka.until.leader("orders", 0) == 0
    assert kafka.client_config("java", user="a_b")["security.protocol"] == "SASL_PLAINTEXT"
    send(kafka, "with credentials")
    first, second = kafka.read("orders")
    assert (first.text, first.headers, second.text) == ("😀", [("h", b"1")], "with credentials")
    assert kafka.env["SCHEMA_REGISTRY_URL"] == kafka.schema_registry_url
    assert kafka.env["KAFKA_CONNECT_URL"] == kafka.connect_url

    topic = kafka.topic()
    schema = {"schema": '{"type": "map", "values": "long"}'}
    kafka.produce(topic, [{"value": {"id": 2**60 + 1}}], value_schema=schema)
    assert kafka.read(topic, decode=True)[0].decoded == {"id": 2**60 + 1}

    config = {"connector.class": "FileStreamSink", "topics": "orders", "file": os.devnull}
    converters = {f"{part}.converter": "StringConverter" for part in ("key", "value")}
    kafka.request("PUT", "/connect/connectors/sink", {"config": {**config, **converters}})
    kafka.until.connector_running("sink")
    kafka.request("DELETE", "/connect/connectors/sink")

    before = kafka.request("GET", "/clock")["nowMs"]
    kafka.advance_clock(timedelta(minutes=1))
    assert kafka.request("GET", "/clock")["nowMs"] - before >= 60_000


@pytest.mark.kafkette(brokers=1, protocol="3.9", policy={"topic_configs": {"segment.bytes": True}})
def test_older_release_with_restrictions(kafka: Cluster) -> None:
    assert kafka.upgrade_check()["verdict"] == "inconclusive"
    with kafka.cut("clients", 1, idle=600, optional=True):
        send(kafka, "on a new connection")
    with pytest.raises(KafketteError, match="POLICY_VIOLATION"):
        kafka.topic(configs={"retention.ms": 1})

    kafka.topic(configs={"segment.bytes": 1024})
    report = kafka.upgrade_check()
    assert report["verdict"] == "fail"
    assert report["findings"][0]["subject"] == "topic config segment.bytes"
