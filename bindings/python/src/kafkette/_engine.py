"""The `kafkette start` or `kafkette compose` process, and the requests to its control API."""

import atexit
import http.client
import json
import os
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import warnings
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from pathlib import Path
from typing import Any, ClassVar
from urllib.parse import quote, urlencode, urlsplit

from ._errors import KafketteError, KafketteWarning

_SERVE = ["--json", "--control-port", "0"]
_METHODS = ("GET", "POST", "PUT", "DELETE")
# The engine has shorter timeouts of its own. These apply only if it hangs.
_HANG_SECONDS = 300.0
_STOP_SECONDS = 30.0
_EXIT_SECONDS = 2.0
_TAIL_LENGTH = 4000
_MONOTONIC_EPOCH = time.time() - time.monotonic()
_WARNING = re.compile(r"(?: +|\S+ \| )?warning: (?:\[KAFKETTE_\w+\] )?(.*)")

# Also keeps a cluster running after its last reference is gone.
_running: set[Engine] = set()


def bundled_command() -> list[str]:
    runtime = Path(__file__).parent / "_runtime"
    node = runtime / ("node.exe" if sys.platform == "win32" else "node")
    if not node.is_file():
        text = f"{node} is missing; install the wheel for this platform, or set KAFKETTE_EXECUTABLE"
        raise KafketteError("ENGINE_START", text)
    return [str(node), str(runtime / "package" / "dist" / "cli" / "main.js")]


def engine_command() -> list[str]:
    executable = os.environ.get("KAFKETTE_EXECUTABLE")
    return [executable] if executable else bundled_command()


def without_none(values: Mapping[str, object]) -> dict[str, object]:
    return {name: value for name, value in values.items() if value is not None}


def milliseconds(seconds: float | None) -> int | None:
    return None if seconds is None else round(seconds * 1000)


def monotonic(clock: Callable[[], float] = time.monotonic) -> float:
    """A test that freezes the time cannot replace a default argument."""
    return clock()


