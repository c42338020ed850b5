"""Keeps the start and the reset of a cluster out of a test's time limit."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest


class TimeoutPlugin:
    """Follows the timer of pytest-timeout, which by default also covers a test's fixtures."""

    def __init__(self) -> None:
        self._timer: tuple[pytest.Item, object] | None = None

    @pytest.hookimpl(optionalhook=True, tryfirst=True)
    def pytest_timeout_set_timer(self, item: pytest.Item, settings: object) -> None:
        self._timer = (item, settings)

    @pytest.hookimpl(optionalhook=True, tryfirst=True)
    def pytest_timeout_cancel_timer(self) -> None:
        self._timer = None

    @contextmanager
    def untimed(self) -> Iterator[None]:
        """Cancels the timer, and starts it again afterwards."""
        if self._timer is None:
            yield
            return

        item, settings = self._timer
        item.config.hook.pytest_timeout_cancel_timer(item=item)
        try:
            yield
        finally:
            item.config.hook.pytest_timeout_set_timer(item=item, settings=settings)
