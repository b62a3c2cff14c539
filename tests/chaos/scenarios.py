"""The scenarios. Each causes faults during a teardown, and repeats the teardown until the stack is deleted."""

from __future__ import annotations

import time
from collections import Counter
from random import Random
from typing import Any
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field

import weather
from emulator import until
from emulator.holds import Hold
from checks import Checks, after_run, after_all_runs
from kills import Killer, kill_during
from rig import Attempt, Rig, rig
from stopped import RENEWAL

MOST_RUNS = 14


@dataclass
class Outcome:
    """The results of one scenario."""

    scenario: str
    rig: Rig | None = None
    faults: int = 0
    checks: Checks = field(default_factory=Checks)
    seconds: float = 0


def errors(rig: Rig, checks: Checks) -> None:
    """A fifth of all calls that the functions make are throttled or fail."""
    rig.add_faults(weather.errors(rig.rng, rig.stack.name))
    _tear_down(rig, checks, lambda attempt: None, ends=("Deleted", "Partial", "Error", "LockError"), most=4)
    fired = rig.fired()
    rate = len(fired) / rig.met()
    rig.log(f"{len(fired)} of {rig.met()} calls of the functions failed, {rate:.0%}")
    checks.that("about a fifth of the calls failed", 0.12 < rate < 0.32, f"{rate:.2f}")
    hit = {f["service"] for f in fired}
    for service in set(weather.SERVICES) - {"sts"}:  # without a target role there are few calls of STS
        checks.that(f"{service} failed at least once", service in hit, sorted(hit))
    checks.that("calls were throttled, and calls failed", {f["status"] for f in fired} >= {400, 429, 500, 503}, {f["status"] for f in fired})
    checks.that("only calls of the functions failed", {f["agent"] for f in fired} == {"rust"}, {f["agent"] for f in fired})


def killed(rig: Rig, checks: Checks) -> None:
    """Processes are killed while they work: the planner and a worker in the middle of their first write and delete, then workers all the
    time, and the planner from the fourth wave of the first run on and at the end of a run."""
    # A worker can be killed after it has noted a handler's request, and before it has sent it. Ebb never sends a request twice, so it
    # would wait an hour for the answer. With this limit the run is Partial, and the next one calls the handler.
    for row in rig.stack.rows.values():
        if row["resourceType"].startswith("Custom::"):
            row["properties"]["ServiceTimeout"] = 10
    rig.stack.write()
    kills: Counter[str] = Counter()
    first_calls = {
        "ebb-planner": rig.emulator.hold(service="s3", action="PutObject", agent="rust", match="ebb/runs/"),
        "ebb-worker": rig.emulator.hold(service="ssm", action="DeleteParameter", agent="rust"),
    }

    def act(attempt: Attempt) -> None:
        def record() -> dict[str, Any]:
            return rig.app.record(rig.stack.name, attempt.execution) or {"wave": 0, "answer": {"next": ""}}

        def killer(function: str, most: int, pause: tuple[float, float], begins: Callable[[], bool]) -> Killer:
            return Killer(rig.emulator, Random(rig.rng.random()), function, most, pause, begins)

        if attempt.number == 1:
            for function, call in first_calls.items():
                kills[function] += kill_during(call, rig.emulator, function)
        delays = rig.emulator.add_faults(*weather.slow(150), *weather.slow_bookkeeping(300))
        killers = [killer("ebb-worker", 5, (0.2, 0.8), lambda: record()["wave"] >= 1)]
        if attempt.number == 1:
            killers.append(killer("ebb-planner", 10, (0.0, 0.3), lambda: record()["wave"] >= 4))
        if attempt.number <= 3:
            killers.append(killer("ebb-planner", 4, (0.05, 0.4), lambda: record()["answer"]["next"] == "finish"))
        with ExitStack() as stack:
            for one in killers:
                stack.enter_context(one)
            rig.emulator.wait(attempt.execution)
        # The emulator ends all processes of a function when one of them was killed, so several calls can fail.
        for one in killers:
            kills[one.function] += one.killed
        rig.emulator.remove_faults(delays)

    _tear_down(rig, checks, act, ends=("Deleted", "Partial", "Error"), most=6)
    rig.kills = kills.total()
    lost = [rig.lost_calls(attempt) for attempt in rig.attempts]
    lost_calls = sum(lost, Counter())
    rig.log(f"killed {dict(kills)}; failed calls of each run: {[dict(one) for one in lost]}")
    for function in ("ebb-worker", "ebb-planner"):
        checks.that(f"{function} was killed while it worked", kills[function] and lost_calls[function], (kills, lost_calls))


