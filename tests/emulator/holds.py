"""Calls that wait until a test releases them. With these, a test decides in which order things happen, and the clock does not.

`Gate` is the proxy's side of a rule with `hold`, and `Hold` the test's side.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .protocol import Call
from .until import until


class Gate:
    """The calls that one rule has held."""

    def __init__(self) -> None:
        self._calls: list[dict[str, Any]] = []
        self._open = threading.Event()

    @property
    def is_open(self) -> bool:
        return self._open.is_set()

    def calls(self) -> list[dict[str, Any]]:
        return list(self._calls)

    def stop(self, call: Call, parameters: dict[str, Any]) -> None:
        """Returns when the gate is open."""
        self._calls.append({"service": call.service, "action": call.action, "parameters": parameters})
        self._open.wait()

    def open(self) -> None:
        self._open.set()


@dataclass(frozen=True)
class Hold:
    """A rule that holds calls. `ask` sends a method and a page to the proxy. At the end of a `with`, the calls are released."""

    id: int
    ask: Callable[[str, str], Any]

    def __enter__(self) -> Hold:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    def calls(self) -> list[dict[str, Any]]:
        """The calls that the rule holds or has held, oldest first."""
        calls: list[dict[str, Any]] = self.ask("GET", f"held?id={self.id}")
        return calls

    def wait(self, count: int = 1) -> list[dict[str, Any]]:
        """Wait until `count` calls have arrived; returns `calls`."""
        until(lambda: len(self.calls()) >= count, every=0.05)
        return self.calls()

    def release(self) -> None:
        """Let the held calls continue, and hold no more."""
        self.ask("DELETE", f"held?id={self.id}")
