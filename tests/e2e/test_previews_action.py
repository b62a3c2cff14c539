"""How the Action turns its inputs into a command, and the command's output into its own. No test needs an emulator."""

from __future__ import annotations

import json
import shlex
import sys

import pytest
import yaml

from app import ARTIFACTS, ROOT
from emulator.command import Command
from github_api import GitHub
from github_workflow import ACTION, action_inputs, examples_in, guide_workflow, run_as_typed, run_step

sys.path.append(str(ACTION))
from step.inputs import NAMES

NOWHERE = "http://127.0.0.1:9"
PREVIEWS = {"previews": "Shop-pr-{number}"}
DELETED = {"number": 42, "outcome": "deleted", "result": "Deleted", "exitCode": 0, "pullRequest": "merged", "headline": "is deleted",
           "details": "", "message": "The preview is deleted.", "stacks": [{"stack": "Shop-pr-42", "region": "us-east-1"}], "execution": "arn:1"}


@pytest.fixture
def github():
    with GitHub() as stand_in:
        yield stand_in


@pytest.fixture
def noting(tmp_path):
    """A stand-in for `ebb`, which writes its arguments into the file `called`, and its token into `token`. See `answer`."""
    (tmp_path / "ebb").write_text('#!/bin/sh\necho "$*" >>called\nprintf %s "$GITHUB_TOKEN" >token\n. ./answer\n')
    (tmp_path / "ebb").chmod(0o755)
    (tmp_path / "answer").write_text("")
    return Command(tmp_path / "ebb", NOWHERE, tmp_path)


def answer(noting, **output):
    (noting.home / "answer").write_text(f"cat <<'END'\n{json.dumps(output)}\nEND\nexit {output['exitCode']}\n")


def called(noting):
    return (noting.home / "called").read_text().split() if (noting.home / "called").exists() else None


@pytest.mark.parametrize(("event", "action"), [("pull_request", "synchronize"), ("push", None), ("issue_comment", "closed")])
def test_another_event_is_refused_before_aws_or_github_is_asked(github, tmp_path, event, action):
    (tmp_path / "event.json").write_text(json.dumps({"action": action, "number": 42, "pull_request": {"number": 42}}))
    ebb = Command(ARTIFACTS / "ebb", NOWHERE, tmp_path).having(GITHUB_EVENT_PATH=str(tmp_path / "event.json"))
    job = run_as_typed(ebb, github, event, None, PREVIEWS)
    [error] = job.annotations("error")
    assert (job.code, job.outputs["result"], github.asked) == (1, "InvalidRequest", []) and f"the event {event}" in error


def test_every_input_for_previews_reaches_ebb(github, noting):
    declared = yaml.safe_load((ACTION / "action.yml").read_text())["inputs"]
    typed = {name: "true" if "default" in one else "0" for name, one in declared.items() if name not in ("stack", "app-account", "external-id")}
    run_as_typed(noting, github, "schedule", None, typed | {"previews": "A-{number}\n  --yes"})
    flags = {f"--{name}" if value == "true" else f"--{name.replace('app-region', 'region')}=0" for name, value in typed.items() if name != "previews"}
    assert called(noting)[-3:] == ["--", "A-{number}", "--yes"] and set(called(noting)[2:-3]) == flags | {"--json"}


@pytest.mark.parametrize(("typed", "has_token"), [(PREVIEWS, True), ({"stack": "Shop"}, False)])
def test_only_the_command_for_previews_gets_the_token(github, noting, typed, has_token):
    run_as_typed(noting, github, "schedule", None, typed)
    assert (noting.home / "token").read_text().startswith("ghs_") == has_token


def test_the_outputs_have_only_the_documented_fields(github, noting):
    answer(noting, result="Deleted", exitCode=0, warnings=[], previews=[DELETED])
    job = run_as_typed(noting, github, "schedule", None, PREVIEWS)
    assert (job.code, job.outputs["result"], job.outputs["exit-code"]) == (0, "Deleted", "0")
    assert job.previews == {42: {field: DELETED[field] for field in ("number", "outcome", "result", "exitCode", "message", "stacks", "execution")}}
    answer(noting, result="NothingToDo", exitCode=0, warnings=[], previews=[])
    assert run_as_typed(noting, github, "schedule", None, PREVIEWS).outputs == {"result": "NothingToDo", "exit-code": "0", "json": "[]"}


