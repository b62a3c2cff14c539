"""Repeats the executions, commands and calls that are new in 0.5.0, on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json

import pytest

from app import ARTIFACTS, App
from emulator import Emulator, seed
from emulator.command import Command
from released_lives import owned
from released_notes import retaining
from released_orphans import ORDERS, RELEASE, cancel_deployment, copied, deploy_without, key_and_volume, pushed, with_key, write_night_stacks
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, key_of_report, missed
from released_stacks import PARAMETERS
from released_steps import another_account, create_schedule, missed_in_answer, tear_down

RECORDED = Recordings(RELEASE)
# If that release has recorded a wrong result, correct it here in `RECORDED.answers`, and say why.


def with_a_check(sweep):
    """That release called a person for `OldFirst` without asking AWS. Today's sweep chooses its list for a check first."""
    for counts in (sweep["counts"], *sweep.get("locations", []), *sweep.get("places", [])):
        counts |= {name: 1 for name in ("chosen", "excluded", "left") if name in counts}
    for name in ("excluded", "left"):
        sweep[name] = [one for one in sweep[name] if one["stack"] != "OldFirst"]
    sweep["stacks"] = [{"stack": "OldFirst"}]


with_a_check(RECORDED.answers["execution sweep-attention"]["output"])
# That release did not warn that an orphan's fixed name fails the next deployment.
RECORDED.answers["command destroy-without-state"]["json"][0]["kindsOfWarnings"].append("RetainedNames")


def backups(app, replay):
    deploy_without(app, copied(app.emulator), "Db")
    replay.executions("backups-of-an-orphan")


def cancelled_deployments(app, replay):
    """The sweep names every stack that has leftovers, so only `backups` may run before this."""
    cancel_deployment(app, retaining(app.emulator, "OldFirst", "Carts"), "Carts")
    replay.commands("list-without-state", "destroy-without-state")
    replay.executions("sweep-attention")

    later = with_key(app.emulator, "OldLater")
    later.write()
    cancel_deployment(app, later)
    replay.executions("begun-create")


def orphans(app, replay):
    deploy_without(app, pushed(app.emulator), ORDERS, "Logs")
    replay.executions("plan-with-orphans", "orphans")
    replay.commands("leftovers-orphans", "leftovers-delete-orphan")


def key_in_use(app, replay):
    stack, _ = key_and_volume(app.emulator)
    owned(stack)
    replay.executions("key-in-use")
    replay.call("leftovers-without-dates")


def short_names(app, replay):
    write_night_stacks(app.emulator)
    for excluded in ("Ev", "Plain", "Pr7-Data", "Shop"):
        seed.StackBuilder(app.emulator, excluded).write()
    replay.executions("used-by", "sweep-plan")
    with replay.running("sweep-stays-with", held_at="Wait for the end of the notice"):
        assert replay.ebb("keep", "OldNight-api", "--for", "3d").code == 0
        replay.commands("list-stays-with")
    replay.commands("destroy-short-names", "leftovers-short-names")


def log_retention(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldLogs")
    seed.function(stack, "Api", seed.role(stack, "Role"))
    seed.custom_resource(stack, "Retention", seed.handler(stack), kind="Custom::LogRetention", needs=["Api"], LogGroupName="/aws/lambda/OldLogs-Api")
    tear_down(app, owned(stack), deleteLogs=True)
    schedule = load("5835f0a", "schedules.json")["tidy"]
    schedule["Target"]["Input"] = json.dumps(json.loads(schedule["Target"]["Input"]) | {"select": {"stacks": [stack.name]}, "deleteLogs": True})
    create_schedule(app, schedule)
    replay.commands("leftovers-earliest")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **PARAMETERS)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (backups, cancelled_deployments, orphans, key_in_use, short_names, log_retention, another_account):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


@pytest.mark.parametrize("execution", ["orphans", "sweep-attention", "sweep-plan", "sweep-stays-with"])
def test_a_report_has_what_it_had(replay, execution):
    then, now = (key_of_report(answers[f"execution {execution}"]) for answers in (RECORDED.answers, replay.found))
    assert replay.missed_in_report(then, now, with_a_check if execution == "sweep-attention" else None) == []


def test_the_answer_to_another_account_has_what_it_had(replay):
    assert missed_in_answer(replay.app, load(RELEASE, "bucket/ebb/answers/20261231T020551113Z-1c48d2cc.json")) == []


def test_the_comparison_notices_the_loss_of_any_field():
    for name, then in RECORDED.answers.items():
        assert missed(then, then) == [], name
        assert all(missed(then, less) for less in without_one_field(then)), name
