"""The inputs in `events/`, unchanged. Each does what `events/README.md` says."""

from __future__ import annotations

import json
from typing import Any

from emulator import Emulator, seed, until

import fleet
from app import ROOT, App, error, message, outcome

USED = {"teardown", "dry-run", "with-options", "cross-account", "scheduled", "force-unlock", "stop",
        "sweep", "sweep-dry-run", "sweep-due", "sweep-accounts", "sweep-account-ids", "requested"}


def event(file: str) -> dict[str, Any]:
    return json.loads((ROOT / "events" / f"{file}.json").read_text())


def stack_of(emulator: Emulator, request: dict[str, Any], *, guarded: bool = False) -> seed.StackBuilder:
    """Make the stack that the event names, in the event's region."""
    stack = seed.StackBuilder(emulator, request["stack"], request["region"])
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "First")
    if guarded:
        seed.bucket(stack, "Photos", objects=1)
        seed.table(stack, "Accounts", protected=True)
    return stack


def test_every_event_has_a_test() -> None:
    assert {path.stem for path in (ROOT / "events").glob("*.json") if not path.stem.endswith(".schema")} == USED


def test_dry_run_then_teardown(app: App) -> None:
    stack = stack_of(app.emulator, event("teardown"))
    stack.write()
    assert outcome(app.run(event("dry-run"))) == ("SUCCEEDED", "DryRun")
    assert stack.survivors() == ["Jobs", "First"]
    assert outcome(app.run(event("teardown"))) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_with_options(app: App) -> None:
    request = event("with-options")
    stack = stack_of(app.emulator, request, guarded=True)
    seed.state_bucket(app.emulator, request["bucket"])
    stack.write(request["bucket"], request["prefix"])
    assert outcome(app.run(request)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []
    left = app.emulator.direct_client("s3").list_objects_v2(Bucket=request["bucket"], Prefix=f"{request['prefix']}/")
    assert [o["Key"] for o in left["Contents"] if "/deployments/" not in o["Key"]] == [
        f"{request['prefix']}/{stack.name}/{stack.region}/retained.json"]


def test_scheduled(app: App) -> None:
    stack = stack_of(app.emulator, event("scheduled"))
    seed.bucket(stack, "Photos", objects=1)
    stack.write()
    assert outcome(app.run(event("scheduled"))) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_a_sweep_after_its_dry_run(app: App) -> None:
    old = [fleet.stack(app.emulator, f"Shop-pr-{n}", hours_old=31 * 24) for n in range(2)]
    demo = fleet.stack(app.emulator, "Shop-pr-demo", hours_old=31 * 24)
    young = fleet.stack(app.emulator, "Shop-pr-young", hours_old=29 * 24)
    planned = app.sweep(event("sweep-dry-run"))
    assert outcome(planned) == ("SUCCEEDED", "DryRun")
    assert fleet.results(planned) == {"Shop-pr-0": "DryRun", "Shop-pr-1": "DryRun", "Shop-pr-demo": "DryRun"}
    assert outcome(app.sweep(event("sweep"))) == ("SUCCEEDED", "Deleted")
    assert fleet.deleted([*old, demo, young]) == ["Shop-pr-0", "Shop-pr-1"]


def test_a_sweep_of_due_stacks(app: App) -> None:
    due = fleet.stack(app.emulator, "Due", tags={"teardown-after": "2020-01-01"})
    later = fleet.stack(app.emulator, "NotYetDue", tags={"teardown-after": "2999-01-01"})
    assert outcome(app.sweep(event("sweep-due"))) == ("SUCCEEDED", "Deleted")
    assert fleet.deleted([due, later]) == ["Due"]


def test_a_sweep_of_accounts_is_refused_if_their_roles_are_not_allowed(app: App) -> None:
    for file in ("sweep-accounts", "sweep-account-ids"):
        found = app.sweep(event(file))
        assert error(found) == ("FAILED", "Refused") and message(found).startswith("AllowedTargetRoles: "), found


def test_the_example_event_is_for_the_account_that_sends_it() -> None:
    """The account of the role in `requested.json` sends this event. test_accounts.py runs such a teardown."""
    (entry,) = json.loads((ROOT / "events/requested.json").read_text())
    request = json.loads(entry["Detail"])
    assert entry["DetailType"] == "Ebb Teardown Requested" and request["target"] == event("cross-account")["target"]


def test_a_cross_account_teardown_is_refused_if_the_role_is_not_allowed(app: App) -> None:
    found = app.run(event("cross-account"))
    assert error(found) == ("FAILED", "Refused") and "AllowedTargetRoles" in message(found), found
    assert event("cross-account")["target"]["externalId"] not in json.dumps(found["cause"])


def test_force_unlock(app: App) -> None:
    request = event("force-unlock")
    key = f"cdkd/{request['stack']}/{request['region']}/lock.json"
    app.put(key, {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    answer = app.emulator.invoke("ebb-lock-keeper", request)
    assert len(answer["removed"]) == 1 and answer["failed"] == [], answer
    assert app.read(key) is None
    assert [v for v in app.versions(key) if not v[2]] == [], "no old version of the lock is left"
    again = app.emulator.invoke("ebb-lock-keeper", request)
    assert (again["removed"], len(again["absent"])) == ([], 1), "without a lock, it succeeds, too"


def test_stop(fast_app: App) -> None:
    stack = seed.StackBuilder(fast_app.emulator, "StopEvent")
    for number in range(8):
        seed.parameter(stack, f"P{number}", needs=[f"P{number - 1}"] if number else [])
    stack.write()
    delete = fast_app.hold_delete(stack, "P5")
    execution = fast_app.start({"stack": "StopEvent", "region": "us-east-1", "confirm": "StopEvent"})
    delete.wait()
    fast_app.emulator.client("stepfunctions").stop_execution(**{**event("stop"), "executionArn": execution})
    until(lambda: fast_app.lock("StopEvent") is None)
    record = fast_app.record("StopEvent", execution)
    assert record and record["ended"]["result"] == "Interrupted"
    state = fast_app.state("StopEvent")
    assert state and set(stack.survivors()) <= set(state["resources"]) < set(stack.rows)