def test_the_action_reports_a_command_that_has_crashed(github, noting):
    job = run_as_typed(noting, github, "schedule", None, PREVIEWS)
    assert (job.code, job.outputs["result"]) == (1, "Error") and "ended without a result" in job.summary


@pytest.mark.parametrize(("inputs", "words"), [
    ({"app_account": "210987654321"}, "Name the stacks in the input stack"),
    ({"stack": "Shop-pr-42"}, "Set only one"),
    ({"previews": " "}, "The input stack is empty"),
    ({"previews": "", "stack": "Shop", "delete_everything": "false", "grace": "0"}, "grace works only with previews"),
    ({"previews": "", "stack": "Shop", "delete_everything": "true"}, "delete-everything works only with previews"),
    ({"delete_data": "yes"}, "delete-data must be true or false"),
    ({"delete_everything": "yes"}, "delete-everything must be true or false"),
    ({"dry_run": "1"}, "dry-run must be true or false"),
])
def test_a_wrong_input_fails_before_ebb_or_github_is_asked(github, noting, inputs, words):
    job = run_step(noting, github, "schedule", **inputs)
    assert (job.code, job.outputs["result"], github.asked, called(noting)) == (1, "InvalidRequest", [], None)
    [error] = job.annotations("error")
    assert words in error


@pytest.mark.parametrize(("inputs", "words"), [
    ({"previews": "<b>{number}\n::error::x"}, "has the character"), ({"previews": "Shop-pr-{number}*"}, "420 or 142"),
    ({"lock_wait": "soon"}, "lock-wait"), ({"lock_wait": "25h"}, "lock-wait"), ({"grace": "3m"}, "grace"), ({"grace": "24"}, "grace"),
])
def test_the_real_command_refuses_a_wrong_value_before_aws_or_github_is_asked(github, tmp_path, inputs, words):
    job = run_step(Command(ARTIFACTS / "ebb", NOWHERE, tmp_path), github, "schedule", **inputs)
    assert (job.code, job.outputs["result"], github.asked) == (1, "InvalidRequest", [])
    [error] = job.annotations("error")
    assert words in error and f"--{words}" not in error and "<b>" not in job.summary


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


def test_one_page_has_the_workflow_and_the_actions_example_has_its_flags():
    pages = [ROOT / "README.md", ACTION / "README.md", *ROOT.glob("docs/**/*.md")]
    assert [example for page in pages for example in examples_in(page) if "jobs" in example] == [guide_workflow()]
    command = shlex.split(guide_workflow()["jobs"]["teardown"]["steps"][-1]["run"].partition(" previews delete ")[2].replace("\\\n", ""))
    inputs = action_inputs()
    flags = [word for name, value in inputs.items() if name != "previews" for word in (f"--{name}", value) if word != "true"]
    assert command == [inputs["previews"], "--yes", "--if-exists", *flags, "--dry-run"]


def test_the_workflow_has_three_events_and_no_more_rights_than_it_needs():
    """GitHub blocks `pull_request_target` in a public repository: https://github.com/radius-project/radius/issues/13085"""
    workflow = guide_workflow()
    assert list(workflow["on"]) == ["pull_request", "schedule", "workflow_dispatch"]
    assert workflow["on"]["pull_request"] == {"types": ["closed", "reopened"]}
    assert workflow["permissions"] == {"id-token": "write", "pull-requests": "write"}
    [job] = workflow["jobs"].values()
    assert "permissions" not in job and "role-duration-seconds" in job["steps"][0]["with"]
    # No text of a pull request can become a part of the script, and the only action is the one that Ebb's own workflows pin.
    sign_in, delete = job["steps"]
    assert "${{" not in delete["run"] and f"uses: {sign_in['uses']} #" in (ROOT / ".github/workflows/conformance.yml").read_text()


def test_a_cancelled_job_says_what_goes_on(github, noting):
    (noting.home / "answer").write_text("kill -INT $PPID\nexec sleep 30\n")
    job = run_as_typed(noting, github, "schedule", None, PREVIEWS)
    assert "Traceback" not in job.log and "The job was cancelled" in job.summary and job.outputs["result"] == "Error"
