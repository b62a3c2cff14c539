"""A read of MiniStack that meets one of its threads runs again. A change never does."""

import asyncio

import pytest

from emulator.ministack_races import repeating_reads


def send(method, headers, body, crashes):
    """The answer, or the error, and how often the handler ran."""
    calls = []

    async def handler(*request):
        calls.append(request)
        if len(calls) <= crashes:
            raise RuntimeError("dictionary changed size during iteration")
        return "answer"

    try:
        return asyncio.run(repeating_reads(handler)(method, "/", headers, body, {})), len(calls)
    except RuntimeError:
        return "error", len(calls)


@pytest.mark.parametrize(("method", "headers", "body", "expected"), [
    ("POST", {"x-amz-target": "Logs_20140328.DescribeLogGroups"}, b"{}", ("answer", 3)),
    ("POST", {}, b"Action=ListRoles&Version=2010-05-08", ("answer", 3)),
    ("GET", {}, b"", ("answer", 3)),
    ("POST", {"x-amz-target": "Logs_20140328.DeleteLogGroup"}, b"{}", ("error", 1)),
    ("POST", {}, b"Action=DeleteRole&RoleName=a", ("error", 1)),
    ("DELETE", {}, b"", ("error", 1)),
])
def test_only_a_read_runs_again(method, headers, body, expected):
    assert send(method, headers, body, crashes=2) == expected


def test_a_read_that_always_crashes_still_fails():
    assert send("GET", {}, b"", crashes=100)[0] == "error"
