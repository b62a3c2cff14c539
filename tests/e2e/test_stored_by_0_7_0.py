"""The marks, lists, saved rows and the plan that 0.7.0 has stored bind today's functions. Judged by AWS's APIs.

S3's date of a mark dates the choice, so each test makes its resources first.
"""

from __future__ import annotations

import shlex

import pytest

from app import REGION, App, outcome
from emulator import Emulator
from outcomes import DELETED
from stored_choices import SETTINGS
from stored_lives import owned
from stored_notes import retaining
from stored_objects import ALL, left_by, load, put, put_leftovers, stored, survivors_of_a_delete, survivors_of_another_life
from stored_orphans import ORDERS
from stored_saving import RELEASE, back, nested, pushed, rolled, staging_and_preview, taking_over, trial, with_orders, write_with_parent


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded plans once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **SETTINGS)


def mark_of(resource):
    ((key, text),) = ((key, text) for key, text in stored("ebb/retained/*/*", release=RELEASE).items() if f'"id":"{resource}"' in text)
    return {key: text}


def test_a_table_that_was_saved_while_deployed_stays_with_its_key_until_a_confirmation(app):
    stack = trial(app.emulator)
    put(app, left_by(stack.name, RELEASE), {load(RELEASE, "keys.json")[stack.name]: stack.physical("Key")})
    # Now only the key's mark says that the table needs it.
    del stack.rows[ORDERS]["properties"]["SSESpecification"]
    assert survivors_of_another_life(app, stack) == ["Key", ORDERS]
    assert survivors_of_a_delete(app, stack) == ["Key", ORDERS]
    assert survivors_of_a_delete(app, stack, confirmResources=[ORDERS]) == []


@pytest.mark.parametrize("refused", ["OldLocked", "OldKept"])
def test_a_table_that_a_refused_teardown_has_saved_needs_a_confirmation(app, refused):
    stack = with_orders(app.emulator, refused)
    put(app, left_by(stack.name, RELEASE))
    assert survivors_of_another_life(app, stack) == [ORDERS]
    assert survivors_of_a_delete(app, stack, confirmResources=[ORDERS]) == []


@pytest.mark.parametrize(("gone", "saved", "others"), [("OldLeft", ORDERS, ["Carts"]), ("OldGone", ORDERS, []), ("OldLate", "Archive", [])])
def test_a_saved_leftover_needs_a_confirmation_also_in_another_stack(app, gone, saved, others):
    stack = retaining(app.emulator, gone, saved, *others)
    put(app, left_by(gone, RELEASE) | mark_of(f"{gone}/{saved}"))
    other = taking_over(stack, saved, f"{gone}Renamed")
    assert survivors_of_a_delete(app, stack) == [saved]
    assert survivors_of_another_life(app, other) == [saved]
    assert survivors_of_another_life(app, other, confirmResources=[saved]) == []


def test_a_saved_nested_stack_and_its_table_stay_until_a_teardown_names_that_stack(app):
    child = nested(app.emulator)
    put(app, left_by("OldParent", RELEASE))
    # Before the nested stack has a state, only the table's own mark protects it.
    assert survivors_of_another_life(app, taking_over(child, ORDERS, "OldUnnested")) == [ORDERS]
    write_with_parent(child)
    assert outcome(app.tear_down("OldParent", **ALL)) == DELETED
    (moved,) = (key.split("/")[1] for key in app.keys("cdkd/OldParent-Child-retained-") if key.endswith("/state.json"))
    assert (child.survivors(), list(app.state(moved)["resources"])) == ([ORDERS], [ORDERS])
    assert outcome(app.tear_down(moved, allowNestedChild=True, **ALL)) == DELETED
    assert child.survivors() == []


def test_retained_names_stay_until_the_printed_command_frees_them(app, ebb):
    stack = back(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteRetained=False) == ["Key", ORDERS, "Uploads"]
    (command,) = (one["command"] for one in ebb("leftovers", stack.name, "--json").json["nextCommands"] if "--only-leftovers=" in one["command"])
    assert ebb(*shlex.split(command)[1:], "--yes").code == 0
    assert stack.survivors() == []


def test_a_sweep_of_leftovers_counts_from_the_failed_push(app):
    stack = pushed(app.emulator)
    stack.client("kms").schedule_key_deletion(KeyId=stack.physical("Key"), PendingWindowInDays=7)
    key = {load(RELEASE, "keys.json")[stack.name]: stack.physical("Key")}
    tidy = ALL | {"name": "tidy", "confirm": "tidy", "onlyLeftovers": True, "select": {"stacks": [stack.name], "olderThan": "14d"}}
    for days, survivors in ((13, [ORDERS]), (15, [])):
        put(app, left_by(stack.name, RELEASE), key, leftAt=30, wantedAt=days)
        assert (app.sweep(tidy)["status"], stack.survivors()) == ("SUCCEEDED", survivors)


def test_each_orphan_of_a_state_needs_a_confirmation_and_has_the_printed_id(app):
    stack = rolled(app.emulator)
    put_leftovers(app, stack, RELEASE)
    (ways,) = load(RELEASE, "command/outputs.json")["leftovers-orphans-of-a-state"]["lines"][0]["waysBack"]
    assert survivors_of_a_delete(app, stack) == [ORDERS, "Key"]
    assert survivors_of_a_delete(app, stack, confirmResources=[*ways["withoutData"]["request"]["confirmResources"], "Key"]) == []


def put_bucket_of_both(app):
    staging, preview = staging_and_preview(app.emulator)
    put(app, left_by(staging.name, RELEASE) | left_by(preview.name, RELEASE))
    return preview


def test_a_bucket_that_another_stack_has_retained_needs_delete_retained(app):
    preview = put_bucket_of_both(app)
    assert survivors_of_a_delete(app, preview, deleteRetained=False) == ["Uploads"]
    assert survivors_of_a_delete(app, preview) == []


def test_that_bucket_stays_if_delete_retained_is_not_allowed_for_the_other_stack():
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, AllowDeleteRetained="OldPreview")
        preview = put_bucket_of_both(app)
        assert survivors_of_a_delete(app, preview) == ["Uploads"]
        assert survivors_of_another_life(app, preview) == ["Uploads"]


def test_a_teardown_that_is_bound_to_the_stored_plan_deletes_its_table(app):
    request = load(RELEASE, "executions/with-caller.json")["input"]
    stack = owned(with_orders(app.emulator, request["stack"]), lastModified=request["expectedLastModified"])
    put(app, stored(f"ebb/runs/cdkd/*/*/{request['plan']}.json", release=RELEASE))
    assert (outcome(app.run(request)), stack.survivors()) == (DELETED, [])


def test_the_stored_report_is_shown(app, ebb):
    ((key, page),) = stored("ebb/runs/cdkd/*/*/*.html", release=RELEASE).items()
    put(app, stored(key.replace("report.html", "*"), release=RELEASE))
    run = load(RELEASE, "executions/with-caller.json")["output"]["runId"]
    assert ebb("report", "OldSwept-2", "--run", run, "--stack-region", REGION, "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page
