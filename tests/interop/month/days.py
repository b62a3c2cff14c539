"""`Days`: lets time pass on the emulator, and meanwhile starts Ebb's schedules and ends their notices, as AWS would."""

from __future__ import annotations

import contextlib
import json
import os
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta
from typing import Any
from unittest.mock import patch
from zoneinfo import ZoneInfo

import boto3

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App
from emulator import Emulator, until
from emulator.clock import Clock, find_library
from emulator.command import Command
from emulator.holds import Hold
from emulator.waits import WAIT_STATE

from ..account import Account
from ..cdkd import Cdkd, FailedError, environment
from ..deployment import knowing_all_fields, require
from ..ordinary.team import Team

_GROUP = "ebb"
_WEEK = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]


@contextlib.contextmanager
def installed(cdkd: Cdkd, parameters: Callable[[Emulator], dict[str, str]]) -> Iterator[tuple[Team, Clock]]:
    """Installs Ebb on an emulator of its own, because the clock will move."""
    if not (library := find_library()):
        raise FailedError("it needs Linux and libfaketime, to let days pass. On Debian or Ubuntu, run `apt-get install libfaketime`.")
    clock = Clock(library, cdkd.folder / "clock")
    with patch.dict(os.environ, clock.variables), Emulator(wait_scale=0.02) as emulator:
        account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        cdkd(account.variables, "bootstrap", "--yes")
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters(emulator), ARTIFACTS))
        command = Command(ARTIFACTS / "ebb", emulator.endpoint, cdkd.folder).having(**clock.variables)
        try:
            with knowing_all_fields(account):
                yield Team(app, command, account, cdkd), clock
        except FailedError as error:
            raise FailedError(f"{clock.now():%a %d %b at %H:%M}: {error}") from error


@dataclass(frozen=True)
class Sweep:
    schedule: str
    execution: str
    started: datetime


@dataclass(frozen=True)
class _Announced:
    sweep: Sweep
    notice: Hold
    until: datetime


class Days:
    def __init__(self, app: App, clock: Clock, after_sweep: Callable[[Sweep], None] = lambda _: None) -> None:
        self._app, self._emulator, self._clock, self._after_sweep = app, app.emulator, clock, after_sweep
        # All schedules have started that were due until then.
        self._reached = clock.now()
        self._announced: list[_Announced] = []

    def pass_until(self, moment: datetime) -> None:
        """As on AWS, today's sweep chooses its stacks just before yesterday's notice of 24 hours ends."""
        starts = [(start, schedule) for schedule in self._schedules() for start in _starts(schedule, self._reached, moment)]
        for start, schedule in sorted(starts, key=lambda one: one[0]):
            self._advance_to(start)
            self._start(schedule, start)
        self._advance_to(moment)
        self._reached = moment

    def _schedules(self) -> list[dict[str, Any]]:
        scheduler = self._emulator.client("scheduler")
        return [scheduler.get_schedule(Name=one["Name"], GroupName=_GROUP) for one in scheduler.list_schedules(GroupName=_GROUP)["Schedules"]]

    def _advance_to(self, moment: datetime) -> None:
        for one in sorted((one for one in self._announced if one.until <= moment), key=lambda one: one.until):
            self._announced.remove(one)
            self._clock.advance_to(one.until)
            one.notice.release()
            self._finish(one.sweep)
        self._clock.advance_to(moment)

    def _start(self, schedule: dict[str, Any], start: datetime) -> None:
        notice = self._emulator.hold(service=WAIT_STATE, action="Wait for the end of the notice", forever=False)
        sweep = Sweep(schedule["Name"], self._emulator.fire_schedule(schedule["Name"], _GROUP), start)
        until(lambda: notice.calls() or self._emulator.describe(sweep.execution)["status"] != "RUNNING")
        if notice.calls():
            hours = json.loads(schedule["Target"]["Input"])["noticeHours"]
            self._announced.append(_Announced(sweep, notice, self._clock.now() + timedelta(hours=hours)))
        else:
            notice.release()
            self._finish(sweep)

    def _finish(self, sweep: Sweep) -> None:
        ended = self._emulator.wait(sweep.execution)
        require(ended["status"] == "SUCCEEDED", f"the sweep of {sweep.schedule} has failed", ended.get("cause"))
        self._app.wait_for_keepers()
        self._after_sweep(sweep)


def _starts(schedule: dict[str, Any], after: datetime, last: datetime) -> list[datetime]:
    cron = re.fullmatch(r"cron\((\d+) (\d+) (?:\* \* \?|\? \* (\w+)(?:-(\w+))?) \*\)", schedule["ScheduleExpression"])
    if not cron:
        raise FailedError(f"this test cannot read {schedule['ScheduleExpression']}")
    weekdays = _WEEK[_WEEK.index(cron[3]):_WEEK.index(cron[4] or cron[3]) + 1] if cron[3] else _WEEK
    zone = ZoneInfo(schedule.get("ScheduleExpressionTimezone", "UTC"))
    days = (after.astimezone(zone).date() + timedelta(days=number) for number in range((last - after).days + 2))
    starts = (datetime.combine(day, time(int(cron[2]), int(cron[1])), zone) for day in days if _WEEK[day.isoweekday() % 7] in weekdays)
    return [start for start in starts if after < start <= last]
