"""Points the application under test at a cluster."""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

# The names and values that a fixture has set, as opposed to the user.
_offered: set[tuple[str, str | None]] = set()


@contextmanager
def offer_variables(variables: Mapping[str, str]) -> Iterator[None]:
    """Adds the variables to `os.environ`, except those that the user has set."""
    previous = {
        name: os.environ.get(name)
        for name in variables
        if name not in os.environ or (name, os.environ[name]) in _offered
    }
    for name in previous:
        os.environ[name] = variables[name]
        _offered.add((name, variables[name]))

    try:
        yield
    finally:
        for name, value in previous.items():
            if os.environ.get(name) != variables[name]:
                continue
            if value is None:
                del os.environ[name]
            else:
                os.environ[name] = value
