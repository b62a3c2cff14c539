"""Plays the month of `story` with the real cdkd and sweeps by age. It ends at the first broken promise."""

from __future__ import annotations

from datetime import UTC, datetime, time, timedelta

from emulator import Emulator
from emulator.clock import Clock
from mails import Mailbox

from ..cdkd import Cdkd
from ..deployment import require
from ..month.days import Days, installed
from ..ordinary.team import Team
from . import story
from .pipeline import Pipeline
from .promises import PERIOD, TIDY_AFTER, Watched, contents_of

BY_AGE = "month-by-age"
# These previews have no pull request. Their period is much shorter than the manual's, so that one month has room for many cases.
_SWEEP = f"ebb schedule add previews 'Preview-*' --older-than {PERIOD.days}d --timezone Europe/Berlin --yes"
_WITHOUT_NOTICE = f"{_SWEEP} --when 'cron(0 22 ? * MON-FRI *)'"
_WITH_NOTICE = f"{_SWEEP} --when 'cron(0 22 ? * SUN-THU *)' --notice-hours 24 --replace"
_TIDY = (f"ebb schedule add tidy 'Preview-*' --only-leftovers --older-than {TIDY_AFTER.days}d --delete-retained --delete-data "
         "--when 'cron(0 4 * * ? *)' --yes")
# The morning follows `tidy`, and the evening follows `previews`.
_MORNING, _PUSHES, _EVENING = (time(hour, tzinfo=UTC) for hour in (5, 10, 22))


def play_by_age(cdkd: Cdkd) -> str:
    """Returns what was done."""
    with installed(cdkd, _parameters) as (team, clock):
        return _Month(team, clock).run()


def _parameters(emulator: Emulator) -> dict[str, str]:
    topic = emulator.client("sns").create_topic(Name="ebb-results")["TopicArn"]
    # A notice needs a subscription.
    Mailbox(emulator, topic)
    return {"AllowDeleteRetained": "Preview-*", "ResultTopicArn": topic, "SweepMails": "one"}


class _Month:
    def __init__(self, team: Team, clock: Clock) -> None:
        self._team, self._clock, self._days = team, clock, Days(team.app, clock)
        self._platform = Pipeline(team.app.emulator, team.account, team.cdkd)
        self._pipelines = {number: Pipeline(team.app.emulator, team.account, team.cdkd, number) for number in story.PREVIEWS}
        self._watched: dict[int, Watched] = {}

    def run(self) -> str:
        today = self._clock.now().date()
        monday = today + timedelta(days=7 - today.weekday())
        self._days.pass_until(datetime.combine(monday, _MORNING))
        self._team.paste(_WITHOUT_NOTICE)
        self._team.paste(_TIDY)
        for number in range(story.DAYS):
            day = monday + timedelta(days=number)
            self._days.pass_until(datetime.combine(day, _MORNING))
            for one in self._watched.values():
                one.judge_morning(self._clock.now())
            self._days.pass_until(datetime.combine(day, _PUSHES))
            self._work(number)
            self._days.pass_until(datetime.combine(day, _EVENING))
            for one in self._watched.values():
                one.judge_evening(self._clock.now())
        platform = contents_of(self._platform)
        require(platform.rows and not platform.lost(), "Platform must be whole", platform.lost())
        tidied = {number for number, one in self._watched.items() if one.is_tidied}
        abandoned = {number for number, pushes in story.PREVIEWS.items() if story.DAYS - 1 not in pushes}
        require(tidied == abandoned, f"the previews {abandoned} must be gone with their leftovers", tidied)
        nights = sum(one.nights_in_use for one in self._watched.values())
        return f"in {story.DAYS} days, previews in use were whole {nights} times, and {len(tidied)} abandoned ones have left nothing"

    def _work(self, number: int) -> None:
        if number == story.NOTICE_FROM:
            self._team.paste(_WITH_NOTICE)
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
