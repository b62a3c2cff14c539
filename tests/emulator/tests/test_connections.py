"""MiniStack's server does not close a connection that a client may be about to use again."""

import asyncio
import socket

import pytest

from emulator.ministack_connections import server

REQUEST = b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
HOUR = 3600


async def answer_204(scope, receive, send):
    if scope["type"] == "http":
        await send({"type": "http.response.start", "status": 204})
        await send({"type": "http.response.body"})


async def is_answered_after_a_pause(seconds):
    listener = socket.create_server(("127.0.0.1", 0))
    reader, writer = await asyncio.open_connection(*listener.getsockname())
    writer.write(REQUEST)
    ministack = server(answer_204, *listener.getsockname())
    serving = asyncio.create_task(ministack.serve([listener]))
    try:
        await reader.readuntil(b"\r\n\r\n")
        loop = asyncio.get_running_loop()
        clock = loop.time
        loop.time = lambda: clock() + seconds
        await asyncio.sleep(0.01)  # the earlier timers fire first
        writer.write(REQUEST)
        return (await reader.readline()).startswith(b"HTTP/1.1 204")
    except (ConnectionError, asyncio.IncompleteReadError):
        return False
    finally:
        writer.close()
        ministack.should_exit = True
        await serving


@pytest.mark.parametrize(("seconds", "answered"), [(24 * HOUR, True), (1000 * HOUR, False)])
def test_an_idle_connection_outlasts_the_tests(seconds, answered):
    assert asyncio.run(is_answered_after_a_pause(seconds)) == answered
