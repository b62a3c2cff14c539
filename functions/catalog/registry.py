#!/usr/bin/env python3
"""Writes registry.json: what AWS says of each resource type, from the CloudFormation schemas that the pinned cfn-lint package ships.

`make registry` runs this script. A test fails when the file differs from what the package says.

A type keeps its last line if AWS withdraws its schema or its delete handler, because states still record its resources.

The file is one JSON object with one line per type. A line holds:

    identifier    the fields of the identifier that Cloud Control takes, in order
    physicalId    which field of a composite identifier the recorded physical id is, when it is only one of them
    attributes    the other fields that AWS makes up: they are recorded as attributes, all others as properties
    protection    the property that protects it from being deleted, its values for on and for off, and the actions that read and set it
    created       the property that says when it was created, if another resource can get its name later
    setting       for a value inside another resource: the properties that name that resource (of), and those that hold the value
    deleteOptions the properties that steer its delete. AWS does not store them, so Cloud Control cannot give them to the handler
    reads         what the read handler calls, for a type with `created` or `setting`, or whose attribute in unique-ids.txt it returns
    actions       what the delete handler calls; missing when the type has no delete handler, so Cloud Control cannot delete it
"""

from __future__ import annotations

import json
import re
from importlib.util import find_spec
from pathlib import Path
from typing import Any

REGISTRY = Path(__file__).resolve().parent / "registry.json"
UNIQUE_IDS = dict(line.split() for line in REGISTRY.with_name("unique-ids.txt").read_text().splitlines())

# Wrong names and wildcards in the schemas, and what is meant. An empty list: AWS uses the name internally, or another name of the same
# list does it already.
CORRECTIONS: dict[str, list[str]] = {
    "": [],
    "application-autoscaling:Describe*": ["DescribeScalableTargets", "DescribeScalingPolicies", "DescribeScheduledActions"],
    "autoscaling:Describe*": ["DescribeAutoScalingGroups", "DescribeScalingActivities"],
    "chime:*": ["DeleteAppInstance", "DeleteAppInstanceUser", "DescribeAppInstance", "ListAppInstanceUsers"],
    "cloudformation:Describe*": ["DescribeStackInstance", "DescribeStackSet", "DescribeStackSetOperation", "DescribeStacks"],
    "cloudformation:List*": ["ListStackInstances", "ListStackSetOperationResults", "ListStackSetOperations", "ListStackSets"],
    "ds:CheckStabilizationForDelete": [],
    "dynamodb:Describe*": ["DescribeTable"],
    "ec2:DeleteVpcEndpoint": ["DeleteVpcEndpoints"],
    "ec2:DeleteVpcEndpointServicePermissions": [],
    "ec2:DescribeSecurityGroup": ["DescribeSecurityGroups"],
    "ec2:DescribeVpcEndpoint": ["DescribeVpcEndpoints"],
    "efs:DeleteFileSystem": [],
    "efs:DeleteMountTarget": [],
    "efs:DescribeMountTargets": [],
    "events:*": ["DeleteRule", "DescribeRule", "ListTargetsByRule", "RemoveTargets"],
    "initech:DeleteReport": [],
    "managed-fleets:DeleteAutoScalingGroup": [],
    "managed-fleets:Get*": [],
    "memorydb:ModifyReplicationGroup": [],
    "organizations:*": ["DescribeOrganization", "ListDelegatedAdministrators", "ListDelegatedServicesForAccount"],
    "organizations:Describe*": ["DescribeOrganization", "DescribeOrganizationalUnit"],
    "organizations:List*": ["ListAWSServiceAccessForOrganization", "ListAccountsForParent", "ListDelegatedAdministrators", "ListRoots"],
    "quickbeam-admin:RemoveCertificateRelation": [],
    "quickbeam:RemoveCertificateRelation": [],
    "resolverdnssec:DeleteConfig": [],
    "resolverquerylogging:DeleteConfig": [],
    "resolverquerylogging:DisassociateConfig": [],
    "resolverquerylogging:ListConfig": [],
    "resolverquerylogging:ListConfigAssociation": [],
    "s3:*": ["DeleteBucket", "DeleteBucketPolicy", "DeleteObject", "DeleteObjectVersion", "ListBucket", "ListBucketVersions"],
    "s3:DoesObjectExist": ["GetObject"],
    "s3:ListObjects": ["ListBucket"],
    "s3:ListObjectsV2": ["ListBucket"],
    "securitylake:List*": ["ListDataLakeExceptions", "ListDataLakes", "ListLogSources", "ListSubscribers"],
    "ssm:Describe*": ["DescribeAssociation", "DescribeAutomationExecutions"],
    "ssm:Get*": ["GetAutomationExecution", "GetDocument"],
    "ssm:List*": ["ListAssociations", "ListDocuments", "ListResourceDataSync"],
    "stepfunctions:DescribeStateMachine": ["states:DescribeStateMachine"],
    "stepfunctions:StopExecution": ["states:StopExecution"],
    "vpc-lattice:DescribeServiceNetworkVpcEndpointAssociation": ["ListServiceNetworkVpcEndpointAssociations"],
    "workspaces-web:GetPortal*": ["GetPortal", "GetPortalServiceProviderMetadata"],
}

