"""Stops a teardown while it runs, and records what happens until the keeper has settled it.

Each run has its own emulator, so they can run at the same time.
"""

from __future__ import annotations

import threading
import time
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import Any
from collections.abc import Callable

from emulator import Emulator, seed, until

from app import REGION, App, began


@dataclass
class Stopped:
    """The observations of one stopped run."""

    app: App
    stack: seed.StackBuilder
    execution: str
    stopped_at: float
    closed_at: float = 0
    lock: dict[str, Any] = field(default_factory=dict)
    released_at: float = 0
    deletes: list[dict[str, Any]] = field(default_factory=list)
    record: dict[str, Any] = field(default_factory=dict)
    state: dict[str, Any] = field(default_factory=dict)
    left: list[str] = field(default_factory=list)
    second: dict[str, Any] = field(default_factory=dict)
    left_at_the_end: list[str] = field(default_factory=list)


def stop_one(app: App, name: str, length: int = 30) -> Stopped:
    """Start a teardown with `length` deletes, one after the other, stop it while it runs, and wait until its lock is closed."""
    stack = seed.StackBuilder(app.emulator, name)
    seed.queue(stack, "Jobs")
    seed.queue_policy(stack, "JobsPolicy", "Jobs")
    for number in range(length):
        seed.parameter(stack, f"Step{number:03}", needs=[f"Step{number - 1:03}"] if number else [])
    stack.write()
    # The deletes are slow, so that a wave is running at the stop, and the segment would continue for a long time.
    app.emulator.add_faults({"service": "ssm", "action": "DeleteParameter", "match": f"/{name}/", "agent": "rust", "forever": True, "delay_ms": 1500})
    request = {"stack": name, "region": REGION, "confirm": name}
    execution = app.start(request, f"stop-{name}")
    until(lambda: len(_deletes(app, name)) >= 3)
    app.emulator.stop(execution, "Interrupted", "stopped by hand")
    seen = Stopped(app, stack, execution, time.time())
    seen.lock = until(lambda: (lock := app.lock(name)) and lock["operation"] != "destroy" and lock, every=0.05)
    seen.closed_at = time.time()
    return seen


def settled(seen: Stopped) -> Stopped:
    """Wait until the lock is released, record the remaining resources, and delete them with a second execution."""
    app, name = seen.app, seen.stack.name
    until(lambda: app.lock(name) is None, every=0.05)
    seen.released_at = time.time()
    seen.deletes = _deletes(app, name)
    seen.record = app.record(name, seen.execution) or {}
    seen.state = app.state(name) or {}
    seen.left = seen.stack.survivors()
    app.emulator.remove_faults()
    seen.second = app.run({"stack": name, "region": REGION, "confirm": name})
    seen.left_at_the_end = seen.stack.survivors()
    return seen


def settled_by_rule() -> Stopped:
    """On the strict engine with real wait times. The EventBridge rule for ABORTED starts a keeper."""
    with Emulator() as emulator:
        return settled(stop_one(App.deployed(emulator), "ByTheRule"))


def settled_by_keeper() -> Stopped:
    """The same without the rule. The run's first keeper notices the stop at its next renewal."""
    with Emulator() as emulator:
        app = App.deployed(emulator)
        events = emulator.client("events")
        for rule in events.list_rules()["Rules"]:
            events.disable_rule(Name=rule["Name"])
        # The emulator does not stop the segment with the teardown. The segment continues until the lock is closed, and must not finish before.
        return settled(stop_one(app, "ByTheKeeper", 110))


def on_ministacks_engine() -> Stopped:
    """With MiniStack's Step Functions engine and event bus."""
    with Emulator(strict=False) as emulator:
        return stop_one(App.deployed(emulator), "OwnEngine")


def in_background(work: Callable[[], Stopped]) -> Future[Stopped]:
    """Start `work` in a daemon thread, so it does not keep the session from ending."""
    future: Future[Stopped] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except BaseException as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True, name=work.__name__).start()
    return future


def begun_after(seen: Stopped, instant: float) -> list[str]:
    """The deletes of the run that started after `instant`."""
    return [f"{e['action']} {began(e) - seen.closed_at:+.1f} s" for e in seen.deletes if began(e) > instant]


def _deletes(app: App, name: str) -> list[dict[str, Any]]:
    return [e for e in app.emulator.journal(agent="rust", action="DeleteParameter") if e["parameters"].get("Name", "").startswith(f"/{name}/")]
