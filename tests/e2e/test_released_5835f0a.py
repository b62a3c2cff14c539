"""Repeats the executions, commands, calls and the run of the Action that are new in 0.4.0, in their order and on the same stacks.

Every field of a recording must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import pytest

from app import ARTIFACTS, REGION, STATE_BUCKET, App
from emulator import Emulator, seed
from emulator.command import Command
from released_lives import owned
from released_notes import RELEASE, SETTINGS, data_and_api, named, protect, retaining, using, write_sharing_stacks
from released_recordings import load, without_one_field
from released_replay import Recordings, Replay, missed
from released_steps import another_account, create_schedule, missed_in_answer, tear_down

RECORDED = Recordings(RELEASE)


def several_stacks(app, replay):
    for stack in data_and_api(app.emulator):
        owned(stack)
    replay.commands("plan-several")
    replay.ids[RECORDED.outputs["plan-several"]["lines"][0]["runId"]] = replay.found["command plan-several"]["json"][0]["runId"]
    replay.executions("after-plans")
    replay.action("dry-run-several")
    replay.commands("destroy-several")

    base, docs = (seed.StackBuilder(app.emulator, name) for name in ("OldBase", "OldDocs"))
    front = using(app.emulator, "OldFront", base.arn(seed.topic(base, "News")))
    seed.table(front, "Orders", protected=True)
    seed.parameter(docs, "Setting")
    for stack in (base, front, docs):
        owned(stack)
    replay.commands("destroy-several-one-refused")


def names(app, replay):
    owned(named(app.emulator))
    replay.executions("ambiguous-name")
    replay.commands("destroy-shown-name")
    seed.StackBuilder(app.emulator, "OldParent~Child").write(parentStack="OldParent", parentLogicalId="Child", parentRegion=REGION)
    replay.executions("no-parent")


def newer_schemas(app, replay):
    tear_down(app, owned(retaining(app.emulator, "OldNewer", "Archive"), version=19))
    key = seed.StackBuilder(app.emulator, "OldNewest").write(version=9999)
    replay.executions("schema-not-accepted")
    app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=key)


def notes(app, replay):
    noted = owned(retaining(app.emulator, "OldNoted", "Used", "Unused", "Guarded", "Gone"))
    tear_down(app, noted)
    staging = owned(using(app.emulator, "OldStaging", noted.arn("Used"), noted.arn("Unused")))
    protect(noted, "Guarded")
    noted.client("dynamodb").delete_table(TableName=noted.physical("Gone"))
    replay.executions("leftover-gone", "sweep-stuck")

    staging.rows["Setting"]["properties"]["Value"] = noted.arn("Used")
    staging.write()
    create_schedule(app, load(RELEASE, "schedules.json")["tidy"])
    app.emulator.wait(app.emulator.fire_schedule("old-tidy", "ebb"))
    replay.commands("leftovers-forecast", "history-stamped")
    replay.call("leftovers-filter")


def shared_table(app, replay):
    write_sharing_stacks(app.emulator)
    replay.executions("shares-with", "sweep-plan")


@pytest.fixture(scope="module")
def replay(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **SETTINGS)
        replay = Replay(RECORDED, app, Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")))
        for scene in (several_stacks, names, newer_schemas, another_account, notes, shared_table):
            scene(app, replay)
        yield replay


def test_every_recording_is_answered_as_it_was(replay):
    assert replay.differences() == []


def test_the_reports_have_what_they_had(replay):
    def reports(answers):
        stuck, plan = (answers[f"execution {name}"]["output"] for name in ("sweep-stuck", "sweep-plan"))
        of_sweeps = [f"ebb/sweeps/cdkd/{sweep['sweepId']}.0/report.json" for sweep in (stuck, plan)]
        return [*of_sweeps, f"ebb/runs/cdkd/OldNoted/{REGION}/{stuck['stacks'][0]['runId']}.report.json"]

    for then, now in zip(reports(RECORDED.answers), reports(replay.found), strict=True):
        assert replay.missed_in_report(then, now) == [], then


def test_the_answer_to_another_account_has_what_it_had(replay):
    assert missed_in_answer(replay.app, load(RELEASE, "bucket/ebb/answers/20261229T171951207Z-59eab854.json")) == []


def test_the_comparison_notices_the_loss_of_any_field():
    for name, then in RECORDED.answers.items():
        assert missed(then, then) == [], name
        assert all(missed(then, less) for less in without_one_field(then)), name
