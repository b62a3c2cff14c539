"""Situations that need no resource: one call asks about something that does not exist, or is made without the right."""

from __future__ import annotations

from typing import Any

from botocore import xform_name

from . import shows

MISSING, DENIED = "it does not exist", "no permission"
ID = "07c4e19b52d8a3f60"
# It exists for the calls without a right.
BUCKET = "files"
NO_POLICY = "arn:aws:iam::000000000000:policy/none"
NO_TOPIC = "arn:aws:sns:us-east-1:000000000000:none"
FAR_TOPIC = "arn:aws:sns:eu-west-1:000000000000:far"
NO_MACHINE = "arn:aws:states:us-east-1:000000000000:stateMachine:none"
NO_QUEUE = {"TypeName": "AWS::SQS::Queue", "Identifier": "https://sqs.us-east-1.amazonaws.com/000000000000/none"}
# The recordings name a service as its signature does.
CLIENTS = {"states": "stepfunctions", "apigateway GetApi": "apigatewayv2", "apigateway GetStage": "apigatewayv2"}

CALLS: list[tuple[str, str, str, dict[str, Any]]] = [
    ("apigateway", "DeleteRestApi", MISSING, {"restApiId": "none"}),
    ("apigateway", "GetAccount", DENIED, {}),
    ("apigateway", "GetApi", MISSING, {"ApiId": "none"}),
    ("apigateway", "GetStage", MISSING, {"ApiId": "none", "StageName": "none"}),
    ("cloudcontrol", "DeleteResource", "missing resource is accepted (IN_PROGRESS)", NO_QUEUE),
    ("cloudcontrol", "DeleteResource", "unknown type", {"TypeName": "AWS::None::None", "Identifier": "none"}),
    ("cloudcontrol", "GetResource", "missing resource", NO_QUEUE),
    ("cloudcontrol", "GetResourceRequestStatus", "unknown token", {"RequestToken": "none"}),
    ("dynamodb", "DeleteTable", "missing table", {"TableName": "none"}),
    ("ec2", "DeleteNetworkInterface", MISSING, {"NetworkInterfaceId": f"eni-{ID}"}),
    ("ec2", "DeleteSecurityGroup", MISSING, {"GroupId": f"sg-{ID}"}),
    ("ec2", "DeleteSubnet", MISSING, {"SubnetId": f"subnet-{ID}"}),
    ("ec2", "DescribeAddresses", MISSING, {"AllocationIds": [f"eipalloc-{ID}"]}),
    ("ec2", "DescribeInternetGateways", MISSING, {"InternetGatewayIds": [f"igw-{ID}"]}),
    ("ec2", "DescribeNetworkInterfaces", MISSING, {"NetworkInterfaceIds": [f"eni-{ID}"]}),
    ("ec2", "DescribeSecurityGroups", MISSING, {"GroupIds": [f"sg-{ID}"]}),
    ("ec2", "DescribeSnapshots", MISSING, {"SnapshotIds": [f"snap-{ID}"]}),
    ("ec2", "DescribeSubnets", MISSING, {"SubnetIds": [f"subnet-{ID}"]}),
    ("ec2", "DescribeVolumes", MISSING, {"VolumeIds": [f"vol-{ID}"]}),
    ("ec2", "ReleaseAddress", MISSING, {"AllocationId": f"eipalloc-{ID}"}),
    ("events", "DeleteEventBus", "default bus", {"Name": "default"}),
    ("events", "DescribeEventBus", "missing bus", {"Name": "none"}),
    ("iam", "DeleteInstanceProfile", MISSING, {"InstanceProfileName": "none"}),
    ("iam", "DeletePolicy", "missing policy", {"PolicyArn": NO_POLICY}),
    ("iam", "DetachRolePolicy", MISSING, {"RoleName": "none", "PolicyArn": NO_POLICY}),
    ("iam", "GetGroup", MISSING, {"GroupName": "none"}),
    ("iam", "GetPolicy", MISSING, {"PolicyArn": NO_POLICY}),
    ("iam", "GetRole", MISSING, {"RoleName": "none"}),
    ("iam", "ListInstanceProfilesForRole", MISSING, {"RoleName": "none"}),
    ("iam", "RemoveRoleFromInstanceProfile", MISSING, {"InstanceProfileName": "none", "RoleName": "none"}),
    ("lambda", "DeleteFunction", "missing function", {"FunctionName": "none"}),
    ("lambda", "GetFunction", MISSING, {"FunctionName": "none"}),
    ("rds", "DescribeDBInstances", MISSING, {"DBInstanceIdentifier": "none"}),
    ("s3", "DeleteBucket", DENIED, {"Bucket": BUCKET}),
    ("s3", "GetBucketLocation", DENIED, {"Bucket": BUCKET}),
    ("s3", "HeadBucket", "missing bucket, no code", {"Bucket": "none"}),
    ("s3", "ListObjectVersions", MISSING, {"Bucket": "none"}),
    ("s3", "PutObject", DENIED, {"Bucket": BUCKET, "Key": "none"}),
    ("scheduler", "GetSchedule", MISSING, {"Name": "none"}),
    ("secretsmanager", "DescribeSecret", DENIED, {"SecretId": "none"}),
    ("secretsmanager", "GetResourcePolicy", MISSING, {"SecretId": "none"}),
    ("sns", "DeleteTopic", "missing topic", {"TopicArn": NO_TOPIC}),
    ("sns", "GetTopicAttributes", "ARN of another region", {"TopicArn": FAR_TOPIC}),
    ("sns", "GetTopicAttributes", MISSING, {"TopicArn": NO_TOPIC}),
    ("sns", "Publish", "topic of another region", {"TopicArn": FAR_TOPIC, "Message": "text"}),
    ("sns", "Unsubscribe", "missing subscription", {"SubscriptionArn": f"{NO_TOPIC}:00000000-0000-4000-8000-000000000000"}),
    ("sqs", "GetQueueAttributes", DENIED, {"QueueUrl": NO_QUEUE["Identifier"]}),
    ("ssm", "DeleteParameter", MISSING, {"Name": "none"}),
    ("states", "DeleteStateMachine", "missing machine", {"stateMachineArn": NO_MACHINE}),
    ("states", "ListExecutions", "maxResults 1001", {"stateMachineArn": NO_MACHINE, "maxResults": 1001}),
]


def _register(service: str, operation: str, situation: str, parameters: dict[str, Any]) -> None:
    client = CLIENTS.get(f"{service} {operation}") or CLIENTS.get(service, service)
    shows(service, operation, situation)(lambda stack: getattr(stack.client(client), xform_name(operation))(**parameters))


for _call in CALLS:
    _register(*_call)
