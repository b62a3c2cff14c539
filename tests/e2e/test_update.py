"""`infra/deploy` updates installations of older releases, and takes the old form of its arguments."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, outcome
from aws_cli import aws_cli
from changelog import NEWEST
from emulator import Emulator, seed, until
from emulator.command import Command
from emulator.deploy import FUNCTIONS, function_zip
from shell import Run, described, installed, on, refused, succeeded
from upgrade_notice import NOTICES, entries, readable

FIRST = json.loads((ROOT / "tests/released/cfb42a1/installation.json").read_text())["app"]
PAGE = NOTICES.read_text()
TEARDOWNS = f"arn:aws:states:{REGION}:{ACCOUNT}:stateMachine:ebb-teardown"
WAITS = json.dumps({"StartAt": "Wait", "States": {"Wait": {"Type": "Wait", "Seconds": 600, "End": True}}})


@pytest.fixture(scope="module", autouse=True)
def aws_cli_in_path() -> Iterator[None]:
    with aws_cli() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", folder, prepend=os.pathsep)
        yield


@pytest.fixture(scope="module")
def without_functions(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("templates")
    succeeded(subprocess.run([sys.executable, "-B", "infra/package.py", folder], cwd=ROOT, capture_output=True, text=True, check=False))
    return folder


@pytest.fixture
def build(emulator: Emulator, without_functions: Path, tmp_path: Path) -> Path:
    """What `make build` makes, with small zips that start the functions of the tests."""
    folder = Path(shutil.copytree(without_functions, tmp_path / "dist/build"))
    for name in FUNCTIONS:
        (folder / f"{name}-x86_64.zip").write_bytes(function_zip(emulator, ARTIFACTS / name))
    write_sums(folder)
    emulator.client("s3").create_bucket(Bucket="my-code")
    return folder


@pytest.fixture
def deploy(emulator: Emulator, build: Path) -> Run:
    return lambda *arguments: on(emulator)("infra/deploy", *arguments, CARGO_TARGET_DIR=str(build.parents[1]))


def write_sums(folder: Path) -> None:
    files = [path for path in sorted(folder.iterdir()) if path.name != "SHA256SUMS"]
    (folder / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in files))


def install_first_release(emulator: Emulator, **given: str) -> None:
    """A small stack with the parameters and outputs of cfb42a1, its bus, a role, and two state machines that only wait."""
    trust = {"Statement": [{"Effect": "Allow", "Principal": {"Service": "states.amazonaws.com"}, "Action": "sts:AssumeRole"}]}
    machine = {"StateMachineType": "STANDARD", "DefinitionString": WAITS, "RoleArn": {"Fn::GetAtt": ["PlannerRole", "Arn"]}}
    properties: dict[str, Any] = {
        "EventBus": {"Name": "ebb"},
        "PlannerRole": {"RoleName": "ebb-planner", "AssumeRolePolicyDocument": trust},
        "DriveStateMachine": {"StateMachineName": "ebb-drive", **machine},
        "TeardownStateMachine": {"StateMachineName": "ebb-teardown", **machine},
    }
    template = {
        "Parameters": FIRST["parameters"],
        "Resources": {key: {"Type": FIRST["resources"][key][0], "Properties": one} for key, one in properties.items()},
        "Outputs": {name: {"Value": value} for name, value in FIRST["outputs"].items()},
    }
    values = [{"ParameterKey": name, "ParameterValue": value} for name, value in {"ArtifactBucket": "my-code", **given}.items()]
    emulator.client("cloudformation").create_stack(
        StackName="ebb", TemplateBody=json.dumps(template), Parameters=values, Capabilities=["CAPABILITY_NAMED_IAM"])
    until(lambda: described(emulator)["status"] == "CREATE_COMPLETE")
    emulator.mirror()


def queue_of_results(emulator: Emulator, bus: str) -> str:
    """A user's rule on a bus, which sends the results to a queue."""
    url = emulator.client("sqs").create_queue(QueueName=f"results-{bus}")["QueueUrl"]
    events = emulator.client("events")
    events.put_rule(Name="results", EventBusName=bus, EventPattern=json.dumps({"source": ["ebb"]}))
    events.put_targets(Rule="results", EventBusName=bus, Targets=[{"Id": "queue", "Arn": f"arn:aws:sqs:{REGION}:{ACCOUNT}:results-{bus}"}])
    return url


