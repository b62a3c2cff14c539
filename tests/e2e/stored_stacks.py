"""Small stacks with the tags that the stored schedules choose by, and the parameters with which the releases were recorded."""

from __future__ import annotations

import time
from typing import Any

from app import REGION, STATE_BUCKET, App
from emulator import seed
from other_account import OTHER, STATE, TARGET

Stack = seed.StackBuilder
PARAMETERS = {"DenyStacks": "*Denied", "AllowDeleteRetained": "Old*", "AllowedTargetRoles": TARGET["roleArn"], "EventAccounts": OTHER}
TAGS = {"owner": "orders-team", "env": "preview", "teardown-after": "2020-01-01", "ttl": "3d"}
LONG_AGO = 1_600_000_000_000
TAGGED = ("AWS::DynamoDB::Table", "AWS::SSM::Parameter", "AWS::EC2::VPC", "AWS::RDS::DBInstance")


def other_bucket(app: App) -> None:
    app.emulator.client("s3", account=OTHER).create_bucket(Bucket=STATE)


def written(stack: Stack, tags: dict[str, str] | None = None, **fields: Any) -> Stack:
    for row in stack.rows.values():
        if row["resourceType"] in TAGGED:
            row["properties"]["Tags"] = [{"Key": key, "Value": value} for key, value in (TAGS | (tags or {})).items()]
    stack.write(**fields)
    return stack


def plain(app: App, name: str, tags: dict[str, str] | None = None, **fields: Any) -> Stack:
    stack = Stack(app.emulator, name)
    seed.parameter(stack, "Setting")
    return written(stack, tags, **fields)


def guarded(app: App, name: str) -> Stack:
    stack = Stack(app.emulator, name)
    seed.table(stack, "Orders", protected=True)
    seed.parameter(stack, "Setting")
    return written(stack)


def partial(app: App, name: str) -> Stack:
    stack = Stack(app.emulator, name)
    seed.parameter(stack, "Setting", needs=[seed.layer(stack, "Layer")])
    denied = {"service": "lambda", "action": "DeleteLayerVersion", "match": f"{name}-Layer", "code": "AccessDenied", "status": 403}
    app.emulator.add_faults(denied | {"agent": "rust", "forever": True})
    return written(stack)


def lock(app: App, name: str) -> None:
    now = int(time.time() * 1000)
    app.put(f"cdkd/{name}/{REGION}/lock.json", {"owner": "jo@build:7", "timestamp": now, "expiresAt": now + 900_000, "operation": "deploy"})


def forget_stacks(app: App) -> None:
    """A sweep and a list name all stacks of the bucket."""
    for key in app.keys("cdkd/") + app.keys("ebb/kept/"):
        app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=key)
