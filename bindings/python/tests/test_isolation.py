"""A failed test fails alone, and no test pays for the cluster's start."""

import pytest

CLIENTS = """
import threading, time
from confluent_kafka import Consumer, Producer

stop, threads, errors = threading.Event(), [], []

def in_background(work):
    threads.append(threading.Thread(target=work))
    threads[-1].start()

def eventually(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)

def consume(config, **settings):
    received = []
    def work():
        consumer = Consumer({**config, "group.id": "shop", "auto.offset.reset": "earliest",
                             "fetch.wait.max.ms": 20, "error_cb": errors.append, **settings})
        consumer.subscribe(["orders"])
        while not stop.is_set():
            if message := consumer.poll(0.02):
                (errors if message.error() else received).append(message.error() or message.value())
        consumer.close()
    in_background(work)
    return received

def produce(config, **settings):
    sent = []
    def work():
        producer = Producer({**config, **settings})
        is_transactional = "transactional.id" in settings
        if is_transactional:
            producer.init_transactions(30)
        while not stop.wait(0.02):
            if is_transactional:
                producer.begin_transaction()
            producer.produce("noise", "x", on_delivery=lambda error, _: (
                errors.append(error) if error else sent.append(1)))
            producer.flush(30)
            if is_transactional:
                producer.commit_transaction(30)
    in_background(work)
    eventually(lambda: sent)
    return sent

def pytest_sessionfinish():
    stop.set()
    for thread in threads:
        thread.join()
"""

LEFT_BEHIND = """
import pytest
from conftest import *

CLASSIC = {"heartbeat.interval.ms": 100}
left = {}

def test_passes(kafka, FIXTURE):
    left["passed"] = kafka
    consumer = Consumer({**kafka.client_config(), "group.id": "first"})
    consumer.subscribe(["orders"])
    eventually(lambda: consumer.poll(0.02) or consumer.assignment())
    consumer.close()

def test_fails(kafka, FIXTURE):
    config = kafka.client_config()
    left["failed"] = kafka
    left["received"] = [
        consume(config, **CLASSIC),
        consume(config, **{"group.id": "next", "group.protocol": "consumer"}),
    ]
    left["sent"] = [
        produce(config),
        produce(config, **{"enable.idempotence": True}),
        produce(config, **{"transactional.id": "till"}),
    ]
    def write():
        while not stop.wait(0.02):
            kafka.produce("noise", ["x"])
    in_background(write)
    left["writer"] = threads[-1]
    kafka.until.assigned("shop")
    kafka.until.assigned("next")
    assert 1 == 2

def test_is_alone(kafka, FIXTURE):
    config = kafka.client_config()
    received = [
        consume(config, **CLASSIC),
        consume(config, **{"group.id": "next", "group.protocol": "consumer"}),
    ]
    kafka.until.assigned("shop", 1)
    kafka.until.assigned("next", 1)
    kafka.produce("orders", [{"value": "a", "partition": each} for each in (0, 1)])
    eventually(lambda: received == [[b"a", b"a"]] * 2)
    assert left["received"] == [[], []]

def test_has_no_noise(kafka, FIXTURE):
    for sent in left["sent"]:
        count = len(sent)
        eventually(lambda: len(sent) > count + 2)
    assert kafka.read("noise", isolation="read_uncommitted") == []
    assert errors == []

def test_revokes_only_the_failed_handle(kafka):
    assert left["passed"].brokers
    with pytest.raises(Exception, match="TEST_ENDED.*test_fails"):
        left["failed"].until.leader("orders", 0)
    eventually(lambda: not left["writer"].is_alive())
"""

SERVICE = """
import pytest
from conftest import *

@pytest.fixture(scope="module")
def service(kafka_session):
    may_connect, started = threading.Event(), []
    def start():
        may_connect.wait()
        started.append(consume(kafka_session.client_config()))
    in_background(start)
    def received():
        may_connect.set()
        eventually(lambda: started)
        return started[0]
    return received

@pytest.mark.parametrize("round", range(EARLIER))
def test_does_not_wait_for_it(service, kafka, round):
    pass

@pytest.mark.parametrize("round", range(3))
def test_serves(service, kafka, round):
    received = service()
    kafka.until.assigned("shop")
    kafka.produce("orders", [str(round)])
    eventually(lambda: str(round).encode() in received)
    assert round == 2
"""

SLOW_START = """
import os, pytest

@pytest.mark.timeout(1)
def test_has_the_variables(kafka):
    assert os.environ["KAFKA_BOOTSTRAP_SERVERS"] == kafka.bootstrap_servers
    assert os.environ["KAFKA_BROKERS"] == "mine"

def test_has_none():
    assert "KAFKA_BOOTSTRAP_SERVERS" not in os.environ

@pytest.mark.timeout(1)
def test_still_times_out(kafka):
    kafka.read(kafka.topic(), count=1, timeout=60)

@pytest.mark.kafkette(brokers=2)
def test_prefers_its_own_cluster(kafka_session, kafka):
    assert os.environ["KAFKA_BOOTSTRAP_SERVERS"] == kafka.bootstrap_servers

def test_has_those_of_the_session(kafka_session):
    assert os.environ["KAFKA_BOOTSTRAP_SERVERS"] == kafka_session.bootstrap_servers
"""


def run(pytester: pytest.Pytester, suite: str) -> pytest.RunResult:
    topics = '{"topics": {"orders": {"partitions": 2}, "noise": {}}}'
    pytester.makeini(f"[pytest]\nkafkette_options = {topics}")
    pytester.makeconftest(CLIENTS)
    pytester.makepyfile(suite)
    return pytester.runpytest_subprocess("-Werror", "--tb=short")


@pytest.mark.parametrize("fixture", ["request", "kafka_session"])
def test_fences_the_clients_of_a_failed_test(pytester: pytest.Pytester, fixture: str) -> None:
    result = run(pytester, LEFT_BEHIND.replace("FIXTURE", fixture))
    result.assert_outcomes(passed=4, failed=1)
    result.stdout.fnmatch_lines(["FAILED *test_fails - assert*"])


@pytest.mark.parametrize("earlier", [0, 1])
def test_keeps_a_service_that_connects_late(pytester: pytest.Pytester, earlier: int) -> None:
    result = run(pytester, SERVICE.replace("EARLIER", str(earlier)))
    result.assert_outcomes(passed=1 + earlier, failed=2, skipped=1 - earlier)
    result.stdout.fnmatch_lines(["*assert 0 == 2", "*assert 1 == 2"])


def test_needs_no_request_for_an_address(pytester: pytest.Pytester) -> None:
    pytester.makepyfile(
        """
        import http.client

        http.client.HTTPConnection = None

        def test_has_the_address(kafka_session):
            assert kafka_session.bootstrap_servers
        """
    )
    pytester.runpytest_subprocess().assert_outcomes(passed=1)


def test_offers_variables_and_does_not_time_the_start(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("KAFKA_BROKERS", "mine")
    monkeypatch.delenv("KAFKA_BOOTSTRAP_SERVERS", raising=False)
    pytester.makeconftest(
        """
        import time, kafkette.pytest_plugin as plugin

        def start_slowly(start=plugin.start, **options):
            time.sleep(1.1)
            return start(**options)

        plugin.start = start_slowly
        """
    )
    pytester.makepyfile(SLOW_START)
    result = pytester.runpytest_subprocess("-vv")
    result.assert_outcomes(passed=4, failed=1)
    result.stdout.fnmatch_lines(["FAILED *test_still_times_out - *Timeout*"])
