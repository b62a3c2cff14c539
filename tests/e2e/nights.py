"""Two nights of sweeps with the day between them, and what a person has to know on the morning after."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import fleet
from app import REGION, ROOT, App
from emulator import seed, until
from emulator.command import Command

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

OWNERS = ("ana.lindqvist@example.com", "li.wei@example.com", "sam@example.com", "maria.gonzalez@platform.example.com")
BRANCHES = ("fix-login", "new-checkout", "bump-deps", "dark-mode", "retry-webhooks")
DUE = "2020-01-01"
# The stacks that go wrong, each in its own way.
HALF, FULL, MISDATED = "Preview-PR-1187-mailer", "Preview-PR-1190-photos", "Preview-PR-1193-search"
STOPPED, DENIED = "Demo", "Preview-PR-1196-billing"
NEED_A_PERSON = {HALF, FULL, MISDATED, STOPPED, DENIED}
KEPT = "Preview-PR-1199-load-test"


@dataclass
class Nights:
    """`size` is the number of stacks that each night's sweep chooses, at least 4."""

    app: App
    ebb: Command
    size: int
    stacks: dict[str, seed.StackBuilder] = field(default_factory=dict)
    tonight: list[str] = field(default_factory=list)
    later: list[str] = field(default_factory=list)
    previews: int = 0

    def deploy(self, name: str, due: str = "", **tags: str) -> seed.StackBuilder:
        tags |= {"owner": OWNERS[len(self.stacks) % len(OWNERS)]} | ({"teardown-after": due} if due else {})
        stack = self.stacks[name] = fleet.stack(self.app.emulator, name, hours_old=30 + len(self.stacks), tags=tags)
        return stack

    def deploy_previews(self, many: int, due: str = DUE) -> list[str]:
        first, self.previews = self.previews, self.previews + many
        return [self.deploy(f"Preview-PR-{1202 + n}-{BRANCHES[n % len(BRANCHES)]}", due).name for n in range(first, self.previews)]

    def deny(self, service: str, action: str, stack: str) -> None:
        self.app.emulator.add_faults({"service": service, "action": action, "match": stack, "agent": "rust", "forever": True,
                                      "code": "AccessDenied", "message": "An explicit deny in a service control policy"})

    def run(self, *words: str, code: int = 0) -> None:
        ran = self.ebb(*words)
        assert ran.code == code, ran

    def night(self) -> None:
        emulator = self.app.emulator
        execution = emulator.fire_schedule("nightly", "ebb")
        until(lambda: emulator.describe(execution)["status"] != "RUNNING", 3600)
        assert emulator.describe(execution)["cause"]["counts"]["chosen"] == self.size

    def evening(self) -> None:
        # Only `night` starts it: its own time is twelve hours away.
        hour = (datetime.now(UTC) + timedelta(hours=12)).hour
        self.deploy_previews(self.size - 2)
        self.deploy(HALF, DUE)
        self.deny("sqs", "DeleteQueue", HALF)
        full = self.deploy(FULL, DUE)
        seed.bucket(full, "Photos", objects=3)
        full.rows["Photos"]["properties"]["Tags"] = full.rows["Jobs"]["properties"]["Tags"]
        full.write(lastModified=int((datetime.now(UTC) - timedelta(days=4)).timestamp() * 1000))
        self.deploy(MISDATED, "next friday")
        self.deploy(KEPT, DUE)
        self.deploy("Staging")
        self.deploy("Ledger", **{"ebb:protect": "true"})
        self.run("schedule", "add", "nightly", "Preview-*", "--due-tag", "teardown-after", "--when", f"cron(0 {hour} * * ? *)", "--yes")
        self.run("keep", KEPT, "--until", f"{datetime.now(UTC) + timedelta(days=6):%Y-%m-%d}", "--who", "Ana", "--why", "load test")

    def day(self) -> None:
        demo = self.deploy(STOPPED)
        seed.parameter(demo, "Second", needs=["First"])
        demo.write(lastModified=int((datetime.now(UTC) - timedelta(days=9)).timestamp() * 1000))
        with self.app.hold_delete(demo, "First") as delete:
            self.run("destroy", STOPPED, "--yes", "--no-wait")
            delete.wait()
            self.run("stop", STOPPED)
            until(lambda: (lock := self.app.lock(STOPPED)) is None or lock["operation"] != "destroy")
        self.app.wait_for_keepers()
        until(lambda: self.app.lock(STOPPED) is None)
        # The two that failed in the first night are chosen again.
        self.deploy_previews(self.size - 3)
        self.deploy(DENIED, DUE)
        self.deny("ssm", "DeleteParameter", DENIED)
        self.deny("sqs", "DeleteQueue", DENIED)
        self.ebb("sweep", "Preview-*", "--due-tag", "teardown-after", "--dry-run")
        self.run("plan", HALF)

    def morning(self) -> None:
        self.tonight = self.deploy_previews(max(1, self.size // 10))
        self.later = self.deploy_previews(max(1, self.size // 20), due="2999-01-01")
        self.run("plan", DENIED)

    def parts(self) -> list[Callable[[], None]]:
        return [self.evening, self.night, self.day, self.night, self.morning]

    def check(self) -> None:
        """AWS says what is left. `ebb list`, `ebb history` and the dashboard must say the same."""
        left = {name for name, stack in self.stacks.items() if stack.survivors()}
        assert len(self.stacks) - len(left) == 2 * self.size - 5 and left >= NEED_A_PERSON | {KEPT}
        assert self.stacks[HALF].survivors() == ["Jobs"] and "Second" not in self.stacks[STOPPED].survivors()

        listed = {one["stack"]: one for one in self.ebb("list", "--json").json["stacks"]}
        assert listed.keys() == left
        assert {name for name, one in listed.items() if one["needsAttention"]} == NEED_A_PERSON == self.tab("attention")
        assert {name for name, one in listed.items() if {"is": "deletedInPart"} in one["status"]} == {HALF, STOPPED} == self.tab("left")
        going = {*self.tonight, HALF, FULL, DENIED}
        starts = {name: one["next"]["at"] for name, one in listed.items() if one["next"]["is"] == "scheduled"}
        assert {name for name, at in starts.items() if at == min(starts.values())} == going
        assert starts.keys() == {*going, KEPT, *self.later} == self.tab("next")
        assert self.tab("kept") == {KEPT}

        history = self.ebb("history", "--since", "1d", "--failed", "--json").json
        assert history["isComplete"] and not any(run["dryRun"] for run in history["runs"])
        teardowns = {run["stack"] for run in history["runs"] if run["kind"] == "teardown"}
        of_sweeps = {one["stack"] for run in history["runs"] for one in run.get("stacks", [])}
        assert teardowns | of_sweeps == NEED_A_PERSON

    def tab(self, show: str) -> set[str]:
        """The stacks in a tab of the dashboard."""
        page = Dashboard(self.app.emulator, self.app.outputs["DashboardName"]).call({"action": "stacks", "show": show}, {}, {})
        return {name for name in self.stacks if re.search(rf"(?<![\w-]){name}\s+{REGION}", page.text)}
