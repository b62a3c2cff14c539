"""Which mails a subscription gets that leaves the kind `routine` out. Unit tests have the rule for each result."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

import fleet
from app import REGION, App, outcome
from emulator import Emulator, seed
from mails import Mailbox

LISTED = {"kind": ["attention", "notice", "swept"]}
NOT_ROUTINE = {"kind": [{"anything-but": "routine"}]}
NIGHT = {"name": "night", "confirm": "night", "select": {"names": ["Night-*"]}}
NEVER = "cron(0 0 1 1 ? 2099)"


@dataclass
class Team:
    """An installation with a mail for each stack, and the subscriptions to its topic."""

    app: App
    topic: str
    unfiltered: Mailbox
    listed: Mailbox
    not_routine: Mailbox
    ana: Mailbox

    def wait_for_mails(self) -> None:
        for machine in ("SweepStateMachineArn", "TeardownStateMachineArn"):
            for one in self.app.emulator.executions(self.app.outputs[machine]):
                if one["status"] != "RUNNING" and not one["name"].startswith("console-plan-"):
                    self.app.notification(one["executionArn"])

    def heard(self) -> list[tuple[str, str | None]]:
        """What both forms of the filter have let pass since the last call. They must have dropped only routine mails."""
        self.wait_for_mails()
        published, passed = self.unfiltered.take_kinds(), self.listed.take_kinds()
        assert published, "a silent topic would prove nothing"
        assert passed == self.not_routine.take_kinds() == [mail for mail in published if mail[1] != "routine"]
        return passed


@pytest.fixture(scope="module")
def team() -> Iterator[Team]:
    with Emulator(wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        app = App.deployed(emulator, ResultTopicArn=topic,
                           ScheduleExpression=NEVER, ScheduleStarts="sweep", ScheduleInput=json.dumps(NIGHT))
        yield Team(app, topic, Mailbox(emulator, topic), Mailbox(emulator, topic, name="listed", policy=LISTED),
                   Mailbox(emulator, topic, name="not-routine", policy=NOT_ROUTINE), Mailbox(emulator, topic, "ana", policy=LISTED))


@pytest.fixture(scope="module")
def app(team: Team) -> App:
    return team.app


@pytest.fixture(autouse=True)
def _empty_mailboxes(team: Team) -> None:
    team.wait_for_mails()
    for mailbox in (team.unfiltered, team.listed, team.not_routine, team.ana):
        mailbox.take_all()


def test_a_schedule_without_a_stamp_is_heard_once_if_it_deletes_and_not_in_an_idle_night(team, app):
    stacks = [fleet.stack(app.emulator, f"Night-{owner}", tags={"owner": owner}) for owner in ("ana", "jo")]
    app.emulator.wait(app.emulator.fire_schedule("ebb-nightly"))
    assert fleet.deleted(stacks) == ["Night-ana", "Night-jo"]
    assert team.heard() == team.ana.take_kinds() == [("ebb: sweep night: deleted", "swept")]

    idle = app.emulator.wait(app.emulator.fire_schedule("ebb-nightly"))
    assert idle["output"]["warnings"] == ["the pattern Night-* matches no stack"]
    assert team.heard() == []


def test_a_schedule_with_a_notice_is_heard_before_and_after_it_deletes(team, app, ebb):
    stack = fleet.stack(app.emulator, "Announced", tags={"owner": "ana"})
    assert ebb("schedule", "add", "weekly", "Announced", "--when", NEVER, "--notice-hours", "24", "--yes").code == 0
    with app.emulator.hold_wait("Wait for the end of the notice") as notice:
        sweep = app.emulator.fire_schedule("weekly", "ebb")
        notice.wait()
        assert [kind for _, kind in team.heard()] == [kind for _, kind in team.ana.take_kinds()] == ["notice"]
    app.emulator.wait(sweep)
    assert stack.survivors() == []
    assert team.heard() == team.ana.take_kinds() == [("ebb: sweep weekly: deleted", "swept")]


def test_a_pipeline_closes_a_preview_quietly_also_beside_a_kept_and_a_fresh_stack(team, app, ebb):
    stacks = [fleet.stack(app.emulator, "Pr-1-Api"), fleet.stack(app.emulator, "Pr-2-Kept"), fleet.stack(app.emulator, "Pr-3-Fresh", hours_old=0)]
    retaining = seed.StackBuilder(app.emulator, "Pr-1-Data")
    seed.table(retaining, "Carts")
    retaining.rows["Carts"]["deletionPolicy"] = "Retain"
    retaining.write(lastModified=1_700_000_000_000)
    assert ebb("keep", "Pr-2-Kept", "--for", "7d").code == 0
    assert ebb("sweep", "Pr-*", "Pr-1-Missing", "--older-than", "1h", "--yes").code == 0
    assert fleet.deleted(stacks) == ["Pr-1-Api"]
    assert app.state("Pr-1-Data") is None and retaining.survivors() == ["Carts"]
    assert team.heard() == []


def test_a_teardown_that_outlives_its_stopped_sweep_is_heard(team, app):
    stack = fleet.stack(app.emulator, "Night-late", tags={"owner": "ana"})
    delete = app.hold_delete(stack, "First")
    sweep = app.emulator.fire_schedule("ebb-nightly")
    delete.wait()
    app.emulator.stop(sweep)
    delete.release()
    (teardown,) = (one for one in app.emulator.executions(app.outputs["TeardownStateMachineArn"]) if one["name"].endswith("-Night-late"))
    assert outcome(app.emulator.wait(teardown["executionArn"])) == ("SUCCEEDED", "Deleted")
    expected = [(f"ebb: Night-late in {REGION}: deleted", "swept"), ("ebb: sweep night: stopped", "attention")]
    assert team.heard() == team.ana.take_kinds() == expected


@pytest.mark.parametrize(("name", "has_logged", "result", "expected"), [
    ("Logged", True, "LeftoversDeleted", [("ebb: sweep tidy: leftovers deleted", "swept")]),
    ("NeverRan", False, "NothingToDo", []),
])
def test_a_sweep_of_leftovers_is_heard_only_if_they_existed(team, app, name, has_logged, result, expected):
    stack = seed.StackBuilder(app.emulator, name)
    seed.function(stack, "Api", seed.role(stack, "Role"))
    stack.write()
    assert outcome(app.tear_down(name)) == ("SUCCEEDED", "Deleted")
    logs, group = app.emulator.client("logs"), f"/aws/lambda/{stack.physical('Api')}"
    for found in logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"]:
        logs.delete_log_group(logGroupName=found["logGroupName"])
    if has_logged:
        logs.create_log_group(logGroupName=group)
    swept = app.sweep({"name": "tidy", "confirm": "tidy", "select": {"stacks": [name]}, "onlyLeftovers": True})
    assert outcome(swept) == ("SUCCEEDED", result)
    assert logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"] == []
    assert team.heard() == expected


def test_the_trial_of_the_doctor_is_heard_under_any_name(team, app, ebb):
    assert ebb("doctor", "--teardown", "--stack-prefix", "Sandbox").code == 0
    ((subject, kind),) = team.heard()
    assert subject.startswith("ebb: Sandbox-") and kind == "attention"
