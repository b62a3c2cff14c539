"""The order of a reset. It runs in the proxy."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ..control import ask
from .threads import still_working

if TYPE_CHECKING:
    from ..proxy import Proxy

# A connection has its thread also while it is idle. The door counts the calls.
_PERMANENT = re.compile("serve_forever|process_request_thread")


def reset(proxy: Proxy, wait_scale: float) -> list[str]:
    """Returns what still runs."""
    ministack, strict = proxy.clients.ministack, proxy.clients.strict
    with proxy.door.closed():
        # First, or an execution would take the errors of the next steps for a reason to try again.
        if strict:
            ask("POST", f"{strict}/_emulator/stop")
        proxy.faults.remove_faults()
        proxy.waits.end_all()
        # This kills the functions, for which calls may be waiting.
        ask("POST", f"{ministack}/_ministack/reset")
        left = proxy.door.still_inside() + still_working(_PERMANENT)
        for engine in filter(None, (strict, ministack)):
            left += ask("POST", f"{engine}/_emulator/reset?wait-scale={wait_scale}")
        proxy.forget()
    return left
