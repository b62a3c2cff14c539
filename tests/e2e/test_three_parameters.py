"""A team installs Ebb with Previews, Repository and Mail, and runs the printed workflow with only the rights of the printed role.

The tests share the installation, which gets a second repository, a second account and an update as they go on.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from app import ARTIFACTS, ROOT, App
from aws_cli import aws_cli
from emulator import Emulator, seed, until
from emulator.backdating import backdated
from emulator.command import Command
from emulator.deploy import FUNCTIONS, function_zip
from emulator.policy_conditions import listed
from github_api import GitHub
from github_workflow import ACTION, Job, action_inputs, run_as_typed, run_printed
from mails import Mailbox
from other_account import OTHER, TARGET, OtherStack, add_second_account
from preview_team import DeployedStack, ago
from reference_preview import days_ago
from shell import described, installed, on, refused, succeeded

sys.path.append(str(ROOT / "infra"))
import render

PARAMS = "Previews=Shop-pr-{number}-* Repository=acme/shop Mail=team@example.com"


@dataclass(frozen=True)
class SetUp:
    app: App
    release: Path
    # The output of the installer.
    printed: str


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SetUp]:
    with aws_cli() as folder, pytest.MonkeyPatch.context() as patch, Emulator(iam=True, wait_scale=0.02) as emulator:
        patch.setenv("PATH", folder, prepend=os.pathsep)
        emulator.cloudcontrol_seconds(0)
        seed.state_bucket(emulator)
        release = packed(emulator, tmp_path_factory.mktemp("release"))
        # As `make deploy` calls it.
        printed = succeeded(on(emulator)("infra/deploy", "--make-params", f"{PARAMS} --release {release}"))
        print(printed)
        app = installed(emulator)
        deny_what_the_role_lacks(app)
        # That policy only demands TLS, which the emulator does not have.
        emulator.client("s3").delete_bucket_policy(Bucket=served(app)["Bucket"])
        yield SetUp(app, release, printed)


@pytest.fixture
def github() -> Iterator[GitHub]:
    with GitHub(repository="acme/shop") as stand_in:
        yield stand_in


def packed(emulator: Emulator, folder: Path, version: str = "first") -> Path:
    """The files that the installer reads. The zips and the command are small files that start the programs of the tests."""
    (folder / render.COMMAND).write_text(f'#!/bin/sh\necho {version} >"$HOME/ran"\nenv >"$HOME/variables"\nexec {ARTIFACTS}/ebb "$@"\n')
    (folder / "upgrade-steps.json").write_text("{}")
    render.main(folder)
    for definition in ROOT.glob("infra/*.asl.json"):
        shutil.copy(definition, folder)
    for name in FUNCTIONS:
        (folder / f"{name}-x86_64.zip").write_bytes(function_zip(emulator, ARTIFACTS / name))
    (folder / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in folder.iterdir()))
    return folder


def deny_what_the_role_lacks(app: App) -> None:
    """The emulator checks no rights in Step Functions. So the command is denied each action and machine that the role's policy lacks."""
    iam, role = app.emulator.client("iam"), app.outputs["GitHubRoleArn"].rpartition("/")[2]
    [name] = iam.list_role_policies(RoleName=role)["PolicyNames"]
    statements = iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"]["Statement"]
    actions = [action.removeprefix("states:") for one in statements for action in listed(one["Action"]) if action.startswith("states:")]
    named = {arn.split(":")[6] for one in statements for arn in listed(one["Resource"]) if ":states:" in arn}
    machines = {arn.split(":")[6] for output, arn in app.outputs.items() if output.endswith("StateMachineArn")}
    denied = {"service": "stepfunctions", "agent": "cli", "code": "AccessDeniedException", "message": "Not in the role's policy", "forever": True}
    app.emulator.add_faults(denied | {"spare": actions}, *(denied | {"match": f":{machine}"} for machine in machines - named))


def workflow_in(printed: str) -> str:
    return str(re.findall(r"^on:\n(?:.+\n)+", printed, re.MULTILINE)[0])


def without_dry_run(workflow: str) -> str:
    return re.sub(r".*dry-run.*\n", "", workflow)


