"""`Clock`: lets days pass for the emulator, its functions, cdkd and `ebb` alike, with https://github.com/wolfcw/libfaketime."""

from __future__ import annotations

import os
import select
import time
from datetime import UTC, datetime
from pathlib import Path

_FILE = "FAKETIME_TIMESTAMP_FILE"
_PLACES = ("lib*/faketime", "lib/*/faketime", "local/lib/faketime")


def find_library() -> Path | None:
    return next((found for place in _PLACES for found in Path("/usr").glob(f"{place}/libfaketimeMT.so.1")), None)


class Clock:
    """The time of all processes that start with `variables`. It runs at the usual speed between its jumps."""

    def __init__(self, library: Path, file: Path) -> None:
        self._file, self._ahead = file, 0
        # Time-outs use the monotonic clock, so a jump ends none.
        self.variables = {"LD_PRELOAD": str(library), _FILE: str(file), "FAKETIME_CACHE_DURATION": "0",
                          "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0", "NO_FAKE_STAT": "1"}
        self._write()

    def now(self) -> datetime:
        return datetime.fromtimestamp(time.time() + self._ahead, UTC)

    def advance_to(self, moment: datetime) -> None:
        self._ahead = max(self._ahead, int(moment.timestamp()) - int(time.time()))
        self._write()
        # A process reads the file once in each second of the real clock.
        time.sleep(1.05 - time.time() % 1)

    def _write(self) -> None:
        new = self._file.with_suffix(".new")
        new.write_text(f"+{self._ahead}\n", encoding="utf-8")
        new.replace(self._file)


def mend_sleep() -> None:
    """Under libfaketime 0.9.10 with a real monotonic clock, Python's own `sleep` fails with EINVAL."""
    if _FILE in os.environ:
        time.sleep = lambda seconds: select.select([], [], [], seconds)
