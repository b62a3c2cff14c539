"""A team installs Ebb with Previews, Repository and Mail, and runs the printed workflow with only the rights of the printed role."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import shlex
import shutil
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
from github_workflow import Job, run_as_typed
from mails import Mailbox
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
        # The first step that remains.
        [create_provider] = re.findall(r"^ +(.* aws iam create-open-id-connect-provider .*)$", printed, re.MULTILINE)
        succeeded(on(emulator)("bash", "-c", create_provider))
        app = installed(emulator)
        deny_what_the_role_lacks(app)
        yield SetUp(app, release, printed)


@pytest.fixture
def github() -> Iterator[GitHub]:
    with GitHub(repository="acme/shop") as stand_in:
        yield stand_in


def packed(emulator: Emulator, folder: Path) -> Path:
    """The files that the installer reads, with small zips that start the functions of the tests."""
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


def signed_in(app: App, inputs: dict[str, str], subject: str, home: Path) -> Command:
    """What the first step does. The token has the claims of https://docs.github.com/en/actions/reference/security/oidc"""
    claims = {"iss": "https://token.actions.githubusercontent.com", "aud": "sts.amazonaws.com", "sub": f"repo:acme/shop:{subject}"}
    token = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in ({"alg": "none"}, claims, ""))
    keys = app.emulator.client("sts").assume_role_with_web_identity(
        RoleArn=inputs["role-to-assume"], RoleSessionName="GitHubActions", WebIdentityToken=token,
        DurationSeconds=int(inputs["role-duration-seconds"]))["Credentials"]
    return Command(ARTIFACTS / "ebb", app.emulator.endpoint, home).having(
        AWS_ACCESS_KEY_ID=keys["AccessKeyId"], AWS_SECRET_ACCESS_KEY=keys["SecretAccessKey"], AWS_SESSION_TOKEN=keys["SessionToken"],
        AWS_REGION=inputs["aws-region"])


def run(app: App, text: str, github: GitHub, home: Path, number: int | None = None) -> Job:
    """Runs a workflow for the close of a pull request, or else by hand."""
    workflow = yaml.load(text, yaml.BaseLoader)
    sign_in, action = workflow["jobs"]["teardown"]["steps"]
    event, subject = ("pull_request", "pull_request") if number else ("workflow_dispatch", "ref:refs/heads/main")
    job = run_as_typed(signed_in(app, sign_in["with"], subject, home), github, event, number, action["with"], workflow["permissions"])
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
    assert (job.code, job.outcomes, in_aws(preview)) == (0, {42: "wouldBeDeleted"}, ["queue", "table"])

    job = run(app, without_dry_run(workflow), github, tmp_path, 42)
    assert (job.code, job.outcomes, in_aws(preview)) == (0, {42: "deleted"}, [])

    protected = merged(app, github, 43, "Shop-pr-43-Data")
    protected.rows["Orders"]["properties"]["Tags"] = [{"Key": "ebb:protect", "Value": "true"}]
    protected.write(lastModified=days_ago(2))
    job = run(app, without_dry_run(workflow), github, tmp_path, 43)
    assert (job.code != 0, job.outcomes, in_aws(protected)) == (True, {43: "failed"}, ["queue", "table"])
    # The dry run and the deleted preview have sent nothing that passes the filter.
    [mail] = until(mailbox.take_all)
    assert protected.name in mail["Message"] and "protect" in mail["Message"]


def test_the_role_cannot_delete_a_stack_that_fits_no_pattern(team: SetUp, github: GitHub, tmp_path: Path) -> None:
    other = merged(team.app, github, 44, "Blog-pr-44-Data")
    workflow = without_dry_run(workflow_in(team.printed)).replace("Shop-pr-", "Blog-pr-")
    job = run(team.app, workflow, github, tmp_path, 44)
    assert (job.code != 0, job.outcomes, in_aws(other)) == (True, {44: "failed"}, ["queue", "table"]) and "AllowStacks" in job.summary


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
    # Someone may commit while the test runs.
    assert re.sub(r"@\w+", "", workflow_in(again)) == re.sub(r"@\w+", "", workflow) and again.index("Paused=false") < again.index("\non:\n")
    assert "workflow" not in succeeded(shell("infra/configure", "Paused=true"))
    both = "Shop-pr-{number} Shop-pr-{number}-*"
    assert f"previews: {both}\n" in workflow_in(succeeded(shell("infra/configure", f"Previews={both}", "Paused=false")))
    assert described(team.app.emulator)["Previews"] == both


def test_a_step_is_printed_until_it_is_done(team: SetUp) -> None:
    shell, sns = on(team.app.emulator), team.app.emulator.client("sns")
    assert "\n1. Let GitHub sign in" in team.printed and "\n2. Open the link in both mails" in team.printed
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
    assert "\n1. Put a copy of Ebb" in succeeded(shell("infra/configure"))
