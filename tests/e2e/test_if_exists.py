"""A pipeline that closes a pull request twice."""

from __future__ import annotations

import json

from app import REGION, ROOT, App, error, message, outcome
from emulator import seed


def preview(app: App, name: str) -> seed.StackBuilder:
    stack = seed.StackBuilder(app.emulator, name)
    seed.parameter(stack, "Config")
    stack.write()
    return stack


def test_closing_twice_succeeds_and_leaves_the_next_preview_alone(app: App) -> None:
    closed, other = preview(app, "Pull-101"), preview(app, "Pull-102")
    close = {"stack": closed.name, "confirm": closed.name, "ifExists": True, "Comment": "closed", "$schema": "teardown.schema.json"}

    elsewhere = app.run({**close, "region": "eu-west-1"})
    assert error(elsewhere) == ("FAILED", "StackNotFound") and f"has a state in {REGION}" in message(elsewhere)
    assert error(app.run({**close, "bucket": "cdkd-state-000000000000-missing"})) == ("FAILED", "BucketNotFound")
    assert closed.survivors() == ["Config"]

    first = app.run(close)
    assert outcome(first) == ("SUCCEEDED", "Deleted") and closed.survivors() == []
    when = f"in the run {first['output']['runId']}"
    again = app.run(close)
    assert outcome(again) == ("SUCCEEDED", "NothingToDo") and again["output"]["exitCode"] == 0 and when in again["output"]["message"]
    assert app.notification(again["executionArn"])["detail"]["outcome"] == "completed"

    plain = app.tear_down(closed.name)
    assert error(plain) == ("FAILED", "StackNotFound") and when in message(plain)
    assert "Pull-102" not in message(plain) + message(app.tear_down("Pull-103"))
    assert other.survivors() == ["Config"]


def test_an_input_for_the_other_state_machine_is_told_where_it_belongs(app: App) -> None:
    sweep, teardown = (json.loads((ROOT / f"events/{name}.json").read_text()) for name in ("sweep", "teardown"))
    assert "ebb-sweep" in message(app.run(sweep))
    assert "ebb-teardown" in message(app.sweep(teardown))
