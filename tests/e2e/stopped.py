"""Stops a teardown in the middle of a delete, and records what happens until the keeper has settled it.

The delete and the keeper's Wait states are held, so each step follows the last on a machine of any speed. The times are those that
the keeper spends in its Wait states on AWS.
"""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from typing import Any

from emulator import seed, until
from emulator.holds import Hold

from app import REGION, App

RENEWAL, DRAIN = "Wait for the next renewal", "Drain"
# The steps are deleted from the last to the first. The run is stopped during the last of these deletes.
BEFORE_THE_STOP = ["Step007", "Step006", "Step005", "Step004"]


@dataclass
class Stopped:
    """The observations of one stopped run."""

    app: App
    stack: seed.StackBuilder
    execution: str
    delete: Hold
    keeper: str = ""
    lock: dict[str, Any] = field(default_factory=dict)
    closed_by: float = 0
    lock_during_the_drain: dict[str, Any] | None = None
    deletes: list[str] = field(default_factory=list)
    record: dict[str, Any] = field(default_factory=dict)
    state: dict[str, Any] = field(default_factory=dict)
    left: list[str] = field(default_factory=list)
    second: dict[str, Any] = field(default_factory=dict)
    left_at_the_end: list[str] = field(default_factory=list)


def in_a_delete(app: App, name: str) -> Stopped:
    """Start a teardown with eight deletes, one after the other, and wait until the fourth is held."""
    stack = seed.StackBuilder(app.emulator, name)
    seed.queue(stack, "Jobs")
    seed.queue_policy(stack, "JobsPolicy", "Jobs")
    for number in range(8):
        seed.parameter(stack, f"Step{number:03}", needs=[f"Step{number - 1:03}"] if number else [])
    stack.write()
    delete = app.hold_delete(stack, BEFORE_THE_STOP[-1])
    execution = app.start({"stack": name, "region": REGION, "confirm": name}, f"stop-{name}")
    delete.wait()
    return Stopped(app, stack, execution, delete)


def stop(seen: Stopped) -> None:
    seen.app.emulator.stop(seen.execution, "Interrupted", "stopped by hand")
    assert seen.app.emulator.wait(seen.execution)["status"] == "ABORTED"


def closed(seen: Stopped) -> Stopped:
    """Wait until the lock is closed."""
    seen.lock = until(lambda: (lock := seen.app.lock(seen.stack.name)) and lock["operation"] != "destroy" and lock)
    seen.closed_by = time.time()
    return seen


def settled(app: App, name: str, *, renews: bool) -> Stopped:
    """Stop a run, let a keeper settle it, and delete the rest with a second execution. `renews`: the first keeper's wait for its next
    renewal ends after the stop. Otherwise it lasts until the run is settled."""
    emulator = app.emulator
    with emulator.hold_wait(RENEWAL, f":stop-{name}") as renewal, emulator.hold_wait(DRAIN, f":stop-{name}") as drain:
        seen = in_a_delete(app, name)
        renewal.wait()
        stop(seen)
        if renews:
            renewal.release()
        seen.keeper = drain.wait()[0]["parameters"]["execution"]
        closed(seen)
        seen.delete.release()
        app.wait_for_segments(seen.execution)
        seen.lock_during_the_drain = app.lock(name)
        drain.release()
        emulator.wait(seen.keeper)
        until(lambda: app.lock(name) is None)
    names = (e["parameters"].get("Name", "") for e in emulator.journal(agent="rust", action="DeleteParameter"))
    seen.deletes = [one.rpartition("/")[2] for one in names if one.startswith(f"/{name}/")]
    seen.record = app.record(name, seen.execution) or {}
    seen.state = app.state(name) or {}
    seen.left = seen.stack.survivors()
    seen.second = app.tear_down(name)
    seen.left_at_the_end = seen.stack.survivors()
    return seen


def keepers(seen: Stopped) -> list[str]:
    """The keepers of the stopped run, newest first."""
    emulator = seen.app.emulator
    every = (e["executionArn"] for e in emulator.executions(seen.app.outputs["KeeperStateMachineArn"]))
    return [keeper for keeper in every if emulator.describe(keeper)["input"]["execution"] == seen.execution]


def seconds_until(app: App, keeper: str, state: str) -> int:
    """How long the keeper has waited before it entered `state`, by the deployed definition."""
    machine = app.emulator.client("stepfunctions").describe_state_machine(stateMachineArn=app.outputs["KeeperStateMachineArn"])
    states, history = json.loads(machine["definition"])["States"], app.emulator.history(keeper)
    assert [e for e in history if e["type"].endswith(("Failed", "TimedOut"))] == [], "a retry would wait, too"
    entered = [e["stateEnteredEventDetails"]["name"] for e in history if "stateEnteredEventDetails" in e]
    return sum(states.get(name, {}).get("Seconds", 0) for name in entered[:entered.index(state)])
