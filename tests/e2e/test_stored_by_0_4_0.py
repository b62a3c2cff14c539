"""Today's functions use the lists, saved rows, marks, plans and the schedule that 0.4.0 has stored. Judged by AWS's APIs."""

from __future__ import annotations

import pytest

from app import App, outcome
from emulator import Emulator, seed
from outcomes import DELETED
from stored_notes import RELEASE, SETTINGS, data_and_api, named, protect, retaining, write_sharing_stacks
from stored_objects import ALL, create_schedule, delete_leftovers, left_by, load, put, stored
from stored_stacks import LONG_AGO, plain

RECORDED_KEY = "63bbf8cd-5562-4e0a-ad2f-88d40abb2909"


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded plans once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **SETTINGS)


def test_a_marked_key_stays_until_its_table_is_deleted(app):
    data, api = data_and_api(app.emulator)
    put(app, left_by("OldData", RELEASE) | left_by("OldApi", RELEASE), {RECORDED_KEY: data.physical("Key")})
    delete_leftovers(app, data, ALL)
    assert "Key" in data.survivors()
    delete_leftovers(app, api, ALL)
    delete_leftovers(app, data, ALL)
    assert (api.survivors(), data.survivors()) == (["Setting"], ["Carts"])


def test_the_mark_of_a_request_protects_its_resource_in_another_stack(app):
    stack = named(app.emulator)
    put(app, left_by("OldNamed", RELEASE))
    stack.name = "OldImporter"
    for row in stack.rows.values():
        row["deletionPolicy"] = "Retain"
    stack.write()
    assert (outcome(app.tear_down(stack.name, **ALL)), stack.survivors()) == (DELETED, ["Orders1A2B"])


def test_the_mark_of_a_stack_that_was_unreadable_protects_what_the_leftover_needs(app):
    stack = seed.StackBuilder(app.emulator, "OldBroken")
    events, bus = stack.client("events"), stack.named("Bus")
    stack.add("Bus", "AWS::Events::EventBus", bus, {"Name": bus}, attributes={"Arn": events.create_event_bus(Name=bus)["EventBusArn"]})
    events.put_rule(Name="OldBlind-Rule", EventBusName=bus, EventPattern='{"source": ["ebb.never"]}')
    seed.parameter(stack, "Setting")
    stack.write()
    put(app, left_by("OldBlind", RELEASE))
    assert (app.tear_down(stack.name, **ALL).get("error"), stack.survivors()) == ("Partial", ["Bus"])


def test_a_leftover_with_a_row_of_an_accepted_schema_is_deleted(app):
    stack = retaining(app.emulator, "OldNewer", "Archive")
    put(app, left_by(stack.name, RELEASE))
    delete_leftovers(app, stack, ALL)
    assert stack.survivors() == []


def test_the_schedule_counts_the_age_of_a_leftover_from_its_last_use(app):
    """It takes what is older than 14 days. No stack uses `Used` any more, so only the note on its last user protects it."""
    stack = retaining(app.emulator, "OldNoted", "Used", "Unused", "Guarded")
    protect(stack, "Guarded")
    create_schedule(app, load(RELEASE, "schedules.json")["tidy"])
    for days, survivors in ((13, ["Used", "Unused", "Guarded"]), (15, ["Used", "Guarded"])):
        put(app, left_by(stack.name, RELEASE) | stored("ebb/index/*/*", release=RELEASE), leftAt=30, unusedSince=days)
        sweep = app.emulator.wait(app.emulator.fire_schedule("old-tidy", "ebb"))
        assert (sweep["status"], stack.survivors()) == ("SUCCEEDED", survivors)


def test_a_sweep_deletes_only_the_stacks_of_the_stored_plan(app):
    planned, later = write_sharing_stacks(app.emulator), plain(app, "OldNight-later", lastModified=LONG_AGO)
    then = load(RELEASE, "executions/sweep-plan.json")
    plan = then["output"]["plan"]
    put(app, stored(f"ebb/sweeps/cdkd/{plan}.0/*", "ebb/runs/cdkd/OldNight-*/*/*", release=RELEASE))
    sweep = app.sweep(then["input"] | {"dryRun": False, "confirm": "night", "plan": plan})
    assert (sweep["status"], planned.survivors(), later.survivors()) == ("SUCCEEDED", [], ["Setting"])
