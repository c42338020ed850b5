"""One test's access to a cluster that other tests use before and after it."""

import copy
from typing import Any, cast

from ._cluster import Cluster
from ._conditions import Checks, Waits
from ._engine import Engine
from ._errors import KafketteError

__tracebackhide__ = True


class TestHandle:
    """Stands in for the engine of `cluster`, and rejects its requests once it is revoked."""

    def __init__(self, original: Cluster, test: str) -> None:
        self._engine = original._engine
        self._test = test
        self.is_revoked = False

        engine = cast(Engine, self)
        self.cluster = copy.copy(original)
        self.cluster._engine = engine
        self.cluster.until = Waits(engine)
        self.cluster.check = Checks(engine)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._engine, name)

    def request(self, *positional: Any, **arguments: Any) -> Any:
        self._check()
        try:
            return self._engine.request(*positional, **arguments)
        finally:
            # A wait that outlives its test must not return the records of a later one.
            self._check()

    def stop(self) -> None:
        self._check()
        self._engine.stop()

    def _check(self) -> None:
        if self.is_revoked:
            text = f'The test "{self._test}" has failed, so it can no longer use the cluster'
            raise KafketteError("TEST_ENDED", text)
