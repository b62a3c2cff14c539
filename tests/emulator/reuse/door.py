"""Keeps calls out of the proxy during a reset, and knows when the earlier ones are over."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ..protocol import Call, Reply, error_reply
from .threads import SECONDS


class Door:
    def __init__(self) -> None:
        self._is_closed = False
        self._inside = 0
        self._changed = threading.Condition()

    def admit(self, call: Call, answer: Callable[[], Reply]) -> Reply:
        with self._changed:
            if self._is_closed:
                # No client repeats a call after this status.
                return error_reply(call, "EmulatorReset", "The emulator is being reset.", 400)
            self._inside += 1
        try:
            return answer()
        finally:
            with self._changed:
                self._inside -= 1
                self._changed.notify_all()

    @property
    def is_closed(self) -> bool:
        return self._is_closed

    @contextmanager
    def closed(self) -> Iterator[None]:
        self._is_closed = True
        try:
            yield
        finally:
            self._is_closed = False

    def still_inside(self) -> list[str]:
        """Waits for the calls that were admitted. Says how many have no answer yet, if any."""
        with self._changed:
            self._changed.wait_for(lambda: not self._inside, SECONDS)
            return [f"{self._inside} calls in the proxy"] if self._inside else []
