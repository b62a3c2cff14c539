"""`infra/configure` refuses only the part of a schedule that it changes."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator

import pytest

from app import App
from aws_cli import aws_cli
from emulator import Emulator
from shell import Run, described, on, refused, succeeded

PAST = "at(2020-01-31T22:00:00)"
FUTURE = "at(2099-01-31T22:00:00)"
DRY_RUN = json.dumps({"stack": "Shop", "dryRun": True})
SWEEP = json.dumps({"name": "old", "confirm": "old", "select": {"olderThan": "72h"}})
INVALID = json.dumps({"stack": "Shop", "confrim": "Shop"})


@pytest.fixture(scope="module", autouse=True)
def aws_cli_in_path() -> Iterator[None]:
    with aws_cli() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", folder, prepend=os.pathsep)
        yield


@pytest.fixture
def configure(emulator: Emulator) -> Run:
    return lambda *settings: on(emulator)("infra/configure", *settings)


def test_a_time_that_is_past_fails_only_the_command_that_sets_it(emulator: Emulator, configure: Run) -> None:
    App.deployed(emulator, ScheduleExpression=PAST, ScheduleInput=DRY_RUN)
    printed = succeeded(configure(f"ScheduleExpression={PAST}", f"ScheduleInput={DRY_RUN}", "ScheduleState=ENABLED", "MaxStacks=7"))
    assert f"Warning: the schedule {PAST} never starts" in printed and described(emulator)["MaxStacks"] == "7"
    assert "confrim" in refused(configure(f"ScheduleInput={INVALID}"))
    succeeded(configure(f"ScheduleInput={SWEEP}"))
    assert "never starts" in refused(configure("ScheduleExpression=at(2021-01-31T22:00:00)"))
    assert "Next start: " in succeeded(configure(f"ScheduleExpression={FUTURE}"))


def test_a_schedule_is_switched_on_only_as_a_whole(emulator: Emulator, configure: Run) -> None:
    App.deployed(emulator)
    assert "never starts" in refused(configure(f"ScheduleExpression={PAST}", f"ScheduleInput={DRY_RUN}"))
    assert "add ScheduleInput, or ScheduleState=DISABLED" in refused(configure(f"ScheduleExpression={FUTURE}"))
    assert described(emulator)["ScheduleExpression"] == ""
    succeeded(configure(f"ScheduleExpression={FUTURE}", "ScheduleState=DISABLED"))
    assert "has no input" in refused(configure("ScheduleState=ENABLED"))
    assert "add ScheduleNoticeHours=0" in refused(configure("ScheduleState=ENABLED", "ScheduleNoticeHours=24", f"ScheduleInput={DRY_RUN}"))
    assert "Next start: " in succeeded(configure("ScheduleState=ENABLED", f"ScheduleInput={SWEEP}"))
    assert "the input is empty" in refused(configure("ScheduleInput={}")) and described(emulator)["ScheduleInput"] == SWEEP


def test_a_wrong_input_can_be_repeated_but_not_switched_on(emulator: Emulator, configure: Run) -> None:
    App.deployed(emulator, ScheduleExpression=FUTURE, ScheduleInput=INVALID, ScheduleStarts="sweep", ScheduleNoticeHours="24")
    assert "Warning: the schedule's input is not valid" in succeeded(configure("ScheduleTimezone=Europe/Berlin", f"ScheduleInput={INVALID}"))
    assert described(emulator)["ScheduleStarts"] == "sweep"
    succeeded(configure("ScheduleState=DISABLED"))
    assert "input is not valid" in refused(configure("ScheduleState=ENABLED"))
    assert "Next start: " in succeeded(configure("ScheduleState=ENABLED", f"ScheduleInput={SWEEP}"))
