"""Schedules and events that start teardowns, on MiniStack's Step Functions engine."""

from __future__ import annotations

import json
from typing import Any

from emulator import Emulator, seed, until
from render import render

import fleet
from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App
from templates import Evaluated

# The tests fire the schedule, long before its time.
LATER = "at(2999-01-01T00:00:00)"


def deployed(emulator: Emulator, **parameters: str) -> App:
    return App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS))


def test_a_schedule_starts_a_teardown() -> None:
    request = json.loads((ROOT / "events/scheduled.json").read_text())
    with Emulator(strict=False) as emulator:
        stack = seed.StackBuilder(emulator, request["stack"], request["region"])
        seed.queue(stack, "Jobs")
        seed.parameter(stack, "First")
        seed.state_bucket(emulator)
        stack.write()
        app = deployed(emulator, ScheduleExpression=LATER, ScheduleInput=json.dumps(request))
        assert emulator.client("scheduler").get_schedule(Name="ebb-nightly")["ScheduleExpression"] == LATER
        ended = emulator.wait(emulator.fire_schedule("ebb-nightly"))
        assert (ended["stateMachineArn"], ended["status"]) == (app.outputs["TeardownStateMachineArn"], "SUCCEEDED")
        assert stack.survivors() == []
        next_night = emulator.wait(emulator.fire_schedule("ebb-nightly"))
        assert (next_night["status"], next_night["output"]["result"]) == ("SUCCEEDED", "NothingToDo")


def test_a_schedule_starts_a_sweep() -> None:
    request = json.loads((ROOT / "events/sweep-due.json").read_text())
    with Emulator(strict=False) as emulator:
        seed.state_bucket(emulator)
        due = {"teardown-after": "2020-01-01"}
        stacks = [fleet.stack(emulator, "Net", tags=due), fleet.stack(emulator, "Web", tags=due, imports=["Net"]), fleet.stack(emulator, "Stays")]
        app = deployed(emulator, ScheduleExpression=LATER, ScheduleStarts="sweep", ScheduleInput=json.dumps(request), ScheduleWindowMinutes="1")
        schedule = emulator.client("scheduler").get_schedule(Name="ebb-nightly")
        assert schedule["FlexibleTimeWindow"] == {"Mode": "FLEXIBLE", "MaximumWindowInMinutes": 1}
        assert schedule["Target"]["DeadLetterConfig"]["Arn"].endswith(":ebb-undelivered")
        ended = emulator.wait(emulator.fire_schedule("ebb-nightly"))
        assert (schedule["ScheduleExpression"], ended["stateMachineArn"]) == (LATER, app.outputs["SweepStateMachineArn"])
        assert ended["status"] == "SUCCEEDED" and ended["output"]["result"] == "Deleted", ended
        assert fleet.deleted(stacks) == ["Net", "Web"]


def test_a_disabled_schedule_starts_nothing() -> None:
    with Emulator(strict=False) as emulator:
        seed.state_bucket(emulator)
        deployed(emulator, ScheduleExpression="rate(1 day)", ScheduleState="DISABLED", ScheduleTimezone="Europe/Berlin")
        schedule = emulator.client("scheduler").get_schedule(Name="ebb-nightly")
        assert (schedule["State"], schedule["FlexibleTimeWindow"]["Mode"]) == ("DISABLED", "OFF")
        assert schedule["ScheduleExpressionTimezone"] == "Europe/Berlin"


def test_an_event_on_the_apps_bus_starts_a_teardown_for_the_senders_account() -> None:
    with Emulator(strict=False) as emulator:
        seed.state_bucket(emulator)
        one = fleet.stack(emulator, "Asked")
        app = deployed(emulator, EventAccounts=f"210987654321, {ACCOUNT}")
        detail = {"stack": one.name, "region": REGION, "confirm": one.name}
        answer = emulator.client("events").put_events(Entries=[{
            "EventBusName": "ebb", "Source": "pipeline.orders", "DetailType": "Ebb Teardown Requested", "Detail": json.dumps(detail)}])
        assert answer["FailedEntryCount"] == 0
        found = until(lambda: emulator.executions(app.outputs["TeardownStateMachineArn"]))
        ended = emulator.wait(found[0]["executionArn"])
        assert ended["input"] == {"requestedBy": ACCOUNT, "request": detail}
        assert ended["status"] == "SUCCEEDED" and one.survivors() == []


def test_without_an_allowed_account_or_organization_the_bus_starts_nothing() -> None:
    with Emulator(strict=False) as emulator:
        deployed(emulator)
        assert not emulator.client("events").describe_event_bus(Name="ebb").get("Policy")
        assert emulator.client("events").list_rules(EventBusName="ebb")["Rules"] == []
    assert Evaluated(render("template.yaml")).properties("RequestBus") == {"Name": "ebb"}


def test_the_bus_accepts_only_requests_of_the_allowed_organization_and_accounts() -> None:
    resources: dict[str, Any] = render("template.yaml")["Resources"]
    bus, rule = resources["RequestBus"], resources["RequestedRule"]
    condition, policy, _ = bus["Properties"]["Policy"]["Fn::If"]
    assert condition == rule["Condition"] == "TakesRequestsByEvent"
    statements = {branch["Fn::If"][0]: branch["Fn::If"][1] for branch in policy["Statement"]}
    assert set(statements) == {"HasEventOrganization", "HasEventAccounts"}
    for statement in statements.values():
        assert (statement["Effect"], statement["Action"]) == ("Allow", "events:PutEvents")
        assert statement["Resource"]["Fn::Sub"].endswith(":event-bus/${AWS::StackName}")
        assert statement["Condition"]["StringEquals"]["events:detail-type"] == "Ebb Teardown Requested"
    listed = {"Fn::Split": [",", {"Fn::Join": ["", {"Fn::Split": [" ", {"Ref": "EventAccounts"}]}]}]}
    organization, accounts = statements["HasEventOrganization"], statements["HasEventAccounts"]
    assert organization["Condition"]["StringEquals"]["aws:PrincipalOrgID"] == {"Ref": "EventOrganizationId"}
    assert accounts["Principal"] == {"AWS": listed}
    # The bus's policy does not apply to users of the same account, so the rule checks the account, too.
    assert rule["Properties"]["EventPattern"]["account"] == {"Fn::If": ["HasEventOrganization", {"Ref": "AWS::NoValue"}, listed]}