def next_result(emulator: Emulator, queue: str) -> str:
    (message,) = until(lambda: emulator.client("sqs").receive_message(QueueUrl=queue).get("Messages"))
    return json.loads(message["Body"])["detail"]["result"]


def chosen(emulator: Emulator) -> list[str]:
    found = described(emulator)
    return [found[name] for name in ("CompatibleWith", "BusLogicalId", "HistoryDays")]


def planner_role(emulator: Emulator) -> str:
    return emulator.client("lambda").get_function_configuration(FunctionName="ebb-planner")["Role"].rpartition("/")[2]


def says(printed: str, entry: str) -> bool:
    return readable(entry) in " ".join(printed.split())


def test_the_first_release_is_updated_when_it_is_idle_and_keeps_its_names(emulator: Emulator, deploy: Run, build: Path) -> None:
    install_first_release(emulator, EventAccounts=f"210987654321, {ACCOUNT}", ScheduleExpression="rate(1 day)", ScheduleState="DISABLED")
    queues = [queue_of_results(emulator, bus) for bus in ("ebb", "default")]
    old = emulator.start(TEARDOWNS.replace("-teardown", "-drive"), {}, "old-run")
    why = refused(deploy("--release", str(build)))
    assert "ebb-drive old-run" in why and "cannot continue after the update" in why
    assert described(emulator)["status"] == "CREATE_COMPLETE"

    emulator.stop(old)
    printed = succeeded(deploy("--release", str(build)))
    assert chosen(emulator) == ["cfb42a1", "EventBus", "0"] and planner_role(emulator) == "ebb-planner"
    assert entries(PAGE, "cfb42a1") and all(says(printed.partition("CloudFormation creates")[0], entry) for entry in entries(PAGE, "cfb42a1"))
    assert printed.splitlines()[-1] == TEARDOWNS

    app = installed(emulator)
    seed.state_bucket(emulator)
    shop = seed.StackBuilder(emulator, "Shop")
    seed.queue(shop, "Jobs")
    shop.write()
    assert outcome(app.tear_down("Shop")) == ("SUCCEEDED", "Deleted") and shop.survivors() == []
    assert [next_result(emulator, queue) for queue in queues] == ["Deleted", "Deleted"]

    again = succeeded(deploy("--release", str(build), "MaxStacks=7"))
    assert chosen(emulator) == ["cfb42a1", "EventBus", "0"] and "unchanged inputs" not in again


def test_only_a_first_installation_loses_the_extended_rights(emulator: Emulator, deploy: Run, build: Path) -> None:
    install_first_release(emulator)
    succeeded(deploy("--release", str(build)))
    assert described(emulator)["ExtendedRights"] == "true"
    for given, value in (((), "false"), (("ExtendedRights=true",), "true"), ((), "true")):
        succeeded(deploy("--target-role", "--release", str(build), f"AppAccount={ACCOUNT}", *given))
        tags = emulator.client("iam").get_role(RoleName="ebb-target")["Role"]["Tags"]
        assert {"Key": "ebb:extended-rights", "Value": value} in tags


def test_an_installation_with_a_fifo_topic_is_updated_together_with_its_topic(emulator: Emulator, deploy: Run, build: Path) -> None:
    topic = f"arn:aws:sns:{REGION}:{ACCOUNT}:results"
    install_first_release(emulator, ResultTopicArn=f"{topic}.fifo")
    assert "Add ResultTopicArn=" in refused(deploy("--release", str(build)))
    assert described(emulator)["status"] == "CREATE_COMPLETE"
    succeeded(deploy("--release", str(build), f"ResultTopicArn={topic}"))
    assert described(emulator)["ResultTopicArn"] == topic


