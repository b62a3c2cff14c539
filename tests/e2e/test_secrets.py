"""Values of a resource appear in the state only, and not in a log, an execution's history, an event, the record or a report."""

from __future__ import annotations

import json
from typing import Any

import pytest

from emulator import seed

from app import FUNCTIONS, REGION, App, error

MARK = "c0ffee"  # every secret value contains this text


def marked(what: str) -> str:
    return f"{MARK}-{what}-secret"


def stack_with_secrets(app: App, name: str) -> seed.StackBuilder:
    """A stack with secret values in all places: properties, attributes, outputs and the handler's response."""
    stack = seed.StackBuilder(app.emulator, name)
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.function(stack, "Api", "Role", needs=["Policy"])
    seed.table(stack, "Carts")
    seed.secret(stack, "Password")
    seed.parameter(stack, "Setting")
    seed.queue(stack, "Jobs")
    seed.bucket(stack, "Photos", objects=1, auto_delete=True)
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Thing", "Handler", mode="return", Password=marked("custom"))
    seed.custom_resource(stack, "Failing", "Handler", mode="crash", Token=marked("crash"))
    for logical, row in stack.rows.items():
        row["properties"]["Description"] = marked(f"property-{logical}")
        row["properties"]["Environment"] = {"Variables": {"KEY": marked(f"nested-{logical}")}}
        row.setdefault("attributes", {})["Value"] = marked(f"attribute-{logical}")
        row["observedProperties"] = {"Value": marked(f"observed-{logical}")}
        row["metadata"] = {"note": marked(f"metadata-{logical}")}
    stack.rows["Setting"]["properties"]["Value"] = marked("value")
    stack.outputs["Url"] = marked("output")
    return stack


def all_texts(app: App, found: dict[str, Any]) -> dict[str, str]:
    """All texts of the run that people can read, by their place: executions, logs and objects."""
    texts = {}
    executions = [found["executionArn"]]
    for machine in ("SegmentStateMachineArn", "KeeperStateMachineArn"):
        executions += [e["executionArn"] for e in app.emulator.executions(app.outputs[machine]) if e["startDate"] >= found["startDate"]]
    for arn in executions:
        texts[f"description of {arn}"] = json.dumps(app.emulator.describe(arn), default=str)
        texts[f"history of {arn}"] = json.dumps(app.emulator.history(arn), default=str)
    for function in FUNCTIONS:
        texts[f"log of {function}"] = "\n".join(app.emulator.logs(function))
    for key in app.keys("ebb/"):
        texts[key] = (app.read(key) or b"").decode()
    for key in app.keys("cdkd/"):
        if "/deployments/" in key or key.endswith("lock.json"):
            texts[key] = (app.read(key) or b"").decode()
    return texts


def leaks(texts: dict[str, str]) -> list[str]:
    return [f"{where}: {text[max(0, text.index(MARK) - 60):text.index(MARK) + 40]}" for where, text in texts.items() if MARK in text]


def test_a_run_with_all_kinds_of_results_reveals_no_value(app: App) -> None:
    stack = stack_with_secrets(app, "Secretive")
    stack.write()
    # One delete always fails, one fails for a while, and one loses its reply, because values often appear in errors.
    app.emulator.add_faults(
        {"service": "dynamodb", "action": "DeleteTable", "match": stack.named("Carts"), "forever": True, "code": "ValidationException", "message": "No."},
        {"service": "ssm", "action": "DeleteParameter", "match": "/Secretive/Setting", "times": 1, "drop": True},
        {"service": "secretsmanager", "action": "DeleteSecret", "times": 1, "status": 500, "code": "InternalServiceError"},
    )
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial"), found
    texts = all_texts(app, found)
    assert len(texts) > 10 and any("Secretive/Carts" in text for text in texts.values()), "the search covers the texts"
    assert leaks(texts) == []
    state = app.read(f"cdkd/{stack.name}/{REGION}/state.json") or b""
    assert marked("crash").encode() in state, "the records of the remaining resources are unchanged"


@pytest.mark.parametrize("broken", ["row", "outputs", "json", "version", "cycle"])
def test_a_refused_request_reveals_no_value(app: App, broken: str) -> None:
    stack = seed.StackBuilder(app.emulator, f"Refused{broken.title()}")
    seed.parameter(stack, "Setting")
    seed.parameter(stack, "Other")
    stack.rows["Setting"]["properties"]["Value"] = marked("value")
    fields: dict[str, Any] = {"outputs": {"Url": marked("output")}}
    match broken:
        case "row":
            stack.rows["Other"]["properties"] = [marked("row")]  # type: ignore[assignment]
        case "outputs":
            fields["outputs"] = [marked("output")]
        case "version":
            fields["version"] = 99
        case "cycle":
            stack.rows["Setting"]["dependencies"], stack.rows["Other"]["dependencies"] = ["Other"], ["Setting"]
    key = stack.write(**fields)
    if broken == "json":
        app.put(key, (app.read(key) or b"")[:-20] + b'"' + marked("tail").encode())
    found = app.tear_down(stack.name)
    assert found["status"] == "FAILED" and found["error"] in ("MalformedState", "UnsupportedVersion", "CircularDependency"), found
    assert leaks(all_texts(app, found)) == []


def test_the_external_id_appears_in_the_request_only(app: App) -> None:
    request = {"stack": "Any", "region": REGION, "confirm": "Any",
               "target": {"roleArn": "arn:aws:iam::210987654321:role/other", "externalId": marked("external")}}
    found = app.run(request)
    assert error(found) == ("FAILED", "Refused"), found
    assert MARK not in json.dumps(found["cause"])
    assert [line for line in app.logs() if MARK in line] == []
