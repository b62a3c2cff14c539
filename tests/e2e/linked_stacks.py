"""Makes stacks that need each other, for tests that delete several of them."""

from __future__ import annotations

import time

import fleet
from app import REGION
from emulator import seed


def asked(*chosen, **select):
    return {"name": "night", "confirm": "night", "select": {"stacks": [stack.name for stack in chosen], **select}}


def link(stack, logical, value):
    seed.parameter(stack, logical)
    stack.rows[logical]["properties"]["Value"] = value


def write(*written, hours_old=100):
    for stack in written:
        stack.write(lastModified=int(time.time() * 1000 - hours_old * fleet.HOUR))


def is_whole(app, stack):
    return stack.survivors() == list(stack.rows) == list(app.state(stack.name)["resources"])


def encrypted_table(stack, key_arn, **fields):
    seed.table(stack, "Orders", **fields)
    stack.rows["Orders"]["properties"]["SSESpecification"] = {"SSEEnabled": True, "SSEType": "KMS", "KMSMasterKeyId": key_arn}


def keys_and_store(stacks, *, is_cycle, **fields):
    """The policy of the key names the table that it encrypts. In a cycle, the key's stack also needs a topic of the other."""
    keys, store = stacks("Keys", "Store")
    encrypted_table(store, keys.arn(seed.key(keys, "Key")), **fields)
    statement = {"Effect": "Allow", "Principal": "*", "Action": "kms:*", "Condition": {"ArnEquals": {"aws:SourceArn": store.arn("Orders")}}}
    keys.rows["Key"]["properties"]["KeyPolicy"] = {"Statement": [statement]}
    if is_cycle:
        link(keys, "Alerts", store.arn(seed.topic(store, "Alerts")))
    write(keys, store)
    return keys, store


def imports(data, api):
    data.write(outputs={data.name: "value"}, exportNames=[data.name])
    api.write(imports=[{"sourceStack": data.name, "sourceRegion": REGION, "exportName": data.name}])
    return set()
