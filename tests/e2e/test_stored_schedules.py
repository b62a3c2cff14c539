"""Today's Ebb shows each schedule that a release has stored, forecasts its sweep, and runs it. Judged by AWS's APIs."""

from __future__ import annotations

import json
import time

import pytest

from app import REGION, App, outcome
from emulator import Emulator, until
from mails import heard_topic
from outcomes import DELETED
from stored_notes import retaining
from stored_objects import DAY, create_schedule, load, releases_with
from stored_stacks import LONG_AGO, PARAMETERS, forget_stacks, plain

SCHEDULES = {f"{release}-{name}": one for release in releases_with("schedules.json") for name, one in load(release, "schedules.json").items()}
# For each schedule, the name of a stack that it chooses, and the hours of its notice.
OF_STACKS = {
    "1f67e34-nightly": ("OldChosen-nightly", 0), "1f67e34-announced": ("OldChosen-announced", 24), "bf7169e-old-night": ("OldNight-pr-login", 24)}
# For each schedule, the name of a stack whose leftovers it chooses once they are 14 days old.
OF_LEFTOVERS = {"2b5cde8-tidy": "OldTidy-1", "5835f0a-tidy": "OldNoted"}


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, ResultTopicArn=heard_topic(emulator), **PARAMETERS)


@pytest.fixture
def schedule(app, which):
    """The stored schedule is the only one in Scheduler, and the bucket has no stacks."""
    scheduler = app.emulator.client("scheduler")
    for other in scheduler.list_schedules(GroupName="ebb")["Schedules"]:
        scheduler.delete_schedule(Name=other["Name"], GroupName="ebb")
    forget_stacks(app)
    create_schedule(app, SCHEDULES[which])
    return SCHEDULES[which]


def next_start(ebb):
    (listed,) = ebb("schedule", "list", "--json").json["schedules"]
    return listed["nextStart"]


def fire(app, ebb, schedule):
    """Runs the schedule's sweep without waiting for its notice. The history must name the schedule."""
    execution = app.emulator.fire_schedule(schedule["Name"], "ebb")
    until(lambda: app.emulator.end_wait(execution) or app.emulator.describe(execution)["status"] != "RUNNING")
    assert app.emulator.wait(execution)["status"] == "SUCCEEDED"
    (run,) = (run for run in ebb("history", schedule["Name"], "--json").json["runs"] if run["execution"] == execution)
    assert run["startedBy"] == {"is": "schedule", "name": schedule["Name"]}


def set_age(app, stack, days):
    key = f"ebb/leftovers/cdkd/{stack.name}/{REGION}.json"
    listed = json.loads(app.read(key))
    app.put(key, listed | {"entries": [entry | {"leftAt": int(time.time()) * 1000 - days * DAY} for entry in listed["entries"]]})


def test_every_stored_schedule_is_fired():
    assert SCHEDULES.keys() == OF_STACKS.keys() | OF_LEFTOVERS.keys()


@pytest.mark.parametrize("which", SCHEDULES)
def test_it_is_listed_and_shown_with_a_command_that_changes_nothing(app, ebb, schedule):
    found = ebb("schedule", "list", "--json").json
    (listed,) = found["schedules"]
    expected = {"name": schedule["Name"], "expression": schedule["ScheduleExpression"], "timezone": schedule["ScheduleExpressionTimezone"]}
    assert listed.items() >= (expected | {"enabled": True, "starts": "sweep"}).items() and found["warnings"] == []
    again = ebb("schedule", "show", schedule["Name"]).command("To make it again")
    tried = ebb.shell(f"{again} --dry-run --json")
    assert "--input" not in again and tried.json["changes"] == [], tried


@pytest.mark.parametrize("which", SCHEDULES)
def test_it_is_disabled_and_enabled_with_the_same_request_and_then_removed(app, ebb, schedule):
    scheduler = app.emulator.client("scheduler")
    for command, state in (("disable", "DISABLED"), ("enable", "ENABLED")):
        assert ebb("schedule", command, schedule["Name"]).code == 0
        now = scheduler.get_schedule(Name=schedule["Name"], GroupName="ebb")
        assert (now["State"], now["Target"]) == (state, schedule["Target"])
    assert ebb("schedule", "remove", schedule["Name"]).code == 0
    assert scheduler.list_schedules(GroupName="ebb")["Schedules"] == []


@pytest.mark.parametrize("which", OF_STACKS)
def test_it_deletes_the_stack_that_the_forecast_names(app, ebb, which, schedule):
    name, notice_hours = OF_STACKS[which]
    chosen, other = (plain(app, one, lastModified=LONG_AGO) for one in (name, f"Not{name}"))
    forecast = {one["stack"]: one["next"] for one in ebb("list", "--json").json["stacks"]}
    assert (forecast[chosen.name]["at"], forecast[other.name].get("at")) == (next_start(ebb) + notice_hours * 3_600_000, None)
    young = plain(app, f"{name}-young")
    fire(app, ebb, schedule)
    assert [stack.survivors() for stack in (chosen, other, young)] == [[], ["Setting"], ["Setting"]]


@pytest.mark.parametrize("which", OF_LEFTOVERS)
def test_it_deletes_the_leftover_that_the_forecast_names(app, ebb, which, schedule):
    chosen, other = (retaining(app.emulator, name, "Archive") for name in (OF_LEFTOVERS[which], f"OldOther-{which}"))
    for stack in (chosen, other):
        stack.write()
        assert outcome(app.tear_down(stack.name)) == DELETED
    for days, survivors in ((13, ["Archive"]), (15, [])):
        for stack in (chosen, other):
            set_age(app, stack, days)
        forecast = {one["stack"]: one["next"] for one in ebb("leftovers", "--json").json["leftovers"]}
        assert forecast[chosen.name]["at"] >= next_start(ebb) and "at" not in forecast[other.name]
        fire(app, ebb, schedule)
        assert (chosen.survivors(), other.survivors()) == (survivors, ["Archive"])
