"""Plays the month of `story` with the real cdkd and the schedules of the manual. It ends at the first broken promise."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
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
from ..deployment import require
from ..ordinary.team import Team
from . import story
from .pipeline import Pipeline
from .promises import Watched, contents_of

MONTH = "month"
_GUIDE = "docs/guide/team.md"
_WEEK = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]
_PUSHES = time(10, tzinfo=UTC)
_NOTICE = timedelta(hours=24)


def play_month(cdkd: Cdkd) -> str:
    """Returns what was done. It has an emulator of its own, because it moves the clock."""
    if not (library := find_library()):
        raise FailedError("it needs Linux and libfaketime, to let days pass. On Debian or Ubuntu, run `apt-get install libfaketime`.")
    clock = Clock(library, cdkd.folder / "clock")
    with patch.dict(os.environ, clock.variables), Emulator(wait_scale=0.02) as emulator:
        account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        cdkd(account.variables, "bootstrap", "--yes")
        topic = account.client("sns").create_topic(Name="ebb-results")["TopicArn"]
        parameters = {"AllowDeleteRetained": "Preview-*", "ResultTopicArn": topic, "SweepMails": "one"}
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS))
        command = Command(ARTIFACTS / "ebb", emulator.endpoint, cdkd.folder).having(**clock.variables)
        return _Month(Team(app, command, account, cdkd), clock).run()


@dataclass(frozen=True)
class _Announced:
    sweep: str
    notice: Hold
    until: datetime


class _Month:
    def __init__(self, team: Team, clock: Clock) -> None:
        self._team, self._clock, self._emulator = team, clock, team.app.emulator
        self._platform = Pipeline(self._emulator, team.account, team.cdkd)
        self._pipelines = {number: Pipeline(self._emulator, team.account, team.cdkd, number) for number in story.PREVIEWS}
        self._watched: dict[int, Watched] = {}
        self._announced: _Announced | None = None

    def run(self) -> str:
        today = self._clock.now().date()
        monday = today + timedelta(days=7 - today.weekday())
        self._add_schedule("README.md", "previews")
        self._add_schedule(_GUIDE, "tidy")
        for number in range(story.DAYS):
            day = monday + timedelta(days=number)
            try:
                self._morning(day)
                self._work(day, number)
                self._evening(day)
            except FailedError as error:
                raise FailedError(f"day {number}, {self._clock.now():%a %d %b at %H:%M}: {error}") from error
        platform = contents_of(self._platform)
        require(platform.rows and not platform.lost(), "Platform must be whole", platform.lost())
        tidied = {number for number, one in self._watched.items() if one.is_tidied}
        abandoned = {number for number, pushes in story.PREVIEWS.items() if story.DAYS - 1 not in pushes}
        require(tidied == abandoned, f"the previews {abandoned} must be gone with their leftovers", tidied)
        nights = sum(one.nights_in_use for one in self._watched.values())
        return f"in {story.DAYS} days, previews in use were whole {nights} times, and {len(tidied)} abandoned ones have left nothing"

    def _morning(self, day: date) -> None:
        if sweep := self._fire("tidy", day):
            self._finish(sweep)
        for one in self._watched.values():
            one.judge_morning(self._clock.now())

    def _work(self, day: date, number: int) -> None:
        self._clock.advance_to(datetime.combine(day, _PUSHES))
        if number == story.NOTICE_FROM:
            self._add_schedule(_GUIDE, "previews")
        story.OF_PLATFORM[number].run(self._platform)
        for preview, pushes in story.PREVIEWS.items():
            if number not in pushes:
                continue
            pushes[number].run(self._pipelines[preview])
            if number == min(pushes):
                self._watched[preview] = Watched(self._team, self._pipelines[preview])
            self._watched[preview].note_push()
            if number == max(pushes):
                self._watched[preview].abandon()

    def _evening(self, day: date) -> None:
        """As on AWS, today's sweep chooses its stacks just before yesterday's notice ends."""
        yesterdays, self._announced = self._announced, None
        notice = self._emulator.hold(service=WAIT_STATE, action="Wait for the end of the notice", forever=False)
        if sweep := self._fire("previews", day):
            until(lambda: notice.calls() or self._emulator.describe(sweep)["status"] != "RUNNING")
            if notice.calls():
                self._announced = _Announced(sweep, notice, self._clock.now() + _NOTICE)
            else:
                self._finish(sweep)
        if not self._announced:
            notice.release()
        if yesterdays:
            self._clock.advance_to(yesterdays.until)
            yesterdays.notice.release()
            self._finish(yesterdays.sweep)
        for one in self._watched.values():
            one.judge_evening(self._clock.now())

    def _add_schedule(self, page: str, name: str) -> None:
        text = (ROOT / page).read_text(encoding="utf-8").replace("\\\n", "")
        [line] = re.findall(rf"^(?:\$ )?(ebb schedule add {name} .*)", text, re.MULTILINE)
        self._team.paste(f"{line} --yes")

    def _fire(self, name: str, day: date) -> str | None:
        """Moves the clock to the schedule's hour. Returns its execution, if it starts on that day."""
        schedule = self._emulator.client("scheduler").get_schedule(Name=name, GroupName="ebb")
        cron = re.fullmatch(r"cron\(0 (\d+) (?:\* \* \?|\? \* (\w+)-(\w+)) \*\)", schedule["ScheduleExpression"])
        if not cron:
            raise FailedError(f"this test cannot read {schedule['ScheduleExpression']}")
        self._clock.advance_to(datetime.combine(day, time(int(cron[1])), ZoneInfo(schedule.get("ScheduleExpressionTimezone", "UTC"))))
        starts = not cron[2] or _WEEK.index(cron[2]) <= day.isoweekday() % 7 <= _WEEK.index(cron[3])
        return self._emulator.fire_schedule(name, "ebb") if starts else None

    def _finish(self, sweep: str) -> None:
        ended = self._emulator.wait(sweep)
        require(ended["status"] == "SUCCEEDED", "a sweep has failed", ended.get("cause"))
        self._team.app.wait_for_keepers()
