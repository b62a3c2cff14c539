"""The Action deletes the previews of closed pull requests, here without a grace.

GitHub is a stand-in, and the functions have only their roles' rights.
"""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest

import recorded_history
from app import REGION, STATE_BUCKET, App
from emulator import Emulator, until
from far_platform import add_other_account
from other_account import OTHER, TARGET
from preview_team import exist, new_team
from reference_preview import days_ago, deploy_platform, deploy_preview
from reference_preview.contents import RETAINED
from several_runs import lock

IRELAND = "eu-west-1"


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.with_its_own_rights(emulator, AllowedTargetRoles=TARGET["roleArn"], DenyStacks="*-Guarded")
        deploy_platform(emulator, days_ago(30))
        add_other_account(emulator)
        yield app


@pytest.fixture
def team(app, tmp_path, name):
    with new_team(app, tmp_path, name("Shop"), grace="0") as team:
        yield team


def test_a_close_deletes_its_preview_in_all_regions_and_no_other(team):
    own = [team.deploy("42"), team.deploy("42-Api"), team.deploy("42-Api", IRELAND)]
    others = [team.deploy("420-Api"), team.deploy("142"), team.deploy("4-Api")]
    for number in (42, 420, 142, 4):
        team.pull(number, closed_days_ago=0)
    planned = team.run("pull_request", 42, dry_run="true")
    assert (planned.code, planned.outputs["result"], planned.outcomes, exist(*own)) == (0, "DryRun", {42: "wouldBeDeleted"}, [True] * 3)
    job = team.run("pull_request", 42)
    assert (job.code, job.outputs["result"], job.outputs["exit-code"], job.outcomes) == (0, "Deleted", "0", {42: "deleted"})
    assert exist(*own, *others) == [False] * 3 + [True] * 3 and set(team.github.asked) == {42}
    assert f"{team.name}-pr-42-Api (eu-west-1)" in job.summary and "ghs_" not in job.log + job.summary
    assert "not chosen" not in job.summary

    again = team.run("pull_request_target", 42)
    assert (again.code, again.outputs["result"], again.outcomes, again.annotations("warning")) == (0, "NothingToDo", {42: "gone"}, [])
    assert team.run("pull_request", 42, if_exists="false").outputs["result"] == "StackNotFound"


def test_a_night_deletes_only_what_github_calls_closed_and_fails_after_the_others(team):
    unknown, closed, still_open, foreign, wanted = (team.deploy(f"{number}-Api", days=days) for number, days in enumerate((2, 2, 2, 11, 2), 1))
    for number, closed_days_ago in ((2, 1), (3, None), (4, 1), (5, 2.3)):
        team.pull(number, closed_days_ago)
    team.github.is_down = True
    outage = team.run("schedule")
    assert set(outage.outcomes.values()) == {"failed"} and exist(closed) == [True] and len(outage.annotations("error")) == 1

    team.github.is_down = False
    team.github.fail_next(502)
    team.github.fail_next(403, retry_after=1)
    job = team.run("schedule")
    assert (job.code, job.outcomes) == (1, {1: "failed", 2: "deleted", 3: "open", 4: "doubtful", 5: "doubtful"})
    assert exist(unknown, closed, still_open, foreign, wanted) == [True, False, True, True, True]
    assert job.summary.count("<tr><td>") == 5 and len(job.annotations("warning")) == 2
    assert "no pull request 1 in acme/shop" in job.annotations("error")[0]


def test_a_pull_request_that_is_reopened_during_the_night_loses_nothing(team):
    first, second = team.deploy("1-Api"), team.deploy("2-Api")
    team.pull(1, closed_days_ago=1)
    team.pull(2, closed_days_ago=1)
    first_step = {"service": "lambda", "action": "Invoke", "agent": "strict", "match": ["pull-requests", second.name]}
    with ThreadPoolExecutor() as pool, team.app.emulator.hold(**first_step) as sweep:
        job = pool.submit(team.run, "workflow_dispatch")
        sweep.wait()
        team.reopen_during(job, 2, second)
    assert (job.result().code, job.result().outcomes, exist(first, second)) == (0, {1: "deleted", 2: "reopened"}, [False, True])