def stopped(rig: Rig, checks: Checks) -> None:
    """The first run is stopped in its first wave, the second in its second, and so on, until one ends before it is stopped."""

    def hold_plans_after(waves: int) -> Hold:
        """On a busy machine, the teardown would delete much more before the test stops it. The call that opens it makes the first plan."""
        return rig.emulator.hold(service="lambda", action="Invoke", agent="strict", match=["ebb-planner", '"plan"'], skip=waves)

    plans = {1: hold_plans_after(1)}

    def act(attempt: Attempt) -> None:
        def has_reached_wave() -> bool:
            record = rig.app.record(rig.stack.name, attempt.execution)
            if rig.emulator.describe(attempt.execution)["status"] != "RUNNING" or plans[attempt.number].calls():
                return True
            is_deleting = record and "inFlight" in {row["status"] for row in record["resources"].values()}
            return bool(is_deleting and record["wave"] >= attempt.number)

        delays = rig.emulator.add_faults(*weather.slow(250))
        until(has_reached_wave, every=0.02)
        time.sleep(rig.rng.uniform(0, 0.4))
        if rig.emulator.describe(attempt.execution)["status"] == "RUNNING":
            rig.emulator.stop(attempt.execution, "Interrupted", "stopped by the test")
            stopped_at = time.time()
            ended = rig.emulator.wait(attempt.execution)
            was_faster = ended["status"] == "SUCCEEDED" and ended["stopDate"].timestamp() <= stopped_at
            checks.that("a stop ends its run", ended["status"] == "ABORTED" or was_faster, ended["status"])
            if ended["status"] == "ABORTED":
                rig.stops += 1
                attempt.drain.wait()
        rig.emulator.remove_faults([*delays, plans[attempt.number].id])
        rig.app.wait_for_segments(attempt.execution)
        plans[attempt.number + 1] = hold_plans_after(attempt.number + 1)

    _tear_down(rig, checks, act, ends=("Deleted", "Interrupted"), most=MOST_RUNS)
    checks.that("at least three runs were stopped", rig.stops >= 3, rig.stops)


def renewals(rig: Rig, checks: Checks) -> None:
    """Two renewals of the lock in a row fail while the run continues. The lease lasts long enough, and the next renewal succeeds."""
    refusals = 4 * 2  # the keeper retries a failed renewal three times
    leases: list[int] = []
    renewal = rig.emulator.hold_wait(RENEWAL)
    stuck = rig.emulator.add_faults(*weather.stuck("Setting0"))  # keeps the run from ending before that

    def lease() -> int:
        return (rig.app.lock(rig.stack.name) or {}).get("expiresAt", 0)

    def act(_: Attempt) -> None:
        with renewal:
            renewal.wait()
            leases.append(until(lease))
            rig.add_faults(weather.failing_renewals(refusals))
        until(lambda: len(rig.fired()) == refusals)
        leases.append(until(lambda: (renewed := lease()) > leases[0] and renewed))
        rig.emulator.remove_faults(stuck)

    _tear_down(rig, checks, act, ends=("Deleted",), most=1)
    history = rig.emulator.history(rig.attempts[0].keepers[0]["executionArn"])
    failed = sum(event["type"] == "LambdaFunctionFailed" for event in history)
    checks.that("every one of these renewals failed, and the keeper went on", failed == refusals, failed)
    rig.log(f"the lease was renewed {(leases[-1] - leases[0]) / 1000:.0f} s late, after {refusals} failed calls")


def replies(rig: Rig, checks: Checks) -> None:
    """Every third reply to a write or delete of state, lock and run record is lost."""
    rig.add_faults(weather.lost_replies(rig.rng, rig.stack.name))
    _tear_down(rig, checks, lambda attempt: None, ends=("Deleted", "Error", "LockError"), most=4)
    lost = {(f["action"], kind) for f in rig.fired() for kind in ("state.json", "lock.json", "ebb/runs/") if kind in f["path"]}
    wanted = {(action, kind) for action in ("PutObject", "DeleteObject") for kind in ("state.json", "lock.json")} | {("PutObject", "ebb/runs/")}
    checks.that("a reply to each kind of write was lost", wanted <= lost, wanted - lost)


def _tear_down(rig: Rig, checks: Checks, act: Callable[[Attempt], None], ends: tuple[str, ...], most: int) -> None:
    while not rig.over and len(rig.attempts) < most:
        attempt = rig.start()
        act(attempt)
        after_run(checks, rig, rig.settle(attempt), ends)


# Each scenario with the factor for its wait times.
SCENARIOS: dict[str, tuple[float, Callable[[Rig, Checks], None]]] = {
    "errors": (0.05, errors), "killed": (0.05, killed), "stopped": (0.06, stopped), "renewals": (0.05, renewals), "replies": (0.05, replies),
}


def run_scenario(name: str, number: int, seed: int, log: Callable[[str], None]) -> Outcome:
    """Run a scenario on a new emulator. An exception counts as a violation, so the other scenarios continue."""
    outcome, began = Outcome(name), time.monotonic()
    wait_scale, act = SCENARIOS[name]
    try:
        with rig(f"{name.capitalize()}{number}", Random(f"{seed}/{name}/{number}"), wait_scale, log) as outcome.rig:
            act(outcome.rig, outcome.checks)
            after_all_runs(outcome.checks, outcome.rig)
            outcome.faults = len(outcome.rig.fired())
    except Exception as error:
        outcome.checks.that("the scenario runs to its end", False, f"{type(error).__name__}: {error}")
    outcome.seconds = time.monotonic() - began
    return outcome
