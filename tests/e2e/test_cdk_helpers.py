"""CDK's helpers of a bucket: a failing one blocks nothing if its bucket goes, and none empties a bucket that a guard keeps."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from app import ARTIFACTS, App, error, outcome
from emulator import seed
from emulator.command import Command

Name = Callable[[str], str]
HELPERS = {
    "Custom::S3AutoDeleteObjects": "BucketName",
    "Custom::S3BucketNotifications": "BucketName",
    "Custom::CDKBucketDeployment": "DestinationBucketName",
}


def add_helpers(stack: seed.StackBuilder, bucket: str, needs: list[str]) -> set[str]:
    """Add the helpers with a handler that fails. They own nothing but what is in the bucket, so `survivors` does not find them."""
    seed.handler(stack)
    for kind, naming in HELPERS.items():
        helper = seed.custom_resource(stack, kind.removeprefix("Custom::"), "Handler", "fail", kind, needs, **{naming: bucket})
        stack.client("ssm").delete_parameter(Name=stack.physical(helper))
    return {kind.removeprefix("Custom::") for kind in HELPERS}


@pytest.mark.parametrize(("tagged", "options"), [(True, {}), (False, {"deleteData": True})])
def test_failing_helpers_go_with_a_bucket_that_ebb_may_empty(app: App, name: Name, tagged: bool, options: dict[str, bool]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Helpers"))
    seed.bucket(stack, "Site", objects=3, auto_delete=tagged)
    seed.bucket_policy(stack, "SitePolicy", "Site")
    add_helpers(stack, stack.physical("Site"), ["Site", "SitePolicy"])
    stack.write()
    assert outcome(app.tear_down(stack.name, **options)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == [] and app.state(stack.name) is None


def test_a_failing_helper_of_the_default_security_group_does_not_block_its_vpc(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Restricted"))
    ec2 = stack.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
    (group,) = ec2.describe_security_groups(Filters=[{"Name": "vpc-id", "Values": [vpc]}])["SecurityGroups"]
    stack.add("Vpc", "AWS::EC2::VPC", vpc, {"CidrBlock": "10.0.0.0/16"}, attributes={"DefaultSecurityGroup": group["GroupId"]})
    seed.handler(stack)
    seed.custom_resource(stack, "Restricter", "Handler", "fail", "Custom::VpcRestrictDefaultSG", ["Vpc"], DefaultSecurityGroupId=group["GroupId"])
    stack.client("ssm").delete_parameter(Name=stack.physical("Restricter"))
    stack.write()
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == [] and app.state(stack.name) is None


def test_failing_helpers_of_another_stacks_bucket_stay_until_the_bucket_is_gone(app: App, name: Name) -> None:
    owner = seed.StackBuilder(app.emulator, name("Owner"))
    bucket = owner.physical(seed.bucket(owner, "Site", auto_delete=True))
    stack = seed.StackBuilder(app.emulator, name("Helpers"))
    helpers = add_helpers(stack, bucket, [])
    stack.write()
    assert error(app.tear_down(stack.name, deleteData=True)) == ("FAILED", "Partial")
    state = app.state(stack.name)
    assert state and helpers <= set(state["resources"]) and "Handler" in stack.survivors()

    owner.client("s3").delete_bucket(Bucket=bucket)
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_a_bucket_that_skip_guarded_keeps_is_not_emptied_by_the_stacks_cleaner(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Cleaner"))
    bucket = stack.physical(seed.bucket(stack, "Photos", objects=3))
    seed.bucket_policy(stack, "PhotosPolicy", "Photos")
    seed.handler(stack)
    seed.custom_resource(stack, "Cleaner", "Handler", needs=["Photos"], BucketName=bucket)
    seed.custom_resource(stack, "Other", "Handler")
    stack.write()
    assert error(app.tear_down(stack.name, skipGuarded=True)) == ("FAILED", "Partial")
    assert stack.client("s3").list_objects_v2(Bucket=bucket)["KeyCount"] == 3
    left = set(stack.survivors())
    assert {"Photos", "PhotosPolicy", "Cleaner", "Handler"} <= left and "Other" not in left

    assert outcome(app.tear_down(stack.name, deleteData=True)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_the_command_takes_the_stack_with_the_inner_folder_first(fast_app: App, name: Name, tmp_path: Path) -> None:
    """In the given order, the handler of the outer folder would not be called, and its custom resource would survive."""
    site, outer, inner = (seed.StackBuilder(fast_app.emulator, name(title)) for title in ("Site", "Outer", "Inner"))
    bucket = site.physical(seed.bucket(site, "Site"))
    for stack, folder in ((outer, "web/"), (inner, "web/pr-1/")):
        seed.handler(stack)
        seed.custom_resource(stack, "Files", "Handler", "put", "Custom::CDKBucketDeployment", [],
                             DestinationBucketName=bucket, DestinationBucketKeyPrefix=folder, RetainOnDelete=False)
        stack.write()
    ebb = Command(ARTIFACTS / "ebb", fast_app.emulator.endpoint, tmp_path)
    assert ebb("destroy", outer.name, inner.name, "--yes").code == 0
    assert outer.survivors() == inner.survivors() == []
