"""Today's functions use the lists, saved rows, marks, the plan and the keep that 0.5.0 has stored. Judged by AWS's APIs."""

from __future__ import annotations

import json

import pytest

from app import REGION, STATE_BUCKET, App, outcome
from emulator import Emulator, seed
from outcomes import DELETED
from stored_notes import retaining
from stored_objects import ALL, delete_leftovers, load, put, put_leftovers, stored, survivors_of_a_delete
from stored_orphans import JOBS, ORDERS, RELEASE, copied, key_and_volume, pushed, with_key, write_night_stacks
from stored_stacks import LONG_AGO, PARAMETERS, plain


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded plans once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **PARAMETERS)


def test_an_orphan_and_its_key_need_a_confirmation_and_a_removed_log_group_does_not(app):
    stack = pushed(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Key", ORDERS]
    assert survivors_of_a_delete(app, stack, confirmResources=["Store/Orders"]) == []


def test_an_orphan_without_a_saved_row_is_listed_until_it_is_gone(app, ebb):
    def listed():
        return {entry["id"] for entry in ebb("leftovers", stack.name, "--json").json["leftovers"]}

    stack = retaining(app.emulator, "OldFirst", "Carts")
    put_leftovers(app, stack, RELEASE)
    assert (survivors_of_a_delete(app, stack), listed()) == (["Carts"], {"OldFirst/Carts", f"OldFirst/{ORDERS}"})
    stack.client("dynamodb").delete_table(TableName=stack.physical("Carts"))
    delete_leftovers(app, stack, ALL)
    assert listed() == {f"OldFirst/{ORDERS}"}


def test_a_key_stays_until_the_begun_create_is_dismissed(app, ebb):
    stack = with_key(app.emulator, "OldLater")
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Key"]
    assert ebb("leftovers", "dismiss", stack.name, "--kind", "orphan", "--yes").code == 0
    assert survivors_of_a_delete(app, stack) == []


def test_a_key_stays_until_the_snapshot_of_an_orphan_is_gone(app):
    stack = copied(app.emulator)
    # The database is gone. In a run with `type_cases`, its check would demand the snapshot that this test deletes.
    del stack.rows["Db"]
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Key"]
    stack.client("rds").delete_db_snapshot(DBSnapshotIdentifier="saved")
    assert survivors_of_a_delete(app, stack) == []


def test_a_key_and_its_alias_stay_until_the_volume_is_gone(app):
    stack, volume = key_and_volume(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Key", "Alias"]
    stack.client("ec2").delete_volume(VolumeId=volume)
    assert survivors_of_a_delete(app, stack) == []


def test_the_group_that_log_retention_has_retained_needs_delete_retained_and_no_confirmation(app):
    stack = seed.StackBuilder(app.emulator, "OldLogs")
    for function in ("Api", "Handler"):
        seed.log_group(stack, function, f"/aws/lambda/{stack.named(function)}")
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteLogs=True, deleteRetained=False) == ["Api"]
    assert survivors_of_a_delete(app, stack, deleteLogs=True) == []


def test_a_keep_protects_its_stack_and_then_a_sweep_deletes_only_the_stacks_of_the_stored_plan(app, ebb):
    api, data, other = write_night_stacks(app.emulator)
    # The plan has a hash of the queue's URL, with the emulator's port of that day. That URL is only a parameter of the calls.
    state = app.state(data.name)
    state["resources"][JOBS]["physicalId"] = load(RELEASE, f"bucket/ebb/leftovers/cdkd/{data.name}/{REGION}.json")["entries"][0]["physicalId"]
    app.put(f"cdkd/{data.name}/{REGION}/state.json", state)
    later = plain(app, "OldNight-later", lastModified=LONG_AGO)
    put(app, stored("ebb/kept/cdkd/*/*", release=RELEASE), until=-1)
    assert (app.tear_down(api.name)["cause"]["refusal"], api.survivors()) == ("Kept", ["Setting"])
    assert ebb("release", api.name).code == 0

    then = load(RELEASE, "executions/sweep-plan.json")
    plan, runs = then["output"]["plan"], [f"ebb/runs/cdkd/*/*/{stack['runId']}.json" for stack in then["output"]["stacks"]]
    put(app, stored(f"ebb/sweeps/cdkd/{plan}.0/*", *runs, release=RELEASE))
    sweep = app.sweep(then["input"] | {"dryRun": False, "plan": plan})
    assert outcome(sweep) == DELETED, sweep
    assert [stack.survivors() for stack in (api, data, other, later)] == [[], [], [ORDERS], ["Setting"]]


def test_the_stored_report_is_shown(app, ebb):
    ((key, page),) = stored("ebb/runs/cdkd/*/*/*.html", release=RELEASE).items()
    put(app, stored(key.replace("report.html", "*"), release=RELEASE))
    run = load(RELEASE, "executions/orphans.json")["output"]["runId"]
    assert ebb("report", "OldPushed", "--run", run, "--stack-region", REGION, "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page


def test_the_stored_index_is_rebuilt_although_its_etags_are_right(app):
    """Other code has made its entries, so they may lack what today's rules look for."""
    key = "ebb/index/padded/states.json"
    index = load(RELEASE, "bucket/ebb/index/cdkd/states.json")
    entry = index["states"][f"cdkd/Data/{REGION}/state.json"]
    # Ebb uses an index only for more than eight states.
    states = [seed.StackBuilder(app.emulator, f"OldPad{number}").write(prefix="padded") for number in range(10)]
    s3 = app.emulator.direct_client("s3")
    app.put(key, index | {"states": {state: entry | {"etag": s3.head_object(Bucket=STATE_BUCKET, Key=state)["ETag"]} for state in states}})
    assert app.sweep({"name": "none", "confirm": "none", "prefix": "padded", "select": {"names": ["OldNone*"]}})["status"] == "SUCCEEDED"
    assert [one["summary"].get("resources", 0) for one in json.loads(app.read(key))["states"].values()] == [0] * len(states)
