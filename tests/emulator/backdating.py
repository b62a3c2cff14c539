"""Lets a test create resources and objects in the past. Ebb takes a resource that is younger than its state for a namesake."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

DATE_HEADER = "x-emulator-date"


@contextmanager
def backdated(client: Any, at: int) -> Iterator[Any]:
    """Within the `with`, what this client creates has the date `at`, in milliseconds. `ministack_dates` names the services."""
    def add_date(request: Any, **_: object) -> None:
        request.headers[DATE_HEADER] = str(at)

    client.meta.events.register("before-send", add_date)
    try:
        yield client
    finally:
        client.meta.events.unregister("before-send", add_date)
