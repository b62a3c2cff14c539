"""CDK's helpers of a bucket: a failing one blocks nothing if its bucket goes."""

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
