"""Repeats the executions, commands and calls that are new in 0.8.0, on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json

import pytest

from app import ARTIFACTS, App
from emulator import Emulator, seed, until
from emulator.command import Command
from other_account import OTHER, STATE
from released_choices import SETTINGS
from released_lives import owned
from released_notes import retaining
from released_objections import RELEASE, back, id_of_now, push_unchanged, undone, write_key_and_neighbour, write_old_preview, write_sent
from released_orphans import ORDERS
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, key_of_report, missed
from released_restores import without_a_terminal
from released_saving import with_orders
from released_stacks import LONG_AGO, lock

RECORDED = Recordings(RELEASE)
# If that release has recorded a wrong result, correct it here in `RECORDED.answers`, and say why.
for with_import in ("two-steps", "pattern", "imported"):
    without_a_terminal(RECORDED.answers[f"command leftovers-{with_import}"]["json"][0])
# The command that waits for the lock left out the stack which that lock had refused, so that one stayed.
BESIDE_A_LOCK = RECORDED.answers["command destroy-beside-a-lock"]["json"][0]
for commands in (BESIDE_A_LOCK["nextCommands"], BESIDE_A_LOCK["view"]["commands"]):
    commands[0]["command"] = "ebb destroy OldKeys OldLocked --lock-wait 1800 --if-exists --stack-region us-east-1"

FOR_SENDER = load(RELEASE, "answers.json")
FORM_VERSIONS = {name: answer.pop("formVersion") for name, answer in FOR_SENDER.items()}
RECORDED.answers |= {f"answer {name}": answer for name, answer in FOR_SENDER.items()}


def objections(app, replay):
    write_sent(app)
    s3 = app.emulator.client("s3", account=OTHER)
    for name in ("keep", "wrong-name", "retain", "not-valid"):
        # Ebb deletes old answers by the time in their IDs.
        recorded_id = RECORDED.executions[f"objection-{name}"]["input"]["request"]["answerId"]
        replay.ids[recorded_id] = id_of_now(recorded_id)
        replay.executions(f"objection-{name}")
        app.notification(replay.found[f"execution objection-{name}"]["executionArn"])
        replay.found[f"answer {name}"] = json.load(s3.get_object(Bucket=STATE, Key=f"ebb/answers/{replay.ids[recorded_id]}.json")["Body"])
    keeps = ("keep-by-event", "keep-by-event-longer", "keep-by-event-wrong-name")
    replay.commands(*keeps, "retain-by-event", "retain-by-event-unknown", AWS_ACCESS_KEY_ID=OTHER)


def too_late(app, replay):
    stack = retaining(app.emulator, "OldLate", "Archive")
    seed.parameter(stack, "Slow")
    owned(stack)
    with app.hold_delete(stack, "Slow") as held:
        execution = app.start({"stack": stack.name, "confirm": stack.name})
        held.wait()
        assert replay.ebb("keep", stack.name, "--for", "7d", "--json").json["result"] == "TooLate"
        replay.commands("keep-too-late-after-a-longer-one")
    assert app.emulator.wait(execution)["status"] == "SUCCEEDED"
    replay.commands("release")


def undo(app, replay):
    stack = undone(app.emulator)
    stack.write()
    push_unchanged(app, stack)
    assert replay.ebb("retain", stack.name, ORDERS, "Carts").code == 0
    replay.commands("leftovers-of-a-deployed-stack")
    replay.call("undo-question")
    replay.commands("undo-not-answered", "undo-not-saved", "undo")


def comes_back(app, replay):
    stack = back(app.emulator)
    seed.function(stack, "Api", seed.role(stack, "Role"))
    owned(stack)
    replay.executions("event-with-warnings")
    replay.commands("leftovers-two-steps", "leftovers-pattern")

    # Someone follows the first step, but imports only one of the tables.
    assert replay.ebb("retain", stack.name, ORDERS).code == 0
    stack.write(resources={ORDERS: stack.rows[ORDERS]})
    replay.commands("leftovers-imported")


def last_push(app, replay):
    """The sweep names every stack, so this runs after the scenes above, and before all others."""
    write_old_preview(app.emulator)
    pushed = seed.StackBuilder(app.emulator, "OldNight-Pushed")
    seed.parameter(pushed, "Setting")
    pushed.write(lastModified=LONG_AGO)
    push_unchanged(app, pushed)
    replay.commands("list-last-push")

    def notice():
        sent = (app.emulator.describe(one["executionArn"]) for one in app.emulator.executions(app.outputs["NotifyStateMachineArn"]))
        return next((one["input"]["notification"] for one in sent if "notification" in one["input"]), None)

    with replay.running("sweep-by-pushes", "Wait for the end of the notice"):
        replay.found["notification notice"] = until(notice)
        replay.call("due-users")


def beside_a_lock(app, replay):
    _, locked = write_key_and_neighbour(app.emulator)
    lock(app, locked.name)
    replay.commands("plan-beside-a-lock", "destroy-beside-a-lock")
    # That was today's command. These executions have the requests that the command of the release has sent.
    replay.executions("one-of-several", "beside-a-lock")
    replay.commands("unlock")


def in_cloudformation(app, replay):
    stack = with_orders(app.emulator, "OldOwned")
    stack.client("dynamodb").delete_table(TableName=stack.physical(ORDERS))
    template = {"Resources": {ORDERS: {"Type": "AWS::DynamoDB::Table", "Properties": stack.rows[ORDERS]["properties"]}}}
    stack.client("cloudformation").create_stack(StackName=stack.name, TemplateBody=json.dumps(template))
    stack.client("cloudformation").get_waiter("stack_create_complete").wait(StackName=stack.name, WaiterConfig={"Delay": 1})
    owned(stack)
    replay.commands("plan-in-cloudformation")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **SETTINGS)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (objections, too_late, undo, comes_back, last_push, beside_a_lock, in_cloudformation):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


def test_no_answer_to_an_objection_has_an_older_form(replay):
    assert [name for name, then in FORM_VERSIONS.items() if replay.found[f"answer {name}"]["formVersion"] < then] == []


def test_the_last_push_is_later_than_the_state_that_it_has_not_changed(replay):
    """The comparison with the recording checks only the type of a time."""
    (listed,) = replay.found["command list-last-push"]["json"][0]["stacks"]
    assert listed["lastPushAt"] > listed["lastModified"] == LONG_AGO


@pytest.mark.parametrize("execution", ["one-of-several", "sweep-by-pushes"])
def test_a_report_has_what_it_had(replay, execution):
    then, now = (key_of_report(answers[f"execution {execution}"]) for answers in (RECORDED.answers, replay.found))
    assert replay.missed_in_report(then, now) == []


def test_the_released_comment_for_one_of_several_stacks_removes_the_advice_from_the_report(replay):
    found = replay.found["execution one-of-several"]
    assert "nextInputs" in found["output"] and "nextInputs" not in json.loads(replay.app.read(key_of_report(found)))


def test_the_comparison_notices_the_loss_of_any_field():
    for name, then in RECORDED.answers.items():
        assert missed(then, then) == [], name
        assert all(missed(then, less) for less in without_one_field(then)), name
