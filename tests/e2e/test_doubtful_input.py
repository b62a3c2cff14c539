"""Input that may choose more than a person means is refused."""

from __future__ import annotations

import os
import sys

import pytest

import fleet
from app import ROOT, App
from aws_cli import aws_cli
from emulator import Emulator
from shell import on, succeeded


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator)


def test_a_near_miss_deletes_nothing_and_the_corrected_sweep_does(app, ebb):
    stacks = [fleet.stack(app.emulator, name) for name in ("Pr-demo", "Pr-old")]
    for age, exclusion, cause in (("3m", "Pr-demo", "minutes or months"), ("3d", "Pr-dmeo", "resembles Pr-demo")):
        flags = ("Pr-*", "--older-than", age, "--exclude", exclusion)
        for ran in (ebb("sweep", *flags, "--yes"), ebb("sweep", *flags, "--dry-run")):
            assert ran.code == 1 and cause in " ".join((ran.out + ran.err).split()), ran
        shown = ebb("schedule", "add", "old", *flags, "--when", "rate(1 day)", "--dry-run")
        assert cause in " ".join((shown.out + shown.err).split()), shown
    assert fleet.deleted(stacks) == []
    assert ebb("sweep", "Pr-*", "--older-than", "3min", "--exclude", "Pr-demo", "--exclude", "Gone", "--yes").code == 0
    assert fleet.deleted(stacks) == ["Pr-old"]


def test_an_older_schedule_with_m_opens_is_refused_and_has_a_command_that_mends_it(app, ebb):
    stack = fleet.stack(app.emulator, "Old-1")
    assert ebb("schedule", "add", "older", "Old-*", "--older-than", "90min", "--when", "rate(1 day)", "--yes").code == 0
    scheduler = app.emulator.client("scheduler")
    stored = scheduler.get_schedule(Name="older", GroupName="ebb")
    stored["Target"]["Input"] = stored["Target"]["Input"].replace("90min", "90m")
    scheduler.update_schedule(**{field: stored[field] for field in ("Name", "GroupName", "ScheduleExpression", "FlexibleTimeWindow", "Target")})
    with aws_cli() as folder:
        listing = f"import old_ages; print(old_ages.ages_with_m({app.outputs['SweepStateMachineArn']!r}))"
        found = on(app.emulator)(sys.executable, "-Bc", listing, PATH=f"{folder}:{os.environ['PATH']}", PYTHONPATH=str(ROOT / "infra"))
        assert succeeded(found).strip() == "{'older': '90m'}"

    refused = app.emulator.wait(app.emulator.fire_schedule("older", "ebb"))
    assert "`ebb schedule show older" in refused["cause"]["message"] and fleet.deleted([stack]) == []
    assert ebb.shell(ebb("schedule", "show", "older").command("To make it again") + " --yes").code == 0
    app.emulator.wait(app.emulator.fire_schedule("older", "ebb"))
    assert fleet.deleted([stack]) == ["Old-1"]
