"""The record of a resource as cdkd writes it if Cloud Control created the resource."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

ACCOUNT = "000000000000"
REGISTRY = json.loads((Path(__file__).resolve().parents[3] / "functions/catalog/registry.json").read_text())
# Cloud Control makes up the ids of these types.
MADE_UP = {"AWS::ApiGateway::Account", "AWS::EC2::NetworkAclEntry", "AWS::IAM::Policy", "AWS::SNS::TopicPolicy", "AWS::SQS::QueuePolicy"}
# The parts of cdkd's own id in an ARN, for the types that Cloud Control identifies by one.
ARNS = {
    "AWS::AppSync::DataSource": "arn:aws:appsync:us-east-1:{account}:apis/{}/datasources/{}",
    "AWS::AppSync::GraphQLApi": "arn:aws:appsync:us-east-1:{account}:apis/{}",
    "AWS::AppSync::Resolver": "arn:aws:appsync:us-east-1:{account}:apis/{}/types/{}/resolvers/{}",
    "AWS::S3Vectors::VectorBucket": "arn:aws:s3vectors:us-east-1:{account}:bucket/{}",
}
DEFAULTS = {"AttachmentType": "IGW", "CatalogId": ACCOUNT, "SetIdentifier": ""}


def created_by_cloud_control(row: dict[str, Any]) -> dict[str, Any]:
    """`row` with the registry's identifier as its physical id."""
    return row | {"physicalId": _identifier(row), "provisionedBy": "cc-api"}


def _identifier(row: dict[str, Any]) -> str:
    kind, own = row["resourceType"], row["physicalId"]
    fields = REGISTRY.get(kind, {}).get("identifier", [])
    if kind in MADE_UP:
        return "made-up"
    if kind in ARNS and not own.startswith("arn:"):
        return ARNS[kind].format(*own.split("|"), account=ACCOUNT)
    if kind == "AWS::WAFv2::WebACL":
        return "|".join([*own.split("/")[-2:], row["properties"]["Scope"]])
    if kind == "AWS::CodeCommit::Repository":
        return row["attributes"]["RepositoryId"]
    if len(fields) < 2:
        return own
    known = {field: value for field in fields if isinstance(value := row["properties"].get(field, DEFAULTS.get(field)), str)}
    others = [part for part in own.split("|") if part not in known.values()]
    missing = [field for field in fields if field not in known]
    # Where cdkd's id has more parts than are missing, the last ones are the resource's own.
    known |= dict(zip(missing, others[len(others) - len(missing):], strict=True))
    return "|".join(known[field] for field in fields)