# Schemas list what a handler may call at all. A delete creates only snapshots, grants no rights and reads no secrets.
NOT_OF_A_DELETE = re.compile(
    r".*:create(?!\w*snapshot$)|eks:associateaccesspolicy|iam:(assumerole|passrole|put|tag)|kms:putkeypolicy|lambda:addpermission"
    r"|secretsmanager:(get|put)secretvalue|sts:assumerole", re.IGNORECASE)
# What reads a resource and switches its protection off.
READS_OR_SETS = re.compile(r".*:(batchget|describe|get|list|modify|update)", re.IGNORECASE)
# RUM's read handler lists it, but a comparison needs no data.
READS_DATA = {"dynamodb:GetItem"}

CREATED = re.compile(r"Creat(e|ed|ion)(At|On|Date|Time|DateTime|Timestamp)", re.IGNORECASE)
POLICIES = ("Policy", "PolicyDocument", "ResourcePolicy", "Statement")
# Names of a policy itself, not of what it belongs to.
OWN_NAMES = {"Name", "PolicyName", "StatementId", "Type"}
TARGETS = ["CarrierGatewayId", "CoreNetworkArn", "EgressOnlyInternetGatewayId", "GatewayId", "InstanceId", "LocalGatewayId", "NatGatewayId",
           "NetworkInterfaceId", "TransitGatewayId", "VpcEndpointId", "VpcPeeringConnectionId"]
# Settings whose identifier does not name what they belong to, and settings that are no policies.
SETTINGS: dict[str, tuple[list[str], list[str]]] = {
    "AWS::EC2::Route": (["RouteTableId"], TARGETS),
    "AWS::EC2::TransitGatewayRoute": (["TransitGatewayRouteTableId"], ["TransitGatewayAttachmentId"]),
    "AWS::EC2::VPCDHCPOptionsAssociation": (["VpcId"], ["DhcpOptionsId"]),
    "AWS::IAM::Policy": (["Groups", "Roles", "Users"], ["PolicyDocument"]),
    "AWS::Route53::RecordSet": (["HostedZoneId"], ["AliasTarget", "ResourceRecords"]),
    "AWS::Route53::RecordSetGroup": (["HostedZoneId"], ["RecordSets"]),
    "AWS::SNS::TopicPolicy": (["Topics"], ["PolicyDocument"]),
    "AWS::SQS::QueuePolicy": (["Queues"], ["PolicyDocument"]),
    "AWS::SecretsManager::ResourcePolicy": (["SecretId"], ["ResourcePolicy"]),
    "AWS::WAFv2::WebACLAssociation": (["ResourceArn"], ["WebACLArn"]),
}

STEERS_A_DELETE = re.compile(r"Delet|Final|Force|PendingWindow|Preserve|RecoveryWindow|Retain")
# They have such a name, but steer a create or an update.
NOT_FOR_A_DELETE = re.compile(
    r"AppStream::.*|EKS::Cluster\.Force|SageMaker::Endpoint\..*|.*\.Force(AliasCreation|NewDeployment|Rediscovery|Update|UpdateEnabled)")

PROTECTION = re.compile(r"(Deletion|Delete|Mutation|Termination)Protect(ion|ed)(Enabled)?")
ON = {True, "ACTIVE", "ENABLED"}
OFF = {False, "INACTIVE", "DISABLED"}


def schemas() -> list[dict[str, Any]]:
    """The schemas of all types of AWS, sorted by name; those of AWS SAM are templates for others."""
    package = find_spec("cfnlint")
    assert package and package.origin, "cfn-lint is not installed: make setup"
    folder = Path(package.origin).parent / "data" / "schemas" / "resources"
    found = [json.loads(path.read_text()) for path in folder.glob("*.json")]
    own = (schema for schema in found if re.match(r"AWS::(?!Serverless::)", schema["typeName"]))
    return sorted(own, key=lambda schema: schema["typeName"])


def entry(schema: dict[str, Any]) -> dict[str, Any]:
    """The line of one type."""
    fields = names(schema, "primaryIdentifier")
    made_up = [field for field in fields if field in names(schema, "readOnlyProperties")]
    own = recorded_as_physical_id(schema, fields, made_up) if len(fields) > 1 else None
    line = {
        "identifier": fields,
        "physicalId": own,
        "attributes": [field for field in made_up if field != own] if len(fields) > 1 else None,
        "protection": protection(schema),
        "created": created(schema),
        "setting": setting(schema),
        "deleteOptions": delete_options(schema),
        "actions": actions(schema, "delete"),
    }
    has_unique_id = UNIQUE_IDS.get(schema["typeName"]) in names(schema, "readOnlyProperties")
    if line["created"] or line["setting"] or has_unique_id:
        called = [action for action in actions(schema, "read") or [] if action not in READS_DATA]
        line["reads"] = [action for action in called if READS_OR_SETS.match(action)] or called
    return {key: value for key, value in line.items() if value or key == "actions" and value is not None}


