"""`kafka.until` and `kafka.check`."""

from collections.abc import Mapping
from typing import Any, Literal

from ._engine import Engine, milliseconds

__tracebackhide__ = True


class Waits:
    """Each method raises `KafketteError` TIMEOUT after `timeout` seconds (default 10)."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine

    def _wait(self, name: str, timeout: float | None, **arguments: object) -> Any:
        timeout_ms = milliseconds(timeout)
        return self._engine.request("POST", f"/until/{name}", timeoutMs=timeout_ms, **arguments)

    def group_stable(self, group: str, *, timeout: float | None = None) -> None:
        """Waits until the group has members and is not rebalancing."""
        self._wait("groupStable", timeout, group=group)

    def assigned(
        self, group: str, members: int | None = None, *, timeout: float | None = None
    ) -> None:
        """Waits until every partition of the group's topics is assigned."""
        self._wait("assigned", timeout, group=group, members=members)

    def consuming(
        self, group: str, members: int | None = None, *, timeout: float | None = None
    ) -> None:
        """Waits until the group has fetched all its partitions, so it misses no later record."""
        self._wait("consuming", timeout, group=group, members=members)

    def lag(self, group: str, at_most: int = 0, *, timeout: float | None = None) -> None:
        """Waits until the group has committed all but `at_most` records."""
        self._wait("lag", timeout, group=group, atMost=at_most)

    def offsets_committed(
        self, group: str, offsets: Mapping[tuple[str, int], int], *, timeout: float | None = None
    ) -> None:
        """Waits until the group has committed at least these offsets: `{("orders", 0): 3}`."""
        rows = [{"topic": t, "partition": p, "offset": n} for (t, p), n in offsets.items()]
        self._wait("offsetsCommitted", timeout, group=group, offsets=rows)

    def leader(
        self, topic: str, partition: int, broker: int | None = None, *, timeout: float | None = None
    ) -> int:
        """Waits until a running broker, or `broker`, leads the partition. Returns its ID."""
        return int(self._wait("leader", timeout, topic=topic, partition=partition, broker=broker))

    def isr(self, topic: str, partition: int, size: int, *, timeout: float | None = None) -> None:
        """Waits until the ISR has exactly `size` replicas."""
        self._wait("isr", timeout, topic=topic, partition=partition, size=size)

    def quorum_leader(self, *, timeout: float | None = None) -> int:
        """Waits for an active controller. Returns its ID."""
        return int(self._wait("quorumLeader", timeout))

    def connector_running(self, connector: str, *, timeout: float | None = None) -> None:
        """Waits until the connector and all its tasks are running."""
        self._wait("connectorRunning", timeout, connector=connector)

    def throttled(self, client_id: str, *, timeout: float | None = None) -> None:
        """Waits until a broker has throttled the client for exceeding a quota."""
        self._wait("throttled", timeout, clientId=client_id)

    def quiet(self, *, timeout: float | None = None) -> None:
        """Waits until leaders, ISRs and groups are stable."""
        self._wait("quiet", timeout)


class Checks:
    """Each method raises `KafketteError` if the guarantee is violated or cannot be verified.

    Its code is `CHECK_FAILED` for a violation, and `CHECK_INCONCLUSIVE` if the check cannot decide.
    `request_timeout` is the producer's request timeout in seconds, which helps to identify retries.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine = engine

    def no_acked_loss(self, topic: str | None = None) -> None:
        """Checks that every record acknowledged with acks=all is at its acknowledged offset."""
        self._engine.request("POST", "/check/noAckedLoss", topic=topic)

    def order(
        self,
        topic: str | None = None,
        *,
        by: Literal["key", "value"] | None = None,
        request_timeout: float | None = None,
    ) -> None:
        """Checks that records are in the order of sending or, with `by`, that integers ascend."""
        arguments = {"topic": topic, "by": by, "requestTimeoutMs": milliseconds(request_timeout)}
        self._engine.request("POST", "/check/order", **arguments)

    def no_duplicates(
        self,
        topic: str | None = None,
        *,
        by: Literal["key", "value"] | None = None,
        request_timeout: float | None = None,
    ) -> None:
        """Checks that no retry wrote a record twice or, with `by`, that no key or value repeats."""
        arguments = {"topic": topic, "by": by, "requestTimeoutMs": milliseconds(request_timeout)}
        self._engine.request("POST", "/check/noDuplicates", **arguments)

    def exactly_once(
        self, source: str, sink: str, *, by: Literal["key", "value"] | None = None
    ) -> None:
        """Checks that each committed record of the topic `source` is in the topic `sink` once."""
        self._engine.request("POST", "/check/exactlyOnce", into=sink, by=by, **{"from": source})
