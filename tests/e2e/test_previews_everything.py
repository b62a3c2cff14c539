"""With `delete-everything`, a merged preview leaves nothing but what someone has protected, or what is not provably its own."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from app import REGION, App
from emulator import Emulator, seed, until
from emulator.backdating import backdated
from preview_team import DeployedStack, exist, new_team
from recorded_history import replay
from reference_preview import days_ago, deploy_platform, deploy_preview


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.with_its_own_rights(emulator, AllowDeleteRetained="Shop*")
        deploy_platform(emulator, days_ago(30))
        yield app


@pytest.fixture
def team(app, tmp_path, name):
    with merged_team(app, tmp_path, name("Shop")) as team:
        yield team


@contextmanager
def merged_team(app, folder, name):
    with new_team(app, folder, name, delete_data="false", delete_everything="true") as team:
        team.pull(42, closed_days_ago=0, is_merged=True)
        yield team


def with_retained_tables(team, suffix, *tables, days=2, protected=False):
    stack = DeployedStack(team.app.emulator, f"{team.name}-pr-{suffix}")
    with backdated(stack.client("dynamodb"), days_ago(days)):
        for table in tables:
            seed.table(stack, table, protected=protected, deletionPolicy="Retain")
    stack.write(lastModified=days_ago(days))
    return stack


def tables_of(team):
    return [table for table in team.app.emulator.client("dynamodb").list_tables()["TableNames"] if table.startswith(f"{team.name}-")]


def test_the_reference_preview_leaves_nothing(team):
    preview = deploy_preview(team.app.emulator, f"{team.name}-pr-42", days_ago(2))
    protected = with_retained_tables(team, "42-Ledger", "Entries", protected=True)
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, preview.contents.left(), exist(protected)) == (0, {42: "deleted"}, set(), [False])
    assert "Orders" in job.summary and job.annotations("warning") == []


def test_a_renamed_table_and_what_a_cancelled_first_deployment_has_made_go_too(team):
    # The recorded states have the date of their recording.
    team.pull(42, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
    (key,) = replay(team.app, "renamed", f"{team.name}-pr-42-Data")
    replay(team.app, "first-cancelled-no-flags", f"{team.name}-pr-42-Jobs")
    # Its lock would last for half an hour.
    assert team.ebb("unlock", f"{team.name}-pr-42-Jobs", "--yes").code == 0 and len(tables_of(team)) == 3
    job = team.run("pull_request", 42)
    # The events have no name for the table whose create was running at the cancellation.
    assert (job.code, job.outcomes, tables_of(team)) == (0, {42: "deleted"}, [f"{team.name}-pr-42-Jobs-OrdersA9B65338"])
    [warning] = job.annotations("warning")
    assert "a deployment began to create it, and its name is unknown" in warning
    assert team.app.emulator.client("sqs").list_queues(QueueNamePrefix=f"{team.name}-").get("QueueUrls", []) == []
    assert team.app.emulator.client("kms").describe_key(KeyId=key)["KeyMetadata"]["KeyState"] == "PendingDeletion"


def test_a_night_takes_the_leftovers_of_a_stack_that_is_gone_but_neither_saved_ones_nor_those_of_an_older_namesake(team):
    team.pull(42, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
    own, older = f"{team.name}-pr-42-Data", f"{team.name}-pr-43-Data"
    for stack in (own, older):
        replay(team.app, "renamed", stack)
    assert team.ebb("save", own, "Purchases").code == 0
    assert team.ebb("destroy", own, older, "--yes").code == 0 and len(tables_of(team)) == 4
    # This repository's 43 is opened only now, so the stack of that name was another one's.
    team.pull(43, closed_days_ago=0, is_merged=True, opened_days_ago=0)
    planned = team.run("schedule", dry_run="true")
    assert planned.outcomes == {42: "wouldBeDeleted", 43: "doubtful"} and f"{own}: table Orders" in planned.summary
    for outcomes in ({42: "deleted", 43: "doubtful"}, {42: "gone", 43: "doubtful"}):
        job = team.run("schedule")
        assert (job.code, job.outcomes) == (0, outcomes)
        assert sorted(table[:-8] for table in tables_of(team)) == [f"{own}-Purchases", f"{older}-Orders", f"{older}-Purchases"]


def test_a_saving_outlasts_the_close_and_termination_protection_needs_its_own_input(team):
    data, api = with_retained_tables(team, "42-Data", "Orders", "Saved"), team.deploy("42-Api")
    api.write(lastModified=days_ago(2), terminationProtection=True)
    assert team.ebb("save", data.name, "Saved").code == 0
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, exist(api)) == (1, {42: "failed"}, [True]) and "remove-protection" in job.annotations("error")[0]
    job = team.run("pull_request", 42, remove_protection="true")
    assert (job.code, exist(api), data.survivors()) == (0, [False], ["Saved"])


def test_a_close_waits_for_the_night_that_deletes_its_leftovers_and_an_imported_table_stays(team, tmp_path):
    team.pull(42, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
    stack = f"{team.name}-pr-42-Data"
    replay(team.app, "renamed", stack)
    replay(team.app, "imported", f"{team.name}-pr-42-Legacy")
    reads = {"service": "s3", "action": "GetObject", "match": f"{stack}/{REGION}/lock.json", "agent": "rust"}
    with ThreadPoolExecutor() as pool, team.app.emulator.hold(service="dynamodb", action="DeleteTable", match=f"{stack}-Orders") as delete:
        night = pool.submit(team.run, "schedule")
        delete.wait()
        (counted,) = team.app.emulator.add_faults(reads | {"delay_ms": 1, "forever": True})
        close = pool.submit(team.beside(tmp_path / "close").run, "pull_request", 42, lock_wait="")
        until(lambda: close.done() or sum(call["id"] == counted for call in team.app.emulator.fired()) >= 3)
    assert (night.result().code, close.result().code, tables_of(team)) == (0, 0, [])
    assert close.result().outcomes == {42: "doubtful"}
    assert [table for table in team.app.emulator.client("dynamodb").list_tables()["TableNames"] if table.startswith("imported-")]


def test_without_it_a_keep_of_leftovers_hides_no_refusal_of_another_stack(team):
    data = with_retained_tables(team, "42-Data", "Orders")
    assert team.ebb("destroy", data.name, "--yes").code == 0 and team.ebb("keep", data.name, "--for", "1d").code == 0
    ledger = seed.StackBuilder(team.app.emulator, f"{team.name}-pr-42-Ledger")
    seed.table(ledger, "Entries", protected=True)
    ledger.write(lastModified=days_ago(2))
    assert team.run("pull_request", 42, delete_everything="false").outcomes == {42: "failed"}
    assert (team.run("pull_request", 42).outcomes, exist(ledger)) == ({42: "kept"}, [True])


def test_it_needs_allow_delete_retained(app, tmp_path, name):
    with merged_team(app, tmp_path, name("Blog")) as team:
        stack = with_retained_tables(team, "42-Data", "Posts")
        job = team.run("pull_request", 42)
    assert job.code != 0 and "AllowDeleteRetained" in job.annotations("error")[0]
    assert exist(stack) == [True] and app.state(stack.name)


def test_deny_options_refuses_it_for_an_option_that_this_preview_does_not_even_need(tmp_path):
    with Emulator() as emulator:
        app = App.deployed(emulator, AllowDeleteRetained="Shop*", DenyOptions="confirmResources")
        with merged_team(app, tmp_path, "Shop") as team:
            stack = team.deploy("42-Api")
            job = team.run("pull_request", 42)
        assert job.code != 0 and "DenyOptions" in job.annotations("error")[0] and exist(stack) == [True]
