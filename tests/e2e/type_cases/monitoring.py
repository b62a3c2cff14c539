"""Dashboards, composite alarms, and the filters of log groups."""

from __future__ import annotations

import json
from typing import Any

from emulator import seed
from emulator.seed.builder import StackBuilder

from .case import Case, made, read


def _dashboard(stack: StackBuilder) -> str:
    widget = {"type": "text", "properties": {"markdown": "Orders"}}
    properties = {"DashboardName": stack.named("Board"), "DashboardBody": json.dumps({"widgets": [widget]})}
    stack.client("cloudwatch").put_dashboard(**properties)
    return made(stack, "AWS::CloudWatch::Dashboard", properties["DashboardName"], properties)


def _composite_alarm(stack: StackBuilder) -> str:
    return seed.composite_alarm(stack, "Health", seed.alarm(stack, "Errors"))


def _metric_filter(stack: StackBuilder) -> str:
    group = stack.physical(seed.log_group(stack, "Logs"))
    metric = {"metricName": "Errors", "metricNamespace": "Shop", "metricValue": "1"}
    stack.client("logs").put_metric_filter(logGroupName=group, filterName="errors", filterPattern="ERROR", metricTransformations=[metric])
    return made(stack, "AWS::Logs::MetricFilter", "errors", {"LogGroupName": group, "FilterPattern": "ERROR"})


def _metric_filter_exists(logs: Any, ident: str, properties: dict[str, Any]) -> bool:
    found = logs.describe_metric_filters(logGroupName=properties["LogGroupName"])["metricFilters"]
    return ident in [one["filterName"] for one in found]


def _subscription_filter(stack: StackBuilder) -> str:
    group = stack.physical(seed.log_group(stack, "Logs"))
    seed.role(stack, "Role")
    reader = stack.arn(seed.function(stack, "Reader", "Role"))
    seed.permission(stack, "Allow", "Reader", "logs.amazonaws.com")
    stack.client("logs").put_subscription_filter(logGroupName=group, filterName="errors", filterPattern="ERROR", destinationArn=reader)
    return made(stack, "AWS::Logs::SubscriptionFilter", "errors", {"LogGroupName": group, "FilterPattern": "ERROR", "DestinationArn": reader})


def _subscription_filter_exists(logs: Any, ident: str, properties: dict[str, Any]) -> bool:
    found = logs.describe_subscription_filters(logGroupName=properties["LogGroupName"])["subscriptionFilters"]
    return ident in [one["filterName"] for one in found]


CASES = [
    Case("AWS::CloudWatch::CompositeAlarm", _composite_alarm),
    Case("AWS::CloudWatch::Dashboard", _dashboard, "cloudwatch", read("get_dashboard", "DashboardName")),
    Case("AWS::Logs::MetricFilter", _metric_filter, "logs", _metric_filter_exists),
    Case("AWS::Logs::SubscriptionFilter", _subscription_filter, "logs", _subscription_filter_exists),
]
