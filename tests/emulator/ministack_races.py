"""Repeats a read that met one of MiniStack's own threads.

MiniStack answers requests in one thread, but runs functions and state machines in others, and they share its dictionaries without a
lock. For example, a function adds a log stream while `DescribeLogGroups` adds up the sizes of the streams. The read then crashes, and
the test gets an `InternalError`. A read changes nothing, so it can simply run again.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any
from urllib.parse import parse_qs

Handler = Callable[[str, str, dict[str, str], bytes, dict[str, list[str]]], Awaitable[Any]]
READS = ("Describe", "Get", "List")
REPEATS = 5


def apply() -> None:
    from ministack import app

    for service, handler in app.SERVICE_HANDLERS.items():
        app.SERVICE_HANDLERS[service] = repeating_reads(handler)


def repeating_reads(handler: Handler) -> Handler:
    async def handle(method: str, path: str, headers: dict[str, str], body: bytes, query: dict[str, list[str]]) -> Any:
        for _ in range(REPEATS):
            try:
                return await handler(method, path, headers, body, query)
            except (RuntimeError, KeyError) as error:
                # A key that was in a list of names a moment ago can be gone, too.
                may_be_race = isinstance(error, KeyError) or "during iteration" in str(error)
                if not (may_be_race and _is_read(method, headers, body, query)):
                    raise
        return await handler(method, path, headers, body, query)

    return handle


def _is_read(method: str, headers: dict[str, str], body: bytes, query: dict[str, list[str]]) -> bool:
    """AWS's protocols name the operation by the method, in a header, or in the form."""
    actions = query.get("Action") or parse_qs(body.decode(errors="replace")).get("Action") or [""]
    return method in ("GET", "HEAD") or headers.get("x-amz-target", actions[0]).rpartition(".")[2].startswith(READS)
