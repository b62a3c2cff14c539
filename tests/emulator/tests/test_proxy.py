"""The proxy: the calls that it refuses, its journal, and injected faults."""

from __future__ import annotations

import json
import time
from typing import Any
from collections.abc import Callable

import pytest
from botocore.exceptions import ClientError, ConnectionClosedError

from emulator import Emulator, seed


def refused(call: Callable[..., Any], **parameters: Any) -> str:
    """The error code of `call`."""
    with pytest.raises(ClientError) as caught:
        call(**parameters)
    return caught.value.response["Error"]["Code"]


def test_a_network_cannot_be_deleted_in_the_wrong_order(emulator: Emulator) -> None:
    stack = seed.StackBuilder(emulator, "Net")
    net = seed.vpc_stack(stack)
    ec2, id = emulator.client("ec2"), stack.physical
    gateway, vpc = id(net.gateway), id(net.vpc)
    assert refused(ec2.delete_vpc, VpcId=vpc) == "DependencyViolation"
    assert refused(ec2.delete_subnet, SubnetId=id(net.public[0])) == "DependencyViolation"  # the NAT gateway
    assert refused(ec2.delete_subnet, SubnetId=id(net.private[1])) == "DependencyViolation"  # the function
    assert refused(ec2.delete_security_group, GroupId=id(net.groups[0])) == "DependencyViolation"
    assert refused(ec2.delete_internet_gateway, InternetGatewayId=gateway) == "DependencyViolation"
    assert refused(ec2.detach_internet_gateway, InternetGatewayId=gateway, VpcId=vpc) == "DependencyViolation"
    assert refused(ec2.delete_route_table, RouteTableId=id(net.public_table)) == "DependencyViolation"
    allocation = stack.rows["VpcNatAddress"]["attributes"]["AllocationId"]
    assert refused(ec2.release_address, AllocationId=allocation) == "InvalidIPAddress.InUse"
    assert stack.survivors() == list(stack.rows)
    ec2.delete_nat_gateway(NatGatewayId=id(net.nat))
    ec2.release_address(AllocationId=allocation)
    ec2.detach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc)


def test_a_protected_instance_cannot_be_deleted(emulator: Emulator) -> None:
    ec2 = emulator.client("ec2")
    made = ec2.run_instances(ImageId="ami-12345678", MinCount=1, MaxCount=1, DisableApiTermination=True)["Instances"][0]["InstanceId"]
    attribute = {"InstanceId": made, "Attribute": "disableApiTermination"}
    assert ec2.describe_instance_attribute(**attribute)["DisableApiTermination"] == {"Value": True}
    assert refused(ec2.terminate_instances, InstanceIds=[made]) == "OperationNotPermitted"
    ec2.modify_instance_attribute(InstanceId=made, DisableApiTermination={"Value": False})
    assert ec2.describe_instance_attribute(**attribute)["DisableApiTermination"] == {"Value": False}
    ec2.terminate_instances(InstanceIds=[made])


def test_a_protected_log_group_cannot_be_deleted(emulator: Emulator) -> None:
    logs = emulator.client("logs")
    for name in ("/kept", "/kept/not"):
        logs.create_log_group(logGroupName=name)
    logs.put_log_group_deletion_protection(logGroupIdentifier="/kept", deletionProtectionEnabled=True)
    found = logs.describe_log_groups(logGroupNamePrefix="/kept")["logGroups"]
    assert {g["logGroupName"]: g["deletionProtectionEnabled"] for g in found} == {"/kept": True, "/kept/not": False}
    assert refused(logs.delete_log_group, logGroupName="/kept") == "InvalidParameterException"
    logs.put_log_group_deletion_protection(logGroupIdentifier="/kept", deletionProtectionEnabled=False)
    logs.delete_log_group(logGroupName="/kept")