def signed_in(app: App, inputs: dict[str, str], subject: str, home: Path, repository: str = "acme/shop") -> Command:
    """What the first step does. The token has the claims of https://docs.github.com/en/actions/reference/security/oidc"""
    claims = {"iss": "https://token.actions.githubusercontent.com", "aud": "sts.amazonaws.com", "sub": f"repo:{repository}:{subject}"}
    token = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in ({"alg": "none"}, claims, ""))
    keys = app.emulator.client("sts").assume_role_with_web_identity(
        RoleArn=inputs["role-to-assume"], RoleSessionName="GitHubActions", WebIdentityToken=token,
        DurationSeconds=int(inputs["role-duration-seconds"]))["Credentials"]
    return Command(ARTIFACTS / "ebb", app.emulator.endpoint, home).having(
        AWS_ACCESS_KEY_ID=keys["AccessKeyId"], AWS_SECRET_ACCESS_KEY=keys["SecretAccessKey"], AWS_SESSION_TOKEN=keys["SessionToken"],
        AWS_REGION=inputs["aws-region"], AWS_DEFAULT_REGION=inputs["aws-region"], PATH=f"{Path(str(shutil.which('aws'))).parent}:/usr/bin:/bin")


def run(app: App, text: str, github: GitHub, home: Path, number: int | None = None) -> Job:
    """Runs a workflow for the close of a pull request, or else by hand."""
    workflow = yaml.load(text, yaml.BaseLoader)
    sign_in, _ = workflow["jobs"]["teardown"]["steps"]
    event, subject = ("pull_request", "pull_request") if number else ("workflow_dispatch", "ref:refs/heads/main")
    job = run_printed(signed_in(app, sign_in["with"], subject, home, github.repository), workflow, github, event, number)
    print(job.log, job.summary)
    return job


def merged(app: App, github: GitHub, number: int, name: str, **fields: Any) -> seed.StackBuilder:
    """A stack with a queue and a retained table, whose pull request is merged."""
    github.open(number, ago(10))
    github.close(number, ago(0), is_merged=True)
    stack = DeployedStack(app.emulator, name)
    seed.queue(stack, "Jobs")
    with backdated(stack.client("dynamodb"), days_ago(2)):
        seed.table(stack, "Orders", deletionPolicy="Retain")
    stack.write(lastModified=days_ago(2), **fields)
    return stack


def in_aws(stack: seed.StackBuilder) -> list[str]:
    queues = stack.client("sqs").list_queues(QueueNamePrefix=stack.name).get("QueueUrls", [])
    tables = stack.client("dynamodb").list_tables()["TableNames"]
    return ["queue" for _ in queues] + ["table" for table in tables if table.startswith(stack.name)]


def mailbox_of_the_team(app: App) -> Mailbox:
    """A queue with the topic and the filter of the team's address."""
    sns = app.emulator.client("sns")
    [subscription] = [one for one in sns.list_subscriptions()["Subscriptions"] if one["TopicArn"].endswith(":ebb-mail-results")]
    assert (subscription["Protocol"], subscription["Endpoint"]) == ("email", "team@example.com")
    arn = sns.confirm_subscription(TopicArn=subscription["TopicArn"], Token="team@example.com")["SubscriptionArn"]
    policy = json.loads(sns.get_subscription_attributes(SubscriptionArn=arn)["Attributes"]["FilterPolicy"])
    mailbox = Mailbox(app.emulator, subscription["TopicArn"], policy=policy)
    statement = {"Effect": "Allow", "Principal": {"Service": "sns.amazonaws.com"}, "Action": "sqs:SendMessage", "Resource": "*"}
    mailbox.sqs.set_queue_attributes(QueueUrl=mailbox.url, Attributes={"Policy": json.dumps({"Version": "2012-10-17", "Statement": [statement]})})
    return mailbox