def test_a_reopening_during_the_teardown_is_reported(team):
    stack = team.deploy("42-Api")
    team.pull(42, closed_days_ago=0)
    with ThreadPoolExecutor() as pool, team.app.hold_delete(stack, "Setting") as delete:
        job = pool.submit(team.run, "pull_request", 42)
        delete.wait()
        team.github.reopen(42)
    [warning] = job.result().annotations("warning")
    assert job.result().outcomes == {42: "reopened"} and f"has deleted {stack.name} (us-east-1). Deploy the whole preview again" in warning


@pytest.mark.parametrize("is_reopened", [True, False])
def test_a_push_after_the_list_is_spared_although_it_changes_no_state(team, is_reopened):
    preview = deploy_preview(team.app.emulator, f"{team.name}-pr-42", days_ago(2))
    team.pull(42, closed_days_ago=0)

    def act(_):
        if len(team.github.asked) == 1:
            preview.push("unchanged")
        elif is_reopened:
            team.github.reopen(42)

    team.github.before_answer = act
    job = team.run("pull_request", 42)
    assert preview.contents.lost() == set()
    assert (job.code, job.outcomes) == ((0, {42: "reopened"}) if is_reopened else (1, {42: "failed"}))


def test_a_stack_that_is_created_after_the_list_stays_and_fails_the_job(team):
    old, new = team.deploy("42-Api"), []
    team.pull(42, closed_days_ago=0)
    team.github.before_answer = lambda _: new or new.append(team.deploy("42-Web", days=0))
    job = team.run("pull_request", 42)
    assert (job.code, exist(old, *new)) == (1, [False, True]) and "42-Web (us-east-1) was created meanwhile" in job.previews[42]["message"]


def test_no_stack_is_deleted_while_one_is_locked(team):
    data = team.deploy("42-Data")
    api = team.deploy("42-Api")
    team.pull(42, closed_days_ago=0)
    release = lock(team.app, api)
    night, close = team.run("schedule"), team.run("pull_request", 42, lock_wait="1s")
    assert (night.code, night.outcomes, close.code, close.outputs["result"]) == (0, {42: "busy"}, 1, "LockHeld")
    assert "maria@build-7:1" in night.annotations("warning")[0] and exist(data) == [True]
    release()
    assert team.run("schedule").outcomes == {42: "deleted"} and exist(data, api) == [False, False]


@pytest.mark.parametrize("is_reopened", [True, False])
def test_a_close_waits_for_the_lock_and_then_lists_and_asks_again(team, is_reopened):
    data, api = team.deploy("42-Data"), team.deploy("42-Api")
    team.pull(42, closed_days_ago=0)
    release = lock(team.app, api)
    reads = {"service": "s3", "action": "GetObject", "match": f"{api.name}/{REGION}/lock.json"}
    with ThreadPoolExecutor() as pool:
        # The first list finds the lock, so the job is waiting at the second.
        with team.app.emulator.hold(**reads, skip=1) as second_list:
            job = pool.submit(team.run, "pull_request", 42)
            second_list.wait()
            web = team.deploy("42-Web", days=0)
            if is_reopened:
                team.github.reopen(42)
            third_list = team.app.emulator.hold(**reads)
        with third_list:
            until(lambda: third_list.calls() or job.done())
            release()
    assert (job.result().code, job.result().outcomes) == (0, {42: "open" if is_reopened else "deleted"})
    assert exist(data, api, web) == [is_reopened] * 3


