"""Delivers an event to the bus of another account, which MiniStack does not do: starts the state machines of the rules that match. It
does not check the bus's policy, because MiniStack's CloudFormation drops it."""

from __future__ import annotations

import json
import time
import uuid
from typing import Any

from .clients import Clients
from .protocol import Call
from .strict_events import target_input


def put_events(clients: Clients, call: Call) -> dict[str, Any] | None:
    """The answer to a PutEvents for a bus of another account. `None` for every other call."""
    if (call.service, call.action) != ("events", "PutEvents"):
        return None
    entries, sender = json.loads(call.body)["Entries"], clients.account(call.access_key)
    owners = {entry["EventBusName"].split(":")[4] for entry in entries if entry.get("EventBusName", "").startswith("arn:")}
    if not owners - {"000000000000" if sender == "test" else sender}:
        return None
    return {"FailedEntryCount": 0, "Entries": [{"EventId": _deliver(clients, sender, entry)} for entry in entries]}


def _deliver(clients: Clients, sender: str, entry: dict[str, Any]) -> str:
    _, _, _, region, owner, resource = entry["EventBusName"].split(":")
    name, events = resource.removeprefix("event-bus/"), clients.get("events", owner, region)
    event = {"version": "0", "id": str(uuid.uuid4()), "detail-type": entry["DetailType"], "source": entry["Source"], "account": sender,
             "time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), "region": region, "resources": [], "detail": json.loads(entry["Detail"])}
    # AWS accepts an event for a bus that does not exist, and drops it.
    if name not in {bus["Name"] for bus in events.list_event_buses()["EventBuses"]}:
        return str(event["id"])
    for rule in events.list_rules(EventBusName=name)["Rules"]:
        if events.test_event_pattern(EventPattern=rule["EventPattern"], Event=json.dumps(event))["Result"]:
            for target in events.list_targets_by_rule(Rule=rule["Name"], EventBusName=name)["Targets"]:
                machines = clients.get("stepfunctions", owner, region)
                machines.start_execution(stateMachineArn=target["Arn"], name=event["id"], input=target_input(target, event))
    return str(event["id"])
