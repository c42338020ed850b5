"""The diagnosis of a failed test, and advice in Python's names."""

import re
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener
from xml.etree import ElementTree

import pytest

import kafkette
from kafkette import Cluster, KafketteError

# Each test has a record rejected in a topic of its own, which only its diagnosis may name.
SUITE = """
import http.client, unittest, kafkette, pytest
from confluent_kafka import Producer
from kafkette.testcontainers import KafkaContainer

def reject(kafka, name):
    topic = kafka.topic("small-" + name, configs={"max.message.bytes": 100})
    producer = Producer(kafka.client_config())
    producer.produce(topic, "x" * 500)
    producer.flush(30)
    return topic

def test_assertion(kafka):
    assert kafka.read(reject(kafka, "assertion"))

def test_passing(kafka_session):
    reject(kafka_session, "passing")

def test_read(kafka_session):
    kafka_session.read(reject(kafka_session, "read"), count=1, timeout=0.1)

def test_session(kafka_session):
    assert kafka_session.read(reject(kafka_session, "session"))

@pytest.fixture(scope="module")
def broken(kafka_session):
    assert kafka_session.read(reject(kafka_session, "setup"))

def test_setup(broken):
    pass

def test_cached_setup(broken):
    pass

def test_teardown(kafka, request):
    topic = reject(kafka, "teardown")
    request.addfinalizer(lambda: kafka.read(topic)[0])

def test_container():
    with KafkaContainer() as container:
        assert container.cluster.read(reject(container.cluster, "container"))

class Case(unittest.TestCase):
    def test_unittest(self):
        kafka = kafkette.start()
        self.addCleanup(kafka.stop)
        self.assertTrue(kafka.read(reject(kafka, "unittest")))

@pytest.mark.xfail
def test_expected(kafka):
    try:
        assert kafka.read(reject(kafka, "expected"))
    finally:
        kafka.reset()

def test_skipped(kafka):
    pytest.skip()

def test_unrelated():
    assert 1 == 2

def test_mocked(kafka, monkeypatch):
    monkeypatch.setattr(http.client, "HTTPConnection", None)
    assert 3 == 4
"""


def test_explains_each_failure_once(pytester: pytest.Pytester) -> None:
    pytester.makeini('[pytest]\nkafkette_options = {"trace": "traces"}')
    pytester.makepyfile(SUITE)
    result = pytester.runpytest_subprocess("-n1", "-rN", "--junitxml=report.xml")
    result.assert_outcomes(passed=2, failed=7, errors=3, skipped=1, xfailed=1)

    cases = ElementTree.parse(pytester.path / "report.xml").iter("testcase")
    texts = {case.attrib["name"].removeprefix("test_"): "".join(case.itertext()) for case in cases}
    topics = {
        name: [set(re.findall("small-([a-z]+)", each)) for each in diagnoses]
        for name, text in texts.items()
        if (diagnoses := text.split("Kafkette diagnosis:")[1:])
    }
    explained = ["assertion", "read", "session", "setup", "teardown", "container", "unittest"]
    assert topics == {**{name: [{name}] for name in explained}, "cached_setup": [{"setup"}]}
    assert result.stdout.str().count("Kafkette diagnosis:") == len(topics)
    assert re.search("assert 3 == 4.*could not diagnose", texts["mocked"], re.DOTALL)
    assert len(list(pytester.path.glob("traces/*.html"))) == 5


def test_gives_advice_in_python(kafka: Cluster) -> None:
    with pytest.raises(KafketteError, match=r'create it with kafka\.topic\("absent"\)'):
        kafka.read("absent")
    with pytest.raises(KafketteError, match="TIMEOUT") as timeout:
        kafka.read(kafka.topic(), count=1, timeout=0.01)
    assert "timeoutMs" not in timeout.value.message
    with pytest.raises(KafketteError, match=r'"log_levl" of the cluster .*"log_level"\?'):
        kafkette.start(log_levl="info")


def test_serves_the_dashboard_and_a_diagnosis(tmp_path: Path) -> None:
    with kafkette.start(dashboard=True, trace=tmp_path) as kafka:
        url, token = kafka.dashboard_url.split("#token=")
        login = Request(url, method="POST", headers={"Authorization": f"Bearer {token}"})
        with build_opener(ProxyHandler({})).open(login) as response:
            assert "Set-Cookie" in response.headers

        diagnosis = kafka.diagnose(test="orders")
        assert diagnosis.text.startswith("Kafkette diagnosis:")
        assert [diagnosis.trace_path] == [str(path) for path in tmp_path.glob("*.html")]
