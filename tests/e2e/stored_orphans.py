"""The stacks on which 0.5.0 was recorded, made again. Most have resources that an earlier deployment has left."""

from __future__ import annotations

import json
from datetime import UTC, datetime

from app import REGION
from emulator import seed
from encrypted import database, volume
from stored_lives import owned
from stored_notes import retaining, using
from stored_stacks import LONG_AGO

RELEASE = "f4f3730"
ORDERS, JOBS = "OrdersA9B65338", "JobsDF1CC2D4"


def with_key(emulator, name):
    stack = seed.StackBuilder(emulator, name)
    seed.key(stack, "Key", deletionPolicy="Delete")
    return stack


def pushed(emulator):
    """It retains a log group, and a table that its key encrypts."""
    stack = with_key(emulator, "OldPushed")
    seed.table(stack, ORDERS, deletionPolicy="Retain", constructPath="OldPushed/Store/Orders/Resource")
    stack.rows[ORDERS]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": stack.arn("Key")}
    stack.rows[seed.log_group(stack, "Logs", "/team/OldPushed")]["deletionPolicy"] = "Retain"
    return stack


def copied(emulator):
    """Someone has deleted its database. AWS still has the snapshot `saved`."""
    stack, rds, name = with_key(emulator, "OldCopied"), emulator.client("rds"), "oldcopied-db"
    database(stack, name, stack.arn("Key"))
    stack.add("Db", "AWS::RDS::DBInstance", name, {"KmsKeyId": stack.arn("Key")}, deletionPolicy="Retain")
    rds.create_db_snapshot(DBInstanceIdentifier=name, DBSnapshotIdentifier="saved")
    rds.delete_db_instance(DBInstanceIdentifier=name, SkipFinalSnapshot=True)
    return stack


def key_and_volume(emulator):
    """A stack with a key and its alias, and the ID of a volume that names the key by that alias. No state records the volume."""
    stack = with_key(emulator, "OldKeys")
    return stack, volume(stack, stack.physical(seed.key_alias(stack, "Alias", "Key")))


def write_night_stacks(emulator):
    """The first stack uses the queue of the second. States of this version have no construct paths, so Ebb shortens their logical IDs."""
    data = seed.StackBuilder(emulator, "OldNight-data")
    seed.table(data, ORDERS)
    stacks = using(emulator, "OldNight-api", data.arn(seed.queue(data, JOBS))), data, retaining(emulator, "OldNight-other", ORDERS)
    return [owned(stack, version=11, lastModified=LONG_AGO) for stack in stacks]


def write_events(app, stack, *events):
    now = datetime.now(UTC)
    millis = f"{now.microsecond // 1000:03}"
    common = {"timestamp": f"{now:%Y-%m-%dT%H:%M:%S}.{millis}Z", "stackName": stack.name}
    started = {"eventType": "RUN_STARTED", "command": "deploy", "region": REGION, "cdkdVersion": "0.284.40"}
    lines = "".join(json.dumps(common | event) + "\n" for event in (started, *events))
    app.put(f"cdkd/{stack.name}/{REGION}/deployments/{now:%Y%m%dT%H%M%S}{millis}Z-1a2b3c4d.jsonl", lines.encode())
