"""Sweeps, keeps and the workflow have one idea of a preview. Rust tests the rule, and these its wiring, with only the rights of Ebb's roles."""

from __future__ import annotations

import pytest

import fleet
from app import App
from emulator import Emulator
from preview_team import ago, exist, new_team


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, Previews="Shop-pr-{number}-*")


def sweep(app, **select):
    return app.sweep({"name": "previews", "confirm": "previews", "select": select})


def test_the_parameter_joins_and_parts_stacks_whatever_their_other_numbers_and_their_common_tag(app, ebb):
    names = ["42-Api", "42-Shard-1", "42-02-Data", "43-Postgres-16", "44-Db-1"]
    stacks = [fleet.stack(app.emulator, f"Shop-pr-{name}") for name in names]
    stacks.append(fleet.stack(app.emulator, "Shop-pr-43-Api", hours_old=1, tags={"preview": "ephemeral"}))
    stacks.append(fleet.stack(app.emulator, "Shop-pr-45-Api", tags={"preview": "ephemeral"}))
    assert ebb("keep", "Shop-pr-42-Api", "--for", "7d").code == 0
    found = sweep(app, names=["Shop-pr-*"], olderThan="3d")
    assert (fleet.deleted(stacks), found["status"]) == (["Shop-pr-44-Db-1", "Shop-pr-45-Api"], "SUCCEEDED")


def test_what_the_workflow_leaves_for_a_keep_a_sweep_leaves_too(app, tmp_path):
    with new_team(app, tmp_path, "Blog", grace="0") as team:
        kept, sibling = team.deploy("7-Api", days=5), team.deploy("7-Web-8080", days=5)
        team.pull(7, closed_days_ago=4)
        assert team.ebb("keep", kept.name, "--for", "7d").code == 0
        assert team.run("pull_request", 7).code == 0
        other = team.deploy("8-Web-8080", days=5)
    assert sweep(app, names=["Blog-pr-*"])["status"] == "SUCCEEDED"
    assert exist(kept, sibling, other) == [True, True, False]


def test_a_long_wait_for_a_later_date_needs_attention_and_different_tags_wait_for_nothing(app):
    long_ago = f"{ago(365):%Y-%m-%d}"
    tags = {
        "Demo-1": {"expires": long_ago},
        "Training-1": {"expires": "2099-01-01"},
        "login-2": {"expires": long_ago, "preview": "login"},
        "search-2": {"expires": "2099-01-01", "preview": "search"},
    }
    stacks = [fleet.stack(app.emulator, name, hours_old=400 * 24, tags=own) for name, own in tags.items()]
    found = sweep(app, names=list(tags), dueTag="expires")
    assert (fleet.deleted(stacks), found.get("error")) == (["login-2"], "Partial")


def test_a_keep_prints_the_keep_for_a_due_stack_that_uses_it_and_that_it_does_not_spare(app, ebb):
    data = fleet.stack(app.emulator, "Plain-Data")
    api = fleet.stack(app.emulator, "Plain-Api", imports=[data.name])
    web, other = fleet.stack(app.emulator, "Plain-Web", imports=[api.name]), fleet.stack(app.emulator, "Plain-Other")
    assert ebb("schedule", "add", "plain", "Plain-*", "--older-than", "3d", "--when", "cron(0 22 * * ? *)", "--yes").code == 0
    printed = ebb("keep", api.name, "--for", "7d", "--why", "Ana's demo").command("To keep it, too:")
    again = ebb.shell(printed)
    assert printed.startswith(f"ebb keep {web.name} ") and again.code == 0 and "To keep" not in again.out
    assert "Ana's demo" in str(ebb("list", web.name, "--json").json)
    found = app.emulator.wait(app.emulator.fire_schedule("plain", "ebb"))
    assert (fleet.deleted([data, api, web, other]), found["status"]) == ([other.name], "SUCCEEDED")
