"""MiniStack's server does not close a connection that a client may be about to use again."""

import asyncio
import socket

import pytest
from hypercorn.asyncio import serve
from hypercorn.config import Config

from emulator.ministack_connections import serve_without_idle_limit

REQUEST = b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
IDLE_SECONDS = 0.5


async def answer_204(scope, receive, send):
    if scope["type"] == "http":
        await send({"type": "http.response.start", "status": 204})
        await send({"type": "http.response.body"})


async def is_answered_after_a_pause(server):
    listener = socket.create_server(("127.0.0.1", 0))
    reader, writer = await asyncio.open_connection(*listener.getsockname())
    # The request waits in the socket, so it is there before the server starts to count.
    writer.write(REQUEST)
    config = Config.from_mapping(bind=f"fd://{listener.detach()}", keep_alive_timeout=IDLE_SECONDS)
    done = asyncio.Event()
    serving = asyncio.create_task(server(answer_204, config, shutdown_trigger=done.wait))
    try:
        await reader.readuntil(b"\r\n\r\n")
        await asyncio.sleep(4 * IDLE_SECONDS)
        writer.write(REQUEST)
        return (await reader.readline()).startswith(b"HTTP/1.1 204")
    except (ConnectionError, asyncio.IncompleteReadError):
        return False
    finally:
        writer.close()
        done.set()
        await serving


@pytest.mark.parametrize(("server", "answered"), [(serve_without_idle_limit, True), (serve, False)])
def test_a_connection_outlasts_the_idle_limit(server, answered):
    assert asyncio.run(is_answered_after_a_pause(server)) == answered
