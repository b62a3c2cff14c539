"""The stacks on which 0.8.0 was recorded, made again. Someone keeps most of them, saves their data, or undoes that."""

from __future__ import annotations

import time

from emulator import seed
from other_account import OtherStack
from stored_notes import retaining, using
from stored_orphans import ORDERS, write_events
from stored_saving import with_encrypted_orders, with_orders
from stored_stacks import LONG_AGO, other_bucket

RELEASE = "9b44c52"


def id_of_now(recorded):
    """The ID of an answer or a sweep, with the present time in it."""
    return time.strftime("%Y%m%dT%H%M%S000Z-", time.gmtime()) + recorded.partition("-")[2]


def push_unchanged(app, stack):
    """Writes the events of a deployment that changes no resource, and so no state."""
    write_events(app, stack, {"eventType": "RUN_FINISHED", "result": "SUCCEEDED"})


def write_sent(app):
    other_bucket(app)
    stack = OtherStack(app.emulator, "OldSent")
    seed.table(stack, ORDERS, constructPath="OldSent/Orders/Resource")
    stack.write()
    return stack


def undone(emulator):
    """Its key has encrypted both tables."""
    stack = with_encrypted_orders(emulator, "OldUndone", "Delete")
    stack.rows[seed.table(stack, "Carts")]["properties"]["SSESpecification"] = stack.rows[ORDERS]["properties"]["SSESpecification"]
    return stack


def back(emulator):
    """Has only what the template retains."""
    stack = retaining(emulator, "OldBack", ORDERS, "Carts")
    stack.rows[seed.log_group(stack, "Logs", name="/aws/lambda/OldBack-Api")]["deletionPolicy"] = "Retain"
    return stack


def write_old_preview(emulator):
    """Returns the stack with the table, and then the one that uses it."""
    api = with_orders(emulator, "OldNight-Api")
    web = using(emulator, "OldNight-Web", api.arn(ORDERS))
    for stack in (api, web):
        stack.write(lastModified=LONG_AGO)
    return api, web
