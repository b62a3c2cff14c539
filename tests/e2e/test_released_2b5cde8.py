"""Repeats the executions, commands and calls that are new in 0.2.0, in their order and on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

import pytest

import released_stacks as stacks
from app import ARTIFACTS, REGION, App
from emulator import Emulator, seed, until
from emulator.command import Command
from emulator.seed.defaults import database_instance
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, missed
from released_stacks import LONG_AGO

RELEASE = "2b5cde8"
RECORDED = Recordings(RELEASE)
# Wrong results of that release: a refusal by a keep and a stop before the first delete need no one.
for run in RECORDED.calls["history"]["reply"]["answer"]["runs"]:
    if corrected := {"not deleted (Kept)": "spared", "stopped": "settled"}.get(run["summary"]):
        run["attention"]["is"] = corrected
# A run for leftovers does not delete the stack.
RECORDED.notifications["leftovers"]["subject"] = "ebb: OldLeft in us-east-1: leftovers deleted"
RECORDED.notifications["leftovers-sweep"]["subject"] = "ebb: sweep tidy: leftovers deleted"


def needed(app, name, user, **fields):
    """A stack with a queue, and another one whose parameter names that queue."""
    stack, other = seed.StackBuilder(app.emulator, name), seed.StackBuilder(app.emulator, user)
    queue = stack.arn(seed.queue(stack, "Jobs"))
    stack.rows["Jobs"]["properties"]["Tags"] = [{"Key": key, "Value": value} for key, value in stacks.TAGS.items()]
    stack.write(**fields)
    other.rows[seed.parameter(other, "Setting")]["properties"]["Value"] = queue
    seed.parameter(other, "Other")
    stacks.written(other)


def guarded(app, name):
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Orders", protected=True)
    stacks.written(stack, lastModified=LONG_AGO)


def plans(app, replay):
    bound, effects = seed.StackBuilder(app.emulator, "OldBound"), seed.StackBuilder(app.emulator, "OldEffects")
    seed.parameter(bound, "Setting")
    seed.table(bound, "Carts")
    seed.table(bound, "Archive", deletionPolicy="Retain")
    stacks.written(bound)
    replay.executions("plan", "beyond-plan", "plan-not-valid", "bound", "not-found-with-leftovers")
    database_instance(effects)
    seed.function(effects, "Api", seed.role(effects, "Role"))
    seed.table(effects, "Orders", protected=True)
    seed.bucket(effects, "Uploads", objects=1)
    seed.key(effects, "Key")
    stacks.written(effects)
    replay.executions("effects")


def refusals(app, replay):
    needed(app, "OldNeeded", "OldNeeds")
    for name in ("OldKept", "OldLocked"):
        stacks.plain(app, name)
    replay.executions("needed")
    replay.commands("plan-goes-with", "destroy-needed", "destroy-slip", "destroy-several")
    # The recorded date does not stay in the future.
    arguments = RECORDED.outputs["keep-several"]["arguments"]
    arguments[arguments.index("--until") + 1] = (datetime.now(UTC) + timedelta(days=30)).strftime("%Y-%m-%d")
    replay.commands("keep-several")
    replay.executions("kept")
    replay.commands("release-several")
    stacks.lock(app, "OldLocked")
    replay.executions("locked", "locked-dry-run")
    waiting = app.start({"stack": "OldLocked", "region": REGION, "confirm": "OldLocked", "lockWait": 600})
    until(lambda: replay.call("wait", execution=waiting))
    app.emulator.client("stepfunctions").stop_execution(executionArn=waiting)
    app.emulator.wait(waiting)


def leftovers(app, replay):
    left, database, typed, data, keys = (
        seed.StackBuilder(app.emulator, name) for name in ("OldLeft", "OldLeftDatabase", "OldLeftTyped", "OldData", "OldKeys"))
    seed.function(left, "Api", seed.role(left, "Role"))
    app.emulator.client("logs").create_log_group(logGroupName="/aws/lambda/OldLeft-Api")
    seed.table(left, "Named")
    for stack, table in ((left, "Archive"), (left, "Dismissed"), (typed, "Archive"), (data, "Orders")):
        seed.table(stack, table, deletionPolicy="Retain")
    database_instance(database)
    data.rows["Orders"]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": keys.arn(seed.key(keys, "Key"))}
    keys.rows["Key"]["properties"]["Tags"] = [{"Key": "owner", "Value": stacks.TAGS["owner"]}]
    for stack in (left, database, typed, data, keys):
        stacks.written(stack)
    for stack in (left, database, typed, data, keys):
        assert app.tear_down(stack.name, **{"retainResources": ["Named"]} if stack is left else {})["status"] == "SUCCEEDED"
    replay.commands("leftovers-dismiss", "leftovers", "leftovers-hidden", "leftovers-accounts")
    replay.call("leftovers")
    replay.call("dismiss")
    replay.executions("leftovers-too-young", "leftovers-dry-run", "leftovers")
    replay.commands("leftovers-delete")
    replay.executions("leftovers-sweep")


def sweeps(app, replay):
    stacks.plain(app, "OldSwept-goes", lastModified=LONG_AGO)
    guarded(app, "OldSwept-guarded")
    needed(app, "OldSwept-needed", "OldStays", lastModified=LONG_AGO)
    replay.executions("sweep-plan")
    replay.call("sweep-plan")
    later = stacks.plain(app, "OldSwept-later", lastModified=LONG_AGO)
    replay.executions("sweep-bound", "sweep-plan-not-valid", "sweep-retained-not-allowed")
    held = app.hold_delete(later, "Setting")
    sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], {"name": "held", "confirm": "held", "select": {"stacks": [later.name]}})
    held.wait()
    replay.call("sweep-choice", execution=sweep)
    held.release()
    app.emulator.wait(sweep)


def morning(app, replay):
    guarded(app, "OldNight-fails")
    stacks.plain(app, "OldNight-goes", lastModified=LONG_AGO)
    assert replay.ebb("schedule", "add", "old-night", "OldNight-*", "--older-than", "3d", "--when", "cron(0 22 29 2 ? *)", "--yes").code == 0
    app.emulator.wait(app.emulator.fire_schedule("old-night", "ebb"))
    stacks.plain(app, "OldNight-next", lastModified=LONG_AGO)
    replay.commands("history", "history-failed", "list", "list-accounts", "report-sweep-by-name")
    replay.call("history")
    replay.commands("schedule-show", "schedule-disable", "schedule-replace", "schedule-enable", "schedule-add-leftovers")
    replay.call("installation")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **stacks.PARAMETERS | {"AllowDeleteRetained": "OldLeft*"})
        stacks.other_bucket(app)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (plans, refusals, leftovers, sweeps, morning):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


def test_the_stored_schedule_is_what_the_same_command_writes(replay):
    then = load(RELEASE, "schedules.json")["tidy"]
    now = replay.app.emulator.client("scheduler").get_schedule(Name=then["Name"], GroupName="ebb")
    stamp = {"Comment": "<aws.scheduler.schedule-arn> <aws.scheduler.scheduled-time>"}
    assert json.loads(now["Target"]["Input"]) == json.loads(then["Target"]["Input"]) | stamp


def test_the_comparison_notices_the_loss_of_any_field_of_a_command():
    for then in (RECORDED.answers[f"command {name}"] for name in RECORDED.outputs):
        assert missed(then, then) == [] and [less for less in without_one_field(then) if not missed(then, less)] == []
