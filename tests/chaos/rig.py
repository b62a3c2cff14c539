"""`Rig`: the environment of a scenario, which is an emulator with the app, the stack to tear down and another stack; and its runs."""

from __future__ import annotations

import json
import urllib.request
from collections import Counter
from dataclasses import dataclass, field
from random import Random
from typing import Any
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from emulator import Emulator, seed, until
from emulator.holds import Hold

from app import REGION, App
from stack import chaos_stack, neighbour_stack
from stopped import DRAIN


@dataclass
class Attempt:
    """One execution of the teardown and its results."""

    number: int
    execution: str
    mark: int
    rows_before: set[str]
    drain: Hold
    rows_after: set[str] | None = None
    survivors: list[str] = field(default_factory=list)
    found: dict[str, Any] = field(default_factory=dict)
    record: dict[str, Any] = field(default_factory=dict)
    keepers: list[dict[str, Any]] = field(default_factory=list)
    settled_mark: int = 0


@dataclass
class Rig:
    """The environment of a scenario."""

    app: App
    stack: seed.StackBuilder
    neighbour: seed.StackBuilder
    rng: Random
    log: Callable[[str], None]
    neighbour_versions: list[tuple[str, str, bool]] = field(default_factory=list)
    attempts: list[Attempt] = field(default_factory=list)
    faults: set[int] = field(default_factory=set)
    kills: int = 0
    stops: int = 0

    @property
    def emulator(self) -> Emulator:
        return self.app.emulator

    def add_faults(self, rules: list[dict[str, Any]]) -> None:
        """Inject faults and count them. Use `Emulator.add_faults` for delays, which are not counted."""
        self.faults.update(self.emulator.add_faults(*rules))

    def fired(self) -> list[dict[str, Any]]:
        """The faults that happened."""
        return [fired for fired in self.emulator.fired() if fired["id"] in self.faults]

    def met(self) -> int:
        """How many calls could have failed, because they matched a fault. Each call counts once."""
        rules = json.load(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{self.emulator.endpoint}/_emulator/fired"))["rules"]
        first: dict[str, int] = {}
        for rule in rules:
            if rule["forever"] and rule["id"] in self.faults:
                first.setdefault(rule["service"], rule["seen"])
        return sum(first.values())

    def start(self) -> Attempt:
        """Start a teardown."""
        number, name = len(self.attempts) + 1, self.stack.name
        request = {"stack": name, "region": REGION, "confirm": name}
        before = set((self.app.state(name) or {}).get("resources", {}))
        mark = self.emulator.mark()
        execution = f"{name.lower()}-{number}"
        # On AWS, the drain lasts longer than any worker. A shortened one would not on a busy machine, so `settle` ends it.
        drain = self.emulator.hold_wait(DRAIN, f':{execution}"')
        attempt = Attempt(number, self.app.start(request, execution), mark, before, drain)
        self.attempts.append(attempt)
        return attempt

    def settle(self, attempt: Attempt) -> Attempt:
        """Wait for the end of an execution and of its keepers, then collect the results."""
        attempt.found = self.emulator.wait(attempt.execution)
        self.app.wait_for_segments(attempt.execution)
        attempt.drain.release()
        for keeper in self._keepers(attempt):
            self.emulator.end_wait(keeper["executionArn"])
        # The keeper of a run that failed in its check waits five minutes.
        keepers = until(lambda: self._keepers_ended(attempt), seconds=900, every=0.3)
        attempt.keepers = [self.emulator.describe(arn) for arn in keepers]
        state = self.app.state(self.stack.name)
        attempt.rows_after = None if state is None else set(state["resources"])
        attempt.survivors = self.stack.survivors()
        attempt.record = self.app.record(self.stack.name, attempt.execution) or {}
        attempt.settled_mark = self.emulator.mark()
        found = attempt.found
        end = (found.get("output") or {}).get("result") or found.get("error") or attempt.record.get("ended", {}).get("result")
        cause = found.get("cause")
        reason = f": {cause['message']} {cause.get('crash', {}).get('Error', '')}" if isinstance(cause, dict) else ""
        self.log(f"run {attempt.number} {found['status']} {end} in wave {attempt.record.get('wave', '-')}, "
                 f"{len(attempt.survivors)} of {len(self.stack.rows)} resources left{reason}")
        return attempt

    def lost_calls(self, attempt: Attempt) -> Counter[str]:
        """How many calls of each function failed because their process was killed, according to the histories of the executions."""
        segments = self.app.segments(attempt.record["run"]["runId"]) if attempt.record else []
        lost: Counter[str] = Counter()
        for execution in [attempt.execution, *(e["executionArn"] for e in (*segments, *attempt.keepers))]:
            events = {event["id"]: event for event in self.emulator.history(execution)}
            for event in events.values():
                if event["type"] == "LambdaFunctionFailed":
                    while event["type"] != "LambdaFunctionScheduled":
                        event = events[event["previousEventId"]]
                    lost[event["lambdaFunctionScheduledEventDetails"]["resource"].rpartition(":")[2]] += 1
        return lost

    @property
    def over(self) -> bool:
        """Whether the stack is deleted."""
        return bool(self.attempts) and self.attempts[-1].rows_after is None

    @property
    def waves(self) -> int:
        return sum(attempt.record.get("wave", 0) for attempt in self.attempts)

    def _keepers(self, attempt: Attempt) -> list[dict[str, Any]]:
        every = (self.emulator.describe(keeper["executionArn"]) for keeper in self.emulator.executions(self.app.outputs["KeeperStateMachineArn"]))
        return [keeper for keeper in every if keeper["input"]["execution"] == attempt.execution]

    def _keepers_ended(self, attempt: Attempt) -> list[str] | None:
        """The keepers of an execution, when all have ended: the first one, and a second one that the event of a failed teardown starts."""
        mine = self._keepers(attempt)
        awaited = attempt.found["status"] != "SUCCEEDED" and all(keeper["input"]["run"] for keeper in mine)
        if awaited or not mine or any(keeper["status"] == "RUNNING" for keeper in mine):
            return None
        return [keeper["executionArn"] for keeper in mine]


@contextmanager
def rig(name: str, rng: Random, wait_scale: float, log: Callable[[str], None]) -> Iterator[Rig]:
    """Start an emulator with the app and both stacks, and stop it at the end."""
    with Emulator(wait_scale=wait_scale) as emulator:
        app = App.deployed(emulator)
        built = Rig(app, chaos_stack(emulator, name, rng), neighbour_stack(emulator, f"{name}Neighbour"), rng, log)
        built.neighbour_versions = app.versions(f"cdkd/{name}Neighbour/")
        yield built
