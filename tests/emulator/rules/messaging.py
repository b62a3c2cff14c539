"""EventBridge, Kinesis, CloudWatch and Cognito."""

from __future__ import annotations

import re
from typing import Any

from . import Aws, Refused, refuses


@refuses("events", "DeleteRule")
def _rule(aws: Aws, p: dict[str, Any]) -> None:
    bus = {"EventBusName": p["EventBusName"]} if p.get("EventBusName") else {}
    if aws("events").list_targets_by_rule(Rule=p["Name"], **bus)["Targets"]:
        raise Refused("ValidationException", "Rule can't be deleted since it has targets.")


@refuses("events", "ListTargetsByRule")
def _missing_rule(aws: Aws, p: dict[str, Any]) -> None:
    events, bus = aws("events"), p.get("EventBusName") or "default"
    try:
        events.describe_rule(Name=p["Rule"], EventBusName=bus)
    except events.exceptions.ResourceNotFoundException:
        raise Refused("ResourceNotFoundException", f"Rule {p['Rule']} does not exist on EventBus {bus}.") from None


@refuses("events", "DeleteEventBus")
def _event_bus(aws: Aws, p: dict[str, Any]) -> None:
    if aws("events").list_rules(EventBusName=p["Name"])["Rules"]:
        raise Refused("ValidationException", f"Cannot delete event bus {p['Name']} because it has rules.")


@refuses("kinesis", "DeleteStream")
def _stream(aws: Aws, p: dict[str, Any]) -> None:
    if p.get("EnforceConsumerDeletion") or not p.get("StreamName"):
        return
    kinesis = aws("kinesis")
    arn = kinesis.describe_stream_summary(StreamName=p["StreamName"])["StreamDescriptionSummary"]["StreamARN"]
    if kinesis.list_stream_consumers(StreamARN=arn)["Consumers"]:
        raise Refused("ResourceInUseException", "Stream has registered consumers")


@refuses("cloudwatch", "DeleteAlarms")
def _alarms(aws: Aws, p: dict[str, Any]) -> None:
    names = p.get("AlarmNames") or [v for k, v in p.items() if k.startswith("AlarmNames.member.")]
    for composite in aws("cloudwatch").describe_alarms(AlarmTypes=["CompositeAlarm"])["CompositeAlarms"]:
        if composite["AlarmName"] in names:
            continue
        for needed in re.findall(r"(?:ALARM|OK|INSUFFICIENT_DATA)\(\s*[\"']?([^\"')]+?)[\"']?\s*\)", composite["AlarmRule"]):
            if needed.rsplit(":alarm:", 1)[-1] in names:
                raise Refused(
                    "ValidationError", f"Cannot delete {needed} as there are composite alarm(s) depending on it."
                )


@refuses("cognito-idp", "DeleteUserPool")
def _user_pool(aws: Aws, p: dict[str, Any]) -> None:
    pool = aws("cognito-idp").describe_user_pool(UserPoolId=p["UserPoolId"])["UserPool"]
    if pool.get("DeletionProtection") == "ACTIVE":
        raise Refused("InvalidParameterException", "The user pool cannot be deleted because deletion protection is activated.")
    if pool.get("Domain"):
        raise Refused(
            "InvalidParameterException", "User pool cannot be deleted. It has a domain configured that should be deleted first."
        )
