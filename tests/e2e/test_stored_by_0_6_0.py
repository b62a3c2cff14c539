"""Today's functions use the lists, saved rows, marks and the plan that 0.6.0 has stored, and take the IDs in its mails. Judged by AWS's APIs."""

from __future__ import annotations

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed
from outcomes import DELETED
from stored_choices import RELEASE, SETTINGS, cancelled, dismissed, failed, rekeyed, saved, table_and_reader, write_pair
from stored_notes import retaining
from stored_objects import load, put, put_leftovers, stored, survivors_of_a_delete, survivors_of_another_life
from stored_orphans import ORDERS
from stored_stacks import LONG_AGO, plain

COMMANDS = load(RELEASE, "command/outputs.json")


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded plans once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **SETTINGS)


def test_a_saved_bucket_needs_a_confirmation_also_after_a_new_deployment(app):
    stack = saved(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Uploads"]
    assert survivors_of_another_life(app, stack) == ["Uploads"]
    assert survivors_of_another_life(app, stack, confirmResources=["Uploads"]) == []


def test_a_dismissed_table_and_its_key_need_a_confirmation_also_after_a_new_deployment(app):
    stack = dismissed(app.emulator)
    put_leftovers(app, stack, RELEASE)
    # The mark of a dismissal names no list.
    put(app, stored(f"ebb/retained/{REGION}/a50daa1c*", release=RELEASE))
    assert survivors_of_a_delete(app, stack) == ["Key", ORDERS]
    assert survivors_of_another_life(app, stack) == ["Key", ORDERS]
    assert survivors_of_another_life(app, stack, confirmResources=[ORDERS]) == []


def test_a_table_stays_until_the_grant_is_gone(app):
    data, reader = table_and_reader(app.emulator, "OldGranted", "OldReader")
    reader.write()
    put_leftovers(app, data, RELEASE)
    assert survivors_of_a_delete(app, data) == [ORDERS]
    assert outcome(app.tear_down(reader.name)) == DELETED
    assert survivors_of_a_delete(app, data, deleteRetained=False) == []


def test_an_earlier_key_stays_as_long_as_its_bucket(app):
    stack = rekeyed(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteRetained=False) == ["Key", "Uploads"]
    assert survivors_of_a_delete(app, stack) == []


def test_what_a_rollback_has_retained_needs_delete_retained_and_no_confirmation(app):
    stack = failed(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteRetained=False) == ["Key", "Logs"]
    assert survivors_of_a_delete(app, stack) == []


def test_the_log_group_of_a_removed_function_is_deleted(app):
    stack = seed.StackBuilder(app.emulator, "OldRenamed")
    seed.log_group(stack, "Api", "/aws/lambda/OldRenamed-Api")
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteRetained=False) == []


def test_a_call_is_listed_until_the_command_of_its_mail_has_deleted_both_orphans(app, ebb):
    def calls():
        return [call["orphans"] for call in ebb("list", stack.name, "--json").json.get("stuck", [])]

    stack = retaining(app.emulator, "OldCall-removed", ORDERS, "Carts")
    put_leftovers(app, stack, RELEASE)
    put(app, stored("ebb/index/cdkd/failures-of-leftovers.json", release=RELEASE))
    assert calls() == [COMMANDS["list-calls"]["lines"][0]["stuck"][1]["orphans"]]
    assert survivors_of_a_delete(app, stack) == [ORDERS, "Carts"]
    assert ebb(*COMMANDS["confirm-jointly"]["arguments"]).code == 0
    assert (stack.survivors(), calls()) == ([], [])


def test_a_key_stays_until_the_begun_creates_are_dismissed_and_the_orphan_is_gone(app, ebb):
    stack = cancelled(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack) == ["Key", "Carts"]
    stack.client("dynamodb").delete_table(TableName=stack.physical("Carts"))
    assert survivors_of_a_delete(app, stack) == ["Key"]
    assert ebb(*COMMANDS["dismiss-by-id"]["arguments"]).json["dismissed"] == 2
    assert survivors_of_a_delete(app, stack) == []


def test_a_sweep_deletes_only_the_resources_of_the_stored_plan(app):
    """The table has the name and the ARN that the plan knows. The role has a new `RoleId`, so its stack is beyond the plan."""
    web, core = write_pair(app.emulator)
    later = plain(app, "OldPair-later", lastModified=LONG_AGO)
    then = load(RELEASE, "executions/sweep-plan.json")
    plan, runs = then["output"]["plan"], [f"ebb/runs/cdkd/*/*/{stack['runId']}.json" for stack in then["output"]["stacks"]]
    put(app, stored(f"ebb/sweeps/cdkd/{plan}.0/*", *runs, release=RELEASE))
    sweep = app.sweep(then["input"] | {"dryRun": False, "plan": plan})
    assert outcome(sweep) == DELETED, sweep
    assert {one["stack"]: one.get("refusal", one["result"]) for one in sweep["output"]["stacks"]} == {web.name: "Deleted", core.name: "BeyondPlan"}
    assert [stack.survivors() for stack in (core, later)] == [["Reader", "Reads"], ["Setting"]]
    assert web.survivors(), "the table stays, because the stack that stays has access to it"


def test_the_stored_report_is_shown(app, ebb):
    ((key, page),) = stored("ebb/runs/cdkd/*/*/*.html", release=RELEASE).items()
    put(app, stored(key.replace("report.html", "*"), release=RELEASE))
    run = load(RELEASE, "executions/earlier-choice.json")["output"]["runId"]
    assert ebb("report", "OldSaved", "--run", run, "--stack-region", REGION, "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page


def test_a_bucket_that_a_list_has_as_retained_outlasts_the_delete_of_another_stack(app):
    old = rekeyed(app.emulator)
    put_leftovers(app, old, RELEASE)
    new = seed.StackBuilder(app.emulator, "OldRekeyedRenamed")
    new.rows["Uploads"] = old.rows["Uploads"] | {"deletionPolicy": "Delete"}
    for delete_retained in (False, True):
        new.write()
        assert outcome(app.tear_down(new.name, deleteData=True, deleteRetained=delete_retained)) == DELETED
        assert ("Uploads" in old.survivors()) != delete_retained
