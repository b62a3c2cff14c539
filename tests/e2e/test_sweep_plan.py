"""The question of `ebb sweep`, and the plan that a yes binds. AWS's APIs judge what was deleted."""

from __future__ import annotations

import json
import re

import pytest

import fleet
from app import REGION, STATE_BUCKET, App, error, outcome
from emulator import Emulator, seed


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, MaxStacks="100")


def with_table(app, name, protected=False, **fields):
    stack = fleet.stack(app.emulator, name, **fields)
    seed.table(stack, "Orders", protected=protected)
    rewrite(app, stack)
    return stack


def rewrite(app, stack):
    """Record the stack's resources, and keep the time of its state."""
    app.put(f"cdkd/{stack.name}/{REGION}/state.json", app.state(stack.name) | {"resources": stack.rows})


def chain(app, names):
    """Empty stacks, each of which imports from those before it in the alphabet."""
    for name in names:
        state = {"version": 11, "stackName": name, "region": REGION, "resources": {}, "outputs": {}, "lastModified": 1}
        app.put(f"cdkd/{name}/{REGION}/state.json", state | {"imports": [
            {"sourceStack": other, "sourceRegion": REGION, "exportName": "Url"} for other in names if other < name]})


def test_the_question_says_what_is_lost_and_counts_only_what_goes(app, ebb):
    data = with_table(app, "Ask-Data", tags={"owner": "ana"})
    web = fleet.stack(app.emulator, "Ask-Web", imports=[data.name])
    locked = fleet.stack(app.emulator, "Ask-Locked")
    odd = fleet.stack(app.emulator, "Ask-Odd", version=99)
    lock = f"cdkd/{locked.name}/{REGION}/lock.json"
    app.put(lock, {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    with ebb.on_terminal("sweep", "Ask-*", "--older-than", "3min", "--exclude", "Aks-Demo") as terminal:
        terminal.shows("type 2 stacks: ")
        app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=lock)
        terminal.type("2 stacks\n")
        ended = terminal.end()
    said = " ".join(ended.out.split())
    for words in ("more than 3 minutes ago", "The exclusion Aks-Demo matches no stack", "deployed 4 days ago", "Ask-Data ana ",
                  "Lost for good Ask-Data Orders DynamoDB::Table, with its contents", "ebb plan Ask-Locked"):
        assert words in said, said
    assert ended.code == 2 and fleet.deleted([data, web, locked, odd]) == [data.name, web.name]


def test_a_yes_ends_as_the_flag_does_and_each_stack_that_stays_has_a_command(app, ebb):
    for way in ("Asked", "Flag"):
        plain, guarded = fleet.stack(app.emulator, f"{way}-Plain"), with_table(app, f"{way}-Guarded", protected=True)
        if way == "Flag":
            ended = ebb("sweep", "Flag-*", "--yes")
        else:
            with ebb.on_terminal("sweep", "Asked-*") as terminal:
                terminal.shows("type 1 stack: ")
                terminal.type("1 stack\n")
                ended = terminal.end()
        assert ended.code == 2 and f"ebb plan {guarded.name}" in ended.out and fleet.deleted([plain, guarded]) == [plain.name], ended
    # Nothing goes, so nothing is asked.
    assert [ebb("sweep", "Flag-*", *flags).code for flags in ((), ("--yes",))] == [2, 2]
    shown = ebb("sweep", "Flag-*", "--remove-protection", "--dry-run")
    assert "The protection of these is switched off\n  Flag-Guarded  Orders  DynamoDB::Table\n" in shown.out, shown
    blind = ebb("sweep", "Flag-*", "--remove-protection", "--yes")
    assert blind.code == 0 and "terminationProtection" in blind.out + blind.err, blind


def test_a_failed_sweep_has_commands_for_the_stacks_for_which_its_output_has_no_room(app, ebb):
    names = [f"Held-{number}-{'x' * 110}" for number in range(22)]
    chain(app, names)
    app.put(f"cdkd/{max(names)}/{REGION}/lock.json", {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    ended = ebb("sweep", "Held-*", "--yes", "--json", "--verbose")
    assert ended.code == 2 and ended.json["more"]["stacks"] > 0 and "(cut)" not in ended.err
    assert [name for name in names if not re.search(rf"^  ebb destroy {name}\b", ended.err, re.M)] == []


def test_a_dry_run_repeats_failed_checks_without_a_segment(app):
    stack = with_table(app, "Again-Guarded", protected=True)
    request = {"stack": stack.name, "region": REGION, "dryRun": True}
    plain = app.run(request)["output"]
    app.emulator.add_faults({"service": "dynamodb", "action": "DescribeTable", "times": 4, "status": 500, "code": "InternalServerError"})
    longer = app.run(request)["output"]
    app.emulator.add_faults({"service": "lambda", "action": "Invoke", "match": "checkAll", "status": 400, "code": "InvalidRequestContentException"})
    failed = app.run(request)["output"]
    assert [len(app.segments(one["runId"])) for one in (plain, longer, failed)] == [0, 0, 0]
    assert [[guard["id"] for guard in one["plan"]["guarded"]] for one in (plain, longer, failed)] == [["Again-Guarded/Orders"]] * 3


def test_a_stack_that_would_lose_more_than_its_plan_is_left(app):
    same, grown = with_table(app, "More-Same"), fleet.stack(app.emulator, "More-Grown")
    request = {"name": "more", "select": {"names": ["More-*"]}}
    plan = app.sweep(request | {"dryRun": True})["output"]["plan"]
    seed.table(grown, "Orders")
    rewrite(app, grown)
    later = fleet.stack(app.emulator, "More-Later")
    found = app.sweep(request | {"confirm": "more", "plan": plan})
    assert outcome(found) == ("SUCCEEDED", "Deleted") and found["output"]["counts"]["spared"] == 1
    assert same.survivors() == [] and [one.survivors() for one in (grown, later)] == [list(grown.rows), list(later.rows)]
    assert error(app.sweep(request | {"confirm": "more", "plan": plan, "deleteData": True})) == ("FAILED", "Refused")
    assert outcome(app.sweep(request | {"confirm": "more"})) == ("SUCCEEDED", "Deleted") and grown.survivors() == []


def test_the_plan_shows_the_stacks_for_which_its_output_has_no_room(app, ebb):
    names = [f"Long-{number}-{'x' * 110}" for number in range(22)]
    chain(app, names)
    shown = ebb("sweep", "Long-*", "--dry-run")
    assert shown.code == 0 and "which the report lists" not in shown.out, shown
    assert all(any(line.startswith(name) for line in shown.out.splitlines()) for name in names)
    (last,) = app.emulator.executions(app.outputs["SweepStateMachineArn"])[:1]
    assert app.emulator.describe(last["executionArn"])["output"]["more"]["stacks"] > 0


def test_a_schedule_says_its_selection_and_takes_no_plan(app, ebb, tmp_path):
    with_table(app, "Night-Data", tags={"owner": "ana"})
    shown = ebb("schedule", "add", "Staging", "--older-than", "3d", "--exclude", "Gone", "--when", "rate(1 day)", "--dry-run")
    for words in ("It chooses all stacks that were last deployed more than 3 days ago", "the exclusion Gone matches no stack"):
        assert words in shown.out, shown
    (row,) = (line for line in shown.out.splitlines() if line.startswith("Night-Data "))
    assert row.endswith("loses data (Orders)") and "ana" in shown.out and "5 days" in shown.out, shown
    request = {"name": "night", "confirm": "night", "select": {"names": ["Night-*"]}, "plan": "20260815T093012123Z-1a2b3c4d"}
    (tmp_path / "bound.json").write_text(json.dumps(request))
    refused = ebb("schedule", "add", "night", "--input", str(tmp_path / "bound.json"), "--when", "rate(1 day)", "--yes")
    assert refused.code != 0 and "not possible in a schedule" in " ".join(refused.err.split())
