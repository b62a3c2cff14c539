"""Leaves idle connections to MiniStack open.

MiniStack closes a connection after 75 seconds without a request. A client that uses the connection at that moment gets no answer. AWS's
clients would try again, but those of the tests send each call once, so that they do not hide an injected fault. So only clients close
connections.
"""

from __future__ import annotations

import hypercorn.asyncio
from hypercorn.asyncio import serve


def apply() -> None:
    hypercorn.asyncio.serve = serve_without_idle_limit


async def serve_without_idle_limit(app, config, **options) -> None:
    config.keep_alive_timeout = None
    await serve(app, config, **options)