def test_given_values_win_over_those_of_the_first_release(emulator: Emulator, deploy: Run, build: Path) -> None:
    install_first_release(emulator)
    printed = succeeded(deploy("--release", str(build), "CompatibleWith=", "HistoryDays=90"))
    assert chosen(emulator) == ["", "EventBus", "90"] and planner_role(emulator) == f"ebb-{REGION}-planner"
    assert "unchanged inputs can delete more" in printed and "These schedules" not in printed


def test_the_old_form_installs_the_old_names_and_they_can_be_left_when_nothing_runs(emulator: Emulator, deploy: Run) -> None:
    assert succeeded(deploy("my-code", "AllowStacks=Dev*")).splitlines()[-1] == TEARDOWNS
    assert (described(emulator)["ArtifactBucket"], described(emulator)["AllowStacks"]) == ("my-code", "Dev*")
    assert chosen(emulator) == ["cfb42a1", "RequestBus", "365"] and planner_role(emulator) == "ebb-planner"

    app = installed(emulator)
    emulator.client("stepfunctions").update_state_machine(stateMachineArn=app.outputs["SegmentStateMachineArn"], definition=WAITS)
    running = emulator.start(app.outputs["SegmentStateMachineArn"], {}, "busy")
    for done in (on(emulator)("infra/configure", "CompatibleWith="), deploy("my-code", "CompatibleWith=")):
        assert "ebb-segment busy" in refused(done) and "replaces the roles" in done.stderr
    succeeded(on(emulator)("infra/configure", "MaxStacks=7"))
    emulator.stop(running)
    succeeded(on(emulator)("infra/configure", "CompatibleWith="))
    assert planner_role(emulator) == f"ebb-{REGION}-planner"

    printed = succeeded(deploy("my-code"))
    assert "uses today's role names" in printed and printed.splitlines()[-1] == TEARDOWNS
    assert chosen(emulator) == ["", "RequestBus", "365"] and planner_role(emulator) == f"ebb-{REGION}-planner"


def test_a_later_release_prints_only_its_new_entries(emulator: Emulator, deploy: Run, build: Path) -> None:
    first = succeeded(deploy("--release", str(build), "--bucket", "my-code", "ScheduleExpression=rate(1 day)", "ScheduleState=DISABLED"))
    assert "unchanged inputs" not in first and chosen(emulator) == ["", "RequestBus", "365"]
    (build / "upgrading.md").write_text(PAGE + "- Widgets that nobody\n  uses.\n")
    write_sums(build)
    printed = succeeded(deploy("--release", str(build)))
    assert [line for line in printed.splitlines() if line.startswith("  - ")] == ["  - Widgets that nobody uses."]
    assert "These schedules start this installation: default/ebb-nightly." in printed


def test_an_installation_of_0_1_0_with_added_schedules_gets_the_entries_since_then(
        emulator: Emulator, deploy: Run, build: Path, tmp_path: Path) -> None:
    # Without the installed page, only the stack's outputs can tell the release.
    (build / "upgrading.md").unlink()
    write_sums(build)
    succeeded(deploy("--release", str(build), "--bucket", "my-code"))
    installed(emulator)
    seed.state_bucket(emulator)
    ebb = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
    assert ebb("schedule", "add", "previews", "--when", "rate(7 days)", "--older-than", "3d", "--yes").code == 0
    scheduler = emulator.client("scheduler")
    for name, target in (("own", TEARDOWNS), ("foreign", f"{TEARDOWNS}-of-another-app")):
        scheduler.create_schedule(Name=name, ScheduleExpression="rate(7 days)", State="DISABLED", FlexibleTimeWindow={"Mode": "OFF"},
                                  Target={"Arn": target, "RoleArn": f"arn:aws:iam::{ACCOUNT}:role/own"})

    (build / "upgrading.md").write_text(f"### Since 0.1.0\n\n- Old.\n\n### Since {NEWEST}\n\n- Widgets.\n- Now fails: gadgets.\n")
    write_sums(build)
    notice = succeeded(deploy("--release", str(build))).partition("CloudFormation creates")[0]
    assert "These schedules start this installation: default/own, previews." in notice
    assert [line for line in notice.splitlines() if line.startswith("  - ")] == ["  - Widgets.", "  - Now fails: gadgets."]


