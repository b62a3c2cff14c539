"""Waits for a condition."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any


def until(holds: Callable[[], Any], seconds: float = 300, every: float = 0.1) -> Any:
    """Wait until `holds` returns a true value; returns this value. `seconds` is long, because a busy machine can need ten times as long.
    In a long wait the checks become rarer, up to one in half a second, because they take processor time from the emulator."""
    began = time.monotonic()
    while not (met := holds()):
        if (waited := time.monotonic() - began) > seconds:
            raise TimeoutError(f"not within {seconds:.0f} s")
        time.sleep(max(every, min(waited / 10, 0.5)))
    return met
