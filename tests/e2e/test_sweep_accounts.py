"""Sweeps of accounts that are named by their IDs."""

from __future__ import annotations

import json

import pytest

import fleet
from app import REGION, App, error, message, outcome
from emulator import Emulator, seed
from mails import heard_topic

ONE, TWO, UNUSED, BROKEN = "210987654321", "310987654321", "410987654321", "510987654321"


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        for account in (ONE, TWO, UNUSED, BROKEN):
            trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": "000000000000"}, "Action": "sts:AssumeRole"}]}
            emulator.client("iam", account=account).create_role(RoleName="sweeper", AssumeRolePolicyDocument=json.dumps(trust))
            if account != UNUSED:
                emulator.client("s3", account=account).create_bucket(Bucket=f"cdkd-state-{account}")
        yield App.deployed(emulator, AllowedTargetRoles="arn:aws:iam::*:role/sweeper", MaxStacks="3", ResultTopicArn=heard_topic(emulator))


class Elsewhere(seed.StackBuilder):
    """A stack with one parameter in another account."""

    def __init__(self, app, account, name):
        super().__init__(app.emulator, name)
        self.account = account
        seed.parameter(self, "Only")
        state = {"version": 11, "stackName": name, "region": REGION, "resources": self.rows, "outputs": {}, "lastModified": 1}
        self.client("s3").put_object(Bucket=f"cdkd-state-{account}", Key=f"cdkd/{name}/{REGION}/state.json", Body=json.dumps(state).encode())

    def client(self, service):
        return self.emulator.client(service, self.region, self.account)

    def is_gone(self):
        return not self.client("ssm").get_parameters(Names=[self.physical("Only")])["Parameters"]


def asked(pattern, *accounts, **fields):
    return {"name": "all", "confirm": "all", "select": {"names": [pattern]}, "accountIds": accounts,
            "roleName": "sweeper", "externalId": "sandboxes", **fields}


def test_an_account_without_a_bucket_has_nothing_to_do_and_is_named(app):
    stacks = [Elsewhere(app, ONE, "Web"), Elsewhere(app, TWO, "Web"), Elsewhere(app, TWO, "Other"), Elsewhere(app, BROKEN, "Web")]
    home, mark = fleet.stack(app.emulator, "Web"), app.emulator.mark()
    found = app.sweep(asked("Web", ONE, UNUSED, TWO))
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert [one.is_gone() for one in stacks] == [True, True, False, False] and fleet.deleted([home]) == []
    calls = app.emulator.journal(agent="rust", since=mark)
    assumed = {(e["parameters"]["RoleArn"], e["parameters"]["ExternalId"]) for e in calls if e["action"] == "AssumeRole"}
    assert assumed == {(f"arn:aws:iam::{account}:role/sweeper", "sandboxes") for account in (ONE, UNUSED, TWO)}
    assert found["output"]["accountsWithoutBucket"] == [UNUSED]
    assert f"Nothing to do, because they have no state bucket of cdkd:\n  {UNUSED}\n" in app.notification(found["executionArn"])["text"]

    assert outcome(app.sweep(asked("Web", UNUSED))) == ("SUCCEEDED", "NothingToDo")
    alone = {"name": "one", "confirm": "one", "select": {"names": ["*"]}, "target": {"roleArn": f"arn:aws:iam::{UNUSED}:role/sweeper"}}
    assert error(app.sweep(alone)) == ("FAILED", "BucketNotFound"), "a sweep of one account needs its bucket"


def test_a_missing_named_bucket_and_a_role_that_refuses_fail_and_stop_no_other_account(app):
    stacks = [Elsewhere(app, BROKEN, "Job"), Elsewhere(app, ONE, "Job")]
    named = {"account": TWO, "roleArn": f"arn:aws:iam::{TWO}:role/sweeper", "bucket": "no-such-states"}
    rule = {"service": "sts", "action": "AssumeRole", "match": BROKEN, "agent": "rust", "code": "AccessDenied", "status": 403}
    app.emulator.add_faults(rule | {"forever": True})
    found = app.sweep(asked("Job", BROKEN, ONE, accounts=[named]))
    assert error(found) == ("FAILED", "Partial")
    assert [one.is_gone() for one in stacks] == [False, True]
    assert {one["account"]: one["error"] for one in found["output"]["locations"]} == {TWO: "BucketNotFound", BROKEN: "AccessDenied", ONE: None}
    assert found["output"]["unreadableAccounts"] == [TWO, BROKEN]


def test_the_total_limit_is_the_way_out_of_max_stacks(app):
    stacks = [Elsewhere(app, account, f"Many{n}") for account in (ONE, TWO) for n in range(2)]
    refused = app.sweep(asked("Many*", ONE, TWO))
    assert error(refused) == ("FAILED", "Refused") and "set `totalLimit`" in message(refused)
    assert not any(one.is_gone() for one in stacks)

    request = asked("Many*", ONE, TWO, totalLimit=2)
    found = app.sweep(request)
    assert outcome(found) == ("SUCCEEDED", "Deleted") and fleet.left(found) == {"Many1": "OverLimit"}
    assert [one.is_gone() for one in stacks] == [True, False, True, False]
    assert outcome(app.sweep(request)) == ("SUCCEEDED", "Deleted") and all(one.is_gone() for one in stacks)


def test_a_notice_names_the_share_of_each_account_that_it_can_read(app):
    stacks = [Elsewhere(app, account, f"Told{n}") for account in (ONE, TWO, BROKEN) for n in range(2)]
    # The choice reads a selection once, before it is written. The notice reads it again.
    rule = {"service": "s3", "action": "GetObject", "match": ".2/selection.json", "agent": "rust", "code": "AccessDenied", "status": 403}
    app.emulator.add_faults(rule | {"skip": 1, "times": 1})
    request = {"noticeHours": 1, "request": asked("Told*", ONE, TWO, BROKEN, totalLimit=3)}
    with app.emulator.hold_wait("Wait for the end of the notice") as waiting:
        sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], request)
        waiting.wait()
    found = app.emulator.wait(sweep)
    assert [one.is_gone() for one in stacks] == [True, False, True, False, False, False]
    assert error(found) == ("FAILED", "Partial") and found["cause"]["counts"]["waiting"] == 2
    inputs = [app.emulator.describe(one["executionArn"])["input"] for one in app.emulator.executions(app.outputs["NotifyStateMachineArn"])]
    (notice,) = [one["notification"]["detail"] for one in inputs if "notification" in one]
    assert [(one["account"], one["stack"]) for one in notice["stacks"]] == [(ONE, "Told0"), (TWO, "Told0")]
