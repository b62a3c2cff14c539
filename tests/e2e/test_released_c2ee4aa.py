"""Repeats the executions, commands and calls that are new in 0.7.0, on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json
import time

import pytest

from app import ARTIFACTS, REGION, App
from emulator import Emulator, seed
from emulator.command import Command
from released_choices import SETTINGS
from released_lives import owned
from released_notes import retaining
from released_orphans import ORDERS
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, key_of_report, missed
from released_restores import without_a_terminal
from released_saving import (
    RELEASE,
    back,
    fail_at_the_name,
    late,
    nested,
    push_with_another_table,
    pushed,
    rolled,
    staging_and_preview,
    trial,
    with_orders,
    write_with_parent,
)
from released_stacks import LONG_AGO, lock
from released_steps import another_account, missed_in_answer, tear_down

RECORDED = Recordings(RELEASE)
# If that release has recorded a wrong result, correct it here in `RECORDED.answers`, and say why.


def in_two_blocks(answer):
    """A rollback of the printed deployment could empty a saved bucket, that deployment followed a failed import, the saving lasted
    for good, and the teardown of the "empty" stack deleted the restored one."""
    retain, imports, deploy, *others = answer["nextCommands"]
    (ways,) = answer["waysBack"]
    stack, way, region = ways["stack"], ways["withData"], f"--stack-region {REGION}"
    undo = f"ebb retain {stack} {' '.join(way['import'][name] for name in way['retain'])} --undo {region}"
    look = f"ebb leftovers {stack} {region}"
    for_saved = [look] if len(way["retain"]) < len(way["import"]) else []
    retain["command"] += f" && {imports['command']} && {look}"
    deploy["command"] = " && ".join([f"{deploy['command']} --no-rollback"] * 2 + [undo, *for_saved])
    answer["nextCommands"] = [retain, deploy, *(one for one in others if "--only-leftovers" in one["command"])]


for with_import in ("saved", "ways-back", "after-failed-push"):
    in_two_blocks(RECORDED.answers[f"command leftovers-{with_import}"]["json"][0])
    without_a_terminal(RECORDED.answers[f"command leftovers-{with_import}"]["json"][0])
# "Saved" did not say in which account.
saved = RECORDED.answers["command destroy-kept-but-saved"]["json"][0]["view"]["saving"][0]["entries"]
saved.append(saved[-1] | {"text": "The data is in account 000000000000."})
# That release refused every pattern of `ebb keep`. A pattern in the wrong case still gets an error with the command that lists the stacks.
RECORDED.outputs["error-with-command"]["arguments"][1] = "old*"
(no_match,) = RECORDED.answers["command error-with-command"]["json"]
no_match["result"] = "StackNotFound"
no_match["nextCommands"][0]["command"] = "ebb list 'old*'"


def retain(app, replay):
    owned(trial(app.emulator))
    replay.call("retain-dry-run")
    replay.commands("retain-unknown", "retain-no-stack", "retain")
    replay.call("retain")
    replay.executions("plan-overrides-choice")

    tear_down(app, owned(retaining(app.emulator, "OldLeft", ORDERS, "Carts")))
    replay.commands("retain-leftover", "leftovers-saved")

    write_with_parent(nested(app.emulator))
    replay.commands("retain-nested-stack", "error-with-command")


def saving(app, replay):
    owned(with_orders(app.emulator, "OldLocked"))
    replay.executions("plan-saves-nothing")
    lock(app, "OldLocked")
    replay.executions("locked-but-saved")

    owned(with_orders(app.emulator, "OldKept"))
    assert replay.ebb("keep", "OldKept", "--for", "1d").code == 0
    replay.commands("destroy-kept-but-saved")

    tear_down(app, owned(retaining(app.emulator, "OldGone", ORDERS)))
    replay.executions("gone-but-saved")

    stack = owned(late(app.emulator))
    with app.hold_delete(stack, "Slow") as held:
        execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name, "retainResources": ["Archive"]})
        held.wait()
        replay.call("saving", execution=execution)
        replay.commands("retain-at-risk")
    assert app.emulator.wait(execution)["status"] == "SUCCEEDED"


def flag_that_frees_the_names(answers):
    (ways,) = answers["command leftovers-ways-back"]["json"][0]["waysBack"]
    return f"--only-leftovers={ways['withoutData']['request']['options']['onlyLeftovers']}"


def ways_back(app, replay):
    stack = back(app.emulator)
    seed.table(stack, "Carts")
    owned(stack)
    replay.executions("retained-names")
    replay.commands("leftovers-ways-back")

    stack = owned(pushed(app.emulator))
    tear_down(app, stack)
    fail_at_the_name(app, stack)
    replay.commands("leftovers-after-failed-push")
    replay.executions("failed-push")
    push_with_another_table(app, stack)
    replay.commands("leftovers-two-copies")

    replay.ids[flag_that_frees_the_names(RECORDED.answers)] = flag_that_frees_the_names(replay.found)
    replay.commands("free-names")


def caller(app, replay):
    """The sweep names every stack, so this runs after the three scenes above, and before all others."""
    swept = retaining(app.emulator, "OldSwept-1", ORDERS)
    seed.table(swept, "Carts")
    owned(swept, version=11, lastModified=LONG_AGO)
    replay.commands("list-old-state", "sweep-deleted-data")
    owned(with_orders(app.emulator, "OldSwept-2"))
    replay.commands("destroy-with-caller", "history-with-caller")

    # That was today's command. The execution has the request that the command of the release has sent.
    request = RECORDED.executions["with-caller"]["input"]
    stack = owned(with_orders(app.emulator, "OldSwept-2"), lastModified=request["expectedLastModified"])
    replay.ids[request["plan"]] = app.tear_down(stack.name, dryRun=True)["output"]["runId"]
    replay.executions("with-caller")


def orphans(app, replay):
    stack, now = rolled(app.emulator), int(time.time() * 1000)
    stack.write(resources={}, orphans=[{"logicalId": logical, "orphanedAt": now, "state": row} for logical, row in stack.rows.items()])
    replay.executions("orphans-of-a-state")
    replay.commands("leftovers-orphans-of-a-state")


def retained_by_another(app, replay):
    staging, preview = staging_and_preview(app.emulator)
    tear_down(app, owned(staging))
    owned(preview)
    replay.commands("plan-retained-by-another")
    replay.executions("adopted", "retained-by-another")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **SETTINGS)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (retain, saving, ways_back, caller, orphans, retained_by_another, another_account):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


@pytest.mark.parametrize("command", ["destroy-with-caller", "sweep-deleted-data"])
def test_a_report_has_what_it_had(replay, command):
    then, now = (key_of_report(answers[f"command {command}"]) for answers in (RECORDED.answers, replay.found))
    assert replay.missed_in_report(then, now) == []


def test_the_comment_of_the_released_command_names_the_caller(replay):
    report = json.loads(replay.app.read(key_of_report(replay.found["execution with-caller"])))
    assert report["run"]["caller"] == "root"


def test_the_answer_to_another_account_has_what_it_had(replay):
    assert missed_in_answer(replay.app, load(RELEASE, "bucket/ebb/answers/20270102T024650121Z-51145511.json")) == []


def test_the_comparison_notices_the_loss_of_any_field():
    for name, then in RECORDED.answers.items():
        assert missed(then, then) == [], name
        assert all(missed(then, less) for less in without_one_field(then)), name
