"""One teardown of a stack with many types, and everything that must be true afterwards."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

import pytest

from emulator import seed

from app import REGION, STATE_BUCKET, App, outcome

OTHERS_EXPORT = {"value": "kept", "producerStack": "OtherStack", "producerRegion": REGION}


@dataclass
class Teardown:
    """The finished teardown and its data."""

    app: App
    stack: seed.StackBuilder
    neighbour: seed.StackBuilder
    found: dict[str, Any]
    record: dict[str, Any]
    journal: list[dict[str, Any]]

    def key(self, name: str) -> str:
        return f"cdkd/{self.stack.name}/{REGION}/{name}"


@pytest.fixture(scope="module")
def finished(app: App) -> Teardown:
    stack = seed.mixed_stack(app.emulator, 84, name="Main")
    stack.outputs["Url"] = "https://main.example.com"
    stack.write(exportNames=["MainUrl"])
    neighbour = seed.StackBuilder(app.emulator, "MainNeighbour")
    seed.vpc_stack(neighbour, cidr="10.60")
    seed.table(neighbour, "Accounts")
    seed.bucket(neighbour, "Archive", objects=2)
    neighbour.write()
    refused = {"logicalId": "Refused", "changeType": "CREATE", "resourceType": "AWS::SQS::Queue", "attemptedProperties": {}}
    segment = {"timestamp": 1, "reason": "auto-rollback-clean", "initialDeploy": False, "operations": [], "failedOperations": [refused]}
    for name, body in (("rollback-journal.json", {"journalVersion": 1, "stackName": "Main", "region": REGION, "segments": [segment]}),
                       ("create-tokens.json", {"ledgerVersion": 1, "nonce": "n", "sent": {}}),
                       ("stack-instance.json", {"stackInstanceVersion": 1, "stackInstanceId": "5f0c"})):
        app.put(f"cdkd/Main/{REGION}/{name}", body)
        app.put(f"cdkd/Main/{REGION}/{name}", {**body, "again": True})
    app.put(f"cdkd/_index/{REGION}/exports.json", {
        "indexVersion": 1, "region": REGION, "lastModified": 1,
        "exports": {"MainUrl": {"value": "https://main", "producerStack": "Main", "producerRegion": REGION}, "Other": OTHERS_EXPORT},
    })
    before = app.emulator.mark()
    found = app.tear_down("Main")
    record = app.record("Main", found["executionArn"])
    assert record, f"no run record; the execution: {found}"
    return Teardown(app, stack, neighbour, found, record, app.emulator.journal(since=before, agent="rust"))


def test_the_result_is_deleted_and_counts_every_resource(finished: Teardown) -> None:
    assert outcome(finished.found) == ("SUCCEEDED", "Deleted")
    output = finished.found["output"]
    assert output["exitCode"] == 0
    assert output["counts"] == {"deleted": len(finished.stack.rows), "retained": 0, "skipped": 0, "failed": 0, "blocked": 0}
    assert finished.record["ended"]["result"] == "Deleted"
    assert len(finished.record["resources"]) == len(finished.stack.rows) >= 60


def test_nothing_of_the_stack_exists_any_more(finished: Teardown) -> None:
    assert finished.stack.survivors() == []


def test_the_other_stack_is_unchanged(finished: Teardown) -> None:
    assert finished.neighbour.survivors() == list(finished.neighbour.rows)
    kept = finished.app.state("MainNeighbour")
    assert kept and list(kept["resources"]) == list(finished.neighbour.rows)


def test_aws_refuses_no_delete(finished: Teardown) -> None:
    assert [(e["action"], e["code"]) for e in finished.journal if e["refused"]] == []


def test_each_delete_starts_after_the_deletes_of_the_dependents(finished: Teardown) -> None:
    rows = finished.record["resources"]
    early = [
        (logical, needed)
        for logical, row in finished.stack.rows.items()
        for needed in row["dependencies"]
        if rows[f"Main/{needed}"]["startedAt"] < rows[f"Main/{logical}"]["endedAt"]
    ]
    assert early == []


def test_independent_resources_are_deleted_at_the_same_time(finished: Teardown) -> None:
    assert finished.record["wave"] < len(finished.stack.rows) / 2


def test_the_handler_of_each_custom_resource_is_invoked_once(finished: Teardown) -> None:
    invoked = [e for e in finished.journal if e["service"] == "lambda" and e["action"] == "Invoke"]
    custom = [r for r in finished.stack.rows.values() if r["resourceType"].startswith("Custom::")]
    assert len(invoked) == len(custom) == 3


def test_only_events_and_retained_json_are_left_under_the_stacks_keys(finished: Teardown) -> None:
    run_id = finished.found["output"]["runId"]
    assert finished.app.keys("cdkd/Main/") == [finished.key(name) for name in (f"deployments/{run_id}.jsonl", "deployments/index.json", "retained.json")]
    assert finished.app.keys("custom-resource-responses/") == []


def test_old_versions_of_the_state_are_kept_and_those_of_the_journal_are_deleted(finished: Teardown) -> None:
    pages = finished.app.emulator.direct_client("s3").list_object_versions(Bucket=STATE_BUCKET)
    old = {v["Key"] for kind in ("Versions", "DeleteMarkers") for v in pages.get(kind, []) if not v["IsLatest"]}
    assert finished.key("state.json") in old, "the old versions of the state are a backup"
    assert finished.key("rollback-journal.json") not in old
    assert not [key for key in old if key.startswith("custom-resource-responses/")]


def test_the_lock_is_released_when_the_teardown_ends_and_the_keeper_deletes_its_old_versions(fast_app: App, small) -> None:
    stack = small(fast_app)
    found = fast_app.tear_down(stack.name)
    assert outcome(found) == ("SUCCEEDED", "Deleted") and fast_app.lock(stack.name) is None
    written = fast_app.written(f"cdkd/{stack.name}/")
    assert fast_app.emulator.wait(found["executionArn"].replace(":ebb-teardown:", ":ebb-keeper:"))["status"] == "SUCCEEDED"
    assert fast_app.written(f"cdkd/{stack.name}/") == written, "the keeper changes nothing else"
    assert [latest for _, _, latest in fast_app.versions(f"cdkd/{stack.name}/{REGION}/lock.json")] == [True], "only a delete marker"


def test_only_the_stacks_entries_are_removed_from_the_exports_index(finished: Teardown) -> None:
    index = json.loads(finished.app.read(f"cdkd/_index/{REGION}/exports.json") or b"{}")
    assert index["exports"] == {"Other": OTHERS_EXPORT}


def test_the_event_log_has_the_format_of_cdkd(finished: Teardown) -> None:
    run_id = finished.found["output"]["runId"]
    lines = (finished.app.read(finished.key(f"deployments/{run_id}.jsonl")) or b"").decode().splitlines()
    events = [json.loads(line) for line in lines]
    assert events[0]["eventType"] == "RUN_STARTED" and events[-1]["eventType"] == "RUN_FINISHED"
    deleted = {e["logicalId"] for e in events if e["eventType"] == "RESOURCE_SUCCEEDED"}
    assert deleted == set(finished.stack.rows)
    index = json.loads(finished.app.read(finished.key("deployments/index.json")) or b"{}")
    assert run_id in json.dumps(index)


def test_the_report_is_written_as_json_and_as_a_page(finished: Teardown) -> None:
    where = finished.found["output"]["report"]
    key = {kind: url.removeprefix(f"s3://{STATE_BUCKET}/") for kind, url in where.items()}
    report = json.loads(finished.app.read(key["json"]) or b"")
    assert report["result"] == "Deleted"
    page = (finished.app.read(key["html"]) or b"").decode()
    assert page.lower().startswith("<!doctype html>")
    assert [logical for logical in finished.stack.rows if logical not in page] == []
    assert "<script" not in page and not re.search(r"<(link|img|iframe)|src=|url\(|@import", page), "the page loads nothing from other servers"


def test_every_write_of_the_state_is_conditional(finished: Teardown) -> None:
    writes = [e for e in finished.journal if e["parameters"].get("Key") == finished.key("state.json")]
    assert {e["action"] for e in writes} == {"PutObject", "DeleteObject"}, "the run trims the state, and then deletes it"
    # `If-Match: *` would accept a state that another process has written.
    assert [e for e in writes if e["conditions"].get("If-Match") in (None, "", "*")] == [], "each names the ETag that Ebb has read"
    assert {e["status"] for e in writes} <= {200, 204}, "no write failed, because no other process wrote the state"
