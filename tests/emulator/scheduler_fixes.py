"""MiniStack's CloudFormation drops the time zone of a schedule, which Ebb reads."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ministack.services import scheduler
from ministack.services.cloudformation import provisioners

Provision = Callable[..., tuple[str, dict[str, str]]]


def apply() -> None:
    handlers = provisioners._RESOURCE_HANDLERS["AWS::Scheduler::Schedule"]
    handlers["create"] = _with_time_zone(handlers["create"], properties_at=1)
    handlers["update"] = _with_time_zone(handlers["update"], properties_at=2)


def _with_time_zone(provision: Provision, properties_at: int) -> Provision:
    def provisioned(*arguments: Any) -> tuple[str, dict[str, str]]:
        name, attributes = provision(*arguments)
        properties = arguments[properties_at]
        schedule = scheduler._schedules[f"{properties.get('GroupName', 'default')}/{name}"]
        schedule["ScheduleExpressionTimezone"] = properties.get("ScheduleExpressionTimezone", "UTC")
        return name, attributes

    return provisioned
