"""Input that is valid, but may choose too much, gets a warning before anything is deleted."""

from __future__ import annotations

import pytest

import fleet
from app import App
from emulator import Emulator


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator)


def test_a_sweep_without_a_plan_warns_before_it_starts(app, ebb):
    stacks = [fleet.stack(app.emulator, name) for name in ("Pr-demo", "Pr-main")]
    ended = ebb("sweep", "Pr-*", "--older-than", "3m", "--exclude", "Pr-dmeo", "--exclude", "Pr-main", "--yes")
    before, _ = " ".join(ended.out.split()).split("Started ", 1)
    assert "The age 3m means 3 minutes" in before and "The exclusion Pr-dmeo matches no stack" in before, ended
    assert "Pr-main" not in before
    assert ended.code == 0 and fleet.deleted(stacks) == ["Pr-demo"]


def test_a_schedule_warns_before_it_is_added(app, ebb):
    ended = ebb("schedule", "add", "old", "Old-*", "--older-than", "3m", "--exclude", "Odl-1", "--when", "rate(1 day)", "--yes")
    before, _ = " ".join(ended.out.split()).split("The schedule old is added")
    assert "The age 3m means 3 minutes" in before and "exclusion Odl-1 matches no stack" in before, ended
