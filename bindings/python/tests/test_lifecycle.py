"""Starting and stopping the engine."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import kafkette
from kafkette import Cluster, KafketteError, KafketteWarning


def engine_pid(kafka: Cluster) -> int:
    return int(kafka.request("GET", "/brokers")[0]["pid"])


def test_ignores_the_environment_and_stops_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("KAFKA_SSL_CLIENT_AUTH", "required")
    monkeypatch.setenv("NODE_OPTIONS", "--no-such-option")
    monkeypatch.setenv("http_proxy", "not a URL")
    with pytest.warns(KafketteWarning, match="^client.quota.callback.class"):
        kafka = kafkette.start(properties={"client.quota.callback.class": "Mine"})
    pid = engine_pid(kafka)
    kafka.fault("Produce", disconnect=True)
    with pytest.raises(KafketteError, match="FAULT_NOT_FIRED"), kafka:
        pass
    kafka.stop()
    with pytest.raises(ProcessLookupError):
        os.kill(pid, 0)
    with pytest.raises(KafketteError, match="STOPPED"):
        kafka.topic()


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"broker": 3}, 'ENGINE_START: .*"broker".*brokers'),
        ({"port": -1}, 'ENGINE_START: .*"port"'),
        ({"logLevel": "info"}, "snake_case"),
        ({"topics": ["orders"]}, "must be a dict"),
        ({"topics": {"orders": {"records": [b"\xff"]}}}, "UTF-8"),
    ],
)
def test_explains_a_failed_start(options: dict[str, Any], message: str) -> None:
    with pytest.raises(KafketteError, match=message):
        kafkette.start(**options)


@pytest.mark.parametrize(
    ("executable", "message"), [("missing", "Cannot run"), ("/usr/bin/true", "code 0")]
)
def test_explains_a_wrong_executable(
    monkeypatch: pytest.MonkeyPatch, executable: str, message: str
) -> None:
    monkeypatch.setenv("KAFKETTE_EXECUTABLE", executable)
    with pytest.raises(KafketteError, match=message):
        kafkette.start()


def test_forwards_the_log_and_reports_a_dead_engine(capsys: pytest.CaptureFixture[str]) -> None:
    kafka = kafkette.start(log_level="info")
    kafka.topic("logged")
    os.kill(engine_pid(kafka), signal.SIGKILL)
    with pytest.raises(KafketteError, match=r"(?s)ENGINE_DIED: .* signal 9\n.*logged"):
        kafka.topic()
    kafka.stop()
    assert "logged" in capsys.readouterr().err


OWNER = """
import os, subprocess, sys, kafkette
kafka = kafkette.start()
subprocess.Popen([sys.executable, "-c", "import sys; sys.stdin.read()"], close_fds=False)
if os.fork() == 0:
    kafka.stop()
    print(kafka.request("GET", "/brokers")[0]["pid"], flush=True)
sys.stdin.read()
"""


def is_running(pid: str) -> bool:
    """An orphan stays a zombie if the container's first process does not reap it."""
    result = subprocess.run(["/bin/ps", "-o", "stat=", "-p", pid], capture_output=True, check=False)
    return result.stdout.strip()[:1] not in (b"", b"Z")


@pytest.mark.timeout(60)
def test_ends_when_its_owner_is_killed_and_its_children_live(tmp_path: Path) -> None:
    command, env = [sys.executable, "-c", OWNER], {**os.environ, "TMPDIR": str(tmp_path)}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=env) as owner:
        assert owner.stdout is not None
        engine = owner.stdout.readline().decode().strip()
        assert is_running(engine)
        owner.kill()
        while is_running(engine):
            pass
    assert list(tmp_path.glob("kafkette-*")) == []
