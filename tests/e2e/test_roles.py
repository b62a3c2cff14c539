"""Narrow roles, the protect tag in AWS, answers to another account, and the GitHub Action. The functions have only their roles' rights."""

from __future__ import annotations

import json

import pytest

from app import ACCOUNT, REGION, STATE_BUCKET, App, error, message, outcome
from emulator import Emulator, seed, until
from github_action import action
from other_account import OTHER, TARGET, OtherStack, add_second_account, answer_to, with_parameter


@pytest.fixture(scope="module")
def narrow():
    """An app and a target role without extended rights."""
    with Emulator(iam=True, wait_scale=0.05) as emulator:
        app = App.with_its_own_rights(emulator, ExtendedRights="false", ProtectTag="keep", DenyStacks="Prod*",
                                      AllowedTargetRoles=TARGET["roleArn"], EventAccounts=OTHER)
        add_second_account(emulator, ExtendedRights="false")
        yield app


def has_parameter(stack):
    return any(one["Name"].startswith(f"/{stack.name}/") for one in stack.client("ssm").describe_parameters()["Parameters"])


def with_trail(stack):
    name = stack.named("audit").lower()
    stack.client("s3").create_bucket(Bucket=name)
    stack.client("cloudtrail").create_trail(Name=name, S3BucketName=name)
    stack.add("Trail", "AWS::CloudTrail::Trail", name, {"TrailName": name, "S3BucketName": name}, by="cc-api")
    return with_parameter(stack)


def has_trail(stack):
    return stack.physical("Trail") in [one["Name"] for one in stack.client("cloudtrail").describe_trails()["trailList"]]


def test_iam_keeps_what_has_the_protect_tag_in_aws_although_the_state_does_not_record_it(narrow):
    stack = seed.StackBuilder(narrow.emulator, "Tagged")
    dynamodb = stack.client("dynamodb")
    for logical, key, value in (("Default", "ebb:protect", "true"), ("Own", "keep", "yes"), ("Off", "keep", "False"), ("Plain", "team", "a")):
        seed.table(stack, logical)
        dynamodb.tag_resource(ResourceArn=stack.arn(logical), Tags=[{"Key": key, "Value": value}])
    stack.write()
    # Ebb's own check must not see the tags, so that IAM gets to decide.
    narrow.emulator.add_faults({"service": "resourcegroupstaggingapi", "code": "AccessDeniedException", "status": 400, "forever": True,
                                "message": "An explicit deny in a service control policy"})
    found = narrow.tear_down(stack.name)
    narrow.emulator.remove_faults()
    assert error(found) == ("FAILED", "Partial") and stack.survivors() == ["Default", "Own"], found
    assert [(one["code"], "explicit deny" in one["reason"]) for one in found["cause"]["left"]] == [("Denied", True)] * 2
    assert b"protect tag" in narrow.read(found["cause"]["report"]["json"].removeprefix(f"s3://{STATE_BUCKET}/"))

    dynamodb.untag_resource(ResourceArn=stack.arn("Default"), TagKeys=["ebb:protect"])
    assert outcome(narrow.tear_down(stack.name, retainResources=["Own"])) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == ["Own"]


def test_an_ordinary_stack_needs_no_extended_rights(narrow):
    stack = seed.mixed_stack(narrow.emulator, 30, name="Ordinary")
    stack.write()
    assert outcome(narrow.tear_down(stack.name)) == ("SUCCEEDED", "Deleted") and stack.survivors() == []


def test_a_type_that_governs_the_account_is_refused_before_any_delete(narrow):
    stack = with_trail(seed.StackBuilder(narrow.emulator, "Audited"))
    found = narrow.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused") and message(found).startswith("ExtendedRights: Audited/Trail"), found
    assert has_trail(stack) and has_parameter(stack)
    assert outcome(narrow.tear_down(stack.name, retainResources=["Trail"])) == ("SUCCEEDED", "Deleted")
    assert has_trail(stack) and not has_parameter(stack)


