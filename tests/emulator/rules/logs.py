"""Log groups: the deletion protection, which MiniStack does not support."""

from __future__ import annotations

from typing import Any

from ..protocol import Reply, json_reply
from . import Aws, answers, refusal, refuses


def _protected(aws: Aws) -> set[str]:
    return aws.memory.setdefault("protected_log_groups", set())


@answers("logs", "PutLogGroupDeletionProtection")
def _protect(aws: Aws, p: dict[str, Any]) -> Reply:
    (_protected(aws).add if p["deletionProtectionEnabled"] else _protected(aws).discard)(p["logGroupIdentifier"])
    return json_reply({})


@answers("logs", "DescribeLogGroups")
def _describe(aws: Aws, p: dict[str, Any]) -> Reply | None:
    if not _protected(aws):
        return None
    found = aws("logs").describe_log_groups(**p)
    found.pop("ResponseMetadata")
    for group in found["logGroups"]:
        group["deletionProtectionEnabled"] = group["logGroupName"] in _protected(aws)
    return json_reply(found)


@refuses("logs", "DeleteLogGroup")
def _delete(aws: Aws, p: dict[str, Any]) -> None:
    if p["logGroupName"] in _protected(aws):
        raise refusal("log-group-protected")