def test_a_merged_preview_goes_with_its_data_and_one_that_cannot_go_sends_a_mail(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    app, workflow, mailbox = team.app, workflow_in(team.printed), mailbox_of_the_team(team.app)
    preview = merged(app, github, 42, "Shop-pr-42-Data")
    job = run(app, workflow, github, tmp_path)
    assert (job.code, in_aws(preview)) == (0, ["queue", "table"]) and "<td>would be deleted" in job.summary
    assert job.annotations("notice")[0].startswith("This was a dry run") and "ACTIONS_ID_TOKEN" not in (tmp_path / "variables").read_text()

    protected = merged(app, github, 43, "Shop-pr-43-Data")
    github.asked.clear()
    job = run(app, without_dry_run(workflow), github, tmp_path, 42)
    assert (job.code, set(github.asked), in_aws(preview)) == (0, {42}, []) and "<h4>Deleted data</h4>" in job.summary
    assert job.annotations("warning") + job.annotations("notice") == []

    protected.rows["Orders"]["properties"]["Tags"] = [{"Key": "ebb:protect", "Value": "true"}]
    protected.write(lastModified=days_ago(2))
    job = run(app, without_dry_run(workflow), github, tmp_path, 43)
    assert (job.code != 0, in_aws(protected)) == (True, ["queue", "table"])
    assert [error[:30] for error in job.annotations("error")] == ["The preview of pull request 43"]
    # The dry run and the deleted preview have sent nothing that passes the filter.
    [mail] = until(mailbox.take_all)
    assert protected.name in mail["Message"] and "protect" in mail["Message"]


def test_the_role_cannot_delete_a_stack_that_fits_no_pattern(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    other = merged(team.app, github, 44, "Wiki-pr-44-Data")
    workflow = without_dry_run(workflow_in(team.printed)).replace("Shop-pr-", "Wiki-pr-")
    job = run(team.app, workflow, github, tmp_path, 44)
    assert (job.code != 0, in_aws(other)) == (True, ["queue", "table"]) and "AllowStacks" in job.summary


def test_the_job_has_no_rights_but_those_of_the_role(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    preview = merged(team.app, github, 45, "Shop-pr-45-Data")
    sign_in, _ = yaml.load(workflow_in(team.printed), yaml.BaseLoader)["jobs"]["teardown"]["steps"]
    ebb = signed_in(team.app, sign_in["with"], "pull_request", tmp_path)
    for words, right in ((("destroy", preview.name, "--yes"), "states:"), (("keep", preview.name, "--for", "1d"), "lambda:InvokeFunction")):
        ran = ebb(*words)
        assert ran.code != 0 and right in ran.out + ran.err, ran
    assert in_aws(preview) == ["queue", "table"]


def test_both_commands_refuse_a_wrong_combination_before_any_change(team: SetUp) -> None:
    emulator = team.app.emulator
    before = described(emulator)
    for command in (["infra/configure"], ["infra/deploy", "--release", str(team.release)]):
        why = refused(on(emulator)(*command, "AllowStacks=*", "Previews=", "AlarmTopicArn=arn:aws:sns:us-east-1:000000000000:own"))
        assert all(reason in why for reason in ("needs Previews", "with * in AllowStacks", "with AlarmTopicArn"))
    assert described(emulator) == before


def test_configure_prints_the_workflow_again_and_after_a_change_of_it(team: SetUp) -> None:
    shell, workflow = on(team.app.emulator), workflow_in(team.printed)
    assert "may delete nothing" not in team.printed and team.printed.endswith("You cannot undo that.\n")
    again = succeeded(shell("infra/configure"))
    assert workflow_in(again) == workflow and again.index("Paused=false") < again.index("\non:\n")
    assert "workflow" not in succeeded(shell("infra/configure", "Paused=true"))
    both = "Shop-pr-{number} Shop-pr-{number}-*"
    assert shlex.join(both.split()) in workflow_in(succeeded(shell("infra/configure", f"Previews={both}", "Paused=false")))
    assert described(team.app.emulator)["Previews"] == both
    succeeded(shell("infra/configure", "Previews=Shop-pr-{number}-*"))


def test_a_step_is_printed_until_it_is_done(team: SetUp) -> None:
    shell, sns = on(team.app.emulator), team.app.emulator.client("sns")
    assert "Created GitHub's OIDC provider" in team.printed and "\n1. Open the link in both mails" in team.printed
    before = sns.list_subscriptions()["Subscriptions"]
    results, alarms = re.findall(r"^ +(.* aws sns subscribe .*)$", team.printed, re.MULTILINE)
    succeeded(shell("bash", "-c", f"{results} && {alarms}"))
    assert sns.list_subscriptions()["Subscriptions"] == before
    [own] = [one for one in before if one["Protocol"] == "email" and one["TopicArn"].endswith("-results")]
    policy = sns.get_subscription_attributes(SubscriptionArn=own["SubscriptionArn"])["Attributes"]["FilterPolicy"]
    assert json.loads(json.loads(shlex.split(results)[-1])["FilterPolicy"]) == json.loads(policy)
    assert "\n1. Open the link in " in succeeded(shell("infra/configure"))
    for topic in sns.list_topics()["Topics"]:
        if sns.get_topic_attributes(**topic)["Attributes"]["SubscriptionsPending"] != "0":
            sns.confirm_subscription(**topic, Token="team@example.com")
    assert "\n1. Save the workflow" in succeeded(shell("infra/configure"))


def served(app: App) -> dict[str, str]:
    """The bucket and the key of the installation's command."""
    variables = app.emulator.client("lambda").get_function_configuration(FunctionName="ebb-query")["Environment"]["Variables"]
    bucket, _, key = variables["EBB_COMMAND"].split()[0].removeprefix("s3://").partition("/")
    return {"Bucket": bucket, "Key": key}


def download_step(ebb: Command, **inputs: str) -> str:
    """Runs the step of the Action that gets the command, and returns its log and its outputs."""
    [step] = [one for one in yaml.safe_load((ACTION / "action.yml").read_text())["runs"]["steps"] if one.get("id") == "release"]
    (ebb.home / "outputs").write_text("")
    variables = {"EBB_INPUTS": json.dumps(inputs), "RUNNER_TEMP": str(ebb.home / "temp"), "GITHUB_OUTPUT": str(ebb.home / "outputs"),
                 "GITHUB_ACTION_PATH": str(ACTION), "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "token", "PYTHONDONTWRITEBYTECODE": "1"}
    log = subprocess.check_output(["bash", "-e", "-c", step["run"]], env=ebb.environment() | variables, text=True)
    return log + (ebb.home / "outputs").read_text()


def role_of_the_job(team: SetUp, home: Path) -> Command:
    sign_in, _ = yaml.load(workflow_in(team.printed), yaml.BaseLoader)["jobs"]["teardown"]["steps"]
    return signed_in(team.app, sign_in["with"], "pull_request", home)


def test_the_action_takes_the_served_command_and_keeps_its_outputs(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    ebb, preview = role_of_the_job(team, tmp_path), merged(team.app, github, 46, "Shop-pr-46-Data")
    for inputs in ({"app-account": OTHER}, {"app-name": "other"}):
        assert download_step(ebb, **inputs).endswith("unless it has a cache.\n") and not (tmp_path / "ran").exists()
    assert download_step(ebb).endswith("downloaded=true\nserved=true\n") and "ACTIONS_ID_TOKEN" not in (tmp_path / "variables").read_text()
    job = run_as_typed(ebb.having(PATH=f"{tmp_path}/temp/ebb/bin:/usr/bin:/bin"), github, "pull_request", 46, action_inputs())
    assert (job.code, job.outputs["result"], job.outcomes, in_aws(preview)) == (0, "Deleted", {46: "deleted"}, [])
    assert job.summary.count("<table>") == 1


def test_a_replaced_file_never_runs_and_an_update_needs_no_new_workflow(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    app, workflow = team.app, without_dry_run(workflow_in(team.printed))
    preview = merged(app, github, 47, "Shop-pr-47-Data")
    app.emulator.client("s3").put_object(**served(app), Body=b'#!/bin/sh\necho replaced >"$HOME/ran"\n')
    job = run(app, workflow, github, tmp_path, 47)
    assert job.code != 0 and "ebb: FAILED" in job.log
    assert "::warning::The installation's ebb is not used: someone has replaced" in download_step(role_of_the_job(team, tmp_path))
    assert not (tmp_path / "ran").exists() and in_aws(preview) == ["queue", "table"]

    (tmp_path / "next").mkdir()
    printed = succeeded(on(app.emulator)("infra/deploy", "--release", str(packed(app.emulator, tmp_path / "next", "second"))))
    app.emulator.mirror()
    assert "This GitHub workflow" not in printed and "OIDC" not in printed
    job = run(app, workflow, github, tmp_path, 47)
    assert (job.code, (tmp_path / "ran").read_text(), in_aws(preview)) == (0, "second\n", [])


def test_a_second_repository_decides_only_about_its_own_previews(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    app, shell = team.app, on(team.app.emulator)
    with GitHub(repository="acme/blog", repository_id=2) as blogs:
        shop, blog = merged(app, github, 1, "Shop-pr-1-Data"), merged(app, blogs, 1, "Blog-pr-1-Data")
        blogs.open(1, ago(10))
        assert "can fit both" in refused(shell("infra/configure", "OtherRepositories=acme/blog=Shop-pr-{number}-Blog"))
        printed = succeeded(shell("infra/configure", "OtherRepositories=acme/blog=Blog-pr-{number}-*"))
        of_shop, of_blog = without_dry_run(workflow_in(team.printed)), without_dry_run(workflow_in(printed))

        with_both = run(app, of_shop.replace("'Shop-pr-{number}-*'", "'Shop-pr-{number}-*' 'Blog-pr-{number}-*'"), github, tmp_path, 1)
        [error] = with_both.annotations("error")
        assert "belong to the repository acme/blog" in error and "--repository" not in error and in_aws(shop) == ["queue", "table"]
        assert (run(app, of_shop, github, tmp_path, 1).code, run(app, of_blog, blogs, tmp_path).code) == (0, 0)
        assert (in_aws(shop), in_aws(blog)) == ([], ["queue", "table"])

        blogs.close(1, ago(0), is_merged=True)
        assert (run(app, of_blog, blogs, tmp_path, 1).code, in_aws(blog)) == (0, [])


def test_a_job_deletes_in_a_second_account_only_if_its_workflow_names_it(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    app, emulator = team.app, team.app.emulator
    add_second_account(emulator)
    github.open(50, ago(10))
    github.close(50, ago(0), is_merged=True)
    far = OtherStack(emulator, "Shop-pr-50-Api")
    seed.queue(far, "Jobs")
    far.write(lastModified=days_ago(2))
    printed = succeeded(on(emulator)("infra/configure", f"AllowedTargetRoles={TARGET['roleArn']}"))

    job = run(app, without_dry_run(workflow_in(team.printed)), github, tmp_path, 50)
    assert (job.code, in_aws(far)) == (0, ["queue"]) and f"has not looked in account {OTHER}" in job.summary
    assert len(job.annotations("notice")) == 1
    doctor = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)("doctor")
    assert f"covers these previews in account {OTHER}: Shop-pr-50-Api." in doctor.out

    job = run(app, without_dry_run(workflow_in(printed)), github, tmp_path, 50)
    assert (job.code, in_aws(far), job.annotations("notice") + job.annotations("warning")) == (0, [], [])
    assert job.summary.count("<tr>") == 2 and f"<td>{OTHER}</td>" in job.summary


def test_a_keep_or_an_unreadable_account_holds_a_preview_in_both_accounts(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    app, ebb = team.app, Command(ARTIFACTS / "ebb", team.app.emulator.endpoint, tmp_path)
    workflow = without_dry_run(workflow_in(succeeded(on(app.emulator)("infra/configure"))))
    data, api = merged(app, github, 52, "Shop-pr-52-Data"), OtherStack(app.emulator, "Shop-pr-52-Api")
    seed.queue(api, "Jobs")
    api.write(lastModified=days_ago(2))
    assert ebb("keep", api.name, "--for", "3d", "--account", OTHER).code == 0
    job = run(app, workflow, github, tmp_path, 52)
    assert (job.code, in_aws(data), in_aws(api)) == (0, ["queue", "table"], ["queue"]) and "with its stacks in another account" in job.summary

    assert ebb("release", api.name, "--account", OTHER).code == 0
    job = run(app, workflow.replace(OTHER, f"{OTHER},111111111111"), github, tmp_path, 52)
    [error] = job.annotations("error")
    assert (job.code, in_aws(data)) == (1, ["queue", "table"]) and "take it out of --account" in error
    assert (run(app, workflow, github, tmp_path, 52).code, in_aws(data), in_aws(api)) == (0, [], [])


def test_configure_names_the_schedule_that_it_breaks(team: SetUp, tmp_path: Path) -> None:
    shell, ebb = on(team.app.emulator), Command(ARTIFACTS / "ebb", team.app.emulator.endpoint, tmp_path)
    added = ebb("schedule", "add", "old", "Shop-pr-*", "--older-than", "30d", "--notice-hours", "24", "--when", "rate(1 day)", "--yes")
    assert added.code == 0 and "schedule old" not in succeeded(shell("infra/configure", "MaxStacks=49"))
    assert "Ebb will refuse the schedule old" in succeeded(shell("infra/configure", "Mail="))
