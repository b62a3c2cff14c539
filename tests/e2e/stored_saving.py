"""The stacks on which 0.7.0 was recorded, made again. Most have data that someone has saved, or whose name is in the way of a push."""

from __future__ import annotations

from app import REGION
from emulator import seed
from stored_choices import with_uploads
from stored_notes import retaining
from stored_orphans import ORDERS, with_key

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


def back(emulator):
    return with_uploads(with_encrypted_orders(emulator, "OldBack", "Retain"), "Retain")


def pushed(emulator):
    stack = with_key(emulator, "OldPushed")
    seed.table(stack, ORDERS, deletionPolicy="Retain")
    return stack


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
