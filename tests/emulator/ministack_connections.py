"""Serves MiniStack with uvicorn, which takes much less processor time than its own hypercorn, and leaves idle connections open.

MiniStack closes a connection after 75 seconds without a request. A client that uses the connection at that moment gets no answer. AWS's
clients would try again, but those of the tests send each call once, so that they do not hide an injected fault. So only clients close
connections.
"""

from __future__ import annotations

import hypercorn.asyncio
import uvicorn

_A_WEEK = 7 * 24 * 3600


def apply() -> None:
    hypercorn.asyncio.serve = _serve


def server(app, host: str, port: int) -> uvicorn.Server:
    # MiniStack keeps the account of a request in context variables, and writes the date itself.
    return uvicorn.Server(uvicorn.Config(
        app, host, port, timeout_keep_alive=_A_WEEK, reset_contextvars=True, date_header=False, server_header=False, proxy_headers=False,
        ws="none", access_log=False, log_level="warning"))


async def _serve(app, config) -> None:
    host, _, port = config.bind[0].rpartition(":")
    await server(app, host, int(port)).serve()