def test_a_keep_of_one_stack_saves_the_whole_preview_until_it_ends(team, ebb):
    data, api = team.deploy("42-Data"), team.deploy("42-Api", IRELAND)
    team.pull(42, closed_days_ago=0)
    until_day = datetime.now(UTC) + timedelta(days=7)
    assert ebb("keep", api.name, "--until", f"{until_day:%Y-%m-%d}", "--who", "<b>ana").code == 0
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, exist(data, api)) == (0, {42: "kept"}, [True, True])
    assert f"is kept until {until_day:%a}, {until_day.day} {until_day:%b %Y}" in job.summary and "<b>" not in job.summary
    assert ebb("release", api.name).code == 0
    assert team.run("schedule").outcomes == {42: "deleted"} and exist(data, api) == [False, False]


def test_a_keep_that_comes_after_the_list_still_spares_the_whole_preview(team, ebb):
    data, api = team.deploy("42-Data"), team.deploy("42-Api")
    team.pull(42, closed_days_ago=0)
    team.github.before_answer = lambda _: ebb("keep", api.name, "--for", "7d")
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, exist(data, api)) == (0, {42: "kept"}, [True, True])
    assert "whole preview stays" in job.summary


def test_a_lock_that_comes_after_the_list_spares_the_whole_preview_and_the_job_names_it(team):
    data, api, releases = team.deploy("42-Data"), team.deploy("42-Api"), []
    team.pull(42, closed_days_ago=0)
    team.github.before_answer = lambda _: releases or releases.append(lock(team.app, api))
    job = team.run("pull_request", 42)
    assert (job.code, exist(data, api)) == (1, [True, True])
    assert f"{api.name} is locked" in job.annotations("error")[0]
    releases[0]()
    assert team.run("pull_request", 42).code == 0 and exist(data, api) == [False, False]


def test_a_deployment_that_outlasts_its_lock_still_saves_the_preview(team):
    data, api = team.deploy("42-Data"), team.deploy("42-Api", days=2 / 1440)
    team.pull(42, closed_days_ago=0)
    expired = {"owner": "runner@ci:1", "operation": "deploy", "timestamp": days_ago(35 / 1440), "expiresAt": days_ago(5 / 1440)}
    team.app.put(f"cdkd/{api.name}/{REGION}/lock.json", expired)
    assert team.run("schedule").outcomes == {42: "busy"} and exist(data, api) == [True, True]


def test_termination_protection_fails_the_job_and_names_the_input_that_helps(team):
    stack = team.deploy("42-Api")
    stack.write(lastModified=days_ago(2), terminationProtection=True)
    team.pull(42, closed_days_ago=1)
    job = team.run("schedule")
    assert job.code == 1 and stack.name in job.annotations("error")[0] and "remove-protection" in job.annotations("error")[0]
    assert team.run("schedule", remove_protection="true").code == 0 and exist(stack) == [False]


@pytest.mark.parametrize("is_moved", [True, False])
def test_a_retained_nested_stack_stays_and_is_named_if_it_cannot_move(team, ebb, is_moved):
    parent, nested = team.deploy("42"), team.deploy("42~Search")
    exports = {} if is_moved else {"outputs": {"Url": "value"}, "exportNames": ["Url"]}
    nested.write(parentStack=parent.name, parentLogicalId="Search", parentRegion=REGION, lastModified=days_ago(2), **exports)
    arn = f"arn:cdkd-local:{REGION}:000000000000:nested-stack/{parent.name}/Search"
    parent.add("Search", "AWS::CloudFormation::Stack", arn, {"TemplateURL": "local"}, deletionPolicy="Retain")
    parent.write(lastModified=days_ago(2))
    del parent.rows["Search"]
    team.pull(42, closed_days_ago=1)
    for job in (team.run("schedule"), team.run("schedule")):
        assert (job.code == 0, parent.survivors(), nested.survivors()) == (is_moved, [], list(nested.rows))
        assert is_moved or nested.name in job.annotations("error")[0]
    (left,) = (key.split("/")[1] for key in team.app.keys(f"cdkd/{parent.name}") if key.endswith("/state.json"))
    assert left.startswith(f"{parent.name}-Search-retained-" if is_moved else nested.name)
    assert ebb("destroy", left, "--allow-nested-child", "--yes").code == 0 and team.run("schedule").code == 0