def test_the_delete_of_a_cluster_takes_a_final_snapshot(emulator: Emulator) -> None:
    rds = emulator.client("rds")
    rds.create_db_cluster(DBClusterIdentifier="orders", Engine="aurora-mysql", DeletionProtection=True, MasterUsername="owner",
                          MasterUserPassword="Not-a-secret-1")
    final = {"DBClusterIdentifier": "orders", "SkipFinalSnapshot": False, "FinalDBSnapshotIdentifier": "orders-final"}
    refused(rds.delete_db_cluster, **final)
    assert rds.describe_db_cluster_snapshots()["DBClusterSnapshots"] == []
    rds.modify_db_cluster(DBClusterIdentifier="orders", DeletionProtection=False, ApplyImmediately=True)
    rds.delete_db_cluster(**final)
    assert [s["DBClusterSnapshotIdentifier"] for s in rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]] == ["orders-final"]
    assert rds.describe_db_clusters()["DBClusters"] == []


def test_services_that_ministack_does_not_have_are_available(emulator: Emulator) -> None:
    vectors = emulator.client("s3vectors")
    vectors.create_vector_bucket(vectorBucketName="words")
    assert emulator.direct_client("s3vectors").get_vector_bucket(vectorBucketName="words")
    assert [e["action"] for e in emulator.journal(service="s3vectors")] == ["CreateVectorBucket"]
    emulator.reset()
    assert emulator.client("s3vectors").list_vector_buckets()["vectorBuckets"] == []


def test_calls_are_refused_in_every_protocol(emulator: Emulator) -> None:
    stack = seed.StackBuilder(emulator, "Other")
    seed.queue(stack, "Jobs")
    seed.bus_with_rule(stack, "Bus", "Jobs")
    seed.alarm(stack, "Errors")
    seed.composite_alarm(stack, "Paging", "Errors")
    seed.role(stack, "Role")
    seed.managed_policy(stack, "Policy", "Role", versions=2)
    seed.bucket(stack, "Full", objects=1)
    seed.table(stack, "Kept", protected=True)
    assert refused(emulator.client("events").delete_rule, Name="Other-BusRule", EventBusName="Other-Bus") == "ValidationException"
    assert refused(emulator.client("events").delete_event_bus, Name="Other-Bus") == "ValidationException"
    assert refused(emulator.client("cloudwatch").delete_alarms, AlarmNames=["Other-Errors"]) == "ValidationError"
    assert refused(emulator.client("iam").delete_policy, PolicyArn=stack.physical("Policy")) == "DeleteConflict"
    assert refused(emulator.client("iam").delete_role, RoleName="Other-Role") == "DeleteConflict"
    assert refused(emulator.client("s3").delete_bucket, Bucket=stack.physical("Full")) == "BucketNotEmpty"
    assert refused(emulator.client("dynamodb").delete_table, TableName="Other-Kept") == "ValidationException"


def test_the_journal_has_each_change_with_its_caller(emulator: Emulator) -> None:
    s3 = emulator.client("s3")
    s3.create_bucket(Bucket="noted")
    s3.put_object(Bucket="noted", Key="a/b c", Body=b"x")
    s3.list_objects_v2(Bucket="noted")
    s3.copy_object(Bucket="noted", Key="copy", CopySource="noted/a/b c")
    s3.delete_objects(Bucket="noted", Delete={"Objects": [{"Key": "copy"}]})
    refused(s3.delete_bucket, Bucket="noted")
    emulator.client("sqs").create_queue(QueueName="noted")
    emulator.client("lambda").list_functions()
    refused(emulator.client("scheduler").delete_schedule, Name="absent", GroupName="mine")
    entries = [(e["service"], e["action"], e["status"], e["code"]) for e in emulator.journal()]
    assert entries == [
        ("s3", "CreateBucket", 200, None),
        ("s3", "PutObject", 200, None),
        ("s3", "CopyObject", 200, None),
        ("s3", "DeleteObjects", 200, None),
        ("s3", "DeleteBucket", 409, "BucketNotEmpty"),
        ("sqs", "CreateQueue", 200, None),
        ("scheduler", "DeleteSchedule", 404, "ResourceNotFoundException"),
    ]
    assert emulator.journal(action="PutObject")[0]["parameters"] == {"Bucket": "noted", "Key": "a/b c"}
    assert emulator.journal(service="scheduler")[0]["parameters"].items() >= {"groupName": "mine", "Name": "absent"}.items()
    assert {e["agent"] for e in emulator.journal()} == {"boto3"}
    assert emulator.journal(since=emulator.mark()) == []


