"""Translates librdkafka's properties to the keyword arguments of aiokafka and kafka-python."""

import importlib
import ssl
import tempfile
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

_AIOKAFKA = {
    "client.id": "client_id",
    "retry.backoff.ms": "retry_backoff_ms",
    "security.protocol": "security_protocol",
    "sasl.mechanism": "sasl_mechanism",
    "sasl.username": "sasl_plain_username",
    "sasl.password": "sasl_plain_password",
    "session.timeout.ms": "session_timeout_ms",
    "heartbeat.interval.ms": "heartbeat_interval_ms",
    "auto.commit.interval.ms": "auto_commit_interval_ms",
    "fetch.wait.max.ms": "fetch_max_wait_ms",
}
_KAFKA_PYTHON = {
    **_AIOKAFKA,
    "reconnect.backoff.ms": "reconnect_backoff_ms",
    "reconnect.backoff.max.ms": "reconnect_backoff_max_ms",
}
# kafka-python has moved AbstractTokenProvider twice. The newest location comes first.
_KAFKA_PYTHON_OAUTH = ("kafka.net.sasl.oauth", "kafka.sasl.oauth", "kafka.oauth")


def keyword_arguments(
    client: str, properties: Mapping[str, Any], token_of: Callable[[str], str]
) -> dict[str, Any]:
    names = _AIOKAFKA if client == "aiokafka" else _KAFKA_PYTHON
    arguments = {names[name]: value for name, value in properties.items() if name in names}
    arguments["bootstrap_servers"] = properties["bootstrap.servers"].split(",")

    if "ssl.ca.pem" in properties:
        arguments["ssl_context"] = _ssl_context(properties)
    if "sasl.oauthbearer.config" in properties:
        user = properties["sasl.oauthbearer.config"].removeprefix("principal=")
        arguments["sasl_oauth_token_provider"] = _token_provider(client, lambda: token_of(user))
    return arguments


def _ssl_context(properties: Mapping[str, Any]) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=properties["ssl.ca.pem"])

    if "ssl.key.pem" in properties:
        # Python loads a client certificate only from a file.
        with tempfile.TemporaryDirectory(prefix="kafkette-") as directory:
            file = Path(directory, "client.pem")
            pem = f"{properties['ssl.key.pem']}\n{properties['ssl.certificate.pem']}"
            file.write_bytes(pem.encode())
            context.load_cert_chain(file)
    return context


def _token_provider(client: str, new_token: Callable[[], str]) -> object:
    """Each client requires a subclass of its own AbstractTokenProvider."""

    def token(_self: object) -> str:
        return new_token()

    async def async_token(_self: object) -> str:
        return new_token()

    is_async = client == "aiokafka"
    for module in ("aiokafka.abc",) if is_async else _KAFKA_PYTHON_OAUTH:
        with suppress(ModuleNotFoundError):
            base = importlib.import_module(module).AbstractTokenProvider
            return type("TokenProvider", (base,), {"token": async_token if is_async else token})()
    raise ModuleNotFoundError(f"OAUTHBEARER needs the AbstractTokenProvider class of {client}")
