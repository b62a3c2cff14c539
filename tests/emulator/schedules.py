"""Fires a schedule of EventBridge Scheduler now, so that no test has to wait for its time."""

from __future__ import annotations

import time
import uuid
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .emulator import Emulator


def fire(emulator: Emulator, name: str, group: str) -> str:
    """Start the state machine of a schedule with the schedule's input; returns the ARN of the execution."""
    scheduler = emulator.client("scheduler")
    schedule = scheduler.get_schedule(Name=name, GroupName=group)
    target = schedule["Target"]
    if schedule["State"] != "ENABLED":
        raise ValueError(f"the schedule {group}/{name} is {schedule['State']}, so it never fires")
    if ":stateMachine:" not in target["Arn"]:
        raise ValueError(f"the schedule {group}/{name} has the target {target['Arn']}, but the emulator fires only at state machines")
    # Scheduler passes the text on as it is, apart from its keywords.
    text = (target.get("Input") or "{}").replace("<aws.scheduler.schedule-arn>", schedule["Arn"])
    text = text.replace("<aws.scheduler.scheduled-time>", time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))
    execution: str = emulator.client("stepfunctions").start_execution(
        stateMachineArn=target["Arn"], name=str(uuid.uuid4()), input=text)["executionArn"]
    if schedule["ScheduleExpression"].startswith("at(") and schedule.get("ActionAfterCompletion") == "DELETE":
        scheduler.delete_schedule(Name=name, GroupName=group)
    return execution
