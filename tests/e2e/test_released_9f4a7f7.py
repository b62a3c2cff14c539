"""Repeats the executions and commands that are new in 0.6.0, on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json

import pytest

from app import ARTIFACTS, REGION, STATE_BUCKET, App
from emulator import Emulator, seed
from emulator.command import Command
from released_choices import (
    RELEASE,
    SETTINGS,
    cancel_in_two_creates,
    cancelled,
    dismissed,
    failed,
    rekeyed,
    roll_back,
    saved,
    table_and_reader,
    write_pair,
)
from released_lives import owned
from released_notes import retaining
from released_orphans import ORDERS, deploy_without, with_key
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, key_of_report, missed
from released_stacks import lock
from released_steps import another_account, missed_in_answer, tear_down

RECORDED = Recordings(RELEASE)
# If that release has recorded a wrong result, correct it here in `RECORDED.answers`, and say why.
# The command that waits for the lock left out the stack which that lock had refused, so that one stayed.
ONE_LOCKED = RECORDED.answers["command destroy-one-locked"]["json"][0]
for commands in (ONE_LOCKED["nextCommands"], ONE_LOCKED["view"]["commands"]):
    commands[0]["command"] = "ebb destroy OldGranted OldReader --lock-wait 1800 --if-exists --stack-region us-east-1"


def choices(app, replay):
    stack = owned(saved(app.emulator))
    tear_down(app, stack, retainResources=["Uploads"])
    stack.write()
    replay.commands("plan-earlier-choice")
    replay.executions("earlier-choice")

    tear_down(app, owned(dismissed(app.emulator)))
    replay.commands("dismiss-path-in-app")


def access(app, replay):
    for stack in table_and_reader(app.emulator, "OldGranted", "OldReader"):
        owned(stack)
    replay.executions("plan-only-access")
    lock(app, "OldReader")
    replay.commands("destroy-one-locked")
    app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=f"cdkd/OldReader/{REGION}/lock.json")
    replay.executions("granted")

    write_pair(app.emulator)
    replay.executions("sweep-plan", "sweep-grant-of-producer")


def earlier_deployments(app, replay):
    stack = rekeyed(app.emulator)
    properties = stack.rows["Uploads"]["properties"]
    default = {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": stack.arn("Key")}
    properties["BucketEncryption"] = {"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": default}]}
    owned(stack)
    del properties["BucketEncryption"]
    stack.write()
    replay.executions("earlier-key")

    roll_back(app, failed(app.emulator))
    replay.executions("failed-deployment")

    renamed = seed.StackBuilder(app.emulator, "OldRenamed")
    seed.function(renamed, "Api", seed.role(renamed, "Role"))
    renamed.client("lambda").delete_function(FunctionName=renamed.physical("Api"))
    deploy_without(app, renamed, "Api")
    replay.executions("removed-function")


def make_oldest(app, stack):
    """A sweep of leftovers begins with the oldest list, and the teardowns of one sweep write their lists in any order."""
    key = f"ebb/leftovers/cdkd/{stack.name}/{REGION}.json"
    listed = json.loads(app.read(key))
    app.put(key, listed | {"entries": [entry | {"leftAt": entry["leftAt"] - 3_600_000} for entry in listed["entries"]]})


def calls(app, replay):
    """The sweeps name every stack and every list of leftovers, so this runs after the three scenes above, and before all others."""
    bystander = seed.StackBuilder(app.emulator, "OldBystander")
    seed.parameter(bystander, "Setting")
    owned(bystander)
    cancel_in_two_creates(app, cancelled(app.emulator))
    removed = retaining(app.emulator, "OldCall-removed", ORDERS, "Carts")
    deploy_without(app, removed, ORDERS, "Carts")
    replay.executions("sweep-cancelled")
    make_oldest(app, removed)
    tear_down(app, removed, onlyLeftovers=True, deleteRetained=True, deleteData=True)
    replay.executions("sweep-calls")
    replay.commands("list-calls", "history-calls", "leftovers-calls")
    replay.note_entries("command list-calls")
    replay.commands("confirm-jointly", "dismiss-by-id")


def endings(app, replay):
    tear_down(app, owned(with_key(app.emulator, "OldWaiting")))
    replay.commands("delete-nothing")
    replay.executions("nothing-to-delete", "gone-already")

    by_hand = owned(retaining(app.emulator, "OldByHand", "Orders"))
    tear_down(app, by_hand)
    by_hand.client("dynamodb").delete_table(TableName=by_hand.physical("Orders"))
    replay.commands("delete-after-a-delete-by-hand")

    guarded = seed.StackBuilder(app.emulator, "OldGuarded")
    seed.table(guarded, "Orders", protected=True)
    owned(guarded)
    replay.executions("guarded")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **SETTINGS)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (choices, access, earlier_deployments, calls, endings, another_account):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


@pytest.mark.parametrize("execution", ["earlier-choice", "sweep-plan", "sweep-grant-of-producer", "sweep-cancelled", "sweep-calls"])
def test_a_report_has_what_it_had(replay, execution):
    then, now = (key_of_report(answers[f"execution {execution}"]) for answers in (RECORDED.answers, replay.found))
    assert replay.missed_in_report(then, now) == []


def test_the_answer_to_another_account_has_what_it_had(replay):
    assert missed_in_answer(replay.app, load(RELEASE, "bucket/ebb/answers/20270101T025346431Z-62aad167.json")) == []


def test_the_comparison_notices_the_loss_of_any_field():
    for name, then in RECORDED.answers.items():
        assert missed(then, then) == [], name
        assert all(missed(then, less) for less in without_one_field(then)), name
