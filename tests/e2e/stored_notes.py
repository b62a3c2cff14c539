"""The resources of the stacks whose leftovers 0.4.0 has listed, with its notes on them, made again."""

from __future__ import annotations

from emulator import seed
from stored_lives import owned
from stored_stacks import LONG_AGO, PARAMETERS

RELEASE = "5835f0a"
SETTINGS = PARAMETERS | {"AcceptSchemaUpTo": "19"}


def using(emulator, name, *arns):
    """A stack whose parameter has these ARNs."""
    stack = seed.StackBuilder(emulator, name)
    stack.rows[seed.parameter(stack, "Setting")]["properties"]["Value"] = ",".join(arns)
    return stack


def retaining(emulator, name, *tables):
    stack = seed.StackBuilder(emulator, name)
    for table in tables:
        seed.table(stack, table, deletionPolicy="Retain")
    return stack


def data_and_api(emulator):
    """The second stack uses a table of the first, and retains one that is encrypted with the key of the first."""
    data = seed.StackBuilder(emulator, "OldData")
    api = using(emulator, "OldApi", data.arn(seed.table(data, "Carts")))
    key = data.arn(seed.key(data, "Key", deletionPolicy="Delete"))
    api.rows[seed.table(api, "Archive", deletionPolicy="Retain")]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": key}
    return data, api


def named(emulator):
    """Two of its parameters are shown under the same name."""
    stack = seed.StackBuilder(emulator, "OldNamed")
    for logical, path in (("Orders1A2B", "Store/Orders"), ("Twin1", "Twin"), ("Twin2", "Twin")):
        seed.parameter(stack, logical, constructPath=f"OldNamed/{path}/Resource")
    return stack


def protect(stack, table):
    """Only AWS knows of this protection."""
    stack.client("dynamodb").update_table(TableName=stack.physical(table), DeletionProtectionEnabled=True)


def write_sharing_stacks(emulator):
    """Writes two states that record the same table, and returns the first stack."""
    first, second = (seed.StackBuilder(emulator, name) for name in ("OldNight-a", "OldNight-b"))
    second.rows["Carts"] = first.rows[seed.table(first, "Carts")]
    owned(second, lastModified=LONG_AGO)
    return owned(first, lastModified=LONG_AGO)
