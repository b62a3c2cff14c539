"""The protect tag in AWS, which no state records: in IAM, and before a container is emptied. The functions have only their roles' rights."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from app import App, error, message, outcome
from emulator import Emulator, seed
from outcomes import DELETED, PARTIAL, REFUSED

Name = Callable[[str], str]


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator, ProtectTag="env=prod")


def tag_bucket(stack: seed.StackBuilder, logical: str, env: str) -> None:
    recorded = stack.rows[logical]["properties"].get("Tags", [])
    stack.client("s3").put_bucket_tagging(Bucket=stack.physical(logical), Tagging={"TagSet": [*recorded, {"Key": "env", "Value": env}]})


def objects(stack: seed.StackBuilder, logical: str) -> int:
    return int(stack.client("s3").list_objects_v2(Bucket=stack.physical(logical))["KeyCount"])


def vault(stack: seed.StackBuilder, logical: str, env: str) -> None:
    name = stack.named(logical)
    stack.client("backup").create_backup_vault(BackupVaultName=name, BackupVaultTags={"env": env})
    stack.add(logical, "AWS::Backup::BackupVault", name, {"BackupVaultName": name}, by="cc-api")


def vaults(stack: seed.StackBuilder) -> list[str]:
    names = [one["BackupVaultName"] for one in stack.client("backup").list_backup_vaults()["BackupVaultList"]]
    return [logical for logical in stack.rows if stack.physical(logical) in names]


def test_iam_denies_the_worker_and_a_delete_role_only_for_the_value_of_the_tag(app: App, name: Name) -> None:
    tables, stores = (seed.StackBuilder(app.emulator, name(kind)) for kind in ("Tables", "Vaults"))
    for logical, env in (("Live", "Prod"), ("Test", "preprod")):
        seed.table(tables, logical)
        tables.client("dynamodb").tag_resource(ResourceArn=tables.arn(logical), Tags=[{"Key": "env", "Value": env}])
        vault(stores, logical, env)
    # Ebb's own check must not see the tags, so that IAM gets to decide.
    for call in ({"service": "resourcegroupstaggingapi"}, {"service": "backup", "action": "ListTags"}):
        app.emulator.add_faults({**call, "code": "AccessDeniedException", "status": 400, "forever": True,
                                 "message": "An explicit deny in a service control policy"})
    for stack in (tables, stores):
        stack.write()
        found = app.tear_down(stack.name)
        assert error(found) == PARTIAL and [one["code"] for one in found["cause"]["left"]] == ["Denied"], found
    assert tables.survivors() == vaults(stores) == ["Live"]


@pytest.mark.parametrize(("auto_delete", "options"), [(True, {}), (False, {"deleteData": True, "removeProtection": True})])
def test_a_bucket_with_the_tag_refuses_its_stack_until_the_tag_is_gone(app: App, name: Name, auto_delete: bool, options: dict[str, Any]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Photos"))
    seed.bucket(stack, "Photos", objects=2, auto_delete=auto_delete)
    seed.parameter(stack, "Setting")
    stack.write()
    tag_bucket(stack, "Photos", "prod")
    found = app.tear_down(stack.name, **options)
    assert error(found) == REFUSED and "Photos: it has the tag env=prod in AWS" in message(found), found
    assert objects(stack, "Photos") == 2 and sorted(stack.survivors()) == ["Photos", "Setting"]

    tag_bucket(stack, "Photos", "dev")
    assert outcome(app.tear_down(stack.name, **options)) == DELETED and stack.survivors() == []


def test_the_check_names_every_container_with_the_tag_whatever_the_request_allows(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Stores"))
    own, tags = stack.name.lower(), [{"Key": "ebb:protect", "Value": "true"}]
    vault(stack, "Vault", "prod")
    stack.client("ecr").create_repository(repositoryName=own, tags=tags)
    stack.add("Images", "AWS::ECR::Repository", own, {"EmptyOnDelete": True})
    stack.client("events").create_event_bus(Name=own, Tags=tags)
    stack.add("Bus", "AWS::Events::EventBus", own, {"Name": own})
    stack.client("athena").create_work_group(Name=own, Tags=tags)
    stack.add("Queries", "AWS::Athena::WorkGroup", own, {"Name": own}, by="cc-api")
    zone = stack.client("route53").create_hosted_zone(Name=f"{own}.test", CallerReference=own)["HostedZone"]["Id"].rpartition("/")[2]
    stack.client("route53").change_tags_for_resource(ResourceType="hostedzone", ResourceId=zone, AddTags=tags)
    stack.add("Zone", "AWS::Route53::HostedZone", zone, {"Name": f"{own}.test"})
    stack.write()
    mark = app.emulator.mark()
    found = app.tear_down(stack.name, deleteData=True, removeProtection=True, confirmResources=["Vault"])
    tagged = re.findall(r"(\w+): (?:it|what it would empty) has the tag", message(found))
    assert error(found) == REFUSED and set(tagged) == set(stack.rows), found
    assert outcome(app.tear_down(stack.name, deleteData=True, retainResources=list(stack.rows))) == DELETED
    assert [one for one in app.changes(mark) if one["action"].startswith(("Delete", "Change"))] == []


def with_emptier(stack: seed.StackBuilder, bucket: str, needs: list[str]) -> None:
    """The helper owns a parameter, which its handler deletes when it is called."""
    seed.handler(stack)
    seed.custom_resource(stack, "Emptier", "Handler", kind="Custom::S3AutoDeleteObjects", needs=needs, BucketName=bucket)


def test_a_tag_that_comes_after_the_check_stops_the_handler_and_the_worker(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Late"))
    seed.bucket(stack, "Photos", objects=2, auto_delete=True)
    seed.bucket(stack, "Videos", objects=2, auto_delete=True)
    with_emptier(stack, stack.physical("Photos"), ["Photos"])
    seed.parameter(stack, "First", needs=["Emptier", "Videos"])
    stack.write()
    with app.hold_delete(stack, "First") as first:
        execution = app.start({"stack": stack.name, "confirm": stack.name})
        first.wait()
        tag_bucket(stack, "Photos", "prod")
        tag_bucket(stack, "Videos", "prod")
    assert error(app.emulator.wait(execution)) == PARTIAL
    assert (objects(stack, "Photos"), objects(stack, "Videos")) == (2, 2) and {"Emptier", "Handler"} <= set(stack.survivors())

    assert outcome(app.tear_down(stack.name, retainResources=["Photos", "Videos"])) == DELETED
    assert (objects(stack, "Photos"), objects(stack, "Videos")) == (2, 2) and "Emptier" in stack.survivors()


def test_a_role_that_may_not_read_the_tags_deletes_only_what_needs_no_emptying(app: App, name: Name) -> None:
    full, empty = (seed.StackBuilder(app.emulator, name(kind)) for kind in ("Full", "Empty"))
    for stack, count in ((full, 2), (empty, 0)):
        seed.bucket(stack, "Photos", objects=count)
        stack.write()
    app.emulator.add_faults({"service": "s3", "action": "GetBucketTagging", "agent": "rust", "code": "AccessDenied", "status": 403, "forever": True})
    found = app.tear_down(full.name, deleteData=True)
    assert error(found) == REFUSED and "NotChecked" in message(found) and "current template" in message(found), found
    assert objects(full, "Photos") == 2
    assert outcome(app.tear_down(empty.name)) == DELETED and empty.survivors() == []

    app.emulator.remove_faults()
    assert outcome(app.tear_down(full.name, deleteData=True)) == DELETED and full.survivors() == []
