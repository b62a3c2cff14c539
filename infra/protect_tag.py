"""The policy that denies to delete keys, secrets and data stores while they have the protect tag in AWS.

Ebb's own check sees only the tags that a state records. IAM sees the resource itself, whatever a state says about it.
"""

from __future__ import annotations

import json
from typing import Any

# IAM knows the tags of a resource for each of these actions. For S3 it does only if the bucket has ABAC enabled.
ACTIONS = (
    "acm-pca:DeleteCertificateAuthority",
    "aoss:DeleteCollection",
    "assurance:DeleteEnvironment",
    "backup:DeleteBackupVault",
    "backup:DeleteRecoveryPoint",
    "cassandra:Drop",
    "codeartifact:DeleteRepository",
    "codecommit:DeleteRepository",
    "cognito-idp:DeleteUserPool",
    "docdb-elastic:DeleteCluster",
    "dsql:DeleteCluster",
    "dynamodb:DeleteTable",
    "dynamodb:DeleteTableReplica",
    "ec2:DeleteSnapshot",
    "ec2:DeleteVolume",
    "ecr-public:DeletePremiumRepository",
    "ecr:DeleteRepository",
    "elasticache:DeleteCacheCluster",
    "elasticache:DeleteReplicationGroup",
    "elasticache:DeleteServerlessCache",
    "elasticfilesystem:DeleteFileSystem",
    "es:DeleteDomain",
    "es:DeleteElasticsearchDomain",
    "fsx:DeleteFileSystem",
    "fsx:DeleteVolume",
    "kafka:DeleteCluster",
    "kinesis:DeleteQueue",
    "kinesis:DeleteStream",
    "kinesisanalytics:DeleteSnapshot",
    "kms:DisableKey",
    "kms:ScheduleKeyDeletion",
    "logs:DeleteLogGroup",
    "memorydb:DeleteCluster",
    "neptune-graph:DeleteGraph",
    "odb:DeleteAutonomousDatabase",
    "odb:DeleteAutonomousDatabaseBackup",
    "osm:DeleteSpace",
    "rds:DeleteDBCluster",
    "rds:DeleteDBClusterSnapshot",
    "rds:DeleteDBInstance",
    "rds:DeleteDBSnapshot",
    "redshift-serverless:DeleteNamespace",
    "redshift:DeleteCluster",
    "s3:DeleteBucket",
    # With a session, the worker can delete every object of a directory bucket.
    "s3express:CreateSession",
    "s3express:DeleteBucket",
    "s3tables:DeleteTable",
    "s3tables:DeleteTableBucket",
    "s3vectors:DeleteIndex",
    "s3vectors:DeleteVectorBucket",
    "secretsmanager:DeleteSecret",
    "secretsmanager:RemoveRegionsFromReplication",
    "sqs:DeleteQueue",
    "ssm:DeleteParameter",
    "timestream-influxdb:DeleteDbInstance",
    "timestream:DeleteDatabase",
    "timestream:DeleteTable",
)
# The worker empties a bucket before it deletes it. A tag on the state bucket must not keep a run from releasing its lock.
EMPTYING = {"Action": ["s3:DeleteObject", "s3:DeleteObjectVersion"], "NotResource": "arn:${AWS::Partition}:s3:::${Bucket}/*"}
BUCKET = {"Fn::If": ["HasStateBucket", {"Ref": "StateBucket"}, {"Fn::Sub": "cdkd-state-${AWS::AccountId}*"}]}
DEFAULT_TAG = "ebb:protect"
# The name of the condition that `ProtectTag` is `key=value`. As in Ebb's own check, `key=true` and `key=` mean the same as `key`.
HAS_VALUE = "ProtectTagHasValue"
NO_VALUES = ("", "true", "True", "TRUE")


def conditions() -> dict[str, Any]:
    """What the policies need among the conditions of a template."""
    return {HAS_VALUE: {"Fn::Not": [{"Fn::Or": [{"Fn::Equals": [part(1), value]} for value in NO_VALUES]}]}}


def for_worker() -> dict[str, Any]:
    """The policy of the worker, and of the target role."""
    return {"Fn::Sub": [text({"Action": ACTIONS, "Resource": "*"}, EMPTYING), {"Bucket": BUCKET, "OwnTag": own_tag()}]}


def for_delete_role(allowed: set[str]) -> dict[str, Any]:
    """The policy for those of these actions that a delete role is allowed. Such a role releases no lock."""
    known = {action.lower() for action in allowed}
    actions = [action for action in (*ACTIONS, *EMPTYING["Action"]) if action.lower() in known]
    return {"Fn::Sub": [text({"Action": actions, "Resource": "*"}), {"OwnTag": own_tag()}]}


def text(*denied: dict[str, Any]) -> str:
    """The policy is a text, because the tag's key is a part of a condition's key, where CloudFormation evaluates no function."""
    tests = (is_protected_by(DEFAULT_TAG), "${OwnTag}")
    statements = [{"Effect": "Deny", **what, "Condition": test} for test in tests for what in denied]
    return compact({"Version": "2012-10-17", "Statement": statements}).replace('"${OwnTag}"', "${OwnTag}")


def own_tag() -> dict[str, Any]:
    """The text of IAM's condition for the parameter `ProtectTag`."""
    # A value may have a = of its own, and CloudFormation cannot split a text only once.
    has_value = {"StringEqualsIgnoreCase": {"aws:ResourceTag/${Key}": ["${Value}", "${Value}=${Rest}"]}}
    with_value = {"Fn::Sub": [compact(has_value), {"Key": part(0), "Value": part(1), "Rest": part(2)}]}
    return {"Fn::If": [HAS_VALUE, with_value, {"Fn::Sub": [compact(is_protected_by("${Key}")), {"Key": part(0)}]}]}


def part(index: int) -> dict[str, Any]:
    """A part of `ProtectTag` between its = signs, without a space beside them. Empty if there is no such part."""
    tag: dict[str, Any] = {"Fn::Join": ["", [{"Ref": "ProtectTag"}, "=="]]}
    for spaced in (" =", "= "):
        tag = {"Fn::Join": ["=", {"Fn::Split": [spaced, tag]}]}
    return {"Fn::Select": [index, {"Fn::Split": ["=", tag]}]}


def is_protected_by(tag: str) -> dict[str, dict[str, str]]:
    key = f"aws:ResourceTag/{tag}"
    # A negated operator alone also matches a resource without the tag.
    return {"Null": {key: "false"}, "StringNotEqualsIgnoreCase": {key: "false"}}


def compact(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))
