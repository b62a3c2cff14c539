"""What `ebb previews` does between a close and the delete: the grace, the label, what Ebb remembers, the comment and the mails.

These tests show that the command, the functions and their roles work together. The engine's tests have the rules.
"""

from __future__ import annotations

import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from app import ACCOUNT, REGION, STATE_BUCKET, App
from emulator import Emulator, seed, until
from preview_team import ago, exist, new_team
from reference_preview import days_ago


@pytest.fixture(scope="module")
def emulator():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield emulator


@pytest.fixture(scope="module")
def topic(emulator):
    return emulator.client("sns").create_topic(Name="results")["TopicArn"]


@pytest.fixture(scope="module")
def app(emulator, topic):
    return App.with_its_own_rights(emulator, DenyStacks="*-Guarded", ResultTopicArn=topic)


@pytest.fixture
def team(app, tmp_path, name):
    with new_team(app, tmp_path, name("Shop")) as team:
        yield team


@pytest.fixture
def attention(team):
    """Returns a function that waits for the mails of a job, and returns the texts of all that ask for attention to the team's stacks.

    An emulator that checks rights delivers no mail to a queue, so this reads what the state machine has published."""
    app = team.app

    def published():
        for one in app.emulator.executions(app.outputs["NotifyStateMachineArn"]):
            mail = app.emulator.describe(one["executionArn"])["output"]
            if not mail.get("skipsMail") and mail["attributes"]["kind"]["StringValue"] == "attention":
                yield f"{mail['subject']}\n{mail['text']}"

    def texts(job):
        for execution in {entry["execution"] for entry in job.previews.values() if "execution" in entry}:
            app.notification(execution)
        app.wait_for_keepers()
        until(lambda: all(one["status"] != "RUNNING" for one in app.emulator.executions(app.outputs["NotifyStateMachineArn"])))
        return [mail for mail in published() if team.name in mail]

    return texts


def test_a_merged_preview_goes_at_once_and_a_closed_one_in_the_first_night_after_its_grace(team):
    merged, closed = team.deploy("1-Api"), team.deploy("2-Api")
    team.pull(1, closed_days_ago=0, is_merged=True)
    team.pull(2, closed_days_ago=23 / 24)
    assert (team.run("schedule").outcomes, exist(merged, closed)) == ({1: "deleted", 2: "waiting"}, [False, True])
    close = team.run("pull_request", 2)
    assert (close.code, close.outputs["result"], close.outcomes, exist(closed)) == (0, "NothingToDo", {2: "waiting"}, [True])
    assert (len(close.annotations("notice")), close.annotations("warning")) == (1, [])

    team.github.close(2, ago(25 / 24))
    assert (team.run("schedule", grace="3d").outcomes, exist(closed)) == ({2: "waiting"}, [True])
    assert (team.run("schedule").outcomes, exist(closed)) == ({2: "deleted"}, [False])


def test_a_preview_that_waits_for_a_night_needs_attention_only_once_that_has_not_come(team, attention):
    stack = team.deploy("42-Api")
    team.pull(42, closed_days_ago=0)

    def needs_attention():
        return [one["needsAttention"] for one in team.ebb("list", stack.name, "--json").json["stacks"]]

    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, job.annotations("warning"), attention(job), needs_attention()) == (0, {42: "waiting"}, [], [], [False])
    for stored in team.app.emulator.client("s3").list_objects_v2(Bucket=STATE_BUCKET, Prefix="ebb/previews/")["Contents"]:
        records = json.loads(team.app.read(stored["Key"]))
        for record in records["previews"]:
            if stack.name in record["stacks"][0]["stack"]:
                record["graceUntil"] = days_ago(2)
        team.app.put(stored["Key"], records)
    assert needs_attention() == [True]


