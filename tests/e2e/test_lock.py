"""Locks of other processes, two runs at the same time, and repeated requests for a lock."""

from __future__ import annotations

import json
import math
import time
from typing import Any
from collections.abc import Callable

import pytest

from emulator import seed, until

from app import REGION, STATE_BUCKET, App, error, message, outcome

MINUTE = 60_000
Small = Callable[..., seed.StackBuilder]


def lock_of(owner: Any, lease: int, **members: Any) -> dict[str, Any]:
    """A lock that expires `lease` milliseconds from now."""
    now = int(time.time() * 1000)
    return {"owner": owner, "timestamp": now - 30 * MINUTE, "expiresAt": now + lease, "operation": "deploy", **members}


def key(stack: seed.StackBuilder) -> str:
    return f"cdkd/{stack.name}/{REGION}/lock.json"


def test_a_lock_of_another_process_is_named_and_not_changed(app: App, small: Small) -> None:
    stack = small(app)
    body = app.put(key(stack), lock_of("maria@build-7:4242", 17 * MINUTE))
    versions, mark = app.versions(f"cdkd/{stack.name}/"), app.emulator.mark()

    found = app.tear_down(stack.name)

    assert error(found) == ("FAILED", "LockHeld"), found
    reported = message(found)
    for text in ("maria@build-7:4242", "operation: deploy"):
        assert text in reported, reported
    at_least = math.ceil((json.loads(body)["expiresAt"] - time.time() * 1000) / MINUTE)
    assert any(f"({left} min left)" in reported for left in range(at_least, 18)), reported
    unlock = json.loads(reported[reported.index("{"):reported.rindex("}") + 1])
    assert unlock == {"action": "force-unlock", "stack": stack.name, "region": REGION, "bucket": STATE_BUCKET, "prefix": "cdkd"}
    assert app.read(key(stack)) == body
    assert app.versions(f"cdkd/{stack.name}/") == versions
    assert app.changes(mark) == []
    assert stack.survivors() == list(stack.rows)

    assert app.emulator.invoke("ebb-lock-keeper", unlock)["failed"] == [], "the input in the message works unchanged"
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")


@pytest.mark.parametrize("body", [b"{", b"[]"])
def test_an_invalid_lock_is_never_overwritten(app: App, small: Small, body: bytes) -> None:
    stack = small(app)
    app.put(key(stack), body)
    mark = app.emulator.mark()
    found = app.tear_down(stack.name)
    assert error(found) in (("FAILED", "LockError"), ("FAILED", "LockHeld")), found
    assert "force-unlock" in message(found)
    assert app.read(key(stack)) == body and app.changes(mark) == []


def test_hostile_text_in_a_lock_does_not_get_into_a_command(app: App, small: Small) -> None:
    stack = small(app)
    app.put(key(stack), lock_of("a\u202eb\n$(rm -rf /)\u0007", 5 * MINUTE, operation="x\r\ny"))
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "LockHeld"), found
    assert not [c for c in message(found) if ord(c) < 32 or c == "\u202e"]


def test_an_expired_lock_is_taken_over(app: App, small: Small) -> None:
    stack = small(app)
    stack.write_earlier(minutes=6)
    app.put(key(stack), lock_of("maria@build-7:4242", -MINUTE))
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == [] and app.lock(stack.name) is None


def test_a_request_with_lock_wait_waits_for_the_lock(fast_app: App, small: Small) -> None:
    stack = small(fast_app)
    stack.write_earlier(minutes=6)
    body = fast_app.put(key(stack), lock_of("maria@build-7:4242", 60 * MINUTE))
    with fast_app.emulator.hold_wait("Wait for the lock", stack.name) as waiting:
        execution = fast_app.start({"stack": stack.name, "region": REGION, "confirm": stack.name, "lockWait": 3600})
        waiting.wait()
        assert fast_app.read(key(stack)) == body and stack.survivors() == list(stack.rows)
        fast_app.put(key(stack), lock_of("maria@build-7:4242", -1))
    assert outcome(fast_app.emulator.wait(execution)) == ("SUCCEEDED", "Deleted"), "the lock has expired meanwhile"


@pytest.mark.parametrize("dry_run", [False, True])
def test_a_state_that_was_written_after_the_expected_time_is_refused(fast_app: App, small: Small, dry_run: bool) -> None:
    stack = small(fast_app, lastModified=1_786_786_212_123)
    mark = fast_app.emulator.mark()
    found = fast_app.tear_down(stack.name, expectedLastModified=1_786_786_212_122, dryRun=dry_run)
    # A dry run answers why a teardown would be refused. It has not failed.
    assert (outcome(found) == ("SUCCEEDED", "Refused")) if dry_run else (error(found) == ("FAILED", "Refused")), found
    why = found["output"]["message"] if dry_run else message(found)
    assert why == "the stack was deployed again, or torn down in part, after it was chosen: its state was written on Sat, 15 Aug 2026 at 09:30 UTC"
    assert fast_app.changes(mark) == [] and fast_app.lock(stack.name) is None


