"""Teardowns in this and in another account in which the functions only have the permissions of the app's roles."""

from __future__ import annotations

import json
from typing import Any
from collections.abc import Iterator

import pytest

from emulator import Emulator, seed
from emulator.strict_events import target_input
from render import render

from app import REGION, ROOT, App, error, message, outcome

REQUEST = json.loads((ROOT / "events/cross-account.json").read_text())
ROLE = REQUEST["target"]["roleArn"]
OTHER = ROLE.split(":")[4]
STATE = f"cdkd-state-{OTHER}"


@pytest.fixture(scope="module")
def strict_rights() -> Iterator[App]:
    with Emulator(iam=True, wait_scale=0.1) as emulator:
        yield App.with_its_own_rights(emulator, AllowedTargetRoles=ROLE, EventAccounts=OTHER)


class OtherAccount(seed.StackBuilder):
    """A stack in the other account."""

    def client(self, service: str) -> Any:
        return self.emulator.client(service, self.region, OTHER)


@pytest.fixture(scope="module")
def target(strict_rights: App) -> OtherAccount:
    """Another account with a state bucket, the role of `infra/target-role.yaml`, and a stack."""
    emulator = strict_rights.emulator
    s3, cloudformation = emulator.client("s3", account=OTHER), emulator.client("cloudformation", account=OTHER)
    s3.create_bucket(Bucket=STATE)
    s3.put_bucket_versioning(Bucket=STATE, VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(Bucket=STATE, Key="target-role.json", Body=json.dumps(render("target-role.yaml")).encode())
    cloudformation.create_stack(
        StackName="ebb-target", TemplateURL=f"{emulator.endpoint}/{STATE}/target-role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": "AppAccount", "ParameterValue": "000000000000"},
                    {"ParameterKey": "AppRegion", "ParameterValue": REGION},
                    {"ParameterKey": "ExternalId", "ParameterValue": REQUEST["target"]["externalId"]}],
    )
    stack = OtherAccount(emulator, REQUEST["stack"], REQUEST["region"])
    seed.queue(stack, "Jobs")
    seed.queue_policy(stack, "JobsPolicy", "Jobs")
    seed.table(stack, "Carts")
    seed.parameter(stack, "First")
    seed.parameter(stack, "Second", needs=["First"])
    return stack


def rewritten(stack: OtherAccount) -> None:
    """Write the stack's state into the other account's bucket."""
    document = {"version": 11, "stackName": stack.name, "region": stack.region, "resources": stack.rows, "outputs": {}, "exportNames": [],
                "imports": [], "outputReads": [], "lastModified": 1}
    stack.client("s3").put_object(Bucket=STATE, Key=f"cdkd/{stack.name}/{stack.region}/state.json", Body=json.dumps(document).encode())


def denied(app: App, since: int) -> list[tuple[str, str, str]]:
    calls = app.emulator.journal(agent="rust", since=since)
    return sorted({(e["service"], e["action"], e["code"]) for e in calls if e["status"] == 403})


def test_the_policies_of_the_app_allow_all_calls(strict_rights: App) -> None:
    stack = seed.mixed_stack(strict_rights.emulator, 60, name="Rights")
    stack.write()
    mark = strict_rights.emulator.mark()
    found = strict_rights.tear_down(stack.name)
    assert denied(strict_rights, mark) == [], "a policy has to allow each of these calls"
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_a_stack_of_another_account_is_torn_down_through_its_role(strict_rights: App, target: OtherAccount) -> None:
    rewritten(target)
    mark = strict_rights.emulator.mark()
    found = strict_rights.run(REQUEST)
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert denied(strict_rights, mark) == []
    assert found["output"]["report"]["json"].startswith(f"s3://{STATE}/ebb/runs/")
    assert not target.client("sqs").list_queues().get("QueueUrls")
    assert target.client("dynamodb").list_tables()["TableNames"] == []
    assert target.client("ssm").describe_parameters()["Parameters"] == []
    keys = [o["Key"] for o in target.client("s3").list_objects_v2(Bucket=STATE, Prefix="cdkd/")["Contents"]]
    assert [key for key in keys if "/deployments/" not in key] == [f"cdkd/{target.name}/{target.region}/retained.json"]


def test_the_role_cannot_be_assumed_without_its_external_id(strict_rights: App, target: OtherAccount) -> None:
    rewritten(target)
    found = strict_rights.run({**REQUEST, "target": {"roleArn": ROLE, "externalId": "wrong-external-id"}})
    assert error(found) == ("FAILED", "AccessDenied"), found
    assert "wrong-external-id" not in message(found)
    keys = [o["Key"] for o in target.client("s3").list_objects_v2(Bucket=STATE, Prefix=f"cdkd/{target.name}/")["Contents"]]
    assert [key for key in keys if key.endswith(("/state.json", "/lock.json"))] == [f"cdkd/{target.name}/{target.region}/state.json"]


# ---- requests by event: EventBridge adds the account of the sender


def delivered(app: App, account: str, detail: dict[str, Any]) -> dict[str, Any]:
    """Run a teardown with the input that the rule makes from an event of `account`."""
    (target,) = app.emulator.client("events").list_targets_by_rule(Rule="ebb-requested", EventBusName="ebb")["Targets"]
    assert target["Arn"] == app.outputs["TeardownStateMachineArn"]
    event = {
        "version": "0", "id": "6a7e8feb-b491-4cf7-a9f1-bf3703467718", "detail-type": "Ebb Teardown Requested", "source": "pipeline.orders",
        "account": account, "time": "2026-11-30T12:00:00Z", "region": "us-east-1", "resources": [], "detail": detail,
    }
    return app.run(json.loads(target_input(target, event)))