def test_the_label_keeps_a_merged_preview_and_a_deployment_under_it_fits_the_dates(team):
    stack = team.deploy("42-Api", days=3)
    team.pull(42)
    team.github.label(42, ago(6))
    team.github.label(42, ago(6), "bug")
    team.github.close(42, ago(5), is_merged=True)
    job = team.run("schedule")
    assert (job.code, job.outcomes, exist(stack)) == (0, {42: "kept"}, [True]) and "keep-preview" in job.summary
    team.github.unlabel(42)
    assert (team.run("schedule").outcomes, exist(stack)) == ({42: "deleted"}, [False])


def test_a_sweep_by_age_spares_a_preview_that_a_real_run_has_seen_open(team):
    seen, only_listed = team.deploy("42-Api", days=40), team.deploy("7-Api", days=40)
    for number in (42, 7):
        team.pull(number, opened_days_ago=50)
    pushed_at = team.ebb("list", seen.name, "--json").json["stacks"][0]["lastPushAt"]
    assert team.run("pull_request", 42).outcomes == {42: "open"}
    assert team.run("schedule", dry_run="true").outcomes == {7: "open", 42: "open"} and team.ebb("previews", *team.patterns).code == 0

    listed = {one["stack"]: one for one in team.ebb("list", team.name, "--json").json["stacks"]}
    assert ("pullRequest" in listed[seen.name], "pullRequest" in listed[only_listed.name]) == (True, False)
    assert listed[seen.name]["lastPushAt"] == pushed_at and "pull request 42 is open" in team.ebb("list", team.name).out
    assert team.ebb("sweep", f"{team.name}-pr-*", "--older-than", "30d", "--yes").code == 0 and exist(seen, only_listed) == [True, False]

    team.github.close(42, is_merged=True)
    assert (team.run("pull_request", 42).outcomes, exist(seen)) == ({42: "deleted"}, [False])
    assert [key for key in team.app.keys("ebb/previews/") if seen.name.encode() in team.app.read(key)] == []


def test_the_open_pull_request_of_another_repository_spares_a_stack_until_a_person_deletes_it(team, tmp_path):
    stack = team.deploy("42-Api")
    with new_team(team.app, tmp_path / "other", team.name, "acme/blog") as other:
        other.pull(42)
        assert other.run("schedule").outcomes == {42: "open"}
    team.pull(42, closed_days_ago=0, is_merged=True)
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, exist(stack)) == (0, {42: "doubtful"}, [True]) and "ebb destroy" in job.summary
    assert team.ebb("destroy", stack.name, "--yes").code == 0 and exist(stack) == [False]


def test_a_reopening_between_two_stacks_spares_the_second_and_the_job_names_what_is_lost(team):
    data, api = team.deploy("42-Data"), team.deploy("42-Api")
    data.write(lastModified=days_ago(2), outputs={data.name: "value"}, exportNames=[data.name])
    api.write(lastModified=days_ago(2), imports=[{"sourceStack": data.name, "sourceRegion": REGION, "exportName": data.name}])
    team.pull(42, closed_days_ago=1.5)
    with ThreadPoolExecutor() as pool, team.app.hold_delete(api, "Setting") as delete:
        job = pool.submit(team.run, "schedule")
        delete.wait()
        team.reopen_during(job, 42, data)
    assert (job.result().code, job.result().outcomes, exist(api, data)) == (0, {42: "reopened"}, [False, True])
    [warning] = job.result().annotations("warning")
    assert api.name in warning


