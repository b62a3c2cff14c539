"""The stacks on which 0.7.0 was recorded, made again. Most have data that someone has saved, or whose name is in the way of a push."""

from __future__ import annotations

from app import REGION
from emulator import seed
from released_choices import with_uploads
from released_notes import retaining
from released_orphans import ORDERS, operation, with_key, write_events

RELEASE = "c2ee4aa"


def with_orders(emulator, name):
    stack = seed.StackBuilder(emulator, name)
    seed.table(stack, ORDERS)
    return stack


def with_encrypted_orders(emulator, name, policy):
    stack = seed.StackBuilder(emulator, name)
    seed.key(stack, "Key", deletionPolicy=policy)
    seed.table(stack, ORDERS, deletionPolicy=policy)
    stack.rows[ORDERS]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": stack.arn("Key")}
    return stack


def trial(emulator):
    stack = with_encrypted_orders(emulator, "OldTrial", "Delete")
    stack.rows[ORDERS]["constructPath"] = "OldTrial/Store/Orders/Resource"
    seed.table(stack, "Carts")
    seed.role(stack, "Role")
    return stack


def nested(emulator):
    stack = with_orders(emulator, "OldParent-Child")
    stack.name = "OldParent~Child"  # The name of its table cannot have a tilde.
    return stack


def write_with_parent(child):
    parent = seed.StackBuilder(child.emulator, "OldParent")
    child.write(parentStack=parent.name, parentLogicalId="Child", parentRegion=REGION)
    parent.add("Child", "AWS::CloudFormation::Stack", child.name, {})
    parent.write()


def late(emulator):
    """A teardown deletes `Carts` after `Slow`."""
    stack = seed.StackBuilder(emulator, "OldLate")
    seed.table(stack, "Archive")
    seed.parameter(stack, "Slow", needs=[seed.table(stack, "Carts")])
    return stack


def back(emulator):
    return with_uploads(with_encrypted_orders(emulator, "OldBack", "Retain"), "Retain")


def pushed(emulator):
    stack = with_key(emulator, "OldPushed")
    seed.table(stack, ORDERS, deletionPolicy="Retain")
    return stack


def fail_at_the_name(app, stack):
    """Writes what cdkd writes when a first deployment fails at the name of the table. The error is from `histories/name-taken.jsonl`."""
    message = f"Failed to create DynamoDB table {ORDERS}: Table already exists: {stack.physical(ORDERS)}"
    error = {"name": "ProvisioningError", "message": message, "awsErrorCode": "ResourceInUseException"}
    create = operation(stack, "CREATE", ORDERS, eventType="RESOURCE_FAILED", error=error)
    write_events(app, stack, *create, {"eventType": "RUN_FINISHED", "result": "FAILED"})
    stack.write(resources={})


def push_with_another_table(app, old):
    stack = with_orders(app.emulator, f"{old.name}-new")
    stack.name = old.name
    create = operation(stack, "CREATE", ORDERS, physicalId=stack.physical(ORDERS))
    write_events(app, stack, *create, {"eventType": "RUN_FINISHED", "result": "SUCCEEDED"})
    stack.write()


def rolled(emulator):
    stack = retaining(emulator, "OldRolled", ORDERS)
    seed.key(stack, "Key", deletionPolicy="Retain")
    return stack


def taking_over(stack, logical, name):
    """Another stack, which records the same resource with the policy `Delete`."""
    other = seed.StackBuilder(stack.emulator, name)
    other.rows[logical] = stack.rows[logical] | {"deletionPolicy": "Delete", "constructPath": f"{name}/{logical}/Resource"}
    return other


def staging_and_preview(emulator):
    staging = with_uploads(seed.StackBuilder(emulator, "OldStaging"), "Retain")
    return staging, taking_over(staging, "Uploads", "OldPreview")
