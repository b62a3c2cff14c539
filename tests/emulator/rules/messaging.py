"""EventBridge, Kinesis, CloudWatch and Cognito."""

from __future__ import annotations

import re
from typing import Any

from . import Aws, refusal, refuses


@refuses("events", "DeleteRule")
def _rule(aws: Aws, p: dict[str, Any]) -> None:
    bus = {"EventBusName": p["EventBusName"]} if p.get("EventBusName") else {}
    if aws("events").list_targets_by_rule(Rule=p["Name"], **bus)["Targets"]:
        raise refusal("rule-has-targets")


@refuses("events", "ListTargetsByRule")
def _missing_rule(aws: Aws, p: dict[str, Any]) -> None:
    events, bus = aws("events"), p.get("EventBusName") or "default"
    try:
        events.describe_rule(Name=p["Rule"], EventBusName=bus)
    except events.exceptions.ResourceNotFoundException:
        raise refusal("rule-missing", p["Rule"], bus) from None


@refuses("events", "DeleteEventBus")
def _event_bus(aws: Aws, p: dict[str, Any]) -> None:
    if aws("events").list_rules(EventBusName=p["Name"])["Rules"]:
        raise refusal("bus-has-rules")


@refuses("kinesis", "DeleteStream")
def _stream(aws: Aws, p: dict[str, Any]) -> None:
    if p.get("EnforceConsumerDeletion") or not p.get("StreamName"):
        return
    kinesis = aws("kinesis")
    arn = kinesis.describe_stream_summary(StreamName=p["StreamName"])["StreamDescriptionSummary"]["StreamARN"]
    if kinesis.list_stream_consumers(StreamARN=arn)["Consumers"]:
        raise refusal("stream-has-consumers")


@refuses("cloudwatch", "DeleteAlarms")
def _alarms(aws: Aws, p: dict[str, Any]) -> None:
    names = p.get("AlarmNames") or [v for k, v in p.items() if k.startswith("AlarmNames.member.")]
    for composite in aws("cloudwatch").describe_alarms(AlarmTypes=["CompositeAlarm"])["CompositeAlarms"]:
        if composite["AlarmName"] in names:
            continue
        for needed in re.findall(r"(?:ALARM|OK|INSUFFICIENT_DATA)\(\s*[\"']?([^\"')]+?)[\"']?\s*\)", composite["AlarmRule"]):
            if needed.rsplit(":alarm:", 1)[-1] in names:
                raise refusal("alarm-in-use", needed)


@refuses("cognito-idp", "DeleteUserPool")
def _user_pool(aws: Aws, p: dict[str, Any]) -> None:
    pool = aws("cognito-idp").describe_user_pool(UserPoolId=p["UserPoolId"])["UserPool"]
    if pool.get("DeletionProtection") == "ACTIVE":
        raise refusal("user-pool-protected")
    if pool.get("Domain"):
        raise refusal("user-pool-has-domain")
