"""The emulators that wait for the next test. A process keeps no more of a kind than its tests have used at once."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from .processes import Processes


class Spares:
    def __init__(self) -> None:
        self._are_kept = False
        self._waiting: list[Processes] = []

    @contextmanager
    def kept(self) -> Iterator[None]:
        """Outside this `with`, each emulator starts and ends its own processes."""
        self._are_kept = True
        try:
            yield
        finally:
            self._are_kept = False
            while self._waiting:
                self._waiting.pop().end()

    def take(self, strict: bool, iam: bool, wait_scale: float) -> Processes:
        for spare in self._waiting[::-1]:
            if spare.kind == (strict, iam):
                self._waiting.remove(spare)
                if spare.empty_or_end(wait_scale):
                    return spare
        return Processes(strict, iam, wait_scale)

    def give(self, used: Processes) -> None:
        if not self._are_kept:
            used.end()
        # Now, because its keepers would take processor time while it waits.
        elif used.empty_or_end(wait_scale=1):
            self._waiting.append(used)


SPARES = Spares()
