"""Repeats the executions and commands that are new in 0.3.0, in their order and on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import time

import pytest

from app import ARTIFACTS, REGION, App
from emulator import Emulator, seed
from emulator.command import Command
from released_lives import Lives, owned
from released_recordings import RELEASED, without_one_field
from released_replay import Recordings, Replay, key_of_report, missed
from released_stacks import LONG_AGO
from released_steps import tear_down

RELEASE = "dc5b215"
RECORDED = Recordings(RELEASE)
# A wrong result of that release: the table with deletion protection and the orphan are due, and stay although no one has chosen that.
RECORDED.notifications["sweep-unchanged"]["subject"] = "ebb: sweep tidy: 2 leftovers need attention"
# Another one: without this flag, the command below the plan did not delete what the plan showed.
for offered in RECORDED.answers["command leftovers-delete-dry-run"]["json"][0]["nextCommands"]:
    offered["command"] = offered["command"].replace("--delete-data", "--delete-data --delete-retained")
# An orphan's saved row now has the same kind of key, whether a state or its history shows the orphan.
for left in RECORDED.answers["command leftovers"]["json"][0]["leftovers"]:
    if left["kind"] == "orphan":
        left["savedRow"]["under"] = "OldLife/Rolled@seen-353d6d7a6028"


def leftovers(app, replay):
    made = Lives(app.emulator)
    # A table that AWS has created after that time would only be a namesake of the orphan.
    owned(made.life, orphans=[{"logicalId": "Rolled", "orphanedAt": int(time.time() * 1000), "state": made.rolled.rows["Rolled"]}])
    replay.executions("orphan")
    tear_down(app, made.life, retainResources=["Named"])
    for stack in (made.platform, made.service, made.data):
        owned(stack)
    user = seed.StackBuilder(app.emulator, "OldUser")
    used = [made.service.arn("Api"), *(row["attributes"]["DBInstanceArn"] for row in made.data.rows.values())]
    user.rows[seed.parameter(user, "Setting")]["properties"]["Value"] = ",".join(used)
    owned(user)
    tear_down(app, made.service, retainResources=["Api"])
    tear_down(app, made.data)
    tear_down(app, user)
    assert replay.ebb("leftovers", "dismiss", "OldLife", "--name", made.life.physical("Dismissed"), "--yes").code == 0
    replay.commands("leftovers", "leftovers-delete-dry-run")
    replay.executions("leftover-inside")
    # Only AWS knows of this protection. So the sweep chooses the list, and then deletes nothing.
    made.life.client("dynamodb").update_table(TableName=made.life.physical("Archive"), DeletionProtectionEnabled=True)
    replay.executions("sweep-unchanged")


def cycles(app, replay):
    ping, pong = (seed.StackBuilder(app.emulator, name) for name in ("OldPing", "OldPong"))
    for stack, other in ((ping, pong), (pong, ping)):
        stack.rows[seed.parameter(stack, "Setting")]["properties"]["Value"] = other.arn(seed.topic(other, "News"))
    owned(ping)
    owned(pong)
    replay.executions("cycle")
    replay.commands("destroy-cycle")
    for name, other in (("OldHen", "OldEgg"), ("OldEgg", "OldHen")):
        stack = seed.StackBuilder(app.emulator, name)
        seed.parameter(stack, "Setting")
        owned(stack, outputs={name: "x"}, exportNames=[name], imports=[{"sourceStack": other, "sourceRegion": REGION, "exportName": other}])
    replay.executions("stuck")


def needed_by_name(app, replay):
    needed, held = (seed.StackBuilder(app.emulator, name) for name in ("OldNeeded", "OldHeld"))
    url = needed.client("sqs").create_queue(QueueName="Oldjobs")["QueueUrl"]
    needed.add("Jobs", "AWS::SQS::Queue", url, {"QueueName": "Oldjobs"})
    seed.function(held, "Api", seed.role(held, "Role"))
    held.rows["Api"]["properties"]["Environment"] = {"Variables": {"QUEUE_NAME": "Oldjobs"}}
    owned(needed)
    owned(held)
    assert replay.ebb("keep", "OldHeld", "--for", "3d").code == 0
    replay.executions("needed-by-name")


def account_setting(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldApi")
    role = stack.arn(seed.role(stack, "LogRole", service="apigateway.amazonaws.com"))
    stack.client("apigateway").update_account(patchOperations=[{"op": "replace", "path": "/cloudwatchRoleArn", "value": role}])
    stack.add("Account", "AWS::ApiGateway::Account", "ApiGatewayAccount", {"CloudWatchRoleArn": role}, needs=["LogRole"])
    owned(stack)
    replay.commands("plan-setting-own-account")


def notice(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldNight-goes")
    seed.table(stack, "Carts")
    owned(stack, lastModified=LONG_AGO)
    replay.executions("sweep-plan")
    replay.commands("schedule-add")
    waiting = app.emulator.hold_wait("Wait for the end of the notice")
    sweep = app.emulator.fire_schedule("old-night", "ebb")
    waiting.wait()
    replay.commands("schedule-list-announced", "list-announced")
    waiting.release()
    app.emulator.wait(sweep)
    replay.commands("history-notice")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, AllowDeleteRetained="Old*")
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (leftovers, cycles, needed_by_name, account_setting, notice):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


def test_the_reports_have_what_they_had(replay):
    keys = {name: key for name, then in RECORDED.answers.items() if (key := key_of_report(then)) and (RELEASED / RELEASE / "bucket" / key).exists()}
    assert keys.keys() >= {"command leftovers-delete-dry-run", "execution sweep-unchanged", "execution sweep-plan"}
    for name, key in keys.items():
        assert replay.missed_in_report(key, key_of_report(replay.found[name])) == [], name


def test_the_comparison_notices_the_loss_of_any_field():
    for then in RECORDED.answers.values():
        assert missed(then, then) == [] and [less for less in without_one_field(then) if not missed(then, less)] == []