def test_a_fault_happens_as_often_as_its_rule_says(emulator: Emulator) -> None:
    ssm = emulator.client("ssm")
    ssm.put_parameter(Name="one", Value="1", Type="String")
    [rule] = emulator.add_faults({"service": "ssm", "action": "DeleteParameter", "match": '"one"', "code": "ThrottlingException", "times": 2, "skip": 1})
    assert refused(ssm.delete_parameter, Name="other") == "ParameterNotFound"
    ssm.delete_parameter(Name="one")  # skipped
    for expected in ("ThrottlingException", "ThrottlingException", "ParameterNotFound"):
        assert refused(ssm.delete_parameter, Name="one") == expected
    assert [(f["id"], f["action"]) for f in emulator.fired()] == [(rule, "DeleteParameter")] * 2
    assert [e["fault"] for e in emulator.journal(action="DeleteParameter")] == [None, None, rule, rule, None]
    with pytest.raises(Exception, match="400"):
        emulator.add_faults({"servcie": "ssm"})


@pytest.mark.parametrize(
    "service, action, call",
    [
        ("ec2", "DeleteVpc", {"VpcId": "vpc-1"}),
        ("iam", "DeleteRole", {"RoleName": "r"}),
        ("s3", "DeleteBucket", {"Bucket": "absent"}),
        ("lambda", "DeleteFunction", {"FunctionName": "f"}),
        ("dynamodb", "DeleteTable", {"TableName": "ttt"}),
        ("cloudwatch", "DeleteAlarms", {"AlarmNames": ["a"]}),
        ("stepfunctions", "StopExecution", {"executionArn": "arn:aws:states:us-east-1:000000000000:execution:a:b"}),
        ("cloudcontrol", "DeleteResource", {"TypeName": "AWS::S3::Bucket", "Identifier": "x"}),
        ("sns", "DeleteTopic", {"TopicArn": "arn:aws:sns:us-east-1:000000000000:t"}),
        ("apigateway", "DeleteRestApi", {"restApiId": "x"}),
        ("apigatewayv2", "DeleteApi", {"ApiId": "x"}),
    ],
)
def test_a_fault_has_the_wire_format_of_the_calls_protocol(emulator: Emulator, service: str, action: str, call: dict[str, Any]) -> None:
    emulator.add_faults({"service": service, "action": action, "code": "SlowDown", "message": "a < b & c", "status": 503})
    client = emulator.client(service)
    operation = next(name for name, api in client.meta.method_to_api_mapping.items() if api == action)
    with pytest.raises(ClientError) as caught:
        getattr(client, operation)(**call)
    error = caught.value.response
    assert (error["Error"]["Code"], error["Error"]["Message"]) == ("SlowDown", "a < b & c")
    assert error["ResponseMetadata"]["HTTPStatusCode"] == 503


def test_a_call_with_a_lost_reply_takes_effect(emulator: Emulator) -> None:
    s3 = emulator.client("s3")
    s3.create_bucket(Bucket="lost")
    emulator.add_faults({"service": "s3", "action": "PutObject", "match": "/lost/key", "after": True, "drop": True})
    with pytest.raises(ConnectionClosedError):
        s3.put_object(Bucket="lost", Key="key", Body=b"x", IfNoneMatch="*")
    assert refused(s3.put_object, Bucket="lost", Key="key", Body=b"x", IfNoneMatch="*") == "PreconditionFailed"
    emulator.add_faults({"service": "s3", "action": "GetObject", "delay_ms": 300})
    began = time.monotonic()
    s3.get_object(Bucket="lost", Key="key")
    assert time.monotonic() - began > 0.3


def test_a_fault_can_apply_to_calls_of_the_functions_only(emulator: Emulator) -> None:
    emulator.add_faults({"agent": "rust", "code": "Throttling", "forever": True})
    emulator.client("s3").create_bucket(Bucket="mine")
    assert emulator.fired() == []
    emulator.remove_faults()


