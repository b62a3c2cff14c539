"""Saves the work that MiniStack would repeat for each request, or do for idle functions."""

from __future__ import annotations

import functools
import queue
import socket
import socketserver
import time
from contextlib import suppress
from types import SimpleNamespace
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.lambda_runtime import ProvidedWorker


def apply() -> None:
    _parse_policies_once()
    _sleep_until_the_next_invocation()
    ProvidedWorker._drain_stderr_bounded = _log_of_an_invocation


def _parse_policies_once() -> None:
    parse = iam_evaluator.parse_policy_document
    parse_text = functools.cache(parse)

    def parse_once(document: str | dict[str, Any]) -> list[Any]:
        """Ebb's roles have long policies, and MiniStack reads them all to name the caller of a request."""
        return list(parse_text(document) if isinstance(document, str) else parse(document))

    iam_evaluator.parse_policy_document = parse_once


def _sleep_until_the_next_invocation() -> None:
    """Each function has a server, in which it waits for an invocation. MiniStack wakes both threads ten times a second, to see whether to end."""
    build, shut_down = ProvidedWorker._build_handler_class, ProvidedWorker._shutdown_server
    serve = socketserver.BaseServer.serve_forever

    def handler(self: Any, generation: int, pending: queue.Queue[Any]) -> Any:
        def next_invocation(timeout: float) -> Any:
            if invocation := pending.get():
                return invocation
            raise queue.Empty

        built = build(self, generation, SimpleNamespace(get=next_invocation))
        # Head and body are two writes, and the second would wait for an acknowledgement.
        built.disable_nagle_algorithm = True
        return built

    def wake_and_shut_down(self: Any) -> None:
        if server := self._server:
            with suppress(queue.Full):
                self._pending.put_nowait(None)
            server._BaseServer__shutdown_request = True
            with suppress(OSError):
                socket.create_connection(server.server_address).close()
        shut_down(self)

    ProvidedWorker._build_handler_class, ProvidedWorker._shutdown_server = handler, wake_and_shut_down
    socketserver.ThreadingTCPServer.serve_forever = lambda self, poll_interval=0: serve(self, poll_interval=10)


def _log_of_an_invocation(self: Any, first_line_wait: float = 0.05, idle_confirm: float = 0.005, hard_cap: float = 0.25) -> str:
    """MiniStack would look for a line every millisecond."""
    lines: list[str] = []
    deadline = time.monotonic() + hard_cap
    with suppress(queue.Empty):
        while time.monotonic() < deadline:
            lines.append(self._stderr_queue.get(timeout=idle_confirm if lines else first_line_wait))
    return "\n".join(lines)
