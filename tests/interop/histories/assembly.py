"""Writes the cloud assembly of one stack. That is much faster than a synthesis, and has the logical IDs and paths that CDK gives."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ALIAS = "AWS::KMS::Alias"
BUCKET = "AWS::S3::Bucket"
BUCKET_POLICY = "AWS::S3::BucketPolicy"
FUNCTION = "AWS::Lambda::Function"
KEY = "AWS::KMS::Key"
LOG_GROUP = "AWS::Logs::LogGroup"
PARAMETER = "AWS::SSM::Parameter"
QUEUE = "AWS::SQS::Queue"
TABLE = "AWS::DynamoDB::Table"
VPC = "AWS::EC2::VPC"
# The types that these apps can encrypt, each with the property for its name.
DATA = {BUCKET: "BucketName", LOG_GROUP: "LogGroupName", TABLE: "TableName"}
TABLE_SCHEMA = {
    "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
    "BillingMode": "PAY_PER_REQUEST",
    "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
}
_NESTED = "Inner"
_NESTED_PATH = f"{_NESTED}.NestedStack/{_NESTED}.NestedStackResource"


@dataclass(frozen=True)
class Construct:
    type: str
    path: str
    # Its `DeletionPolicy` and its `UpdateReplacePolicy`.
    policy: str = ""
    # The path of its key or of an alias, in the root stack.
    key: str = ""
    # With 0, cdkd chooses its name. Another number is a part of its name, so a new number replaces it.
    generation: int = 0
    is_nested: bool = False
    # That of a parameter. A new value updates it in place.
    value: str = "on"

    @property
    def logical_id(self) -> str:
        return _logical_id(f"{self.path}/Resource")

    def id_in(self, root: str) -> str:
        """`stack/LogicalId`, with cdkd's name for a nested stack."""
        return f"{root}~{_logical_id(_NESTED_PATH)}/{self.logical_id}" if self.is_nested else f"{root}/{self.logical_id}"

    def name(self, preview: str) -> str:
        return f"{preview}-{self.logical_id}-v{self.generation}".lower()


def _logical_id(path: str) -> str:
    """As `makeUniqueId` of aws-cdk-lib, in core/lib/private/uniqueid.ts."""
    readable = "".join(letter for letter in path.removesuffix("/Resource") if letter.isalnum())
    return readable + hashlib.md5(path.encode(), usedforsecurity=False).hexdigest()[:8].upper()


def write(folder: Path, preview: str, stack: str, constructs: Sequence[Construct], last: Construct | None = None) -> None:
    """`last` depends on all other resources of its template, so that a deployment has finished these when it stops there."""
    def resources(is_nested: bool, keys: dict[str, Any]) -> dict[str, Any]:
        scope = f"{stack}/{_NESTED}" if is_nested else stack
        return {one.logical_id: _resource(one, preview, scope, keys.get(one.key)) for one in constructs if one.is_nested == is_nested}

    keys = [one for one in constructs if one.type == KEY]
    arns = {key.path: {"Fn::GetAtt": [key.logical_id, "Arn"]} for key in keys}
    needed = {one.key for one in constructs if one.is_nested}
    passed = {key.path: f"referenceto{stack}{key.logical_id}Arn" for key in keys if key.path in needed}
    # CDK makes the ARN of an alias from its name, so a nested stack needs no parameter for it.
    aliases = {one.path: f"arn:aws:kms:us-east-1:000000000000:alias/{one.name(preview)}" for one in constructs if one.type == ALIAS}
    root, nested = resources(False, arns | aliases), resources(True, {path: {"Ref": name} for path, name in passed.items()} | aliases)
    files: dict[str, Any] = {"root.template.json": {"Resources": root}}
    if nested:
        files["nested.template.json"] = {"Parameters": {name: {"Type": "String"} for name in passed.values()}, "Resources": nested}
        root[_logical_id(_NESTED_PATH)] = _nested_stack(stack, files["nested.template.json"], {name: arns[path] for path, name in passed.items()})
    if last:
        siblings = nested if last.is_nested else root
        siblings[last.logical_id]["DependsOn"] = sorted(set(siblings) - {last.logical_id})
    files["manifest.json"] = {"version": "48.0.0", "artifacts": {stack: {
        "type": "aws:cloudformation:stack", "environment": "aws://unknown-account/unknown-region", "displayName": stack,
        "properties": {"templateFile": "root.template.json"},
    }}}
    folder.mkdir(parents=True, exist_ok=True)
    for name, content in files.items():
        (folder / name).write_text(json.dumps(content), encoding="utf-8")


def _nested_stack(stack: str, template: dict[str, Any], parameters: dict[str, Any]) -> dict[str, Any]:
    # cdkd reads the template from the assembly. The hash in the URL tells it that the template has changed.
    digest = hashlib.sha256(json.dumps(template).encode()).hexdigest()
    url = f"https://s3.us-east-1.amazonaws.com/cdk-hnb659fds-assets-000000000000-us-east-1/{digest}.json"
    return {
        "Type": "AWS::CloudFormation::Stack", "Properties": {"Parameters": parameters, "TemplateURL": url},
        "DeletionPolicy": "Delete", "UpdateReplacePolicy": "Delete",
        "Metadata": {"aws:cdk:path": f"{stack}/{_NESTED_PATH}", "aws:asset:path": "nested.template.json", "aws:asset:property": "TemplateURL"},
    }


def _resource(construct: Construct, preview: str, scope: str, key: Any) -> dict[str, Any]:
    properties = _usual(construct)
    if construct.generation:
        properties[DATA[construct.type]] = construct.name(preview)
    if construct.type == ALIAS:
        properties = {"AliasName": f"alias/{construct.name(preview)}", "TargetKeyId": key}
    elif construct.key:
        properties |= _encryption(construct.type, key)
    policies = {"DeletionPolicy": construct.policy, "UpdateReplacePolicy": construct.policy} if construct.policy else {}
    return {"Type": construct.type, "Properties": properties, **policies, "Metadata": {"aws:cdk:path": f"{scope}/{construct.path}/Resource"}}


def _usual(construct: Construct) -> dict[str, Any]:
    if construct.type == BUCKET_POLICY:
        bucket = _logical_id(f"{construct.path.rpartition('/')[0]}/Resource")
        statement = {"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "s3:PutBucketAcl", "Resource": {"Fn::GetAtt": [bucket, "Arn"]}}
        return {"Bucket": {"Ref": bucket}, "PolicyDocument": {"Version": "2012-10-17", "Statement": [statement]}}
    return {
        FUNCTION: {"Code": {"ZipFile": "def handler(event, context): pass"}, "Handler": "index.handler", "Runtime": "python3.12",
                   "Role": "arn:aws:iam::000000000000:role/functions"},
        LOG_GROUP: {"RetentionInDays": 731},
        PARAMETER: {"Type": "String", "Value": construct.value},
        TABLE: dict(TABLE_SCHEMA),
        VPC: {"CidrBlock": "10.0.0.0/16"},
    }.get(construct.type, {})


def _encryption(kind: str, key: Any) -> dict[str, Any]:
    by_default = {"ServerSideEncryptionByDefault": {"KMSMasterKeyID": key, "SSEAlgorithm": "aws:kms"}}
    return {
        BUCKET: {"BucketEncryption": {"ServerSideEncryptionConfiguration": [by_default]}},
        LOG_GROUP: {"KmsKeyId": key},
        TABLE: {"SSESpecification": {"KMSMasterKeyId": key, "SSEEnabled": True, "SSEType": "KMS"}},
    }[kind]
