"""What stacks collect while they are used, and what AWS then refuses to delete. Ebb removes it or names it, and does not wait for it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import pytest

from app import REGION, App, error, message, outcome
from emulator import Emulator, seed
from outcomes import DELETED, PARTIAL, REFUSED
from type_cases import databases, network
from type_cases.case import made


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    """The app on an emulator that evaluates policies, so that a missing right fails a test."""
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator)


@pytest.fixture
def stack(app: App, name: Callable[[str], str]) -> seed.StackBuilder:
    return seed.StackBuilder(app.emulator, name("Used"))


def dry_run(app: App, stack: seed.StackBuilder, **options: Any) -> dict[str, str]:
    """The code of each resource that a dry run refuses. It must change nothing."""
    mark = app.emulator.mark()
    found = app.run({"stack": stack.name, "region": REGION, "dryRun": True, **options})
    assert outcome(found) == ("SUCCEEDED", "DryRun") and app.changes(mark) == []
    return {row["id"].partition("/")[2]: row["code"] for row in found["output"]["plan"].get("guarded", [])}


def monitored(stack: seed.StackBuilder) -> Callable[[], list[str]]:
    """Adds a VPC with two subnets that GuardDuty monitors. The result lists the endpoints and security groups in it."""
    ec2, subnets = stack.client("ec2"), network.subnets(stack)
    vpc, tags = stack.physical("VPC"), [{"Key": "GuardDutyManaged", "Value": "true"}]
    group = ec2.create_security_group(GroupName=f"GuardDutyManagedSecurityGroup-{vpc}", Description="d", VpcId=vpc)["GroupId"]
    ec2.create_tags(Resources=[group], Tags=tags)
    ec2.create_vpc_endpoint(VpcId=vpc, VpcEndpointType="Interface", ServiceName=f"com.amazonaws.{REGION}.guardduty-data", SubnetIds=subnets,
                            SecurityGroupIds=[group], TagSpecifications=[{"ResourceType": "vpc-endpoint", "Tags": tags}])

    def inside() -> list[str]:
        found = ec2.describe_vpc_endpoints()["VpcEndpoints"] + ec2.describe_security_groups()["SecurityGroups"]
        return [one.get("VpcEndpointId") or one["GroupId"] for one in found if one["VpcId"] == vpc and one.get("GroupName") != "default"]

    return inside


def test_guard_duty_leaves_with_its_vpc_and_stays_in_another(app: App, stack: seed.StackBuilder, name: Callable[[str], str]) -> None:
    inside, in_other = monitored(stack), monitored(seed.StackBuilder(app.emulator, name("Other")))
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert stack.survivors() == [] and inside() == [] and len(in_other()) == 2


def test_a_vpc_that_stays_keeps_guard_duty_and_costs_no_wait(app: App, stack: seed.StackBuilder) -> None:
    inside = monitored(stack)
    stack.rows["VPC"]["deletionPolicy"] = "Retain"
    stack.write()
    assert error(app.tear_down(stack.name)) == REFUSED
    assert len(inside()) == 2 and stack.survivors() == list(stack.rows)
    stack.client("ec2").delete_vpc_endpoints(VpcEndpointIds=inside()[:1])
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert set(stack.survivors()) <= {"VPC"}


def with_a_task(stack: seed.StackBuilder) -> str:
    """Adds a cluster and a task definition, and starts a task as a schedule would. Returns the task."""
    ecs, cluster = stack.client("ecs"), stack.named("Cluster")
    ecs.create_cluster(clusterName=cluster)
    made(stack, "AWS::ECS::Cluster", cluster, {"ClusterName": cluster})
    definition = task_definition(stack, "Job")
    made(stack, "AWS::ECS::TaskDefinition", definition, {"Family": stack.named("Job")})
    return run_task(stack, cluster, definition)


def task_definition(stack: seed.StackBuilder, family: str) -> str:
    containers = [{"name": "app", "image": "nginx", "memory": 128}]
    found = stack.client("ecs").register_task_definition(family=stack.named(family), containerDefinitions=containers)
    return found["taskDefinition"]["taskDefinitionArn"]


def run_task(stack: seed.StackBuilder, cluster: str, definition: str) -> str:
    return stack.client("ecs").run_task(cluster=cluster, taskDefinition=definition, launchType="FARGATE")["tasks"][0]["taskArn"]


def running(stack: seed.StackBuilder, cluster: str) -> set[str]:
    return set(stack.client("ecs").list_tasks(cluster=cluster)["taskArns"])


def test_the_stacks_task_is_stopped_only_in_the_cluster_that_is_deleted(app: App, stack: seed.StackBuilder) -> None:
    own, other = with_a_task(stack), stack.named("Other")
    stack.client("ecs").create_cluster(clusterName=other)
    elsewhere = run_task(stack, other, stack.physical("TaskDefinition"))
    stack.write()
    assert dry_run(app, stack) == {} and running(stack, stack.physical("Cluster")) == {own}
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert stack.survivors() == [] and running(stack, other) == {elsewhere}


def test_a_foreign_task_is_named_before_the_first_delete(app: App, stack: seed.StackBuilder) -> None:
    own, cluster = with_a_task(stack), stack.physical("Cluster")
    foreign = run_task(stack, cluster, task_definition(stack, "Foreign"))
    stack.write()
    assert dry_run(app, stack) == {"Cluster": "NotEmpty"}
    found = app.tear_down(stack.name, deleteData=True, removeProtection=True)
    assert error(found) == REFUSED and foreign.rpartition("/")[2] in message(found)
    assert stack.survivors() == list(stack.rows) and running(stack, cluster) == {own, foreign}
    stack.client("ecs").stop_task(cluster=cluster, task=foreign)
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert stack.survivors() == []


def stopped_cluster(stack: seed.StackBuilder, policy: str) -> str:
    """Adds a stopped Aurora cluster with an instance, recorded as cdkd records CDK's construct. Returns its name."""
    rds, cluster = stack.client("rds"), stack.physical(databases.cluster(stack, "RDS", policy=policy))
    writer = {"DBInstanceIdentifier": f"{cluster}-1", "DBClusterIdentifier": cluster, "Engine": "aurora-mysql", "DBInstanceClass": "db.t3.medium"}
    rds.create_db_instance(**writer)
    made(stack, "AWS::RDS::DBInstance", writer["DBInstanceIdentifier"], writer, deletionPolicy="Delete")
    for row in stack.rows.values():
        row["provisionedBy"] = "cc-api"
    rds.stop_db_cluster(DBClusterIdentifier=cluster)
    stack.write()
    return cluster


