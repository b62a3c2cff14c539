"""`Stage`: the environment of the demo, which is an emulated AWS with Ebb and with stacks that look as if cdkd had deployed them."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from emulator import Emulator, seed

from progress import STATE_BUCKET, StackFiles
from screen import Screen

ROOT = Path(__file__).resolve().parents[2]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))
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

    def start(self, name: str, **options: Any) -> str:
        """Start a teardown of the stack with the input of `events/teardown.json`; returns the execution's ARN."""
        request = json.loads((ROOT / "events/teardown.json").read_text())
        request |= {"stack": self.stack.name, "region": self.stack.region, "confirm": self.stack.name, **options}
        self.screen.headline("Starting the teardown, as in the console: Step Functions, ebb-teardown, Start execution")
        self.screen.line(f"  input   {json.dumps(request)}")
        execution = self.emulator.start(self.outputs["TeardownStateMachineArn"], request, name)
        self.screen.line(f"  execution {execution}")
        return execution


    def plan(self, name: str) -> dict[str, Any]:
        """Start a dry run with the input of `events/dry-run.json` and print its plan; returns its output."""
        request = json.loads((ROOT / "events/dry-run.json").read_text()) | {"stack": self.stack.name, "region": self.stack.region}
        self.screen.headline("Starting a dry run first, which shows the plan. It takes no lock and changes nothing")
        self.screen.line(f"  input   {json.dumps(request)}")
        output = self.emulator.wait(self.emulator.start(self.outputs["TeardownStateMachineArn"], request, name)).get("output") or {}
        where = output.get("report", {}).get("json", "")
        report = json.loads(self.files.read(where.removeprefix(f"s3://{STATE_BUCKET}/")) or b"{}")
        for number, level in enumerate(report.get("plan", {}).get("levels", []), 1):
            names = [id.partition("/")[2] for id in level]
            more = f" and {len(names) - 8} more" if len(names) > 8 else ""
            self.screen.line(f"  level {number}  {len(names):3}  {', '.join(names[:8])}{more}")
        self.screen.line("  A teardown does not wait for a whole level: it deletes each resource as soon as no other one depends on it.")
        return output


@contextmanager
def stage(screen: Screen, wait_scale: float, make: Callable[[Emulator], seed.StackBuilder] | None = None) -> Iterator[Stage]:
    """Start the environment, and stop it at the end. `wait_scale` is a factor for the duration of all waits. `make` creates another stack
    than the usual one."""
    screen.headline("Starting an emulated AWS on this machine")
    began = time.monotonic()
    with Emulator(wait_scale=wait_scale) as emulator:
        screen.line(f"  {emulator.endpoint}   no account, no Docker, no network   {time.monotonic() - began:.1f} s")
        if wait_scale != 1:
            screen.line(f"  deletes are fast here, so all waits are shortened to {wait_scale:.0%}")
        screen.headline("Deploying Ebb with CloudFormation: infra/template.yaml, unchanged")
        began = time.monotonic()
        seed.state_bucket(emulator)
        outputs = emulator.deploy(ROOT / "infra/template.yaml", {}, TARGET / "debug")
        machines = dict.fromkeys(arn.rpartition(":")[2] for key, arn in outputs.items() if key.endswith("StateMachineArn"))
        screen.line(f"  6 functions, {len(machines)} state machines ({', '.join(machines)})   {time.monotonic() - began:.1f} s")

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
