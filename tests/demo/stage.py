"""`Stage`: the environment of the demo, which is an emulated AWS with Ebb and with stacks that look as if cdkd had deployed them."""

from __future__ import annotations

import os
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from emulator import Emulator, seed
from emulator.command import Command

from progress import STATE_BUCKET, StackFiles
from screen import Screen

ROOT = Path(__file__).resolve().parents[2]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))
# The stacks of all scenarios. The pattern also has room for the name of the doctor's test stack.
ALLOWED = "Shop*,Defaults"
RESOURCES = 84


@dataclass
class Stage:
    """The environment of a scenario."""

    screen: Screen
    emulator: Emulator
    outputs: dict[str, str]
    stack: seed.StackBuilder
    files: StackFiles
    neighbour: seed.StackBuilder
    runs: list[tuple[str, ...]] = field(default_factory=list)

    def ebb(self, *arguments: str) -> int:
        """Run the command as a person would, on the demo's own terminal; returns its exit code."""
        self.screen.headline(f"$ ebb {shlex.join(arguments)}")
        command = Command(TARGET / "debug/ebb", self.emulator.endpoint, self.emulator.directory)
        looks = {name: os.environ.get(name) for name in ("TERM", "NO_COLOR")}
        return subprocess.run([command.program, *arguments], env=command.having(**looks).environment(), check=False).returncode

    def changes(self, since: int) -> list[dict[str, Any]]:
        """The successful calls with which Ebb has changed something. Its own records and reports of runs do not count: a plan writes them, too."""
        calls = (e for e in self.emulator.journal(agent="rust", since=since) if 200 <= e["status"] < 300)
        # The planner starts a keeper before it tries to take the lock.
        calls = (e for e in calls if e["parameters"].get("stateMachineArn") != self.outputs["KeeperStateMachineArn"])
        return [e for e in calls if not (e["parameters"].get("Bucket") == STATE_BUCKET and e["parameters"].get("Key", "").startswith("ebb/runs/"))]

    def latest(self) -> str:
        """The ARN of the latest teardown or dry run."""
        return max(self.emulator.executions(self.outputs["TeardownStateMachineArn"]), key=lambda one: one["startDate"])["executionArn"]


@contextmanager
def stage(screen: Screen, wait_scale: float, make: Callable[[Emulator], seed.StackBuilder] | None = None,
          functions: Path = TARGET / "debug") -> Iterator[Stage]:
    """Start the environment, and stop it at the end. `wait_scale` is a factor for the duration of all waits. `make` creates another stack
    than the usual one."""
    screen.headline("Starting an emulated AWS on this machine")
    began = time.monotonic()
    with Emulator(wait_scale=wait_scale) as emulator:
        screen.line(f"  {emulator.endpoint}   no account, no Docker, no network   {time.monotonic() - began:.1f} s")
        if wait_scale != 1:
            screen.line(f"  deletes are fast here, so waits are shortened, to as little as {wait_scale:.0%}")
        screen.headline("Deploying Ebb with CloudFormation: infra/template.yaml, unchanged")
        screen.line(f"  AllowStacks={ALLOWED}")
        began = time.monotonic()
        seed.state_bucket(emulator)
        outputs = emulator.deploy(ROOT / "infra/template.yaml", {"AllowStacks": ALLOWED}, functions)
        machines = dict.fromkeys(arn.rpartition(":")[2] for key, arn in outputs.items() if key.endswith("StateMachineArn"))
        screen.line(f"  7 functions, {len(machines)} state machines ({', '.join(machines)})   {time.monotonic() - began:.1f} s")

        screen.headline("Creating a stack: resources on the emulated AWS, and a state as cdkd writes it")
        began = time.monotonic()
        stack = make(emulator) if make else seed.mixed_stack(emulator, RESOURCES)
        stack.write()
        neighbour = _neighbour(emulator)
        kinds = {row["resourceType"] for row in stack.rows.values()}
        screen.line(f"  {stack.name} in {stack.region}: {len(stack.rows)} resources of {len(kinds)} types   {time.monotonic() - began:.1f} s")
        screen.line(f"  s3://{STATE_BUCKET}/cdkd/{stack.name}/{stack.region}/state.json")
        yield Stage(screen, emulator, outputs, stack, StackFiles(emulator, stack.name), neighbour)


def _neighbour(emulator: Emulator) -> seed.StackBuilder:
    """Make a second stack, which must not change."""
    stack = seed.StackBuilder(emulator, "Neighbour")
    seed.vpc_stack(stack, cidr="10.50", full=False)
    seed.table(stack, "Accounts")
    seed.bucket(stack, "Archive", objects=2)
    stack.write()
    return stack