def status(stack: seed.StackBuilder, cluster: str) -> str:
    return stack.client("rds").describe_db_clusters(DBClusterIdentifier=cluster)["DBClusters"][0]["Status"]


def test_a_stopped_cluster_is_started_and_deleted_with_its_final_snapshot(app: App, stack: seed.StackBuilder) -> None:
    cluster = stopped_cluster(stack, "Snapshot")
    assert dry_run(app, stack) == {} and status(stack, cluster) == "stopped"
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert stack.survivors() == []
    assert cluster in [one["DBClusterIdentifier"] for one in stack.client("rds").describe_db_cluster_snapshots()["DBClusterSnapshots"]]


def test_stop_protection_needs_remove_protection_and_is_restored_after_a_failure(app: App, stack: seed.StackBuilder) -> None:
    ec2, instance = stack.client("ec2"), stack.physical(network.instance(stack))
    ec2.modify_instance_attribute(InstanceId=instance, DisableApiStop={"Value": True})
    stack.write()

    def is_on(against: str) -> bool:
        return ec2.describe_instance_attribute(InstanceId=instance, Attribute=f"disableApi{against}")[f"DisableApi{against}"]["Value"]

    assert dry_run(app, stack) == {"Instance": "Protected"}
    assert error(app.tear_down(stack.name)) == REFUSED
    app.emulator.add_faults({"service": "ec2", "action": "TerminateInstances", "forever": True, "code": "UnauthorizedOperation", "status": 403})
    assert error(app.tear_down(stack.name, removeProtection=True)) == PARTIAL
    assert stack.survivors() == list(stack.rows) and is_on("Stop") and not is_on("Termination")
    app.emulator.remove_faults()
    assert outcome(app.tear_down(stack.name, removeProtection=True)) == DELETED
    assert stack.survivors() == []


def vault(stack: seed.StackBuilder, logical: str, points: int) -> None:
    backup, name = stack.client("backup"), stack.named(logical)
    backup.create_backup_vault(BackupVaultName=name)
    for _ in range(points):
        backup.start_backup_job(BackupVaultName=name, ResourceArn=f"arn:aws:dynamodb:{REGION}:000000000000:table/orders",
                                IamRoleArn="arn:aws:iam::000000000000:role/backup")
    stack.add(logical, "AWS::Backup::BackupVault", name, {"BackupVaultName": name}, by="cc-api")


def vaults(stack: seed.StackBuilder) -> dict[str, int]:
    """The number of recovery points in each vault of the stack that exists."""
    backup = stack.client("backup")
    names = [one["BackupVaultName"] for one in backup.list_backup_vaults()["BackupVaultList"]]
    there = [logical for logical, row in stack.rows.items() if row["physicalId"] in names]
    return {one: len(backup.list_recovery_points_by_backup_vault(BackupVaultName=stack.physical(one))["RecoveryPoints"]) for one in there}


def test_recovery_points_need_delete_data_and_the_name_of_their_vault(app: App, stack: seed.StackBuilder) -> None:
    vault(stack, "Nightly", points=2)
    vault(stack, "Empty", points=0)
    stack.write()
    assert dry_run(app, stack) == {"Nightly": "HasRecoveryPoints"}
    for options in ({"deleteData": True, "removeProtection": True, "confirmResources": ["Empty"]}, {"confirmResources": ["Nightly"]}):
        found = app.tear_down(stack.name, **options)
        offered = options | found["cause"]["choices"][0]["set"]
        assert error(found) == REFUSED and offered["deleteData"] and "Nightly" in offered["confirmResources"]
        assert vaults(stack) == {"Nightly": 2, "Empty": 0}
    assert dry_run(app, stack, deleteData=True, confirmResources=["Nightly"]) == {}
    assert outcome(app.tear_down(stack.name, deleteData=True, confirmResources=["Nightly"])) == DELETED
    assert vaults(stack) == {}
