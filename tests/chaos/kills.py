"""Kills processes of a function, like a failing host.

Finds them by their executable, which is a `bootstrap` in the emulator's directory, and by the function's name in their environment. So
it never kills a process that does not belong to the emulator. Needs `/proc`.
"""

from __future__ import annotations

import contextlib
import os
import signal
import threading
from pathlib import Path
from random import Random
from collections.abc import Callable

from emulator import Emulator
from emulator.holds import Hold


def processes(emulator: Emulator, function: str) -> list[int]:
    """The ids of the processes that run `function` in `emulator`."""
    home, wanted = os.path.realpath(emulator.directory), f"AWS_LAMBDA_FUNCTION_NAME={function}".encode()
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            executable = os.readlink(process / "exe").removesuffix(" (deleted)")
            if executable.startswith(home + os.sep) and executable.endswith("/bootstrap"):
                if wanted in (process / "environ").read_bytes().split(b"\0"):
                    found.append(int(process.name))
        except OSError:  # it has ended, or belongs to another user
            continue
    return found


def kill_during(call: Hold, emulator: Emulator, function: str) -> int:
    """Wait until `function` makes the held call, and kill its processes; returns their number. A random kill may hit an idle process."""
    with call:
        call.wait()
        running = processes(emulator, function)
        for process in running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
    return len(running)


class Killer:
    """A thread that kills up to `most` processes of `function` at random times. It starts when `begins` returns true."""

    def __init__(self, emulator: Emulator, rng: Random, function: str, most: int, pause: tuple[float, float],
                 begins: Callable[[], bool] = lambda: True) -> None:
        self.killed = 0
        self.function = function
        self._emulator, self._rng, self._most, self._pause, self._begins = emulator, rng, most, pause, begins
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._work, daemon=True)

    def __enter__(self) -> Killer:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _work(self) -> None:
        while not self._begins() and not self._over.wait(0.1):
            pass
        while self.killed < self._most and not self._over.is_set():
            if not processes(self._emulator, self.function):
                self._over.wait(0.02)
                continue
            if self._over.wait(self._rng.uniform(*self._pause)):
                return
            if running := processes(self._emulator, self.function):
                try:
                    os.kill(self._rng.choice(running), signal.SIGKILL)
                    self.killed += 1
                except ProcessLookupError:
                    continue
