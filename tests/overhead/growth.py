"""Measures the commands and the dashboard's pages in a small installation, and in one that has ten times as much of everything.

Writes bench/growth.json in the target directory. README.md has the method.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "e2e"), str(HERE.parent / "console")]

import stacks  # noqa: E402
import trips  # noqa: E402
from cloudwatch import Answer  # noqa: E402
from pull_requests import processor_seconds  # noqa: E402

from emulator import seed, until  # noqa: E402
from emulator.emulator import ACCOUNT, REGION  # noqa: E402
from emulator.round_trips import QUIET  # noqa: E402
from emulator.seed.builder import STATE_BUCKET  # noqa: E402
from github_api import GitHub  # noqa: E402
from reference_preview import days_ago, deploy_platform, deploy_preview  # noqa: E402

SCALES = (1, 10)
# What the small installation has.
PREVIEWS, DELETED, RUNNING, SCHEDULES, SWEPT, RESOURCES = 7, 4, 1, 2, 2, 10
# `ebb save` gives up after 20 seconds, which its round trips would exceed with the usual pauses.
QUIET_OF_SAVE = 0.25
WHEN = ("--when", "cron(0 3 * * ? *)")
LOCK = {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"}


@dataclass(frozen=True)
class Case:
    """`act` returns what a person reads, which must have the text `shows`."""

    name: str
    act: Callable[[], str]
    shows: str
    quiet: float = QUIET


def with_table(at: trips.Installation, name: str, resources: int = 0, **fields: Any) -> str:
    stack = stacks.services(at.emulator, name, resources)
    seed.table(stack, "Orders", **fields)
    seed.parameter(stack, "Setting", needs=["Orders"])
    stack.write()
    return name


def start_stuck_teardowns(at: trips.Installation, count: int) -> None:
    """Each stands in a Wait state after a throttled delete, so it has a lock and a record, and makes no call."""
    at.emulator.add_faults({"action": "DeleteParameter", "match": "Stuck-", "code": "ThrottlingException", "forever": True})
    waiting = at.emulator.hold_wait("Wait", match="Stuck-")
    for number in range(count):
        trips.run(at.ebb, "destroy", with_table(at, f"Stuck-{number}"), "--yes", "--no-wait")
    until(lambda: len(waiting.calls()) == count)


def fill(at: trips.Installation, github: GitHub, scale: int) -> str:
    """Returns the execution that has deleted the large stack `Past`."""
    for number in range(1, PREVIEWS * scale + 1):
        github.open(number, datetime.now(UTC) - timedelta(days=1))
        with_table(at, f"Shop-pr-{number}")
    # An undo needs the events of a real deployment.
    deploy_platform(at.emulator, days_ago(30))
    deploy_preview(at.emulator, "Real", days_ago(5), ACCOUNT)
    for number in range(SWEPT * scale):
        with_table(at, f"Old-{number}")
    with_table(at, "Large", RESOURCES * scale)
    for number in range(DELETED * scale):
        trips.run(at.ebb, "destroy", with_table(at, f"Gone-{number}", deletionPolicy="Retain"), "--yes")
    past = trips.run(at.ebb, "destroy", with_table(at, "Past", RESOURCES * scale), "--yes", "--json")
    for number in range(SCHEDULES * scale):
        trips.run(at.ebb, "schedule", "add", f"team{number}", f"Shop-pr-{number + 1}", "--older-than=3d", *WHEN, "--yes")
    start_stuck_teardowns(at, RUNNING * scale)
    at.emulator.client("s3").put_object(Bucket=STATE_BUCKET, Key=f"cdkd/Shop-pr-1/{REGION}/lock.json", Body=json.dumps(LOCK))
    trips.run(at.ebb, "plan", "Large")  # writes the indexes
    return json.loads(past)["execution"]


def cases(at: trips.Installation, scale: int, past: str) -> Iterator[Case]:
    """Those that change something come last."""
    def ebb(name: str, shows: str, *words: str) -> Case:
        return Case(f"ebb {name}", lambda: trips.run(at.ebb, *words), shows)

    def page(name: str, shows: str, action: str, **fields: str) -> Case:
        return Case(f"page {name}", lambda: at.emulator.invoke("ebb-operator", {"action": action, **fields, "widgetContext": {}}), shows)

    def press(event: dict[str, Any], **fields: str) -> str:
        return at.emulator.invoke("ebb-operator", {**event, "widgetContext": {"forms": {"all": fields}}})

    def button(name: str, shows: str, event: dict[str, Any], **fields: str) -> Case:
        return Case(f"button {name}", lambda: press(event, **fields), shows)

    def on(stack: str, action: str, **more: str) -> dict[str, Any]:
        return {"action": action, "stack": stack, "region": REGION, **more}

    def start_and_watch() -> str:
        at.emulator.start(teardown_machine, {"stack": "Shop-pr-3", "confirm": "Shop-pr-3"})
        return trips.run(at.ebb, "watch", "Shop-pr-3")

    teardown_machine = past.rpartition(":")[0].replace(":execution:", ":stateMachine:")
    old = [f"Old-{number}" for number in range(SWEPT * scale)]
    yield page("Stacks", "Large", "stacks")
    yield page("Running", "Stuck-0", "running")
    yield page("Ended", "Past", "ended")
    yield page("Leftovers", "Gone-", "leftovers")
    yield page("of a stack", "Orders", "showStack", stack="Large", region=REGION)
    yield page("of a report", "Time line", "showReport", execution=past)
    yield page("Unlock", LOCK["owner"], "askUnlock", stack="Shop-pr-1", region=REGION)
    yield ebb("list", "Large", "list")
    yield ebb("history", "Past", "history")
    yield ebb("history --since", "Gone-0", "history", "--since=1d")
    yield ebb("history STACK", "Gone-0", "history", "Gone-0")
    yield ebb("watch STACK", "Gone-0", "watch", "Gone-0")
    yield ebb("report STACK", "Gone-0", "report", "Gone-0")
    yield ebb("previews", "Shop-pr-", "previews", "Shop-pr-{number}", "--json")
    yield ebb("doctor", "bucket", "doctor")
    yield ebb("completions", "destroy", "completions", "bash")
    yield ebb("schedule list", "team0", "schedule", "list")
    yield ebb("schedule show", "team0", "schedule", "show", "team0")
    yield ebb("plan, large", "Large", "plan", "Large")
    yield ebb("plan, several", old[-1], "plan", *old)
    yield ebb("sweep --dry-run", old[-1], "sweep", "Old-*", "--dry-run", "--json")
    yield ebb("schedule add", "nightly", "schedule", "add", "nightly", "Old-*", *WHEN, "--yes")
    for verb in ("disable", "enable", "remove"):
        yield ebb(f"schedule {verb}", "nightly", "schedule", verb, "nightly")
    for flags in ([], ["--undo"]):
        saving = ebb(" ".join(["save", *flags]), "Orders", "save", "Real-Data", "Orders", "--yes", *flags)
        yield replace(saving, quiet=QUIET_OF_SAVE)
    yield button("Keep", "is kept until", on("Shop-pr-5", "keep"), days="7", who="Ana", why="load test")
    press(on("Shop-pr-6", "keep"), days="7", who="Ana", why="load test")
    yield button("Release", "Shop-pr-6", Answer(press({"action": "stacks"}, find="Shop-pr-6")).button("Release", "Shop-pr-6"))
    yield replace(button("Save", "Orders", on("Shop-pr-4", "save", resource="Orders")), quiet=QUIET_OF_SAVE)
    # The button's plan is that of `ebb plan`. A recording would only count how often the function polls for it.
    plan = Answer(press(on("Shop-pr-2", "askTeardown")))
    while "still making the plan" in plan.text:
        plan = Answer(press(plan.button("Show the plan")))
    yield button("Tear down", "has started", plan.button("Tear down"), confirm="Shop-pr-2")
    yield Case("ebb watch, running", start_and_watch, "Deleted")
    yield ebb("doctor --teardown", "teardown", "doctor", "--teardown")
    yield ebb("unlock", "Shop-pr-1", "unlock", "Shop-pr-1", "--yes")
    yield ebb("destroy, large", "Large", "destroy", "Large", "--yes")
    yield ebb("destroy, several", old[-1], "destroy", *old, "--yes")
    yield ebb("stop", "Stuck-0", "stop", "Stuck-0")


def measure(at: trips.Installation, case: Case) -> dict[str, Any]:
    found: dict[str, Any] = {}

    def act() -> None:
        before = processor_seconds(at.emulator)
        shown = case.act()
        found["processor_seconds"] = round(processor_seconds(at.emulator) - before, 2)
        if case.shows not in shown:
            raise SystemExit(f"{case.name} does not show {case.shows}: {shown[-1000:]}")

    figures = trips.record(at.emulator, act, quiet=case.quiet)
    return found | asdict(figures)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path, help="the folder of the functions and the command")
    parser.add_argument("--scale", type=int, action="append", help="1 and 10 by default")
    parser.add_argument("--only", action="append", help="a part of the names of the rows")
    arguments = parser.parse_args()
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    found: dict[int, dict[str, Any]] = {}
    for scale in arguments.scale or SCALES:
        print(f"{f'scale {scale}':<24}{'requests':>10}{'round trips':>13}{'modelled':>10}{'processor':>11}", flush=True)
        found[scale] = {}
        with GitHub() as github, trips.installation(arguments.programs.resolve(), "empty") as installed:
            at = trips.Installation(installed.emulator, installed.ebb.having(**github.variables()))
            for case in cases(at, scale, fill(at, github, scale)):
                if any(part in case.name for part in arguments.only or [""]):
                    one = found[scale][case.name] = measure(at, case)
                    print(f"{case.name:<24}{one['requests']:>10}{one['round_trips']:>13}{one['modelled_ms'] / 1000:>8.2f} s"
                          f"{one['processor_seconds']:>9.2f} s", flush=True)
                    # After each row, so that a late failure does not lose the others.
                    (results / "growth.json").write_text(json.dumps(found, indent=2) + "\n")


if __name__ == "__main__":
    main()
