"""The stacks on which 0.6.0 was recorded, made again. Most have data that stays for a choice, for a grant, or as an orphan."""

from __future__ import annotations

from app import REGION
from emulator import seed
from stored_lives import owned
from stored_orphans import ORDERS, with_key
from stored_stacks import LONG_AGO, PARAMETERS

RELEASE = "9f4a7f7"
SETTINGS = PARAMETERS | {"AllowDeleteRetained": "*"}


def with_uploads(stack, policy):
    """Adds a bucket with the recorded name. `seed.bucket` would give it a random one."""
    name = stack.named("Uploads").lower()
    stack.client("s3").create_bucket(Bucket=name)
    stack.add("Uploads", "AWS::S3::Bucket", name, {"BucketName": name}, attributes={"Arn": f"arn:aws:s3:::{name}"}, deletionPolicy=policy)
    return stack


def saved(emulator):
    return with_uploads(seed.StackBuilder(emulator, "OldSaved"), "Delete")


def rekeyed(emulator):
    """Its retained bucket no longer names its key."""
    return with_uploads(with_key(emulator, "OldRekeyed"), "Retain")


def dismissed(emulator):
    stack = with_key(emulator, "OldDismissed")
    seed.table(stack, ORDERS, deletionPolicy="Retain")
    stack.rows[ORDERS]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": stack.arn("Key")}
    return stack


def table_and_reader(emulator, of_table, of_reader):
    """A role of the second stack has access to the table of the first."""
    data, reader = seed.StackBuilder(emulator, of_table), seed.StackBuilder(emulator, of_reader)
    seed.policy(reader, "Reads", seed.role(reader, "Reader"), ["dynamodb:GetItem"], data.arn(seed.table(data, ORDERS)))
    return data, reader


def write_pair(emulator):
    """The first stack imports from the second, which has access to the table of the first."""
    web, core = table_and_reader(emulator, "OldPair-web", "OldPair-core")
    owned(core, lastModified=LONG_AGO, outputs={core.name: "x"}, exportNames=[core.name])
    owned(web, lastModified=LONG_AGO, imports=[{"sourceStack": core.name, "sourceRegion": REGION, "exportName": core.name}])
    return web, core


def failed(emulator):
    stack = seed.StackBuilder(emulator, "OldFailed")
    seed.key(stack, "Key", deletionPolicy="Retain")
    stack.rows[seed.log_group(stack, "Logs", "/OldFailed/Logs")]["deletionPolicy"] = "Retain"
    return stack


def cancelled(emulator):
    stack = with_key(emulator, "OldCall-cancelled")
    seed.table(stack, "Carts")
    return stack
