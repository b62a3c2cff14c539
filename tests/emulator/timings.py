"""Records when each call of a traced function started and ended, for benchmarks.

A function is traced if its configuration has `TracingConfig: Active`. Then the SDK sends the trace id of the invocation with every call
(https://docs.aws.amazon.com/lambda/latest/dg/services-xray.html). Calls without a trace id are not recorded.
"""

from __future__ import annotations

import re
import threading
import time
from typing import Any

from .protocol import Call

_ROOT = re.compile(r"Root=([^;]+)")


class Timings:
    """The list of calls. Several threads add to it."""

    def __init__(self) -> None:
        self._calls: list[dict[str, Any]] = []
        self._lock = threading.Lock()

    def write(self, call: Call, began: float) -> None:
        root = _ROOT.search(call.headers.get("X-Amzn-Trace-Id", ""))
        if root:
            ended = time.time()
            entry = {"trace": root[1], "service": call.service, "action": call.action, "path": call.path, "began": began, "ended": ended}
            with self._lock:
                self._calls.append(entry)

    def read(self) -> list[dict[str, Any]]:
        with self._lock:
            return list(self._calls)
