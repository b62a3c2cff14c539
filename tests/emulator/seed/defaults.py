"""What CDK's constructs make by default, with the properties, policies and `provisionedBy` that cdkd records for them."""

from __future__ import annotations

from typing import Any

from .builder import StackBuilder
from .compute import log_group
from .exists import CHECKS, exists, listed
from .storage import bucket, key, secret

ATTACHMENT = "AWS::SecretsManager::SecretTargetAttachment"
_LOGIN = {"MasterUsername": "admin", "MasterUserPassword": "Not-a-secret-1"}

CHECKS.setdefault("AWS::RDS::DBCluster", ("rds", listed("describe_db_clusters", "DBClusters", "DBClusterIdentifier")))
CHECKS.setdefault("AWS::RDS::DBInstance", ("rds", listed("describe_db_instances", "DBInstances", "DBInstanceIdentifier")))
CHECKS.setdefault("AWS::RDS::DBSubnetGroup", ("rds", listed("describe_db_subnet_groups", "DBSubnetGroups", "DBSubnetGroupName")))


def database_instance(stack: StackBuilder) -> str:
    """`new rds.DatabaseInstance(…)` in a VPC. `CopyTagsToSnapshot` makes cdkd use Cloud Control."""
    name, (subnets, group, login) = stack.named("db").lower(), _around_database(stack)
    what = {"DBInstanceClass": "db.m5.large", "DBSubnetGroupName": subnets, "Engine": "mysql", "CopyTagsToSnapshot": True}
    made = stack.client("rds").create_db_instance(DBInstanceIdentifier=name, AllocatedStorage=100, VpcSecurityGroupIds=[group], **what, **_LOGIN)
    attributes = {"DBInstanceIdentifier": name, "DbiResourceId": made["DBInstance"]["DbiResourceId"]}
    return _add_database(stack, "AWS::RDS::DBInstance", name, {**what, **login, "AllocatedStorage": "100", "VPCSecurityGroups": [group]}, attributes)


def database_cluster(stack: StackBuilder) -> str:
    """`new rds.DatabaseCluster(…)` with one writer, in a VPC."""
    rds, name, (subnets, group, login) = stack.client("rds"), stack.named("db").lower(), _around_database(stack)
    what = {"DBSubnetGroupName": subnets, "Engine": "aurora-postgresql", "CopyTagsToSnapshot": True, "VpcSecurityGroupIds": [group]}
    made = rds.create_db_cluster(DBClusterIdentifier=name, **what, **_LOGIN)
    attributes = {"DBClusterIdentifier": name, "DBClusterResourceId": made["DBCluster"]["DbClusterResourceId"]}
    cluster = _add_database(stack, "AWS::RDS::DBCluster", name, {**what, **login}, attributes)
    writer = {"DBClusterIdentifier": name, "DBInstanceClass": "db.serverless", "Engine": "aurora-postgresql", "PromotionTier": 0}
    rds.create_db_instance(DBInstanceIdentifier=f"{name}-writer", **writer)
    stack.add("DbWriter", "AWS::RDS::DBInstance", f"{name}-writer", writer, needs=[cluster], by="cc-api", deletionPolicy="Delete")
    return cluster


def final_snapshots(stack: StackBuilder) -> list[str]:
    """The names of the snapshots that RDS has of the stack's database."""
    rds, name = stack.emulator.direct_client("rds", stack.region), stack.physical("Db")
    of_instances = [s["DBSnapshotIdentifier"] for s in rds.describe_db_snapshots()["DBSnapshots"] if s["DBInstanceIdentifier"] == name]
    of_clusters = rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]
    return of_instances + [s["DBClusterSnapshotIdentifier"] for s in of_clusters if s["DBClusterIdentifier"] == name]


def access_log_bucket(stack: StackBuilder, *, auto_delete: bool) -> str:
    """The target of `serverAccessLogsBucket`, with logs in it. `AccessControl` makes cdkd use Cloud Control."""
    logical = bucket(stack, "AccessLogs", objects=3, auto_delete=auto_delete, by="cc-api", deletionPolicy="Delete")
    stack.rows[logical]["properties"]["AccessControl"] = "LogDeliveryWrite"
    return logical


def encrypted_log_group(stack: StackBuilder) -> str:
    """`new logs.LogGroup(…, {encryptionKey})`, which CDK retains, and its key, which has the policy `Delete`."""
    arn = stack.arn(key(stack, "LogsKey", deletionPolicy="Delete"))
    logical = log_group(stack, "Logs")
    stack.rows[logical]["properties"]["KmsKeyId"] = arn
    stack.rows[logical] |= {"dependencies": ["LogsKey"], "deletionPolicy": "Retain"}
    return logical


def left(stack: StackBuilder) -> list[str]:
    """The logical ids of what still exists. The attachment of a secret is no resource of its own."""
    real = {logical: row for logical, row in stack.rows.items() if row["resourceType"] != ATTACHMENT}
    return sorted(logical for logical, row in real.items() if exists(stack.emulator, row, stack.region))


def _around_database(stack: StackBuilder) -> tuple[str, str, dict[str, str]]:
    """Adds a VPC, a subnet group, a security group and a secret. Returns the two groups, and the login as cdkd records it."""
    ec2 = stack.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.70.0.0/16")["Vpc"]["VpcId"]
    stack.add("Vpc", "AWS::EC2::VPC", vpc, {"CidrBlock": "10.70.0.0/16"})
    inside = []
    for number, zone in enumerate("ab", 1):
        where = {"VpcId": vpc, "CidrBlock": f"10.70.{number}.0/24", "AvailabilityZone": stack.region + zone}
        inside.append(ec2.create_subnet(**where)["Subnet"]["SubnetId"])
        stack.add(f"Subnet{number}", "AWS::EC2::Subnet", inside[-1], where, needs=["Vpc"])
    subnets, what = stack.named("subnets").lower(), {"DBSubnetGroupDescription": "Subnets for Db", "SubnetIds": inside}
    stack.client("rds").create_db_subnet_group(DBSubnetGroupName=subnets, **what)
    stack.add("DbSubnets", "AWS::RDS::DBSubnetGroup", subnets, what, needs=["Subnet1", "Subnet2"])
    group = ec2.create_security_group(GroupName=stack.named("Db"), Description="Db", VpcId=vpc)["GroupId"]
    stack.add("DbGroup", "AWS::EC2::SecurityGroup", group, {"GroupDescription": "Db", "VpcId": vpc}, needs=["Vpc"])
    reference = "{{resolve:secretsmanager:" + stack.physical(secret(stack, "DbSecret", deletionPolicy="Delete")) + ":SecretString:"
    return subnets, group, {"MasterUsername": reference + "username::}}", "MasterUserPassword": reference + "password::}}"}


def _add_database(stack: StackBuilder, kind: str, name: str, properties: dict[str, Any], attributes: dict[str, str]) -> str:
    needs = ["DbSubnets", "DbGroup", "DbSecret"]
    logical = stack.add("Db", kind, name, properties, needs=needs, attributes=attributes, by="cc-api", deletionPolicy="Snapshot")
    attached = {"SecretId": stack.physical("DbSecret"), "TargetId": name, "TargetType": kind}
    stack.add("DbSecretAttachment", ATTACHMENT, stack.physical("DbSecret"), attached, needs=["DbSecret", logical], by="cc-api")
    return logical
