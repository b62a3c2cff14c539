"""The checks after every run and at the end. They use the services' APIs and the proxy's journal, not Ebb's answers."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from app import REGION, STATE_BUCKET, App
from rig import Attempt, Rig

FINISHED = ("Deleted", "Empty", "NothingToDo")


@dataclass
class Checks:
    """Counts passed checks and lists the failed ones."""

    held: int = 0
    violations: list[str] = field(default_factory=list)

    def that(self, claim: str, holds: object, found: Any = "") -> None:
        if holds:
            self.held += 1
        else:
            self.violations.append(f"{claim}: {found}")

    def __str__(self) -> str:
        return f"{self.held}/{self.held + len(self.violations)}"


def after_run(checks: Checks, rig: Rig, attempt: Attempt, ends: tuple[str, ...]) -> None:
    """Checks a settled run: no lock is left, no resource is lost, and Ebb's results are true. `ends`: the allowed results."""
    run, found, record, name = f"run {attempt.number}", attempt.found, attempt.record, rig.stack.name
    end = "Interrupted" if found["status"] == "ABORTED" else found.get("error") or found["output"]["result"]
    checks.that(f"{run} has an allowed result", end in ends, f"{end}: {found.get('cause')}")
    keepers = [(k["status"], k.get("error")) for k in attempt.keepers]
    checks.that(f"{run}'s keepers succeed", {status for status, _ in keepers} == {"SUCCEEDED"}, keepers)
    checks.that(f"no lock is left after {run}", rig.app.lock(name) is None, rig.app.lock(name))
    warnings = json.dumps(record.get("warnings", []))
    left = [key for key in rig.app.keys("custom-resource-responses/") if key not in warnings and not _answered_late(rig, key)]
    checks.that(f"a warning of {run} names each response object that is left", not left, [_history(rig, attempt, key) for key in left])
    if not record:
        checks.that(f"{run} without a record changed nothing", attempt.rows_after == attempt.rows_before, end)
        return

    ended = record.get("ended", {}).get("result")
    # After a crash or a stop, the keeper settles the run. It was interrupted, or it had already finished.
    expected = {end, "Interrupted", *FINISHED} if end in ("Error", "Interrupted") else {end}
    # The planner can also be killed after the last plan of a run that leaves resources.
    if end == "Error" and "Partial" in ends and record["answer"]["next"] == "finish":
        expected.add("Partial")
    checks.that(f"{run}'s record has the result of its execution", ended in expected, f"{ended}, the execution: {end}")
    deleted = {id.partition("/")[2] for id, row in record["resources"].items() if row["status"] == "deleted"}
    existing = set(attempt.survivors)
    checks.that(f"{run} reports no existing resource as deleted", not deleted & existing, deleted & existing)
    rows = attempt.rows_after or set()
    checks.that(f"after {run} the state lists every existing resource", existing <= rows, existing - rows)
    checks.that(f"{run} removed exactly the deleted resources from the state", rows == attempt.rows_before - deleted,
                rows ^ (attempt.rows_before - deleted))
    checks.that(f"{run} reports the stack as deleted only if it is", (ended in FINISHED) == (attempt.rows_after is None and not existing),
                f"{ended}, {existing}")
    if isinstance(found.get("output"), dict):
        counted = Counter(row["status"] for row in record["resources"].values())
        counts = found["output"]["counts"]
        checks.that(f"{run}'s output has the counts of its record", all(counts[s] == counted.get(s, 0) for s in counts), (counts, counted))
    _written(checks, rig.app, name, run, record, ended)


def _answered_late(rig: Rig, key: str) -> bool:
    """Whether a handler wrote its response after Ebb had deleted the response object. It can, because its URL is valid for longer than the run."""
    calls = [(e["agent"], e["action"]) for e in rig.emulator.journal(service="s3") if e["parameters"].get("Key") == key and 200 <= e["status"] < 300]
    return len(calls) > 1 and calls[-2] == ("rust", "DeleteObject") and calls[-1][0] != "rust" and calls[-1][1] == "PutObject"


