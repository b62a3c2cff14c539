"""The example at the beginning of each page of rules. The commands come from the page, and AWS's APIs and the exit codes judge."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

import fleet
from app import REGION, App
from emulator import Emulator, seed
from emulator.seed import StackBuilder
from examples import Example


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, DenyStacks="Prod*", AllowDeleteRetained="Shop-*")


def is_whole(stack):
    return stack.survivors() == list(stack.rows)


def is_deleted(app, stack):
    return stack.survivors() == [] and app.state(stack.name) is None


def test_teardowns(app, tmp_path):
    gallery = StackBuilder(app.emulator, "Gallery")
    seed.queue(gallery, "Jobs")
    seed.table(gallery, "Albums")
    seed.bucket(gallery, "Uploads", objects=2)
    gallery.write()
    with Example("docs/rules/teardowns.md", app, tmp_path) as example:
        assert example.run_next().code == 1 and is_whole(gallery)
        assert example.run_next().code == 2 and gallery.survivors() == list(app.state("Gallery")["resources"]) == ["Uploads"]
        assert example.run_next().code == 0 and is_deleted(app, gallery)


def test_neighbours(app, tmp_path):
    shared, api = StackBuilder(app.emulator, "Shared"), StackBuilder(app.emulator, "Api")
    seed.table(shared, "Orders")
    seed.queue(shared, "Jobs")
    seed.topic(shared, "News")
    seed.function(api, "Handler", seed.role(api, "Role"))
    api.rows["Handler"]["properties"]["Environment"] = {"Variables": {"TABLE_ARN": shared.arn("Orders"), "QUEUE_URL": shared.physical("Jobs")}}
    seed.alarm(api, "Alarm")
    api.rows["Alarm"]["properties"] |= {"Namespace": "AWS/SNS", "Dimensions": [{"Name": "TopicName", "Value": shared.named("News")}]}
    shared.write()
    api.write()
    with Example("docs/rules/neighbours.md", app, tmp_path) as example:
        assert example.run_next().code == 2 and is_whole(shared)
        assert example.run_next().code == 0 and (shared.survivors(), app.state("Shared")) == (["Orders", "Jobs"], None)
    assert is_whole(api)


def test_leftovers(app, tmp_path):
    shop = StackBuilder(app.emulator, "Shop-7")
    seed.key(shop, "Key")
    seed.bucket(shop, "Invoices", objects=2, deletionPolicy="Retain", needs=["Key"])
    encryption = {"ServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": shop.arn("Key")}}
    shop.rows["Invoices"]["properties"]["BucketEncryption"] = {"ServerSideEncryptionConfiguration": [encryption]}
    seed.function(shop, "Checkout", seed.role(shop, "Role"))
    shop.write()
    logs, group = shop.client("logs"), f"/aws/lambda/{shop.physical('Checkout')}"

    def has_log_group():
        return logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"] != []

    if not has_log_group():
        logs.create_log_group(logGroupName=group)
    with Example("docs/rules/leftovers.md", app, tmp_path) as example:
        assert example.run_next().code == 0 and (shop.survivors(), has_log_group(), app.state("Shop-7")) == (["Key", "Invoices"], True, None)
        assert example.run_next().code == 0
        listed = example.ebb("leftovers", "Shop-7", "--json").json["leftovers"]
        assert {one["physicalId"] for one in listed} == {shop.physical("Key"), shop.physical("Invoices"), group}
        assert example.run_next().code == 0 and (shop.survivors(), has_log_group()) == (["Key", "Invoices"], False)
        assert example.run_next().code == 0 and shop.survivors() == []


def test_sweeps(app, tmp_path):
    stacks = [
        fleet.stack(app.emulator, "Preview-1", hours_old=120),
        fleet.stack(app.emulator, "Preview-2", hours_old=120),
        fleet.stack(app.emulator, "Preview-3", hours_old=1, imports=["Preview-Db"]),
        fleet.stack(app.emulator, "Preview-Db", hours_old=120),
        fleet.stack(app.emulator, "Staging", hours_old=120),
    ]
    with Example("docs/rules/sweeps.md", app, tmp_path) as example:
        assert example.ebb("keep", "Preview-2", "--for", "7d").code == 0
        assert example.run_next().code == 0
    assert is_deleted(app, stacks[0]) and all(is_whole(stack) for stack in stacks[1:])


def test_cli(app, tmp_path):
    backend, frontend = fleet.stack(app.emulator, "Backend"), fleet.stack(app.emulator, "Frontend", imports=["Backend"])
    with Example("docs/reference/cli.md", app, tmp_path) as example:
        assert example.run_next().code == 2 and is_whole(backend) and is_whole(frontend)
        assert example.run_next().code == 0 and is_deleted(app, backend) and is_deleted(app, frontend)
        assert example.run_next().code == 0


def test_guardrails(app, tmp_path):
    prod, trial = fleet.stack(app.emulator, "ProdDb"), fleet.stack(app.emulator, "Trial")
    platform = fleet.stack(app.emulator, "Platform", tags={"ebb:protect": "true"})
    with Example("docs/rules/guardrails.md", app, tmp_path) as example:
        assert example.run_next().code == 1
    assert is_whole(prod) and is_whole(platform) and is_deleted(app, trial)


def test_schedules(app, tmp_path):
    old, young = fleet.stack(app.emulator, "Demo-1", hours_old=120), fleet.stack(app.emulator, "Demo-2", hours_old=1)
    with Example("docs/rules/schedules.md", app, tmp_path) as example:
        assert example.run_next().code == 0 and is_whole(old) and is_whole(young)
    assert app.emulator.wait(app.emulator.fire_schedule("demos", "ebb"))["status"] == "SUCCEEDED"
    assert is_deleted(app, old) and is_whole(young)


def test_failed_deployments(app, tmp_path):
    network, ec2 = StackBuilder(app.emulator, "Network"), app.emulator.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    network.add("Vpc", "AWS::EC2::VPC", vpc, {"CidrBlock": "10.9.0.0/16"})
    network.write()
    properties = {"VpcId": vpc, "CidrBlock": "10.9.1.0/24"}
    subnet = ec2.create_subnet(**properties)["Subnet"]["SubnetId"]
    create = {"logicalId": "Subnet", "changeType": "CREATE", "resourceType": "AWS::EC2::Subnet", "physicalId": subnet, "provisionedBy": "sdk",
              "attemptedProperties": properties, "physicalIdRecoveredFromError": True}
    segment = {"timestamp": int(time.time() * 1000), "reason": "auto-rollback-clean", "initialDeploy": False, "operations": [],
               "failedOperations": [create]}
    journal = f"cdkd/Network/{REGION}/rollback-journal.json"
    app.put(journal, {"journalVersion": 1, "stackName": "Network", "region": REGION, "segments": [segment]})
    with Example("docs/rules/earlier-deployments.md", app, tmp_path, "Example of a failed deployment") as example:
        assert example.run_next().code == 0
    assert subnet not in [one["SubnetId"] for one in ec2.describe_subnets()["Subnets"]]
    assert is_deleted(app, network) and app.read(journal) is None
