"""Steps that the replays of several releases share."""

from __future__ import annotations

import json

from other_account import OTHER, STATE, OtherStack
from released_replay import missed
from released_stacks import other_bucket


def tear_down(app, stack, **options):
    assert app.tear_down(stack.name, **options)["status"] == "SUCCEEDED"


def create_schedule(app, recorded):
    """As the release wrote it."""
    stored = {key: value for key, value in recorded.items() if key not in ("Arn", "CreationDate", "LastModificationDate")}
    app.emulator.client("scheduler").create_schedule(**stored)


def another_account(app, replay):
    other_bucket(app)
    OtherStack(app.emulator, "OldSent").write()
    replay.commands("destroy-from-another-account", AWS_ACCESS_KEY_ID=OTHER)


def missed_in_answer(app, then):
    s3 = app.emulator.client("s3", account=OTHER)
    (answer,) = s3.list_objects_v2(Bucket=STATE, Prefix="ebb/answers/")["Contents"]
    now = json.load(s3.get_object(Bucket=STATE, Key=answer["Key"])["Body"])
    assert now.pop("formVersion") >= then.pop("formVersion")
    return missed(then, now)