class Engine:
    """The process exits when its standard input closes, so it cannot outlive its owner."""

    # When the running test began, on the monotonic clock. A diagnosis leaves out earlier tests.
    test_started_at: ClassVar[float | None] = None

    def __init__(
        self,
        options: Mapping[str, object],
        compose: Sequence[str] | None = None,
        files: Mapping[str, bytes] | None = None,
    ) -> None:
        """With the flags in `compose`, `options` is a Compose file, which can mount `files`."""
        self.token = secrets.token_hex(16)
        self.options = options
        self._stderr_tail = ""
        self._cleanup = ExitStack()
        self._has_died = False
        self.is_stopped = False
        self.used_at = monotonic()
        try:
            self.ready = self._start(compose, files or {})
        except BaseException:
            self._cleanup.close()
            raise

    def _start(self, compose: Sequence[str] | None, files: Mapping[str, bytes]) -> Any:
        command = engine_command()
        self._directory = Path(tempfile.mkdtemp(prefix="kafkette-"))
        self._cleanup.callback(self._remove_directory)
        config, log = self._directory / "options.json", self._directory / "stderr"

        options = {"port": 0, **self.options} if compose is None else self.options
        arguments = ["start", "--config"] if compose is None else ["compose", *compose, "--file"]
        config.write_text(json.dumps(options, allow_nan=False))
        for name, content in files.items():
            (self._directory / name).write_bytes(content)

        # Unlike a pipe, a file cannot block the engine, and needs no thread to drain it.
        with log.open("wb") as stderr:
            self._stderr = self._cleanup.enter_context(log.open("rb", buffering=0))
            try:
                self._process = subprocess.Popen(
                    [*command, *arguments, str(config), *_SERVE],
                    bufsize=0,
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=stderr,
                    env=self._environment(),
                    # After Ctrl-C, the tests' teardown still needs the cluster.
                    start_new_session=True,
                )
            except OSError as error:
                raise KafketteError("ENGINE_START", f"Cannot run {command[0]}: {error}") from None
        _running.add(self)
        self._cleanup.callback(self._end_process)
        ready = self._read_ready_line()
        # The options may contain passwords, and a killed process could not remove them later.
        config.unlink()
        if not files:
            self._remove_directory()
        for line in self._read_stderr().splitlines():
            if warning := _WARNING.match(line):
                warnings.warn(warning[1], KafketteWarning, stacklevel=4)
            else:
                print(line, file=sys.stderr)
        return ready

    def _remove_directory(self) -> None:
        shutil.rmtree(self._directory, ignore_errors=True)

    def _environment(self) -> dict[str, str]:
        inherited = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith(("KAFKA_", "COMPOSE_"))
            and name not in ("CLUSTER_ID", "NODE_OPTIONS", "FORCE_COLOR")
        }
        own = {"KAFKETTE_CONTROL_TOKEN": self.token, "KAFKETTE_LANGUAGE": "python", "NO_COLOR": "1"}
        return {**inherited, **own}

    def _read_ready_line(self) -> Any:
        assert self._process.stdout is not None
        watchdog = threading.Timer(_HANG_SECONDS, self._process.kill)
        watchdog.start()
        try:
            line = self._process.stdout.readline()
        finally:
            watchdog.cancel()
            watchdog.join()
        with suppress(ValueError):
            ready = json.loads(line)
            if isinstance(ready, dict) and "controlUrl" in ready:
                return ready
        self._end_process()
        output = self._read_stderr().strip().removeprefix("kafkette: ")
        fallback = f"The engine printed {line!r} and exited with code {self._process.returncode}"
        raise KafketteError("ENGINE_START", output or fallback)

    def _read_stderr(self) -> str:
        text = self._stderr.readall().decode(errors="replace")
        self._stderr_tail = (self._stderr_tail + text)[-_TAIL_LENGTH:]
        return text

    def forward_stderr(self) -> None:
        if not self._stderr.closed and (text := self._read_stderr()):
            sys.stderr.write(text)

    @property
    def is_owned(self) -> bool:
        """False after `stop`, and in a forked child."""
        return self in _running

    @property
    def has_died(self) -> bool:
        self._has_died |= self.is_owned and self._process.poll() is not None
        return self._has_died

    def ensure_running(self) -> None:
        __tracebackhide__ = True
        self.forward_stderr()
        if self.has_died:
            code = self._process.returncode
            how = f"was killed by signal {-code}" if code < 0 else f"exited with code {code}"
            text = f"The Kafkette engine {how}\n{self._stderr_tail}"
            raise KafketteError("ENGINE_DIED", text.strip()) from None
        if self.is_stopped:
            raise KafketteError("STOPPED", "The cluster has been stopped")

    def request(
        self, method: str, path: str, hang_seconds: float = _HANG_SECONDS, /, **arguments: Any
    ) -> Any:
        __tracebackhide__ = True
        self.used_at = monotonic()
        self.ensure_running()
        if method not in _METHODS or not path.startswith("/") or path.startswith("/events/stream"):
            raise KafketteError("CONFIG", f"This client cannot send {method} {path}")
        path, given = quote(path, safe="/%?&=+"), without_none(arguments)
        headers = {"Authorization": f"Bearer {self.token}", "Accept": "application/json"}
        if (started_at := self.test_started_at) is not None:
            headers["Kafkette-Test-Start"] = f"{(_MONOTONIC_EPOCH + started_at) * 1000:.3f}"
        body = None
        if method in ("POST", "PUT"):
            headers["Content-Type"] = "application/json"
            body = json.dumps(given, allow_nan=False, separators=(",", ":")).encode()
        elif given:
            query = {name: v if isinstance(v, str) else json.dumps(v) for name, v in given.items()}
            path += ("&" if "?" in path else "?") + urlencode(query)
        timeout = hang_seconds + max(0, float(arguments.get("timeoutMs") or 0)) / 1000
        # http.client ignores proxy variables. A new connection is safe in any thread or fork.
        address = urlsplit(self.ready["controlUrl"]).netloc
        try:
            with closing(http.client.HTTPConnection(address, timeout=timeout)) as connection:
                connection.connect()
                # The server responds early to a body that is too large.
                with suppress(BrokenPipeError, ConnectionResetError):
                    connection.request(method, path, body, headers)
                with connection.getresponse() as response:
                    status, content = response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException) as error:
            with suppress(subprocess.TimeoutExpired):
                self._process.wait(_EXIT_SECONDS)
            self.ensure_running()
            raise KafketteError("ENGINE_UNREACHABLE", f"{method} {path}: {error!r}") from None
        self.forward_stderr()
        if status >= 400:
            raise KafketteError(content.get("code", "UNEXPECTED"), content["message"])
        return content

    def stop(self) -> None:
        if not self.is_owned:
            return
        self.is_stopped = True
        with self._cleanup:
            self._end_process()
            self.forward_stderr()

    def _end_process(self) -> None:
        _running.discard(self)
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.close()
        try:
            self._process.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        self._process.stdout.close()


@atexit.register
def _remove_directories() -> None:
    for engine in [*_running]:
        engine._remove_directory()


def _disown_engines() -> None:
    """A forked child's copy of the pipe would keep the engine alive after the parent has died."""
    while _running:
        stdin = _running.pop()._process.stdin
        assert stdin is not None
        stdin.close()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_disown_engines)
