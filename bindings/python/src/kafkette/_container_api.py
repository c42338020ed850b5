"""The Docker API of a Compose project that has one container."""

import io
import json
import socket
import struct
import sys
import tarfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import BinaryIO
from urllib.parse import quote

from ._engine import Engine
from ._errors import KafketteError

_FRAME_HEADER = struct.Struct(">4xI")


class ContainerApi:
    def __init__(self, engine: Engine, name: str) -> None:
        self._engine = engine
        self._path = f"/containers/{quote(name, safe='')}"

    def read_log(self, stream: str) -> bytes:
        return b"".join(_payloads(self._request("GET", f"{self._path}/logs?{stream}=1")))

    def exec(self, request: Mapping[str, object]) -> tuple[int, bytes]:
        """Returns the exit code, and both output streams in order of arrival."""
        body = json.dumps({**request, "AttachStdout": True, "AttachStderr": True}).encode()
        path = "/exec/" + json.loads(self._request("POST", f"{self._path}/exec", body))["Id"]
        output = b"".join(_payloads(self._request("POST", f"{path}/start", b"{}")))
        return json.loads(self._request("GET", f"{path}/json"))["ExitCode"], output

    def upload(self, source: bytes | Path, target: str) -> None:
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w", dereference=True) as tar:
            if isinstance(source, Path):
                tar.add(source, target)
            else:
                entry = tarfile.TarInfo(target)
                entry.size = len(source)
                tar.addfile(entry, io.BytesIO(source))
        self._request("PUT", f"{self._path}/archive?path=/", archive.getvalue())

    def download(self, path: str) -> bytes:
        archive = self._request("GET", f"{self._path}/archive?path={quote(path)}")
        with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
            file = tar.extractfile(tar.getmembers()[0])
            if file is None:
                raise KafketteError("CONFIG", f"Expected a file, but {path} is a directory")
            return file.read()

    def _request(self, method: str, path: str, body: bytes = b"") -> bytes:
        """In HTTP/1.0, a response has no chunks, and ends with the connection."""
        self._engine.ensure_running()
        media_type = "application/x-tar" if method == "PUT" else "application/json"
        head = f"{method} {path} HTTP/1.0\r\nContent-Type: {media_type}\r\n"
        with _connect(self._engine.ready["containerSocket"]) as connection:
            connection.write(f"{head}Content-Length: {len(body)}\r\n\r\n".encode() + body)
            connection.flush()
            status, _, content = connection.read().partition(b"\r\n\r\n")

        if not status.startswith(b"HTTP/1.1 2"):
            message = json.loads(content)["message"] if content else "The container has stopped"
            raise KafketteError("CONTAINER_STATE", message)
        return content


def _connect(path: str) -> BinaryIO | io.BufferedRWPair:
    if sys.platform == "win32":
        return Path(path).open("r+b", buffering=0)

    # The file keeps the connection open.
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(path)
        return connection.makefile("rwb")


def _payloads(frames: bytes) -> Iterator[bytes]:
    stream = io.BytesIO(frames)
    while header := stream.read(_FRAME_HEADER.size):
        yield stream.read(*_FRAME_HEADER.unpack(header))