def test_a_stack_that_is_deployed_while_a_run_waits_for_the_lock_is_kept(fast_app: App, small: Small) -> None:
    stack = small(fast_app, lastModified=1_786_786_212_123)
    fast_app.put(key(stack), lock_of("maria@build-7:4242", 60 * MINUTE))
    request = {"stack": stack.name, "region": REGION, "confirm": stack.name, "lockWait": 600}
    execution = fast_app.start(request | {"expectedLastModified": 1_786_786_212_123})
    until(lambda: any(e["type"] == "WaitStateEntered" for e in fast_app.emulator.history(execution)))
    state = fast_app.read(stack.write(lastModified=1_786_786_999_000))
    fast_app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=key(stack))
    found = fast_app.emulator.wait(execution)
    assert error(found) == ("FAILED", "Refused"), found
    assert message(found).startswith("the stack was deployed again, or torn down in part, after it was chosen: its state was written on Sat, 15 Aug 2026 at 09:43 UTC")
    assert stack.survivors() == list(stack.rows) and fast_app.lock(stack.name) is None
    assert fast_app.read(f"cdkd/{stack.name}/{REGION}/state.json") == state
    assert outcome(fast_app.tear_down(stack.name, expectedLastModified=1_786_786_999_000)) == ("SUCCEEDED", "Deleted")


def test_a_second_teardown_of_the_same_stack_names_the_lock_owner(app: App, small: Small) -> None:
    stack = small(app)
    delete = app.hold_delete(stack, "First")
    request = {"stack": stack.name, "region": REGION, "confirm": stack.name}
    first = app.start(request, f"first-{stack.name}")
    delete.wait()
    lock = app.lock(stack.name)
    second = app.run(request, f"second-{stack.name}")
    assert error(second) == ("FAILED", "LockHeld"), second
    assert lock["owner"] in message(second) and f"first-{stack.name}" in lock["owner"]
    delete.release()
    assert outcome(app.emulator.wait(first)) == ("SUCCEEDED", "Deleted"), "the first teardown continues"
    assert stack.survivors() == []


def test_a_repeated_acquire_recognises_its_lock(app: App, small: Small) -> None:
    stack = small(app)
    # The run waits for the lock of another process. Then the test repeats the run's acquire.
    app.put(key(stack), lock_of("maria@build-7:4242", 60 * MINUTE))
    waiting = app.emulator.hold_wait("Wait for the lock", stack.name)
    execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name, "lockWait": 600})
    try:
        waiting.wait()
        entered = [e for e in app.emulator.history(execution) if e["type"] == "WaitStateEntered"]
        run = json.loads(entered[0]["stateEnteredEventDetails"]["input"])["run"]
        resume = {"action": "resume", "execution": execution}
        assert "lockWait" in app.call("planner", resume)
        app.emulator.invoke("ebb-lock-keeper", {"action": "force-unlock", "stack": stack.name, "region": REGION})
        before = int(time.time() * 1000)
        assert "lockWait" not in app.call("planner", resume)
        held = app.lock(stack.name)
        assert held and (held["owner"], held["timestamp"], held["operation"]) == (run["owner"], run["timestamp"], "destroy")
        assert before <= held["expiresAt"] - 30 * MINUTE <= time.time() * 1000
        assert "lockWait" not in app.call("planner", resume)
        again = app.lock(stack.name)
        assert again and (again["owner"], again["timestamp"]) == (run["owner"], run["timestamp"])
        waiting.release()
        assert outcome(app.emulator.wait(execution)) == ("SUCCEEDED", "Deleted"), "the run's next acquire recognises the lock, too"
    finally:
        if app.emulator.describe(execution)["status"] == "RUNNING":
            app.emulator.stop(execution)


def test_a_run_gets_its_lock_even_if_the_reply_was_lost(app: App, small: Small) -> None:
    stack = small(app)
    app.emulator.add_faults({"service": "s3", "action": "PutObject", "match": key(stack), "agent": "rust", "after": True, "drop": True})
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert len(app.emulator.fired()) >= 1 and app.lock(stack.name) is None


def test_force_unlock_removes_the_lock_and_ends_its_run(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Force"))
    for number in range(6):
        seed.parameter(stack, f"P{number}", needs=[f"P{number - 1}"] if number else [])
    stack.write()
    delete = app.hold_delete(stack, "P4")
    execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})
    delete.wait()
    answer = app.emulator.invoke("ebb-lock-keeper", {"action": "force-unlock", "stack": stack.name})
    assert len(answer["removed"]) == 1 and answer["failed"] == [], answer
    delete.release()
    found = app.emulator.wait(execution)
    assert error(found) == ("FAILED", "LockLost"), found
    assert "P0" in stack.survivors(), "a run without its lock stops"
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
