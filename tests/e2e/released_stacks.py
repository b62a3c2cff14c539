"""The stacks on which 1f67e34 was recorded, made again."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable
from typing import Any

from app import REGION, ROOT, STATE_BUCKET, App
from emulator import seed
from emulator.seed.defaults import database_instance
from other_account import OTHER, STATE, TARGET

Stack = seed.StackBuilder
FOLDER = ROOT / "tests/released/1f67e34"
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


def retaining(app: App, name: str, create: Callable[[Stack, str], str], logical: str) -> Stack:
    stack = Stack(app.emulator, name)
    create(stack, logical)
    seed.table(stack, "Archive", deletionPolicy="Retain")
    return written(stack)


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


def for_sweeps(app: App) -> list[Stack]:
    other_bucket(app)
    imports = [{"sourceStack": "OldSwept-net", "sourceRegion": REGION, "exportName": "Url"}]
    return [
        plain(app, "OldSwept-net", lastModified=LONG_AGO, outputs={"Url": "x"}, exportNames=["Url"]),
        plain(app, "OldSwept-web", lastModified=LONG_AGO, imports=imports),
        plain(app, "OldSwept-later", {"teardown-after": "2099-01-01"}, lastModified=LONG_AGO),
        plain(app, "OldSwept-unclear", {"teardown-after": "01/02/2020"}, lastModified=LONG_AGO),
        plain(app, "OldUnswept", lastModified=LONG_AGO),
    ]


def for_teardowns(app: App) -> list[Stack]:
    shop, keys, data, database = (Stack(app.emulator, name) for name in ("OldShop", "OldKeys", "OldData", "OldDatabase"))
    seed.function(shop, "Api", seed.role(shop, "Role"))
    for stack, tables in ((shop, ("Carts", "Archive")), (data, ("Orders", "Cache"))):
        for table in tables:
            seed.table(stack, table)
    for stack in (shop, keys):
        seed.key(stack, "Key")
    database_instance(database)
    recorded = [shop, keys, data, partial(app, "OldPartial")]
    put_recorded_states(app, recorded)
    # No API says whether it exists.
    del written(database).rows["DbSecretAttachment"]
    return [*recorded, guarded(app, "OldGuarded"), database]


def put_recorded_states(app: App, stacks: Iterable[Stack]) -> None:
    """With the IDs that the resources have now."""
    keys = {f"cdkd/{stack.name}/{REGION}/state.json": stack for stack in stacks}
    states = {key: (FOLDER / "before" / key).read_text() for key in keys}
    renamed = {}
    for key, text in states.items():
        for logical, then in json.loads(text)["resources"].items():
            now = keys[key].rows[logical]
            renamed[then["physicalId"]] = now["physicalId"]
            renamed |= {value: now["attributes"][name] for name, value in then.get("attributes", {}).items()}
    for key, text in states.items():
        for old, new in renamed.items():
            text = text.replace(old, new)
        app.put(key, text.encode())
