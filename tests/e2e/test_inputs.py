"""Every invalid input gives a specific error and changes nothing: no object in the bucket, no resource, no lock."""

from __future__ import annotations

import copy
import json
from typing import Any
from collections.abc import Callable

import pytest

from emulator import seed

from app import REGION, App, error, message

STACK = "Inputs"


@pytest.fixture(scope="module")
def stack(app: App) -> seed.StackBuilder:
    """The stack for all requests of this file. It must not change."""
    stack = seed.StackBuilder(app.emulator, STACK)
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "First")
    seed.parameter(stack, "Second", needs=["First"])
    stack.write()
    return stack


def refused(app: App, request: Any, expected: str, *texts: str) -> None:
    """Check that the request fails with `expected`, that the message contains `texts`, and that nothing has changed."""
    app.wait_for_keepers()
    objects, mark = app.written("cdkd/"), app.emulator.mark()
    found = app.run(request)
    assert error(found) == ("FAILED", expected), found
    reported = message(found)
    assert [text for text in texts if text not in reported] == [], reported
    assert app.written("cdkd/") == objects, "no other object was written"
    assert app.changes(mark) == [], "nothing was deleted"
    entered = [e["stateEnteredEventDetails"]["name"] for e in app.emulator.history(found["executionArn"]) if "stateEnteredEventDetails" in e]
    assert entered == ["Open the run", "Next step", "Segment ended", "Ended with an error"]


def valid(**fields: Any) -> dict[str, Any]:
    return {"stack": STACK, "region": REGION, "confirm": STACK, **fields}


def without(*fields: str) -> dict[str, Any]:
    return {k: v for k, v in valid().items() if k not in fields}


REQUESTS: dict[str, tuple[Any, str, tuple[str, ...]]] = {
    "the console's default input": ({"Comment": "Insert your JSON here"}, "InvalidRequest", ('"stack"', '"confirm"')),
    "no stack": (without("stack"), "InvalidRequest", ("`stack` is missing",)),
    "no confirm": (without("confirm"), "InvalidRequest", ("`confirm` is missing", "dryRun")),
    "the wrong confirm": (valid(confirm="inputs"), "InvalidRequest", ("`confirm` is not the stack's name",)),
    "a stack that is a glob": (valid(stack="Inp*", confirm="Inp*"), "InvalidRequest", ("`stack` is not",)),
    "a role that is not allowed": (
        valid(target={"roleArn": "arn:aws:iam::210987654321:role/ebb-target"}), "Refused", ("AllowedTargetRoles",)),
    "a missing stack": (valid(stack="Nowhere", confirm="Nowhere"), "StackNotFound", ("Nowhere", REGION, "cdkd")),
    "another prefix": (valid(prefix="elsewhere"), "StackNotFound", ("elsewhere",)),
    "a missing bucket": (valid(bucket="no-such-bucket-anywhere"), "BucketNotFound", ("no-such-bucket-anywhere",)),
}


@pytest.mark.parametrize("case", REQUESTS)
def test_requests(app: App, stack: seed.StackBuilder, case: str) -> None:
    request, expected, texts = REQUESTS[case]
    refused(app, request, expected, *texts)


def changed(change: Callable[[dict[str, Any]], object]) -> Callable[[dict[str, Any]], bytes]:
    def apply(document: dict[str, Any]) -> bytes:
        document = copy.deepcopy(document)
        change(document)
        return json.dumps(document, indent=2).encode()

    return apply


def put(field: str, value: Any) -> Callable[[dict[str, Any]], bytes]:
    return changed(lambda document: document.update({field: value}))


STATES: dict[str, tuple[Callable[[dict[str, Any]], bytes], str, tuple[str, ...]]] = {
    "not JSON": (lambda _: b"{", "MalformedState", ()),
    "a newer version": (put("version", 20), "UnsupportedVersion", ("Unsupported state schema version", "20")),
    "another region in the body": (put("region", "eu-west-1"), "RegionMismatch", ()),
    "a function of Ebb": (
        changed(lambda d: d["resources"]["First"].update(resourceType="AWS::Lambda::Function", physicalId="ebb-worker")), "Refused", ("First",)),
    "the state bucket": (
        changed(lambda d: d["resources"]["First"].update(resourceType="AWS::S3::Bucket", physicalId="cdkd-state-000000000000")),
        "Refused", ("First",)),
    "the protecting tag": (
        changed(lambda d: d["resources"]["First"]["properties"].update(Tags=[{"Key": "ebb:protect", "Value": "true"}])),
        "Refused", ("ProtectTag", "ebb:protect")),
}


@pytest.mark.parametrize("case", STATES)
def test_states(app: App, stack: seed.StackBuilder, case: str) -> None:
    make, expected, texts = STATES[case]
    key = f"cdkd/{STACK}/{REGION}/state.json"
    original = app.read(key) or b""
    body = app.put(key, make(json.loads(original)))
    try:
        refused(app, valid(), expected, *texts)
        assert app.read(key) == body
    finally:
        app.put(key, original)


def test_a_stack_from_which_others_import_is_refused(app: App, stack: seed.StackBuilder) -> None:
    producer, consumer = (seed.StackBuilder(app.emulator, n) for n in ("Producer", "Consumer"))
    seed.parameter(producer, "P")
    producer.outputs["Url"] = "https://example.com"
    producer.write(exportNames=["ProducerUrl"])
    seed.parameter(consumer, "C")
    consumer.write(imports=[{"sourceStack": "Producer", "sourceRegion": " US-EAST-1", "exportName": "ProducerUrl"}])
    request = {"stack": "Producer", "region": REGION, "confirm": "Producer"}
    refused(app, request, "ActiveImports", "Consumer", REGION, "ProducerUrl")
    assert app.run(request)["cause"]["exitCode"] == 2
    assert producer.survivors() == ["P"]


def test_a_stack_name_in_two_regions_needs_a_region(app: App, stack: seed.StackBuilder) -> None:
    for region in (REGION, "eu-west-1"):
        twin = seed.StackBuilder(app.emulator, "Twins", region)
        seed.parameter(twin, "P")
        twin.write()
    refused(app, {"stack": "Twins", "confirm": "Twins"}, "InvalidRequest", "eu-west-1", REGION, "`region`")


def test_a_denied_read_is_not_reported_as_a_missing_stack(app: App, stack: seed.StackBuilder) -> None:
    app.emulator.add_faults({"service": "s3", "action": "GetObject", "match": f"{STACK}/{REGION}/state.json", "agent": "rust", "forever": True,
                   "status": 403, "code": "AccessDenied"})
    refused(app, valid(), "AccessDenied", "s3:GetObject")


def test_a_stack_without_resources_is_removed(app: App, stack: seed.StackBuilder) -> None:
    seed.StackBuilder(app.emulator, "Hollow").write()
    found = app.tear_down("Hollow")
    assert (found["status"], found["output"]["result"]) == ("SUCCEEDED", "Empty")
    assert app.state("Hollow") is None and app.lock("Hollow") is None


def test_the_stack_did_not_change(app: App, stack: seed.StackBuilder) -> None:
    assert stack.survivors() == list(stack.rows)
    state = app.state(STACK)
    assert state and state["resources"] == stack.rows
