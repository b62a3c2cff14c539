"""Lists what the account has of every type that a run makes, and deletes such resources without cdkd and Ebb."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from botocore.exceptions import ClientError

from emulator.cloudcontrol import is_absent
from emulator.cloudcontrol_types import KINDS
from interop.account import Account

BUCKET, KEY, LOG_GROUP, PARAMETER = "AWS::S3::Bucket", "AWS::KMS::Key", "AWS::Logs::LogGroup", "AWS::SSM::Parameter"
REPOSITORY, ROLE, STATE_MACHINE = "AWS::ECR::Repository", "AWS::IAM::Role", "AWS::StepFunctions::StateMachine"
_NAME = "(Tags[?Key=='Name'].Value)[0]"
Delete = Callable[[Any, str], Any]


@dataclass(frozen=True)
class Resource:
    type: str
    id: str
    # Says whose it is, if the ID does not: a name, a description, or the name of its VPC.
    label: str = field(default="", compare=False)

    def has(self, mark: str) -> bool:
        return mark.lower() in f"{self.id} {self.label}".lower()

    def __str__(self) -> str:
        return f"{self.type} {self.id}"


@dataclass(frozen=True)
class _Kind:
    service: str
    operation: str
    # JMESPath for the ID of each resource, or for its ID and label.
    path: str
    # `None`: only CloudFormation deletes it.
    delete: Delete | None


def versions(s3: Any, bucket: str) -> list[dict[str, str]]:
    pages = s3.get_paginator("list_object_versions").paginate(Bucket=bucket)
    return [{"Key": one["Key"], "VersionId": one["VersionId"]} for page in pages for one in page.get("Versions", []) + page.get("DeleteMarkers", [])]


def delete_versions(s3: Any, bucket: str, chosen: list[dict[str, str]]) -> None:
    for first in range(0, len(chosen), 1000):
        s3.delete_objects(Bucket=bucket, Delete={"Objects": chosen[first:first + 1000], "Quiet": True})


def _bucket(s3: Any, name: str) -> None:
    delete_versions(s3, name, versions(s3, name))
    s3.delete_bucket(Bucket=name)


def _role(iam: Any, name: str) -> None:
    for policy in iam.list_attached_role_policies(RoleName=name)["AttachedPolicies"]:
        iam.detach_role_policy(RoleName=name, PolicyArn=policy["PolicyArn"])
    for policy in iam.list_role_policies(RoleName=name)["PolicyNames"]:
        iam.delete_role_policy(RoleName=name, PolicyName=policy)
    iam.delete_role(RoleName=name)


def _machine(states: Any, name: str) -> None:
    for machine in states.get_paginator("list_state_machines").paginate().search("stateMachines[]"):
        if machine["name"] == name:
            states.delete_state_machine(stateMachineArn=machine["stateMachineArn"])


def _rule(events: Any, name: str) -> None:
    if targets := [target["Id"] for target in events.list_targets_by_rule(Rule=name)["Targets"]]:
        events.remove_targets(Rule=name, Ids=targets)
    events.delete_rule(Name=name)


def _gateway(ec2: Any, ident: str) -> None:
    gateways = ec2.describe_internet_gateways(InternetGatewayIds=[ident])["InternetGateways"]
    for attachment in (attachment for one in gateways if one["InternetGatewayId"] == ident for attachment in one["Attachments"]):
        ec2.detach_internet_gateway(InternetGatewayId=ident, VpcId=attachment["VpcId"])
    ec2.delete_internet_gateway(InternetGatewayId=ident)


def _call(operation: str, parameter: str, **more: Any) -> Delete:
    return lambda client, ident: getattr(client, operation)(**{parameter: ident}, **more)


def _known(kind: str, operation: str, path: str) -> dict[str, _Kind]:
    return {kind: _Kind(KINDS[kind].service, operation, path, KINDS[kind].delete)}


# In the order of their deletes. What AWS makes for itself, for free, is left out: service-linked roles, its own keys, and
# the rule with which Step Functions waits for nested executions.
_KINDS: dict[str, _Kind] = {
    "AWS::CloudFormation::Stack": _Kind("cloudformation", "list_stacks", "StackSummaries[?StackStatus!='DELETE_COMPLETE'].StackName", None),
    STATE_MACHINE: _Kind("stepfunctions", "list_state_machines", "stateMachines[].name", _machine),
    "AWS::IAM::ManagedPolicy": _Kind("iam", "list_policies", "Policies[].Arn", None),
    "AWS::CloudWatch::Dashboard": _Kind("cloudwatch", "list_dashboards", "DashboardEntries[].DashboardName", None),
    "AWS::Events::EventBus": _Kind("events", "list_event_buses", "EventBuses[].Name", None),
    **_known("AWS::Scheduler::ScheduleGroup", "list_schedule_groups", "ScheduleGroups[?Name!='default'].Name"),
    **_known(PARAMETER, "describe_parameters", "Parameters[].Name"),
    **_known("AWS::RDS::DBInstance", "describe_db_instances", "DBInstances[].DBInstanceIdentifier"),
    "AWS::RDS::DBSnapshot": _Kind("rds", "describe_db_snapshots", "DBSnapshots[].[DBSnapshotIdentifier, DBInstanceIdentifier]",
                                  _call("delete_db_snapshot", "DBSnapshotIdentifier")),
    "AWS::RDS::DBSubnetGroup": _Kind("rds", "describe_db_subnet_groups", "DBSubnetGroups[].DBSubnetGroupName",
                                     _call("delete_db_subnet_group", "DBSubnetGroupName")),
    **_known("AWS::SecretsManager::Secret", "list_secrets", "SecretList[].ARN"),
    "AWS::Events::Rule": _Kind("events", "list_rules", "Rules[?!ManagedBy].Name", _rule),
    "AWS::Lambda::EventSourceMapping": _Kind("lambda", "list_event_source_mappings", "EventSourceMappings[].[UUID, FunctionArn]",
                                             _call("delete_event_source_mapping", "UUID")),
    **_known("AWS::Lambda::Function", "list_functions", "Functions[].FunctionName"),
    **_known("AWS::CloudWatch::Alarm", "describe_alarms", "MetricAlarms[].AlarmName"),
    **_known("AWS::SNS::Topic", "list_topics", "Topics[].TopicArn"),
    **_known("AWS::SQS::Queue", "list_queues", "QueueUrls[]"),
    **_known("AWS::DynamoDB::Table", "list_tables", "TableNames[]"),
    **_known(LOG_GROUP, "describe_log_groups", "logGroups[].logGroupName"),
    BUCKET: _Kind("s3", "list_buckets", "Buckets[].Name", _bucket),
    **_known(REPOSITORY, "describe_repositories", "repositories[].repositoryName"),
    KEY: _Kind("kms", "list_keys", "Keys[].KeyId", _call("schedule_key_deletion", "KeyId", PendingWindowInDays=7)),
    "AWS::EC2::NatGateway": _Kind("ec2", "describe_nat_gateways", "NatGateways[?State!='deleted'].[NatGatewayId, VpcId]",
                                  _call("delete_nat_gateway", "NatGatewayId")),
    "AWS::EC2::EIP": _Kind("ec2", "describe_addresses", f"Addresses[].[AllocationId, {_NAME}]", _call("release_address", "AllocationId")),
    "AWS::EC2::NetworkInterface": _Kind("ec2", "describe_network_interfaces", "NetworkInterfaces[].[NetworkInterfaceId, VpcId]",
                                        _call("delete_network_interface", "NetworkInterfaceId")),
    "AWS::EC2::Subnet": _Kind("ec2", "describe_subnets", "Subnets[].[SubnetId, VpcId]", _call("delete_subnet", "SubnetId")),
    "AWS::EC2::RouteTable": _Kind("ec2", "describe_route_tables", "RouteTables[?!(Associations[?Main])].[RouteTableId, VpcId]",
                                  _call("delete_route_table", "RouteTableId")),
    **_known("AWS::EC2::SecurityGroup", "describe_security_groups", "SecurityGroups[?GroupName!='default'].[GroupId, VpcId]"),
    "AWS::EC2::InternetGateway": _Kind("ec2", "describe_internet_gateways", f"InternetGateways[].[InternetGatewayId, {_NAME}]", _gateway),
    **_known("AWS::EC2::VPC", "describe_vpcs", f"Vpcs[].[VpcId, {_NAME}]"),
    ROLE: _Kind("iam", "list_roles", "Roles[?!starts_with(Path, '/aws-service-role/')].RoleName", _role),
}
_FILTERS: dict[str, dict[str, Any]] = {"list_policies": {"Scope": "Local"}, "describe_db_snapshots": {"SnapshotType": "manual"}}


def take(account: Account) -> list[Resource]:
    """What exists in the account's region. A key that waits for its deletion counts as deleted, as AWS does not charge for it."""
    found = [resource for kind in _KINDS for resource in of_type(account, kind)]
    vpcs = {resource.id: resource.label for resource in found if resource.type == "AWS::EC2::VPC"}
    return [replace(resource, label=vpcs.get(resource.label, resource.label)) for resource in found]


def of_type(account: Account, kind: str) -> Iterator[Resource]:
    how = _KINDS[kind]
    for item in account.listed(how.service, how.operation, how.path, **_FILTERS.get(how.operation, {})):
        ident, label = item if isinstance(item, list) else (item, "")
        if kind == KEY and (label := _description(account, ident)) is None:
            continue
        yield Resource(kind, ident, label or "")


def _description(account: Account, key: str) -> str | None:
    """`None` for a key that does not count."""
    try:
        found = account.client("kms").describe_key(KeyId=key)["KeyMetadata"]
    except ClientError as error:
        # The policy of a key can refuse even an administrator.
        return None if is_absent(error) else ""
    return None if found.get("KeyManager") == "AWS" or found["KeyState"] == "PendingDeletion" else found.get("Description", "")


def delete(account: Account, resource: Resource) -> str:
    """Returns why AWS has refused, or nothing."""
    how = _KINDS[resource.type]
    try:
        if how.delete:
            how.delete(account.client(how.service), resource.id)
    except ClientError as error:
        return "" if is_absent(error) else str(error)
    return ""
