"""The rules of the Action's input `previews`, without an emulator. `test_previews.py` has their wiring."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace
from datetime import UTC, datetime

import pytest
import yaml

from app import ARTIFACTS, ROOT
from emulator.command import Command
from github_api import REPOSITORY, GitHub
from github_workflow import ACTION, guide_inputs, guide_workflow, run_as_typed, run_step, workflows_in

sys.path.append(str(ACTION))
from step.inputs import NAMES, InputError, Inputs
from step.previews import github as client
from step.previews import rules
from step.previews.listing import Keep, Lock, Stack, read_stacks
from step.previews.patterns import Patterns
from step.previews.swept import Swept

NOWHERE = "http://127.0.0.1:9"
HOUR = 3600
OPENED = datetime(2027, 1, 4, 9, tzinfo=UTC).timestamp()
CLOSED = OPENED + 48 * HOUR
MERGED = client.PullRequest(OPENED, CLOSED)
DATA = Stack("Shop-pr-42-Data", "us-east-1", frozenset({42}), OPENED + HOUR)
API = replace(DATA, name="Shop-pr-42-Api", region="eu-west-1")
DEPLOYING = Lock("runner@ci:1", expires=True)


@pytest.fixture
def github():
    with GitHub() as stand_in:
        yield stand_in


@pytest.mark.parametrize(("patterns", "stack", "numbers"), [
    ("Shop-pr-{number}-*", "Shop-pr-42-Api", {42}),
    ("Shop-pr-{number}-*", "Shop-pr-420-Api", {420}),
    ("Shop-pr-{number}-*", "Shop-pr-142-Api", {142}),
    ("Shop-pr-{number}-*", "Shop-pr-42-Worker-7-Queue", {42}),
    ("Shop-pr-{number}-*", "Shop-pr-42", set()),
    ("Shop-pr-{number}-*", "shop-pr-42-Api", set()),
    ("Shop-pr-{number}-*", "MyShop-pr-42-Api", set()),
    ("Shop-pr-{number}-*", "Shop-pr-042-Api", set()),
    ("Shop-pr-{number}-*", "Shop-pr-0-Api", set()),
    ("Shop-pr-{number}\n  Shop-pr-{number}-*", "Shop-pr-42", {42}),
    ("Shop-*-pr{number}", "Shop-S3-pr42", {42}),
    ("Shop2-pr{number}Stack?", "Shop2-pr42Stack1", {42}),
    ("Shop-{number}-Api-{number}", "Shop-42-Api-7", set()),
    ("Shop-*-{number}-*", "Shop-pr-42-worker-7-queue", {7, 42}),
    ("Shop-pr-{number}-* Shop-*-{number}", "Shop-pr-42-worker-7", {7, 42}),
])
def test_a_stack_belongs_to_the_numbers_whose_pattern_it_fits(patterns, stack, numbers):
    assert Patterns(patterns).numbers(stack) == numbers


@pytest.mark.parametrize(("pattern", "words"), [
    *((pattern, "420 or 142") for pattern in ("Shop-pr-{number}*", "Shop-*{number}", "Shop-{number}?", "Shop-?{number}-Api", "Shop-1{number}",
                                              "Shop-{number}0", "Shop-{number}{number}")),
    *((pattern, "name of your app") for pattern in ("*-pr-{number}", "?hop-pr-{number}", "{number}-Shop")),
    *((pattern, "has no {number}") for pattern in ("Shop-pr-42-*", "Shop-pr-{NUMBER}-*", "Shop-pr-*")),
    *((pattern, "has the character") for pattern in ("Shop-{number},Web-{number}", "'Shop-{number}'", "Shop-[0-9]-{number}", "Shop-${number}")),
])
def test_a_pattern_that_could_take_other_stacks_is_refused_with_its_fix(pattern, words):
    with pytest.raises(InputError, match="in the input previews") as refusal:
        Patterns(f"Web-pr-{{number}} {pattern}")
    assert pattern in str(refusal.value) and words in str(refusal.value)


def judged(*stacks, pull=MERGED, is_close=False):
    verdict = rules.reason_to_stay(list(stacks), pull, is_close=is_close)
    return verdict and (verdict.outcome, verdict.code, verdict.level)


@pytest.mark.parametrize(("changes", "verdict"), [
    ({}, None),
    ({"last_push_at": OPENED}, None),
    ({"last_push_at": CLOSED + 6 * HOUR}, None),
    ({"last_push_at": OPENED - 1}, ("doubtful", 0, "warning")),
    ({"last_push_at": CLOSED + 6 * HOUR + 1}, ("doubtful", 0, "warning")),
    ({"last_push_at": None}, ("failed", 1, "error")),
    ({"keep": Keep(CLOSED + 24 * HOUR, "ana")}, ("kept", 0, "notice")),
    ({"keep": Keep(CLOSED + 24 * HOUR, "ana"), "lock": DEPLOYING}, ("kept", 0, "notice")),
    ({"keep": Keep(None, "")}, ("failed", 1, "error")),
    ({"lock": DEPLOYING}, ("busy", 0, "warning")),
    ({"lock": DEPLOYING, "last_push_at": None}, ("busy", 0, "warning")),
    ({"lock": Lock("", expires=False)}, ("failed", 1, "error")),
])
def test_one_stack_decides_about_the_whole_preview(changes, verdict):
    odd = replace(API, **changes)
    assert judged(DATA, odd) == judged(odd, DATA) == verdict
    assert judged(DATA, odd, pull=client.PullRequest(OPENED, None)) == ("open", 0, None)


def test_a_close_fails_at_a_lock_that_a_night_only_skips():
    assert judged(DATA, replace(API, lock=DEPLOYING), is_close=True) == ("failed", 1, "error")


def test_a_missing_date_fails_the_job_also_beside_one_that_only_warns():
    assert judged(replace(DATA, last_push_at=OPENED - 1), replace(API, last_push_at=None)) == ("failed", 1, "error")


def test_a_kept_preview_names_the_end_of_its_longest_keep():
    stacks = [replace(DATA, keep=Keep(CLOSED + 72 * HOUR, "ana")), replace(API, keep=Keep(CLOSED + HOUR, "ben"))]
    verdict = rules.reason_of_keep(stacks)
    assert verdict.headline == "is kept until 9 Jan 2027 at 09:00 UTC" and "Shop-pr-42-Data (us-east-1) is kept by ana" in verdict.message


def test_a_stack_that_fits_two_numbers_is_not_swept_but_its_lock_counts():
    shared = replace(API, numbers=frozenset({7, 42}), last_push_at=OPENED - HOUR)
    assert judged(DATA, shared) is None and rules.own_stacks([DATA, shared]) == [DATA]
    assert judged(shared) == ("failed", 1, "error")
    assert judged(DATA, replace(shared, lock=DEPLOYING)) == ("busy", 0, "warning")


@pytest.mark.parametrize("elapsed", [rules.SHORTEST_AGE, 100, 129, 130, HOUR, 400 * 24 * HOUR + 59])
def test_the_age_takes_the_judged_stacks_and_no_later_deployment(elapsed):
    newest = replace(API, last_push_at=CLOSED)
    age = 60 * rules.age_in_minutes([DATA, newest], CLOSED + elapsed)
    assert age >= 60 and elapsed - 70 < age < elapsed


def test_a_stack_that_was_deployed_just_now_has_no_age_for_a_sweep():
    assert rules.age_in_minutes([DATA, replace(API, last_push_at=CLOSED)], CLOSED + rules.SHORTEST_AGE - 1) == 0


def test_a_keep_that_comes_during_the_teardown_says_what_is_deleted_already():
    kept = replace(API, keep=Keep(CLOSED + HOUR, "Ana"))
    verdict = Swept([DATA, API], 0, {}).as_found([kept], is_reopened=False)
    assert (verdict.code, verdict.outcome, verdict.level) == (0, "kept", "warning")
    assert f"has deleted {DATA}" in verdict.message and "whole preview stays" not in verdict.message


def test_a_listed_nested_stack_has_the_number_of_its_root_and_its_own_date():
    entry = {"stack": "Shop-pr-42~Nested", "region": "us-east-1", "status": []}
    stacks = read_stacks({"stacks": [entry | {"lastPushAt": CLOSED * 1000}, entry]}, Patterns("Shop-pr-{number}"))
    assert [(*stack.numbers, stack.last_push_at) for stack in stacks] == [(42, CLOSED), (42, None)]


@pytest.fixture
def signed_in(github, monkeypatch):
    token = github.token(guide_workflow()["permissions"])
    for name, value in {"GITHUB_API_URL": github.url, "GITHUB_REPOSITORY": REPOSITORY, "GH_TOKEN": token, "no_proxy": "127.0.0.1"}.items():
        monkeypatch.setenv(name, value)
    github.open(42, datetime.fromtimestamp(OPENED, UTC))
    github.close(42, datetime.fromtimestamp(CLOSED, UTC), is_merged=True)


def test_github_says_closed_for_a_merged_pull_request_until_it_is_reopened(github, signed_in):
    assert client.ask(42) == MERGED
    github.reopen(42)
    assert client.ask(42) == client.PullRequest(OPENED, None)


@pytest.mark.parametrize("answer", [{"number": 420}, {"state": "merged"}, {"state": None}, {"closed_at": None}, {"created_at": "yesterday"},
                                    b"<html>Unicorn!</html>", b"", b"[]", b"null"])
def test_any_other_answer_is_no_answer(github, signed_in, answer):
    github.pulls[42] = github.pulls[42] | answer if isinstance(answer, dict) else answer
    with pytest.raises(client.NoAnswer, match="does not say"):
        client.ask(42)


def test_an_error_of_github_names_its_fix(github, signed_in, monkeypatch):
    with pytest.raises(client.NoAnswer, match=r"no pull request 7 in acme/shop \(404\)"):
        client.ask(7)
    monkeypatch.setenv("GH_TOKEN", github.token({"id-token": "write"}))
    with pytest.raises(client.NoAnswer, match=r"\(403\).*pull-requests: read"):
        client.ask(42)
    github.is_down = True
    with pytest.raises(client.NoAnswer, match="503"):
        client.ask(42)
    monkeypatch.setenv("GITHUB_API_URL", NOWHERE)
    with pytest.raises(client.NoAnswer, match="has not answered"):
        client.ask(42)


@pytest.mark.parametrize(("name", "action", "number"), [
    ("pull_request", "closed", 42), ("pull_request_target", "closed", 42), ("schedule", None, None), ("workflow_dispatch", None, None),
    ("pull_request", "synchronize", InputError), ("pull_request_target", "reopened", InputError), ("push", None, InputError),
    ("issue_comment", "closed", InputError),
])
def test_the_event_says_which_previews_the_job_is_for(tmp_path, monkeypatch, name, action, number):
    (tmp_path / "event.json").write_text(json.dumps({"action": action, "number": 42, "pull_request": {"number": 42}}))
    monkeypatch.setenv("GITHUB_EVENT_NAME", name)
    monkeypatch.setenv("GITHUB_EVENT_PATH", str(tmp_path / "event.json"))
    if number is InputError:
        with pytest.raises(InputError, match=f"the event {name}"):
            client.closed_number()
    else:
        assert client.closed_number() == number


@pytest.mark.parametrize(("inputs", "words"), [
    ({"app_account": "210987654321"}, "Name the stacks in the input stack"),
    ({"stack": "Shop-pr-42"}, "Set only one"),
    ({"previews": " "}, "The input stack is empty"),
    ({"previews": "<b>{number}\n::error::x"}, "has the character"),
    ({"lock_wait": "soon"}, "lock-wait must be"),
    ({"delete_data": "yes"}, "delete-data must be true or false"),
    ({"dry_run": "1"}, "dry-run must be true or false"),
])
def test_a_wrong_input_fails_before_ebb_or_github_is_asked(github, tmp_path, inputs, words):
    job = run_step(Command(ARTIFACTS / "ebb", NOWHERE, tmp_path), github, "schedule", **inputs)
    assert (job.code, job.outputs["result"], github.asked) == (1, "InvalidRequest", [])
    [error] = job.annotations("error")
    assert words in error and "<b>" not in job.summary and "::stop-commands::" not in job.log


@pytest.fixture
def noting(tmp_path):
    """A stand-in for `ebb`, which writes its arguments into the file `called`."""
    (tmp_path / "ebb").write_text(f'#!/bin/sh\necho "$*" >>{tmp_path}/called\n')
    (tmp_path / "ebb").chmod(0o755)
    return Command(tmp_path / "ebb", NOWHERE, tmp_path)


@pytest.mark.parametrize("stacks", [{"stack": "Shop"}, {"previews": "Shop-pr-{number}"}])
@pytest.mark.parametrize(("typed", "words"), [
    ({"dry_run": "true"}, "no input dry_run. Did you mean dry-run?"),
    ({"dryRun": "true"}, "no input dryRun. Did you mean dry-run?"),
    ({"DRY_RUN": ""}, "no input DRY_RUN. Did you mean dry-run?"),
    ({"region": "eu-west-1"}, "no input region. Did you mean app-region or stack-region?"),
    ({"what-if": "true"}, "no input what-if. Its inputs are previews, stack, "),
    ({"Dry-Run": "true", "dry-run": "false"}, "The inputs Dry-Run and dry-run are the same input, and have different values."),
    ({"dry-run": "true", "DRY-RUN": ""}, "The inputs dry-run and DRY-RUN are the same input"),
])
def test_a_misspelt_input_fails_before_ebb_or_github_is_asked(github, noting, stacks, typed, words):
    job = run_as_typed(noting, github, "pull_request", 42, stacks | typed)
    assert (job.code, job.outputs["result"], github.asked, (noting.home / "called").exists()) == (1, "InvalidRequest", [], False)
    [error] = job.annotations("error")
    assert words in error


@pytest.mark.parametrize(("typed", "command"), [
    ({"Dry-Run": "true"}, "plan"), ({"DRY-RUN": "true", "dry-run": "true"}, "plan"), ({"dry-run": "true"}, "plan"), ({}, "destroy --yes"),
])
def test_the_name_of_an_input_can_have_any_letter_case(github, noting, typed, command):
    run_as_typed(noting, github, "push", None, {"Stack": "Api Data", "Stack-Region": "eu-west-1", **typed})
    assert (noting.home / "called").read_text() == f"{command} --json --stack-region=eu-west-1 --if-exists -- Api Data\n"


def test_the_step_knows_exactly_the_inputs_that_the_action_declares():
    assert list(NAMES) == list(yaml.safe_load((ACTION / "action.yml").read_text())["inputs"])


@pytest.mark.parametrize(("text", "seconds"), [("600", 600), ("90s", 90), ("10m", 600), ("30min", 1800), ("1.5h", 5400), ("2 Hours", 7200),
                                               ("1d", 86400), ("25h", None), ("1w", None), ("3M", None), ("1h30m", None), ("-1", None)])
def test_the_action_takes_the_same_lock_wait_as_the_command(tmp_path, text, seconds):
    # The command checks a request before it looks for the installation, which it cannot do without a region.
    command = Command(ARTIFACTS / "ebb", NOWHERE, tmp_path).having(AWS_REGION=None)
    said = subprocess.run([command.program, "sweep", "Shop", "--yes", f"--lock-wait={text}"], env=command.environment(), capture_output=True,
                          text=True, check=False).stderr
    assert ("--lock-wait" in said) == (seconds is None), said
    inputs = Inputs(json.dumps({"lock-wait": text}))
    if seconds is None:
        with pytest.raises(InputError):
            inputs.lock_wait_seconds()
    else:
        assert inputs.lock_wait_seconds() == seconds


def test_one_page_has_the_workflow_and_it_begins_with_a_dry_run():
    copies = [workflow for page in [ROOT / "README.md", ACTION / "README.md", *ROOT.glob("docs/**/*.md")] for workflow in workflows_in(page)]
    assert copies == [guide_workflow()]
    assert guide_workflow()["jobs"]["teardown"]["steps"][-1]["with"] == guide_inputs() | {"dry-run": "true"}


def test_the_workflow_has_three_events_and_no_more_rights_than_it_needs():
    """GitHub blocks `pull_request_target` in a public repository: https://github.com/radius-project/radius/issues/13085"""
    workflow = guide_workflow()
    assert list(workflow["on"]) == ["pull_request", "schedule", "workflow_dispatch"] and workflow["on"]["pull_request"] == {"types": ["closed"]}
    assert workflow["permissions"] == {"id-token": "write", "pull-requests": "read"}
    [job] = workflow["jobs"].values()
    assert "permissions" not in job and "role-duration-seconds" in job["steps"][0]["with"]
    assert [step for step in job["steps"] if "run" in step or "checkout" in step["uses"]] == []