def test_a_target_role_decides_for_its_account_and_one_without_the_tag_has_extended_rights(narrow):
    stack = with_trail(OtherStack(narrow.emulator, "AuditedThere"))
    found = narrow.tear_down(stack.name, target=TARGET)
    assert error(found) == ("FAILED", "Refused") and "of that role's template" in message(found), found
    assert has_trail(stack) and has_parameter(stack)

    cloudformation = stack.client("cloudformation")
    kept = [{"ParameterKey": key, "UsePreviousValue": True} for key in ("AppAccount", "AppRegion")]
    cloudformation.update_stack(StackName="ebb-target", UsePreviousTemplate=True, Capabilities=["CAPABILITY_NAMED_IAM"],
                                Parameters=[*kept, {"ParameterKey": "ExtendedRights", "ParameterValue": "true"}])
    until(lambda: cloudformation.describe_stacks(StackName="ebb-target")["Stacks"][0]["StackStatus"] == "UPDATE_COMPLETE")
    assert outcome(narrow.tear_down(stack.name, target=TARGET, dryRun=True)) == ("SUCCEEDED", "DryRun")
    stack.client("iam").untag_role(RoleName="ebb-target", TagKeys=["ebb:extended-rights"])
    assert outcome(narrow.tear_down(stack.name, target=TARGET)) == ("SUCCEEDED", "Deleted")
    assert not has_trail(stack) and not has_parameter(stack)


def test_the_sender_of_an_event_gets_results_and_refusals_and_no_other_account_does(narrow):
    denied, stack = (with_parameter(OtherStack(narrow.emulator, name)) for name in ("ProdThere", "Asked"))
    assert answer_to(narrow, "310987654321", stack.name) is None
    assert answer_to(narrow, OTHER, stack.name, bucket=STATE_BUCKET) is None
    assert answer_to(narrow, OTHER, stack.name, dry_run=True)["output"]["result"] == "InvalidRequest"
    refusal = answer_to(narrow, OTHER, denied.name)["output"]
    assert (refusal["result"], refusal["exitCode"]) == ("Refused", 1) and refusal["message"].startswith("DenyStacks: ")
    assert has_parameter(denied) and has_parameter(stack)

    answer = answer_to(narrow, OTHER, stack.name)
    assert (answer["version"], answer["output"]["result"], has_parameter(stack)) == (1, "Deleted", False)
    assert narrow.keys("ebb/answers/") == []


def test_the_bus_takes_only_requests_and_only_from_the_accounts_that_its_policy_names(narrow):
    def send(account, kind):
        events = narrow.emulator.client("events", account=account)
        entry = {"EventBusName": f"arn:aws:events:{REGION}:{ACCOUNT}:event-bus/ebb", "Source": "test", "DetailType": kind, "Detail": json.dumps({})}
        try:
            return f"{events.put_events(Entries=[entry])['FailedEntryCount']} failed"
        except events.exceptions.ClientError as refusal:
            return str(refusal.response["Error"]["Code"])

    assert send(OTHER, "Ebb Teardown Requested") == "0 failed"
    assert send(OTHER, "Ebb Teardown Ended") == send("310987654321", "Ebb Teardown Requested") == "AccessDeniedException"


def test_the_action_tears_a_stack_down_and_succeeds_again(narrow, tmp_path):
    stack = with_parameter(seed.StackBuilder(narrow.emulator, "Preview-7"))
    for dry_run, result, left in (("true", "DryRun", ["Setting"]), ("false", "Deleted", []), ("false", "NothingToDo", [])):
        code, outputs, summary = action(narrow, tmp_path, stack=stack.name, dry_run=dry_run)
        assert (code, outputs["result"], outputs["exit-code"], stack.survivors()) == (0, result, "0", left)
        headline = {"DryRun": "would be deleted", "Deleted": "deleted", "NothingToDo": "nothing to delete"}[result]
        assert f"<h3>Preview-7: {headline}</h3>" in summary and json.loads(outputs["json"])[0]["result"] == result


def test_the_action_fails_with_the_reason_and_takes_its_inputs_as_data(narrow, tmp_path):
    stack = seed.StackBuilder(narrow.emulator, "Preview-8")
    seed.bucket(stack, "Photos", objects=1)
    stack.write()
    code, outputs, summary = action(narrow, tmp_path, stack=stack.name)
    assert (code, outputs["result"]) == (1, "Refused") and "Photos: the bucket is not empty" in summary and "--delete-data" in summary
    for wrong in ({"stack": "--delete-data"}, {"stack": "<b>$(true)"}, {"stack": " "}, {"stack": stack.name, "delete_data": "yes"}):
        code, _, summary = action(narrow, tmp_path, **wrong)
        assert code == 1 and "<b>" not in summary, wrong
    assert stack.survivors() == ["Photos"]
    assert action(narrow, tmp_path, stack=stack.name, delete_data="true")[0] == 0 and stack.survivors() == []