def names(schema: dict[str, Any], key: str) -> list[str]:
    """Property names of a list of JSON pointers."""
    return [pointer.removeprefix("/properties/") for pointer in schema.get(key, [])]


def recorded_as_physical_id(schema: dict[str, Any], fields: list[str], made_up: list[str]) -> str | None:
    """The one field that AWS makes up; without any, the resource's own name, which AWS makes up when the template gives none."""
    kind = schema["typeName"].split("::")[-1].lower()
    optional = (field for field in fields if field not in schema.get("required", []))
    own_names = [field for field in optional if kind.endswith(field.lower().removesuffix("name"))]
    candidates = made_up or own_names
    return candidates[0] if len(candidates) == 1 else None


def actions(schema: dict[str, Any], handler: str) -> list[str] | None:
    """The IAM actions of a handler, sorted and without what no delete needs; `None` when there is no such handler."""
    listed = schema.get("handlers", {}).get(handler)
    if listed is None:
        return None
    found: dict[str, str] = {}
    for action in listed["permissions"]:
        service, _, _ = action.partition(":")
        for meant in CORRECTIONS.get(action, [action]):
            service, _, name = (meant if ":" in meant else f"{service}:{meant}").partition(":")
            meant = f"{service.lower()}:{name}"
            assert re.fullmatch(r"[a-z0-9-]+:[\w.]+", meant), f"{schema['typeName']}: what is meant by {action!r}? See CORRECTIONS"
            if not NOT_OF_A_DELETE.match(meant):
                found.setdefault(meant.lower(), meant)
    return sorted(found.values())


def protection(schema: dict[str, Any]) -> dict[str, Any] | None:
    """The deletion protection that Cloud Control can switch off."""
    for name, shape in schema["properties"].items():
        if not PROTECTION.fullmatch(name) or "update" not in schema.get("handlers", {}):
            continue
        values = switch(schema, shape)
        if values:
            calls = {*(actions(schema, "read") or []), *(actions(schema, "update") or [])}
            return {"property": name, **values, "actions": sorted(filter(READS_OR_SETS.match, calls))}
    return None


def delete_options(schema: dict[str, Any]) -> list[str]:
    """The write-only properties that steer a delete. A service applies the others itself, because it has stored them."""
    kind = schema["typeName"].removeprefix("AWS::")
    found = (name for name in names(schema, "writeOnlyProperties") if "/" not in name and STEERS_A_DELETE.search(name))
    return sorted(name for name in found if not NOT_FOR_A_DELETE.fullmatch(f"{kind}.{name}"))


def created(schema: dict[str, Any]) -> str | None:
    """The property with the creation time. An id that AWS makes up is never used again, so it needs none."""
    read_only = names(schema, "readOnlyProperties")
    if "read" not in schema.get("handlers", {}) or any(field in read_only for field in names(schema, "primaryIdentifier")):
        return None
    return next(filter(CREATED.fullmatch, read_only), None)


def setting(schema: dict[str, Any]) -> dict[str, list[str]] | None:
    """Where a setting is, and what holds its value."""
    name, fields = schema["typeName"], names(schema, "primaryIdentifier")
    if name in SETTINGS:
        of, value = SETTINGS[name]
        return {"of": of, "value": value}
    of = [field for field in fields if field not in OWN_NAMES]
    value = [field for field in POLICIES if field in schema["properties"]]
    is_read_only = any(field in names(schema, "readOnlyProperties") for field in fields)
    if not name.endswith("Policy") or is_read_only or "read" not in schema.get("handlers", {}) or not of or not value:
        return None
    return {"of": of, "value": value}


def switch(schema: dict[str, Any], shape: dict[str, Any]) -> dict[str, Any] | None:
    """The values for on and off of a flag, of a word, or of an object with a mode."""
    while "$ref" in shape:
        shape = schema["definitions"][shape["$ref"].removeprefix("#/definitions/")]
    if "Mode" in shape.get("properties", {}):
        inner = switch(schema, shape["properties"]["Mode"])
        return inner and {key: {"Mode": value} for key, value in inner.items()}
    values = [True, False] if shape["type"] == "boolean" else shape.get("enum", [])
    on, off = ([value for value in values if value in wanted] for wanted in (ON, OFF))
    return {"on": on[0], "off": off[0]} if on and off else None


def renewed(before: dict[str, Any], published: dict[str, Any]) -> dict[str, Any]:
    """The published lines, and the earlier line of each type whose schema or delete handler AWS has withdrawn."""
    entries = dict(before)
    for name, line in published.items():
        if "actions" in line or "actions" not in before.get(name, {}):
            entries[name] = line
    return entries


def rendered() -> str:
    """The text of registry.json."""
    entries = renewed(json.loads(REGISTRY.read_text()), {schema["typeName"]: entry(schema) for schema in schemas()})
    lines = (f"{json.dumps(name)}: {json.dumps(entries[name])}" for name in sorted(entries))
    return "{\n" + ",\n".join(lines) + "\n}\n"


if __name__ == "__main__":
    REGISTRY.write_text(rendered())
