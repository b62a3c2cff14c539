"""When does mine go? The rules are tested in Rust. These tests check that the command, the app and Scheduler work together."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed, until
from emulator.seed.builder import STATE_BUCKET
from mails import heard_topic

DAY = 86_400_000


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="Shop", ResultTopicArn=heard_topic(emulator))


def deploy(app, stack, **more):
    url = app.emulator.client("sqs").create_queue(QueueName=f"{stack}-jobs")["QueueUrl"]
    row = {"resourceType": "AWS::SQS::Queue", "physicalId": url, "properties": {}, "constructPath": f"{stack}/Api/Jobs/Resource", **more}
    seed.put_state(app.emulator, STATE_BUCKET, "cdkd", stack, REGION, {"ApiJobs4F2A": row})
    return url


def test_a_leftover_has_its_date_and_a_name_that_flags_take(app, ebb):
    deploy(app, "Shop", deletionPolicy="Retain")
    assert outcome(app.tear_down("Shop")) == ("SUCCEEDED", "Deleted")
    assert "Api/Jobs  never (no schedule deletes it)" in ebb("leftovers").out
    added = ebb("schedule", "add", "tidy", "Shop", "--only-leftovers", "--delete-data", "--delete-retained", "--older-than", "14d",
                "--when", "rate(5 days)", "--yes", "--json")
    (left,) = ebb("leftovers", "--json").json["leftovers"]
    assert left["next"]["at"] // 1000 == (added.json["nextStart"] + 10 * DAY) // 1000
    assert "(by the schedule tidy)" in ebb("leftovers").out
    assert "EARLIEST DELETE" in ebb("leftovers", "Shop").out and "isEarliest" not in left["next"]
    assert all("Did you mean Shop?" in ebb("leftovers", word).out for word in ("sh", "Shopp"))
    assert "ebb leftovers delete Shop" in ebb("leftovers").out
    assert ebb("keep", "Shop", "--for", "2d", "--why", "audit").code == 0
    kept = ebb("leftovers").out
    assert "Shop is kept until" in kept and "audit" in kept and "ebb leftovers delete" not in kept
    assert ebb("leftovers", "dismiss", "Shop", "--name", "Api/Jobs", "--yes", "--json").json["dismissed"] == 1


def test_a_short_keep_gets_a_warning_and_the_history_names_a_removed_schedule(app, ebb):
    deploy(app, "Preview-1210")
    assert ebb("schedule", "add", "previews", "Preview-*", "--notice-hours", "100", "--when", "rate(1 day)", "--yes").code == 0
    app.emulator.fire_schedule("previews", "ebb")
    until(lambda: "chosen by the sweep previews" in ebb("list", "1210").out)
    short, long = (ebb("keep", "Preview-1210", "--for", length) for length in ("8h", "5d"))
    assert (short.code, long.code) == (0, 0)
    assert "The keep expires before" in short.out + short.err and "Warning" not in long.out + long.err
    app.emulator.client("scheduler").delete_schedule(Name="previews", GroupName="ebb")
    assert "schedule previews" in ebb("history", "previews").out


def test_a_confirmed_teardown_whose_plan_is_refused_needs_attention(app, ebb):
    url = deploy(app, "Data")
    setting = {"resourceType": "AWS::SSM::Parameter", "physicalId": "/jobs", "properties": {"Value": url}}
    seed.put_state(app.emulator, STATE_BUCKET, "cdkd", "Web", REGION, {"Setting": setting})
    for words, needs_attention in ((["plan"], False), (["destroy", "--yes"], True)):
        assert ebb(*words, "Data").code == 2
        assert ebb("list", "Data", "--json").json["stacks"][0]["needsAttention"] == needs_attention


def test_plan_progress_and_list_have_one_name_for_a_function_and_its_log_group(app, ebb):
    app.emulator.client("logs").create_log_group(logGroupName="/aws/lambda/named-fn")
    row = {"resourceType": "AWS::Lambda::Function", "physicalId": "named-fn", "properties": {}, "constructPath": "Named/Api/Fn/Resource"}
    seed.put_state(app.emulator, STATE_BUCKET, "cdkd", "Named", REGION, {"ApiFn4F2A": row})
    assert "deleted   Api/Fn (Lambda::Function" in ebb("destroy", "Named", "--yes").out
    assert "Api/Fn" in ebb("leftovers", "Named").out
    deleted = ebb("leftovers", "delete", "Named", "--yes").out
    assert "Lost for good: 1 log group" in deleted and "deleted   Api/Fn (Logs::LogGroup" in deleted