def test_one_comment_follows_the_preview_and_has_nothing_private(team):
    stack = seed.StackBuilder(team.app.emulator, f"{team.name}-pr-42-Data")
    seed.table(stack, "Orders")
    stack.write()
    team.pull(42, closed_days_ago=0, is_merged=True)
    team.github.comment(42, "Looks good.")
    assert team.ebb("keep", stack.name, "--for", "7d", "--who", "Anastasia", "--why", "Initech demo").code == 0
    for job in (team.run("pull_request", 42, dry_run="true"), team.run("pull_request", 42, permissions={"pull-requests": "read"})):
        assert (job.code, job.outcomes, job.annotations("error"), team.github.comments(42)) == (0, {42: "kept"}, [], ["Looks good."])

    assert team.run("pull_request", 42).outcomes == {42: "kept"}
    _, kept = team.github.comments(42)
    assert team.ebb("release", stack.name).code == 0
    job = team.run("schedule")
    of_person, deleted = team.github.comments(42)
    assert (job.outcomes, exist(stack), of_person) == ({42: "deleted"}, [False], "Looks good.")
    assert "kept" in kept and "Orders" not in kept and "Orders" in job.summary
    assert deleted.startswith("<!--") and stack.name in deleted.replace("\\", "") and "Orders" in deleted
    assert re.findall(f"{ACCOUNT}|Anastasia|Initech", kept + deleted) == []
    assert re.findall(r"(?i)sweep|older.than|--exclude", kept + deleted + re.sub(r"<a .*?</a>", "", job.summary) + job.log) == []


def test_a_preview_that_cannot_go_sends_one_mail_in_two_nights(team, attention):
    guarded = team.deploy("42-Guarded")
    team.pull(42, closed_days_ago=1, is_merged=True)
    for _ in range(2):
        job = team.run("schedule")
        assert (job.code, job.outcomes, exist(guarded)) == (1, {42: "failed"}, [True])
        [mail] = attention(job)
        assert guarded.name in mail


def test_a_close_and_a_night_at_once_are_both_green(team, tmp_path):
    stack = team.deploy("42-Api")
    team.pull(42, closed_days_ago=0, is_merged=True)
    reads = {"service": "s3", "action": "GetObject", "match": f"{stack.name}/{REGION}/lock.json", "agent": "rust"}
    with ThreadPoolExecutor() as pool, team.app.hold_delete(stack, "Setting") as delete:
        night = pool.submit(team.run, "schedule")
        delete.wait()
        # This rule only counts the reads of the night's lock, so that the delete is held until the close has met it.
        (counted,) = team.app.emulator.add_faults(reads | {"delay_ms": 1, "forever": True})
        close = pool.submit(team.beside(tmp_path / "close").run, "pull_request", 42, lock_wait="")
        until(lambda: close.done() or sum(call["id"] == counted for call in team.app.emulator.fired()) >= 3)
    assert (night.result().code, night.result().outcomes, close.result().code, exist(stack)) == (0, {42: "deleted"}, 0, [False])
    assert close.result().outcomes[42] in ("deleted", "gone")


def test_the_command_lists_previews_and_deletes_only_after_a_yes(team):
    stacks = [team.deploy(f"{number}-Api") for number in ("1", "2", "3", "042")]
    team.pull(1)
    team.pull(2, closed_days_ago=0)
    team.pull(3, closed_days_ago=0, is_merged=True)
    listed = team.ebb("previews", *team.patterns, "--json").json
    assert {one["number"]: one["pullRequest"] for one in listed["previews"]} == {1: "open", 2: "closed", 3: "merged"}
    assert [warning for warning in listed["warnings"] if f"{team.name}-pr-042" in warning]
    shown = team.ebb("previews", *team.patterns)
    assert shown.code == 0 and all(state in shown.out for state in ("open", "closed", "merged"))

    delete = ["previews", "delete", *team.patterns]
    assert team.ebb(*delete).code == 1, "without a terminal, no one can answer"
    with team.ebb.on_terminal(*delete) as terminal:
        terminal.shows(", type ")
        terminal.type("no\n")
        assert terminal.end().code == 1 and stacks[2].name in terminal.text
    assert (exist(*stacks), team.github.comments(3)) == ([True] * 4, [])
    with team.ebb.on_terminal(*delete) as terminal:
        assert terminal.answer(re.compile(r", type ([^:\n]+): $")).code == 0
    assert exist(*stacks) == [True, True, False, True]