def _history(rig: Rig, attempt: Attempt, key: str) -> str:
    """Who wrote and deleted an object, in seconds after the start of the run, for the text of a violation."""
    began = attempt.found["startDate"].timestamp()
    calls = [e for e in rig.emulator.journal() if e["parameters"].get("Key") == key]
    ended = attempt.found["stopDate"].timestamp() - began
    finished = [round(k["stopDate"].timestamp() - began, 1) for k in attempt.keepers]
    changes = [f"{e['action']} by {e['agent']} {e['status']} at {e['time'] - began:.1f} s" for e in calls]
    return f"{key}: {', '.join(changes)}; the run ended at {ended:.1f} s, its keepers at {finished}"


def _written(checks: Checks, app: App, name: str, run: str, record: dict[str, Any], ended: str | None) -> None:
    run_id = record["run"]["runId"]
    report = json.loads(app.read(f"ebb/runs/cdkd/{name}/{REGION}/{run_id}.report.json") or b"{}")
    checks.that(f"{run}'s report has the result of its record", report.get("result") == ended, report.get("result"))
    lines = (app.read(f"cdkd/{name}/{REGION}/deployments/{run_id}.jsonl") or b"").decode().splitlines()
    kinds = [json.loads(line)["eventType"] for line in lines]
    checks.that(f"{run}'s events are complete", kinds and (kinds[0], kinds[-1]) == ("RUN_STARTED", "RUN_FINISHED"), kinds[:1] + kinds[-1:])


def after_all_runs(checks: Checks, rig: Rig) -> None:
    """Checks all runs together: the stack is deleted, the other stack is unchanged, and no handler was invoked twice."""
    name, app = rig.stack.name, rig.app
    survivors = rig.stack.survivors()
    checks.that(f"none of the {len(rig.stack.rows)} resources exists any more", not survivors, survivors)
    left = [key for key in app.keys(f"cdkd/{name}/") if "/deployments/" not in key and not key.endswith("/retained.json")]
    checks.that("only events and retained.json are left under the stack's keys", not left, left)
    locks = [key for key in app.keys() if key.endswith("lock.json")]
    checks.that("no lock is in the bucket", not locks, locks)
    missing = set(rig.neighbour.rows) - set(rig.neighbour.survivors())
    checks.that("all resources of the other stack exist", not missing, missing)
    checks.that("the objects of the other stack are unchanged", app.versions(f"cdkd/{rig.neighbour.name}/") == rig.neighbour_versions)

    journal = rig.emulator.journal(agent="rust")
    _refusals(checks, journal)
    _deliveries(checks, rig, journal)
    for attempt, later in zip(rig.attempts, [*rig.attempts[1:], None]):
        after = [e for e in journal if attempt.settled_mark < e["n"] <= (later.mark if later else len(journal) + 10**9)]
        changes = [e["action"] for e in after if e["parameters"].get("Bucket") != STATE_BUCKET]
        checks.that(f"nothing changes after run {attempt.number} is settled", not changes, changes)


def _refusals(checks: Checks, journal: list[dict[str, Any]]) -> None:
    """If AWS refused a delete because it was too early, Ebb repeated it later with success."""
    for refused in (e for e in journal if e["refused"]):
        again = [e for e in journal if e["n"] > refused["n"] and not e["refused"] and 200 <= e["status"] < 300
                 and (e["service"], e["action"], e["parameters"]) == (refused["service"], refused["action"], refused["parameters"])]
        checks.that("a refused delete succeeded later", again, f"{refused['action']} {refused['code']} {refused['parameters']}")


def _deliveries(checks: Checks, rig: Rig, journal: list[dict[str, Any]]) -> None:
    """The handler is invoked at most once for each request. Each run has its own requests."""
    invoked = [e for e in journal if (e["service"], e["action"]) == ("lambda", "Invoke") and 200 <= e["status"] < 300]
    # The journal has the status of the handler. A call that got an injected fault did not reach the handler.
    requests = Counter(e["parameters"].get("RequestId") for e in invoked)
    twice = {request: count for request, count in requests.items() if count > 1}
    checks.that("the handler was invoked at most once for each request", not twice and None not in requests, twice or requests)
    for logical, row in rig.stack.rows.items():
        if row["resourceType"].startswith("Custom::"):
            times = sum(e["parameters"].get("LogicalResourceId") == logical for e in invoked)
            checks.that(f"the handler of {logical} was invoked, at most once in each run", 1 <= times <= len(rig.attempts), times)