def test_the_job_warns_of_a_table_that_a_cancelled_first_deployment_has_left(team):
    recorded_history.replay(team.app, "first-cancelled-no-flags", f"{team.name}-pr-42-App", 3 * 86400)
    team.pull(42, closed_days_ago=0)
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes) == (0, {42: "deleted"}) and "something stays in AWS" in job.annotations("warning")[0]


def test_a_protected_stack_and_one_that_fits_two_numbers_fail_the_job(team):
    guarded, beside_guarded = team.deploy("1-Guarded"), team.deploy("1-Api")
    shared, beside_shared = team.deploy("2-Worker-3"), team.deploy("2-Api")
    for number, closed_days_ago in ((1, 1), (2, 1), (3, None)):
        team.pull(number, closed_days_ago)
    patterns = f"{team.name}-pr-{{number}}-* {team.name}-*-Worker-{{number}}"
    for dry_run, beside in (("true", True), ("false", False)):
        job = team.run("schedule", previews=patterns, dry_run=dry_run)
        assert (job.code, job.outputs["result"], job.outcomes) == (1, "Refused", {1: "failed", 2: "failed", 3: "open"})
        assert "DenyStacks" in job.previews[1]["message"] and "fits the pull requests 2 and 3" in job.previews[2]["message"]
        assert exist(guarded, shared, beside_guarded, beside_shared) == [True, True, beside, beside]
    assert team.run("schedule").outcomes[2] == "deleted" and exist(shared) == [False], "narrower patterns are the way out"


def test_a_partial_teardown_long_after_the_close_does_not_strand_the_preview(team):
    preview = deploy_preview(team.app.emulator, f"{team.name}-pr-42", days_ago(5))
    team.pull(42, closed_days_ago=4)
    role = {"service": "iam", "action": "DeleteRole", "match": f"{preview.name}-Api"}
    team.app.emulator.add_faults(role | {"forever": True, "code": "UnmodifiableEntity"})
    partial = team.run("schedule")
    assert (partial.code, partial.outputs["result"]) == (2, "Partial") and "UnmodifiableEntity" in partial.summary
    assert f"<code>ebb destroy {preview.name}-Api " in partial.summary and f"{preview.name}-Api" in partial.annotations("error")[0]
    team.app.emulator.remove_faults()
    team.app.wait_for_keepers()
    assert team.run("schedule").outcomes == {42: "deleted"} and preview.contents.left() == RETAINED


def test_the_other_inputs_reach_the_sweep_of_another_account(team):
    there = deploy_preview(team.app.emulator, f"{team.name}-pr-42", days_ago(2), OTHER)
    here = team.deploy("42-Api")
    team.pull(42, closed_days_ago=1)
    job = team.run("schedule", role_arn=TARGET["roleArn"], delete_logs="true", stack_region=REGION)
    assert (job.code, there.contents.left(), exist(here)) == (0, RETAINED, [True])
    request = team.app.emulator.describe(job.previews[42]["execution"])["input"]
    request = json.loads(request) if isinstance(request, str) else request
    assert request["select"]["stacks"] == sorted(there.stacks) and request["select"]["regions"] == [REGION]
    assert request["deleteData"] and request["deleteLogs"] and "lockWait" not in request and "olderThan" not in request["select"]


def test_a_pattern_that_fits_no_stack_warns_and_a_list_that_fails_fails_the_job(team):
    team.deploy("42-Api")
    job = team.run("schedule", previews=f"{team.name.lower()}-pr-{{number}}-*")
    assert (job.code, job.outputs["result"], job.previews) == (0, "NothingToDo", {}) and "No stack fits" in job.annotations("warning")[0]
    job = team.run("schedule", state_bucket=f"{STATE_BUCKET}-misspelt")
    assert (job.code, job.outputs["result"], team.github.asked) == (1, "BucketNotFound", [])
