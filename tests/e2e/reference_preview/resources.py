"""Creates a resource of the reference preview from its record in cdkd's state."""

from __future__ import annotations

import io
import json
import zipfile
from collections.abc import Callable
from typing import Any

Properties = dict[str, Any]
# The attributes whose values AWS has chosen.
Chosen = dict[str, str]

# It stands in for the handler of `autoDeleteObjects`, which needs Node and its AWS client. Like that one, it obeys the bucket's tag.
_AUTO_DELETE = """
import json, urllib.request
import boto3

def handler(event, context):
    s3, name = boto3.resource("s3"), event["ResourceProperties"]["BucketName"]
    try:
        if event["RequestType"] == "Delete" and {"Key": "aws-cdk:auto-delete-objects", "Value": "true"} in s3.BucketTagging(name).tag_set:
            s3.Bucket(name).object_versions.delete()
    except s3.meta.client.exceptions.NoSuchBucket:
        pass
    answer = {key: event[key] for key in ("StackId", "RequestId", "LogicalResourceId", "PhysicalResourceId")} | {"Status": "SUCCESS"}
    urllib.request.urlopen(urllib.request.Request(event["ResponseURL"], json.dumps(answer).encode(), {"content-type": ""}, method="PUT"))
"""


def _tags(given: Properties) -> dict[str, str]:
    return {tag["Key"]: tag["Value"] for tag in given.get("Tags", [])}


def _alias(kms: Any, _: str, given: Properties) -> None:
    kms.create_alias(**given)


def _bucket(s3: Any, name: str, given: Properties) -> None:
    s3.create_bucket(Bucket=name)
    s3.put_bucket_tagging(Bucket=name, Tagging={"TagSet": given["Tags"]})
    for rule in given.get("BucketEncryption", {}).get("ServerSideEncryptionConfiguration", []):
        rules = [{"ApplyServerSideEncryptionByDefault": rule["ServerSideEncryptionByDefault"]}]
        s3.put_bucket_encryption(Bucket=name, ServerSideEncryptionConfiguration={"Rules": rules})


def _bucket_policy(s3: Any, name: str, given: Properties) -> None:
    s3.put_bucket_policy(Bucket=name, Policy=json.dumps(given["PolicyDocument"]))


def _function(client: Any, name: str, given: Properties) -> None:
    code = io.BytesIO()
    with zipfile.ZipFile(code, "w") as archive:
        archive.writestr("index.py", given["Code"].get("ZipFile", _AUTO_DELETE))
    client.create_function(**given | {"FunctionName": name, "Runtime": "python3.12", "Code": {"ZipFile": code.getvalue()}, "Tags": _tags(given)})


def _group(cognito: Any, _: str, given: Properties) -> None:
    cognito.create_group(**given)


def _key(kms: Any, _: str, given: Properties) -> Chosen:
    tags = [{"TagKey": key, "TagValue": value} for key, value in _tags(given).items()]
    return {"KeyId": kms.create_key(Description=given["Description"], Policy=json.dumps(given["KeyPolicy"]), Tags=tags)["KeyMetadata"]["KeyId"]}


def _log_group(logs: Any, name: str, given: Properties) -> Chosen:
    logs.create_log_group(logGroupName=name, tags=_tags(given))
    logs.put_retention_policy(logGroupName=name, retentionInDays=given["RetentionInDays"])
    group = logs.describe_log_groups(logGroupNamePrefix=name)["logGroups"][0]
    return {"LogGroupIdentity": f"{group['arn'].removesuffix(':*')}@{group['creationTime']}"}


def _parameter(ssm: Any, _: str, given: Properties) -> None:
    ssm.put_parameter(**given | {"Tags": [{"Key": key, "Value": value} for key, value in given.get("Tags", {}).items()]})


def _permission(client: Any, name: str, given: Properties) -> None:
    client.add_permission(StatementId=name, **given)


def _policy(iam: Any, name: str, given: Properties) -> None:
    for role in given["Roles"]:
        iam.put_role_policy(RoleName=role, PolicyName=name, PolicyDocument=json.dumps(given["PolicyDocument"]))


def _pool(cognito: Any, name: str, given: Properties) -> Chosen:
    return {"UserPoolId": cognito.create_user_pool(PoolName=name, **given)["UserPool"]["Id"]}


def _role(iam: Any, name: str, given: Properties) -> Chosen:
    made = iam.create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps(given["AssumeRolePolicyDocument"]), Tags=given.get("Tags", []))
    for arn in given["ManagedPolicyArns"]:
        iam.attach_role_policy(RoleName=name, PolicyArn=arn)
    return {"RoleId": made["Role"]["RoleId"]}


def _secret(client: Any, arn: str, given: Properties) -> Chosen:
    name = arn.rpartition(":")[2].rpartition("-")[0]
    return {"Id": client.create_secret(Name=name, SecretString="generated", Tags=given["Tags"])["ARN"]}


def _table(dynamodb: Any, name: str, given: Properties) -> Chosen:
    key = given.get("SSESpecification", {}).get("KMSMasterKeyId")
    encryption = {"SSESpecification": {"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": key}} if key else {}
    return {"TableId": dynamodb.create_table(TableName=name, **given | encryption)["TableDescription"]["TableId"]}


def _topic(sns: Any, arn: str, _: Properties) -> None:
    sns.create_topic(Name=arn.rpartition(":")[2])


# By type: the service, and a function of its client, the recorded name or ID, and the properties.
CREATES: dict[str, tuple[str, Callable[[Any, str, Properties], Chosen | None]]] = {
    "AWS::Cognito::UserPool": ("cognito-idp", _pool),
    "AWS::Cognito::UserPoolGroup": ("cognito-idp", _group),
    "AWS::DynamoDB::Table": ("dynamodb", _table),
    "AWS::IAM::Policy": ("iam", _policy),
    "AWS::IAM::Role": ("iam", _role),
    "AWS::KMS::Alias": ("kms", _alias),
    "AWS::KMS::Key": ("kms", _key),
    "AWS::Lambda::Function": ("lambda", _function),
    "AWS::Lambda::Permission": ("lambda", _permission),
    "AWS::Logs::LogGroup": ("logs", _log_group),
    "AWS::S3::Bucket": ("s3", _bucket),
    "AWS::S3::BucketPolicy": ("s3", _bucket_policy),
    "AWS::SNS::Topic": ("sns", _topic),
    "AWS::SSM::Parameter": ("ssm", _parameter),
    "AWS::SecretsManager::Secret": ("secretsmanager", _secret),
}