def test_the_entries_are_printed_if_the_schedules_cannot_be_listed(emulator: Emulator, deploy: Run, build: Path) -> None:
    install_first_release(emulator)
    emulator.add_faults({"service": "scheduler", "action": "ListSchedules", "forever": True, "status": 403, "code": "AccessDeniedException"})
    printed = succeeded(deploy("--release", str(build)))
    assert "Not all schedules of this account could be listed" in printed and says(printed, "Stacks whose state has a version from 12 to 18")


def test_a_deployment_can_repeat_a_schedule_whose_time_is_past(emulator: Emulator, deploy: Run, build: Path) -> None:
    script = ("--release", str(build), "--bucket", "my-code", 'ScheduleInput={"stack": "Shop", "dryRun": true}')
    # A first installation has no app that could refuse the time.
    succeeded(deploy(*script, "ScheduleExpression=at(2020-01-31T22:00:00)"))
    assert "never starts" in succeeded(deploy(*script, "ScheduleExpression=at(2020-01-31T22:00:00)", "MaxStacks=7"))
    assert "never starts" in refused(deploy(*script, "ScheduleExpression=at(2021-01-31T22:00:00)", "MaxStacks=8"))
    assert described(emulator)["MaxStacks"] == "7"


@pytest.mark.parametrize(("stack", "arguments"), [("ebb", ()), ("ebb-target", ("--target-role", f"AppAccount={ACCOUNT}"))])
def test_undeploy_detaches_every_policy_that_is_made_for_people(
        emulator: Emulator, deploy: Run, build: Path, stack: str, arguments: tuple[str, ...]) -> None:
    succeeded(deploy("--release", str(build), "--bucket", "my-code", *arguments))
    resources = json.loads((build / ("target-role.json" if arguments else "template.json")).read_text())["Resources"]
    made = emulator.client("cloudformation").describe_stack_resources(StackName=stack)["StackResources"]
    # The template attaches its other policies itself.
    policies = [one["PhysicalResourceId"] for one in made
                if one["ResourceType"] == "AWS::IAM::ManagedPolicy" and "Roles" not in resources[one["LogicalResourceId"]]["Properties"]]
    iam = emulator.client("iam")
    trust = {"Statement": [{"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "sts:AssumeRole"}]}
    iam.create_role(RoleName="ci", AssumeRolePolicyDocument=json.dumps(trust))
    for policy in policies:
        iam.attach_role_policy(RoleName="ci", PolicyArn=policy)
    succeeded(on(emulator)("infra/undeploy", stack))
    assert policies and len(emulator.journal(action="DetachRolePolicy")) == len(policies)
    assert iam.list_attached_role_policies(RoleName="ci")["AttachedPolicies"] == []


def test_deploy_and_the_doctor_propose_the_same_settings_for_a_new_account(emulator: Emulator, deploy: Run, build: Path, tmp_path: Path) -> None:
    script, proposal = ("--release", str(build), "--bucket", "my-code"), "infra/configure MaxConcurrency=3 SweepConcurrency=1"
    seed.state_bucket(emulator)

    def doctor() -> tuple[int, str, bool]:
        ran = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)("doctor", "--json")
        (check,) = (one for one in ran.json["checks"] if one["check"] == "concurrency")
        return ran.code, check["status"], proposal in map(str.strip, ran.err.splitlines())

    with emulator.concurrent_functions(10):
        assert f"\n  {proposal}\n" in succeeded(deploy(*script))
        emulator.mirror()
        assert doctor() == (0, "warning", True)
        succeeded(on(emulator)("bash", "-c", proposal))
        assert doctor() == (0, "ok", False) and "at once" not in succeeded(deploy(*script))
    assert "at once" not in succeeded(deploy(*script, "MaxConcurrency=40", "SweepConcurrency=10")), "the defaults fit AWS's usual limit"
    emulator.add_faults({"service": "lambda", "action": "GetAccountSettings", "forever": True, "status": 403, "code": "AccessDeniedException"})
    assert "Not checked: how many functions" in succeeded(deploy(*script)) and doctor() == (0, "warning", False)


def test_parameters_that_overfill_the_variables_of_a_function_install_nothing(emulator: Emulator, deploy: Run, build: Path) -> None:
    roles = ",".join(f"arn:aws:iam::{210987654321 + n}:role/ebb-target" for n in range(78))
    why = refused(deploy("--release", str(build), "--bucket", "my-code", f"AllowedTargetRoles={roles}"))
    assert "Lambda allows 4096" in why and "AllowedTargetRoles=arn:aws:iam::*:role/ebb-target" in why
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_checksums_are_read_as_powershell_saves_them(deploy: Run, build: Path, encoding: str) -> None:
    (build / "SHA256SUMS").write_text((build / "SHA256SUMS").read_text(), encoding=encoding, newline="\r\n")
    assert ":role/ebb-target" in succeeded(deploy("--target-role", "--release", str(build), "--bucket", "my-code", f"AppAccount={ACCOUNT}"))


def test_the_entries_for_a_release_are_those_of_its_section_and_the_later_ones() -> None:
    page = "# Upgrading\n\n- no\n\n### Since a\n\n- one\n\n### Since b\n\n- two\n- three\n\n## Old names\n\n- no\n"
    assert (entries(page, "a"), entries(page, "b")) == (["one", "two", "three"], ["two", "three"])
    headings = [line for line in PAGE.splitlines() if line.startswith("### Since ")]
    assert headings[:3] == ["### Since cfb42a1", "### Since d5b45fc", "### Since 0.1.0"]


def test_a_release_that_cannot_keep_the_old_names_is_refused(emulator: Emulator, deploy: Run, build: Path) -> None:
    install_first_release(emulator)
    template = json.loads((build / "template.json").read_text())
    del template["Parameters"]["CompatibleWith"]
    (build / "template.json").write_text(json.dumps(template))
    write_sums(build)
    assert "it has no parameter CompatibleWith" in refused(deploy("--release", str(build)))
    assert described(emulator)["status"] == "CREATE_COMPLETE"
    assert "Paused is not of the form Parameter=value" in refused(deploy("Paused")), "a word that cannot be a bucket"


def test_the_target_role_deploys_from_its_file_and_keeps_its_name_when_it_gets_a_region(emulator: Emulator, deploy: Run, build: Path) -> None:
    succeeded(on(emulator)("aws", "cloudformation", "deploy", "--stack-name", "ebb-target", "--template-file", "infra/target-role.yaml",
                           "--capabilities", "CAPABILITY_NAMED_IAM", "--s3-bucket", "my-code", "--no-execute-changeset",
                           "--parameter-overrides", "AppAccount=123456789012", "AppName=tide"))
    cloudformation = emulator.client("cloudformation")
    (change_set,) = cloudformation.list_change_sets(StackName="ebb-target")["Summaries"]
    cloudformation.execute_change_set(ChangeSetName=change_set["ChangeSetId"])  # the CLI's own wait takes 30 seconds
    until(lambda: cloudformation.describe_stacks(StackName="ebb-target")["Stacks"][0]["StackStatus"] == "CREATE_COMPLETE")

    printed = succeeded(deploy("--target-role", "--release", str(build), "--bucket", "my-code", "AppRegion=eu-west-1"))
    allow = f"AWS_REGION=eu-west-1 APP=tide infra/configure AllowedTargetRoles=arn:aws:iam::{ACCOUNT}:role/tide-target"
    assert printed.splitlines()[-1].strip() == allow and "guardrails.allowedTargetRoles" in printed
    trust = json.dumps(emulator.client("iam").get_role(RoleName="tide-target")["Role"]["AssumeRolePolicyDocument"])
    assert ":role/tide-planner" in trust and ":role/tide-eu-west-1-planner" in trust
