"""Every type that the emulator supports. Each test creates a resource with its service, records it as cdkd does, deletes it with the
worker, checks with the service that it does not exist, and calls the worker once more. The worker only has its role's permissions,
those of a first installation: `ExtendedRights` only adds to them.
Each type is recorded in both ways: as created with its service, and as created through Cloud Control."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest

from emulator import Emulator, seed

from app import ACCOUNT, REGION, STATE_BUCKET, App
from type_cases import CASES, Case
from type_cases.identifier import created_by_cloud_control

MOST_CALLS = 30  # more than any type needs if deletes take no time
GOVERNING = ("AWS::CloudTrail::Trail",)  # a first installation refuses them


@dataclass
class Worker:
    """Calls the worker for resources of one stack, as the state machine does, each time with the callback context of the last call."""

    app: App
    stack: seed.StackBuilder
    options: dict[str, bool] = field(default_factory=dict)
    minutes: int = 0

    def __post_init__(self) -> None:
        """Write the state, the lock that the worker checks, and the run record that tells it whose a blocker is."""
        self.started = int((time.time() - 60 * self.minutes) * 1000)
        execution = f"arn:aws:states:{REGION}:{ACCOUNT}:execution:ebb-teardown:{self.stack.name}"
        self.run = {
            "runId": "20261130T154512123Z-1a2b3c4d", "execution": execution, "owner": f"ebb@{ACCOUNT}:{REGION}/ebb-teardown/{self.stack.name}",
            "timestamp": self.started, "account": ACCOUNT, "bucket": STATE_BUCKET, "bucketRegion": REGION, "prefix": "cdkd",
            "stack": self.stack.name, "region": REGION, "dryRun": False, "options": self.options,
        }
        self.stack.write()
        lock = {"owner": self.run["owner"], "timestamp": self.started, "expiresAt": int(time.time() * 1000) + 1_800_000, "operation": "destroy"}
        self.app.put(f"cdkd/{self.stack.name}/{REGION}/lock.json", lock)
        rows = {f"{self.stack.name}/{logical}": {"type": row["resourceType"], "physicalId": row["physicalId"], "status": "waiting"}
                for logical, row in self.stack.rows.items()}
        record = {"recordVersion": 2, "run": self.run, "step": 1, "at": self.started, "startedAt": self.started, "segment": 1, "events": 0,
                  "wave": 1, "answer": {"next": "wave", "seconds": 0}, "stacks": {}, "resources": rows}
        self.app.put(f"ebb/runs/cdkd/{self.stack.name}/{REGION}/{self.run['runId']}.json", record)

    def delete(self, logical: str, context: Any = None, preflight: bool = False) -> dict[str, Any]:
        """Call the worker once for a resource; returns its result."""
        task = {"id": f"{self.stack.name}/{logical}", "type": self.stack.rows[logical]["resourceType"], "step": 1,
                "startedAt": self.started, "mode": "check" if preflight else "delete", "callbackContext": context or {}}
        return self.app.call("worker", {"action": "delete", "run": self.run, "task": task, "retry": 0})

    def settle(self, logical: str) -> dict[str, Any]:
        """Call the worker until the delete has ended, without waits, because only Cloud Control takes time here."""
        context: Any = None
        for _ in range(MOST_CALLS):
            result = self.delete(logical, context)
            if result["outcome"] != "inProgress":
                return result
            context = result.get("callbackContext") or context
        return result


@pytest.fixture(scope="module")
def extended_app() -> Iterator[App]:
    """As `first_app`, with `ExtendedRights`."""
    with Emulator(iam=True) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator, ExtendedRights="true")


@pytest.fixture
def app(request: pytest.FixtureRequest, case: Case) -> App:
    found: App = request.getfixturevalue("extended_app" if case.type in GOVERNING else "first_app")
    return found


@pytest.mark.parametrize("case", CASES.values(), ids=lambda case: case.type)
def test_delete(app: App, name: Callable[[str], str], case: Case) -> None:
    _delete(app, name, case, lambda row: row | {"provisionedBy": "sdk"})


@pytest.mark.parametrize("case", CASES.values(), ids=lambda case: case.type)
def test_delete_what_cloud_control_created(app: App, name: Callable[[str], str], case: Case) -> None:
    _delete(app, name, case, created_by_cloud_control)


def _delete(app: App, name: Callable[[str], str], case: Case, recorded: Callable[[dict[str, Any]], dict[str, Any]]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Type"))
    logical = case.make(stack)
    row = stack.rows[logical]
    stack.rows[logical] = recorded(row)
    assert seed.exists(app.emulator, row), "the resource exists before the delete"
    worker = Worker(app, stack, case.options, case.minutes)
    mark = app.emulator.mark()

    checked = worker.delete(logical, preflight=True)
    assert checked["outcome"] == {"checked": "clear"}, checked
    assert app.changes(mark) == [], "the preflight check changes nothing"

    result = worker.settle(logical)
    assert result["outcome"] == "deleted" and not result.get("already"), result
    assert bool(app.changes(mark)) == case.calls
    denied = [(e["service"], e["action"]) for e in app.emulator.journal(agent="rust", since=mark) if e["status"] == 403]
    assert denied == [], "a policy has to allow each of these calls"
    if case.calls:
        assert not seed.exists(app.emulator, row), "the resource still exists"

    again = worker.settle(logical)
    assert again["outcome"] == case.again, again
