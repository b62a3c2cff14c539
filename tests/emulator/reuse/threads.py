"""Waits for the work that a part of the emulator does in the background."""

from __future__ import annotations

import re
import threading
import time

# Work normally ends at once. This leaves room for a busy machine.
SECONDS = 20


def still_working(permanent: re.Pattern[str]) -> list[str]:
    """Waits for every other thread whose name does not match. Returns the names of those that have not ended."""
    deadline = time.monotonic() + SECONDS
    while True:
        others = set(threading.enumerate()) - {threading.current_thread(), threading.main_thread()}
        working = [thread.name for thread in others if not permanent.search(thread.name)]
        if not working or time.monotonic() > deadline:
            return working
        time.sleep(0.02)