def test_cloud_control_deletes_the_emulated_resource(emulator: Emulator) -> None:
    stack = seed.StackBuilder(emulator, "Cc")
    seed.table(stack, "Table")
    seed.bucket(stack, "Full", objects=1)
    cc = emulator.client("cloudcontrol")

    def finished(kind: str, ident: str, token: str = "") -> dict[str, Any]:
        extra = {"ClientToken": token} if token else {}
        event = cc.delete_resource(TypeName=kind, Identifier=ident, **extra)["ProgressEvent"]
        assert event["OperationStatus"] == "IN_PROGRESS"
        while event["OperationStatus"] == "IN_PROGRESS":
            time.sleep(0.05)
            event = cc.get_resource_request_status(RequestToken=event["RequestToken"])["ProgressEvent"]
        return event

    name = stack.physical("Table")
    assert cc.get_resource(TypeName="AWS::DynamoDB::Table", Identifier=name)["ResourceDescription"]["Identifier"] == name
    listed = cc.list_resources(TypeName="AWS::DynamoDB::Table")["ResourceDescriptions"]
    assert [r["Identifier"] for r in listed] == [name]
    first = finished("AWS::DynamoDB::Table", name, "token-1")
    assert first["OperationStatus"] == "SUCCESS"
    assert stack.survivors() == ["Full"]
    again = cc.delete_resource(TypeName="AWS::DynamoDB::Table", Identifier=name, ClientToken="token-1")["ProgressEvent"]
    assert (again["RequestToken"], again["OperationStatus"]) == (first["RequestToken"], "SUCCESS")
    assert finished("AWS::DynamoDB::Table", name)["ErrorCode"] == "NotFound"
    assert refused(cc.get_resource, TypeName="AWS::DynamoDB::Table", Identifier=name) == "ResourceNotFoundException"
    assert finished("AWS::S3::Bucket", stack.physical("Full"))["ErrorCode"] == "GeneralServiceException"
    assert refused(cc.delete_resource, TypeName="AWS::None::None", Identifier="x") == "TypeNotFoundException"
    assert len(cc.list_resource_requests()["ResourceRequestStatusSummaries"]) == 3
    assert [e["action"] for e in emulator.journal(agent="cloudcontrol")] == ["DeleteTable", "DeleteBucket"]


def test_cloud_control_deletes_with_the_permissions_of_the_given_role(emulator: Emulator) -> None:
    stack = seed.StackBuilder(emulator, "Cc")
    seed.table(stack, "Table")
    cc, iam = emulator.client("cloudcontrol"), emulator.client("iam")
    role = iam.create_role(RoleName="deletes", AssumeRolePolicyDocument="{}")["Role"]["Arn"]

    def outcome(*actions: str) -> dict[str, Any]:
        statement = {"Effect": "Allow", "Action": actions, "Resource": "*"}
        iam.put_role_policy(RoleName="deletes", PolicyName="rights", PolicyDocument=json.dumps({"Statement": [statement]}))
        event = cc.delete_resource(TypeName="AWS::DynamoDB::Table", Identifier=stack.physical("Table"), RoleArn=role)["ProgressEvent"]
        while event["OperationStatus"] == "IN_PROGRESS":
            time.sleep(0.05)
            event = cc.get_resource_request_status(RequestToken=event["RequestToken"])["ProgressEvent"]
        return event

    denied = outcome("dynamodb:DescribeTable")
    assert denied["ErrorCode"] == "AccessDenied" and "dynamodb:DeleteTable" in denied["StatusMessage"]
    assert outcome("dynamodb:*")["OperationStatus"] == "SUCCESS"


def test_cloud_control_updates_and_refuses_a_second_request_for_the_same_resource(emulator: Emulator) -> None:
    stack = seed.StackBuilder(emulator, "Cc")
    seed.table(stack, "Kept", protected=True)
    cc, name = emulator.client("cloudcontrol"), stack.physical("Kept")
    patch = '[{"op": "add", "path": "/DeletionProtectionEnabled", "value": false}]'
    event = cc.update_resource(TypeName="AWS::DynamoDB::Table", Identifier=name, PatchDocument=patch)["ProgressEvent"]
    assert refused(cc.delete_resource, TypeName="AWS::DynamoDB::Table", Identifier=name) == "ConcurrentOperationException"
    while cc.get_resource_request_status(RequestToken=event["RequestToken"])["ProgressEvent"]["OperationStatus"] != "SUCCESS":
        time.sleep(0.05)
    emulator.client("dynamodb").delete_table(TableName=name)
