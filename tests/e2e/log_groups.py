"""Lists log groups, and makes those that AWS creates outside a stack."""

from __future__ import annotations

from emulator import seed


def groups(stack: seed.StackBuilder) -> set[str]:
    pages = stack.client("logs").get_paginator("describe_log_groups").paginate()
    return {group["logGroupName"] for page in pages for group in page["logGroups"]}


def made_by_aws(stack: seed.StackBuilder, name: str) -> str:
    if name not in groups(stack):
        stack.client("logs").create_log_group(logGroupName=name)
    return name
