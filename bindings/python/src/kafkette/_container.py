"""Writes a container as a Compose file, and runs it with `kafkette compose`."""

import os
import secrets
import shlex
import socket
import warnings
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple, NoReturn, Protocol, Self

from ._cluster import Cluster
from ._container_api import ContainerApi
from ._engine import Engine, milliseconds
from ._errors import KafketteError, KafketteWarning

_CANNOT_RUN = 125


class ExecConfig(Protocol):
    @property
    def command(self) -> str | Sequence[str]: ...


class ExecResult(NamedTuple):
    exit_code: int
    output: bytes


class Container:
    """The methods of Testcontainers' `DockerContainer`. File modes have no effect."""

    def __init__(
        self,
        image: str,
        *,
        name: str | None = None,
        env: Mapping[str, object] | None = None,
        ports: Iterable[int | str] | None = None,
        volumes: Iterable[Sequence[Any]] | None = None,
        network_aliases: Iterable[str] | None = None,
        transferables: Iterable[Sequence[Any]] | None = None,
        **kwargs: Any,
    ) -> None:
        self.image = image
        self.name = name
        self.env = {key: str(value) for key, value in (env or {}).items()}
        self.ports: dict[str, int | None] = {}
        self._aliases = list(network_aliases or ())
        self._kwargs = kwargs
        self._files: dict[str, bytes | Path] = {}
        self._host_ports: dict[str, int] = {}
        self._running: tuple[Cluster, ContainerApi] | None = None

        self.with_exposed_ports(*ports or ())
        for volume in volumes or ():
            self.with_volume_mapping(*volume)
        for transferable in transferables or ():
            self.with_copy_into_container(*transferable)

    def with_name(self, name: str) -> Self:
        self.name = name
        return self

    def with_env(self, key: str, value: object) -> Self:
        self.env[key] = str(value)
        return self

    def with_envs(self, **variables: object) -> Self:
        for key, value in variables.items():
            self.with_env(key, value)
        return self

    def with_bind_ports(self, container: int | str, host: int | str | None = None) -> Self:
        self.ports[_tcp_port(container)] = int(_tcp_port(host or 0)) or None
        return self

    def with_exposed_ports(self, *ports: int | str) -> Self:
        for port in ports:
            self.ports.setdefault(_tcp_port(port), None)
        return self

    def with_network_aliases(self, *aliases: str) -> Self:
        self._aliases = list(aliases)
        return self

    def with_volume_mapping(
        self, host: str | os.PathLike[str], container: str, mode: str = "ro"
    ) -> Self:
        """The container never changes the files of this machine."""
        self._files[container] = Path(host).absolute()
        return self

    def with_copy_into_container(
        self, transferable: bytes | Path, destination_in_container: str, mode: int = 0o644
    ) -> Self:
        self._files[_copy_target(transferable, destination_in_container)] = transferable
        return self

    def with_kwargs(self, **kwargs: Any) -> Self:
        """Only `hostname` has an effect. `start` warns about the others."""
        self._kwargs.update(kwargs)
        return self

    def with_network(self, network: object) -> Self:
        return self.with_kwargs(network=network)

    def waiting_for(self, strategy: object) -> Self:
        return self.with_kwargs(waiting_for=strategy)

    def stop(self, force: bool = True, delete_volume: bool = True) -> None:
        if self._running is not None:
            self.cluster.stop()

    @property
    def cluster(self) -> Cluster:
        """The running cluster, for faults, waits and checks. Only Kafkette has this property."""
        return self._started()[0]

    def get_container_host_ip(self) -> str:
        return "localhost"

    def get_exposed_port(self, port: int | str) -> int:
        if not self._host_ports:
            self._started()
        if _tcp_port(port) not in self._host_ports:
            text = f"Port {port} is not exposed; the exposed ports are {', '.join(self.ports)}"
            raise KafketteError("CONFIG", text)
        return self._host_ports[_tcp_port(port)]

    def get_logs(self) -> tuple[bytes, bytes]:
        """Returns the standard output and the standard error."""
        api = self._started()[1]
        return api.read_log("stdout"), api.read_log("stderr")

    def exec(self, command: str | Sequence[str] | ExecConfig) -> ExecResult:
        """Runs a command as an init script does. Raises if it needs another program."""
        words = command if isinstance(command, Sequence) else command.command
        variables = getattr(command, "environment", None) or {}
        request = {
            "Cmd": shlex.split(words) if isinstance(words, str) else list(words),
            "Env": [f"{name}={value}" for name, value in variables.items()],
            "WorkingDir": str(getattr(command, "workdir", None) or ""),
        }

        exit_code, output = self._started()[1].exec(request)
        if exit_code == _CANNOT_RUN:
            raise KafketteError("UNSUPPORTED", output.decode(errors="replace").strip())
        return ExecResult(exit_code, output)

    def copy_into_container(
        self, transferable: bytes | Path, destination_in_container: str, mode: int = 0o644
    ) -> None:
        """The commands of `exec` can read the copy, but the running broker cannot."""
        target = _copy_target(transferable, destination_in_container)
        self._started()[1].upload(transferable, target)

    def copy_from_container(self, source_in_container: str, destination_on_host: Path) -> None:
        destination_on_host.write_bytes(self._started()[1].download(source_in_container))

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(
            f"This KafkaContainer has no {name}. To use the real class, restore its import, "
            'and run the tests with "kafkette containers -- pytest"'
        )

    def _started(self) -> tuple[Cluster, ContainerApi]:
        if self._running is None:
            raise KafketteError("STOPPED", "The container has not been started")
        return self._running

    def _create(self) -> None:
        """Ends the previous run, and chooses the host ports of the next."""
        self.stop()
        self._running = None
        self._host_ports = {port: host or _free_port() for port, host in self.ports.items()}

        ignored = [key for key, value in self._kwargs.items() if value and key != "hostname"]
        hint = "; other containers cannot reach this broker" if "network" in ignored else ""
        if ignored:
            warn_of_ignored(", ".join(ignored) + hint)

    def _run(self, image: str, command: Sequence[str], timeout: float) -> None:
        name = self.name or f"kafkette-{secrets.token_hex(6)}"
        contents: dict[str, bytes] = {}
        volumes = []
        for target, source in self._files.items():
            path = f"file-{len(contents)}" if isinstance(source, bytes) else str(source.absolute())
            if isinstance(source, bytes):
                contents[path] = source
            volumes.append({"type": "bind", "source": _escape(path), "target": _escape(target)})

        service = {
            "image": image,
            "container_name": name,
            "hostname": self._kwargs.get("hostname") or secrets.token_hex(6),
            "command": command,
            "environment": {key: _escape(str(value)) for key, value in self.env.items()},
            "volumes": volumes,
            "networks": {"default": {"aliases": self._aliases}},
            "ports": [f"{host}:{port}" for port, host in self._host_ports.items()],
        }
        flags = [f"--timeout={milliseconds(timeout)}ms"]
        engine = Engine({"services": {"kafka": service}}, flags, contents)
        self._running = Cluster(engine), ContainerApi(engine, name)


def warn_of_ignored(text: str) -> None:
    warnings.warn(f"KafkaContainer ignores {text}", KafketteWarning, stacklevel=4)


def _escape(text: str) -> str:
    """Compose would read "$" as the start of a variable."""
    return text.replace("$", "$$")


def _tcp_port(port: int | str) -> str:
    number = str(port).removesuffix("/tcp")
    if not number.isdecimal():
        raise KafketteError("CONFIG", f"Expected a TCP port such as 9093, not {port}")
    return number


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def _copy_target(source: bytes | Path, destination: str) -> str:
    """Testcontainers copies a directory into the destination, and a file onto it."""
    if isinstance(source, bytes) or (isinstance(source, Path) and source.is_file()):
        return destination
    if isinstance(source, Path) and source.is_dir():
        return f"{destination.rstrip('/')}/{source.name}"
    raise KafketteError("CONFIG", f"Expected bytes, or a Path that exists; found {source!r}")
