"""Checks whether a role has the permissions that AWS's handler needs to delete a resource type."""

from __future__ import annotations

import json
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Any

from . import policy_conditions
from .policy_conditions import listed

REGISTRY = Path(__file__).resolve().parents[2] / "functions/catalog/registry.json"


@cache
def registry() -> dict[str, dict[str, Any]]:
    """The data of AWS about each type, from `make registry`."""
    types: dict[str, dict[str, Any]] = json.loads(REGISTRY.read_text())
    return types


def missing(iam: Any, role_arn: str, kind: str) -> list[str]:
    """The actions that the type's delete handler needs, but the role does not allow."""
    statements = _statements(iam, role_arn.rsplit("/", 1)[-1])
    allowed = [action for one in statements if one["Effect"] == "Allow" for action in _actions(one)]
    denied = [action for one in statements if _denies_everywhere(one) for action in _actions(one)]
    needed = registry().get(kind, {}).get("actions", [])
    return [action for action in needed if not _matches(action, allowed) or _matches(action, denied)]


def denied_by_tags(iam: Any, tagging: Any, role_arn: str, kind: str, identifier: str) -> list[str]:
    """The actions that the type's delete handler needs, but a Deny forbids for the tags of this resource."""
    needed, denied = registry().get(kind, {}).get("actions", []), []
    for statement in filter(_denies_by_tags, _statements(iam, role_arn.rsplit("/", 1)[-1])):
        for action in (action for action in needed if _matches(action, _actions(statement))):
            if policy_conditions.hold(statement, _resource_tags(tagging, action.partition(":")[0], identifier)):
                denied.append(action)
    return sorted(set(denied))


def _denies_by_tags(statement: dict[str, Any]) -> bool:
    keys = policy_conditions.keys(statement)
    is_of_tags = bool(keys) and all(key.startswith("aws:ResourceTag/") for key in keys)
    return statement["Effect"] == "Deny" and "*" in listed(statement.get("Resource")) and is_of_tags


def _resource_tags(tagging: Any, service: str, identifier: str) -> dict[str, str]:
    """IAM's keys for the tags of the service's resource. No bucket of the emulator has ABAC, so IAM sees no tags of S3."""
    if service == "s3":
        return {}
    name = identifier.rsplit("/", 1)[-1].rsplit(":", 1)[-1]
    pages = tagging.get_paginator("get_resources").paginate(ResourceTypeFilters=[service])
    found = [one for page in pages for one in page["ResourceTagMappingList"] if one["ResourceARN"].endswith((f"/{name}", f":{name}"))]
    return {f"aws:ResourceTag/{tag['Key']}": tag["Value"] for one in found for tag in one["Tags"]}


def _statements(iam: Any, role: str) -> list[dict[str, Any]]:
    arns = [one["PolicyArn"] for page in iam.get_paginator("list_attached_role_policies").paginate(RoleName=role) for one in page["AttachedPolicies"]]
    versions = [(arn, iam.get_policy(PolicyArn=arn)["Policy"]["DefaultVersionId"]) for arn in arns]
    documents = [iam.get_policy_version(PolicyArn=arn, VersionId=version)["PolicyVersion"]["Document"] for arn, version in versions]
    names = iam.list_role_policies(RoleName=role)["PolicyNames"]
    documents += [iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"] for name in names]
    parsed = [json.loads(one) if isinstance(one, str) else one for one in documents]
    return [statement for one in parsed for statement in listed(one["Statement"])]


def _denies_everywhere(statement: dict[str, Any]) -> bool:
    return statement["Effect"] == "Deny" and "*" in listed(statement.get("Resource")) and "Condition" not in statement


def _actions(statement: dict[str, Any]) -> list[str]:
    return [action.lower() for action in listed(statement.get("Action", []))]


def _matches(action: str, patterns: list[str]) -> bool:
    return any(fnmatchcase(action.lower(), pattern) for pattern in patterns)