def test_an_event_can_only_tear_down_stacks_of_the_account_that_sent_it(strict_rights: App, target: OtherAccount) -> None:
    rewritten(target)
    home = seed.StackBuilder(strict_rights.emulator, "AtHome")
    seed.queue(home, "Jobs")
    home.write()
    strict_rights.wait_for_keepers()
    before = [entry["Key"] for entry in target.client("s3").list_objects_v2(Bucket=STATE)["Contents"]]
    mark = strict_rights.emulator.mark()
    for account, request in (
        ("310987654321", REQUEST),
        ("000000000000", REQUEST),
        (OTHER, {"stack": home.name, "region": home.region, "confirm": home.name}),
    ):
        found = delivered(strict_rights, account, request)
        assert error(found) == ("FAILED", "Refused"), found
        assert message(found).startswith("TrustedRequesters: " if "target" in request else "`target` is missing") and account in message(found)
    assert [e for e in strict_rights.emulator.journal(agent="rust", since=mark) if e["service"] not in ("sts", "logs")] == []
    assert [entry["Key"] for entry in target.client("s3").list_objects_v2(Bucket=STATE)["Contents"]] == before
    assert home.survivors() == ["Jobs"]

    forged = delivered(strict_rights, "310987654321", {**REQUEST, "requestedBy": OTHER})
    assert error(forged) == ("FAILED", "InvalidRequest") and "`requestedBy`" in message(forged)
    assert outcome(delivered(strict_rights, OTHER, REQUEST)) == ("SUCCEEDED", "Deleted")


# ---- missing permissions, and sweeps of several accounts


def recreated(target: OtherAccount) -> None:
    """Create the stack and its resources again."""
    target.rows.clear()
    seed.queue(target, "Jobs")
    seed.parameter(target, "First")
    rewritten(target)


def test_the_error_names_the_missing_permission(strict_rights: App, target: OtherAccount) -> None:
    recreated(target)
    iam = target.client("iam")
    deny = {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "sqs:DeleteQueue", "Resource": "*"}]}
    iam.put_role_policy(RoleName="ebb-target", PolicyName="deny", PolicyDocument=json.dumps(deny))
    try:
        found = strict_rights.run(REQUEST)
    finally:
        iam.delete_role_policy(RoleName="ebb-target", PolicyName="deny")
    assert error(found) == ("FAILED", "Partial"), found
    key = found["cause"]["report"]["json"].removeprefix(f"s3://{STATE}/").replace(".report.json", ".json")
    record = json.loads(target.client("s3").get_object(Bucket=STATE, Key=key)["Body"].read())
    row = record["resources"][f"{target.name}/Jobs"]
    assert row["reason"] == {"ebb": "Denied"} and "sqs:DeleteQueue" in row["message"], row
    assert outcome(strict_rights.run(REQUEST)) == ("SUCCEEDED", "Deleted"), "with the permission, the next run deletes the rest"


def test_a_sweep_of_other_accounts_writes_nothing_to_the_apps_account(strict_rights: App, target: OtherAccount) -> None:
    recreated(target)
    home = seed.StackBuilder(strict_rights.emulator, target.name)
    seed.queue(home, "Jobs")
    home.write()
    strict_rights.wait_for_keepers()
    objects = strict_rights.versions()
    mark = strict_rights.emulator.mark()
    entry = {"account": OTHER, "roleArn": ROLE, "externalId": REQUEST["target"]["externalId"], "regions": [target.region]}
    found = strict_rights.sweep({"name": "roster", "confirm": "roster", "select": {"names": ["*"]}, "accounts": [entry]})
    assert denied(strict_rights, mark) == []
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    (place,) = found["output"]["locations"]
    assert place["account"] == OTHER and place["report"]["json"].startswith(f"s3://{STATE}/ebb/sweeps/")
    assert strict_rights.versions() == objects, "nothing was written in the app's account"
    assert home.survivors() == ["Jobs"]
    assert not target.client("sqs").list_queues().get("QueueUrls")


def test_a_sweep_continues_if_one_account_cannot_be_read(strict_rights: App, target: OtherAccount) -> None:
    recreated(target)
    good = {"account": OTHER, "roleArn": ROLE, "externalId": REQUEST["target"]["externalId"], "regions": [target.region]}
    bad = {**good, "externalId": "wrong-external-id", "regions": ["eu-central-1"]}
    found = strict_rights.sweep({"name": "roster", "confirm": "roster", "select": {"names": ["*"]}, "accounts": [bad, good]})
    assert error(found) == ("FAILED", "Partial"), found
    assert message(found) == "1 stack: 1 deleted, 1 location could not be read"
    unread, read = found["output"]["locations"]
    assert (unread["error"], unread["account"], unread["regions"], read["error"]) == ("AccessDenied", OTHER, ["eu-central-1"], None)
    assert "sts:AssumeRole" in unread["message"], unread
    mail = strict_rights.notification(found["executionArn"])
    _, place, why = mail["text"].split("\nCould not be read")[1].splitlines()[:3]
    assert place == f"  account {OTHER}, region eu-central-1, prefix cdkd" and why.endswith("(AccessDenied).")
    assert f"Stacks:\n  {target.name} in {target.region} of account {OTHER}: deleted\n" in mail["text"]
    assert list(found["output"]["counts"].values())[:2] == [1, 1] and "wrong-external-id" not in json.dumps(found["cause"])
