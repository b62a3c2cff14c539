"""`infra/deploy` updates an installation of another version, or says what has to happen first."""

from __future__ import annotations

import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, outcome
from aws_cli import aws_cli
from emulator import Emulator, seed, until
from emulator.command import Command
from emulator.deploy import ARTIFACTS as CODE_BUCKET
from emulator.deploy import FUNCTIONS, function_zip, upload
from interface import PROTOCOL, VERSION
from shell import Run, described, installed, on, refused, succeeded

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
    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        # The AWS CLI names a change set after the second, and the emulator can deploy twice in one.
        second = int(time.time())
        until(lambda: int(time.time()) > second)
        return on(emulator)("infra/deploy", *arguments, CARGO_TARGET_DIR=str(build.parents[1]))

    return run


def write_sums(folder: Path) -> None:
    files = [path for path in sorted(folder.iterdir()) if path.name != "SHA256SUMS"]
    (folder / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in files))


def install(emulator: Emulator, build: Path, version: str = "0.9.0", protocol: str | None = None, **given: str) -> dict[str, str]:
    """Today's template with the outputs of another version, and with any given parameter. Its state machines only wait."""
    template = json.loads((build / "template.json").read_text())
    template["Parameters"] = {name: {"Type": "String"} for name in given} | template["Parameters"]
    for name, value in {"EbbVersion": version, "EbbProtocol": protocol}.items():
        template["Outputs"].pop(name, None)
        if value:
            template["Outputs"][name] = {"Value": value}
    s3 = emulator.client("s3")
    s3.create_bucket(Bucket=CODE_BUCKET)
    prefix = upload(emulator, ARTIFACTS, build)
    for definition in build.glob("*.asl.json"):
        s3.put_object(Bucket=CODE_BUCKET, Key=prefix + definition.name, Body=WAITS)
    s3.put_object(Bucket=CODE_BUCKET, Key="template.json", Body=json.dumps(template))
    architecture = "arm64" if os.uname().machine in ("arm64", "aarch64") else "x86_64"
    values = {"ArtifactBucket": CODE_BUCKET, "ArtifactPrefix": prefix, "Architecture": architecture, **given}
    emulator.client("cloudformation").create_stack(
        StackName="ebb", TemplateURL=f"{emulator.endpoint}/{CODE_BUCKET}/template.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": name, "ParameterValue": value} for name, value in values.items()])
    until(lambda: described(emulator)["status"] == "CREATE_COMPLETE")
    return installed(emulator).outputs


def change_template(build: Path, section: str, name: str, value: object) -> None:
    """Makes the folder that of another version. None removes the entry."""
    template = json.loads((build / "template.json").read_text())
    template[section] = {key: one for key, one in (template[section] | {name: value}).items() if one is not None}
    (build / "template.json").write_text(json.dumps(template))
    write_sums(build)


def test_an_update_from_0_9_0_keeps_its_settings_and_tears_a_stack_down(emulator: Emulator, deploy: Run, build: Path, tmp_path: Path) -> None:
    outputs = install(emulator, build, CompatibleWith="", BusLogicalId="RequestBus", DenyStacks="Prod*", AllowStacks="*", ExtendedRights="true")
    for name, age in (("unclear", "90m"), ("clear", "90min")):
        request = {"name": name, "confirm": name, "select": {"names": ["Pr-*"], "olderThan": age}}
        target = {"Arn": outputs["SweepStateMachineArn"], "RoleArn": outputs["PlannerRoleArn"], "Input": json.dumps(request)}
        emulator.client("scheduler").create_schedule(
            Name=name, GroupName="ebb", ScheduleExpression="at(2099-01-31T22:00:00)", FlexibleTimeWindow={"Mode": "OFF"}, Target=target)
    before_the_update = succeeded(deploy("--release", str(build))).partition("CloudFormation creates")[0]
    (show,) = (line for line in before_the_update.splitlines() if line.startswith("  ") and "ebb schedule show " in line)
    assert "Upgrade steps of 0.10.0" in before_the_update and "`DriveStateMachineArn`" in before_the_update
    assert "Upgrade steps of 0.9.0" not in before_the_update
    after = described(emulator)
    assert (after["status"], after["DenyStacks"], after["ExtendedRights"]) == ("UPDATE_COMPLETE", "Prod*", "true")

    app = installed(emulator)
    seed.state_bucket(emulator)
    shop = seed.StackBuilder(emulator, "Shop")
    seed.queue(shop, "Jobs")
    shop.write()
    assert outcome(app.tear_down("Shop")) == ("SUCCEEDED", "Deleted") and shop.survivors() == []
    shown = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path).shell(show)
    assert "unclear" in show and "90 minutes" in shown.command("To make it again")


def test_an_update_from_0_9_0_gets_a_role_for_github_only_without_its_star(emulator: Emulator, deploy: Run, build: Path) -> None:
    install(emulator, build, AllowStacks="*")
    before, script = described(emulator), ("--release", str(build), "Previews=Shop-pr-{number}-*", "Repository=acme/shop")
    assert "Add AllowStacks= with no value" in refused(deploy(*script)) and described(emulator) == before
    printed = succeeded(deploy(*script, "AllowStacks="))
    assert f"role-to-assume: arn:aws:iam::{ACCOUNT}:role/ebb-{REGION}-github" in printed and "may delete nothing yet" not in printed
    repeated = succeeded(deploy(*script, "MaxStacks=9"))
    assert "role-to-assume" not in repeated


@pytest.mark.parametrize(("version", "words"), [("0.8.0", "is 0.8.0"), ("", "is older than 0.3.0")])
def test_a_version_before_0_9_0_is_sent_through_that_one(emulator: Emulator, deploy: Run, build: Path, version: str, words: str) -> None:
    install(emulator, build, version)
    why = refused(deploy("--release", str(build)))
    assert words in why and "First update it to 0.9.0 (commit 70131dd)" in why and described(emulator)["status"] == "CREATE_COMPLETE"


def test_an_installation_with_the_old_role_names_is_updated_after_it_has_left_them(emulator: Emulator, deploy: Run, build: Path) -> None:
    install(emulator, build, CompatibleWith="cfb42a1")
    assert refused(deploy("--release", str(build))).endswith(" infra/configure CompatibleWith=\n")
    before = described(emulator)
    assert before.pop("status") == "CREATE_COMPLETE"
    # This is the call that the infra/configure of 0.9.0 makes for that command.
    values = [{"ParameterKey": name, "ParameterValue": value} for name, value in (before | {"CompatibleWith": ""}).items()]
    emulator.client("cloudformation").update_stack(StackName="ebb", UsePreviousTemplate=True, Parameters=values,
                                                   Capabilities=["CAPABILITY_NAMED_IAM"])
    until(lambda: described(emulator)["status"] == "UPDATE_COMPLETE")
    succeeded(deploy("--release", str(build)))


def test_an_installation_with_the_old_bus_is_removed_and_installed_again(emulator: Emulator, deploy: Run, build: Path) -> None:
    install(emulator, build, CompatibleWith="cfb42a1", BusLogicalId="EventBus", HistoryDays="0")
    why = refused(deploy("--release", str(build)))
    assert "BusLogicalId=EventBus" in why and described(emulator)["status"] == "CREATE_COMPLETE"
    show, remove = (line for line in why.splitlines() if line.startswith("  "))
    assert "infra/configure HistoryDays=0\n" in succeeded(on(emulator)("bash", "-c", show))
    succeeded(on(emulator)("bash", "-c", remove))
    succeeded(deploy("--release", str(build), "--bucket", "my-code", "HistoryDays=0"))
    assert (described(emulator)["status"], described(emulator)["HistoryDays"]) == ("CREATE_COMPLETE", "0")


def before_each_call(folder: Path, script: str) -> str:
    """A PATH whose AWS CLI runs `script` first."""
    (folder / "aws").write_text(f'#!/bin/bash\n{script}\nexec {shutil.which("aws")} "$@"\n')
    (folder / "aws").chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


def test_another_protocol_number_is_installed_only_while_nothing_runs(emulator: Emulator, deploy: Run, build: Path, tmp_path: Path) -> None:
    outputs = install(emulator, build)
    inputs = {"Teardown": {"stack": "Shop", "confirm": "Shop"}, "Sweep": {"name": "old", "confirm": "old", "select": {"names": ["*"]}},
              "Segment": {}, "Keeper": {}, "Notify": {}}
    for name, request in inputs.items():
        emulator.start(outputs[f"{name}StateMachineArn"], request, f"busy-{name}")
    # Without --release the command would build, and a test that builds fails.
    why = refused(deploy())
    assert [name for name in inputs if f"ebb-{name.lower()} busy-{name}" not in why] == []
    assert f"from 0.9.0 to {VERSION}" in why and described(emulator)["status"] == "CREATE_COMPLETE"

    stop, switch_off, pause = (line for line in why.splitlines() if line.startswith("  ") and "busy-" not in line)
    for line in (switch_off, pause):
        succeeded(on(emulator)("bash", "-c", line))
    ebb = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
    for name in ("Teardown", "Sweep"):
        assert ebb.shell(stop.replace("NAME", f"busy-{name}")).code == 0
    # Their ends start one more keeper and two notifications.
    for name, count in (("Segment", 1), ("Keeper", 2), ("Notify", 3)):
        machine = outputs[f"{name}StateMachineArn"]
        until(lambda machine=machine, count=count: len(emulator.executions(machine)) == count)
        assert f"ebb-{name.lower()} busy-{name}" in refused(deploy("--release", str(build)))
        for one in emulator.executions(machine):
            emulator.stop(one["executionArn"])

    printed = succeeded(deploy("--release", str(build)))
    assert "Update every ebb command" in printed.partition("ebb is installed")[2]
    assert installed(emulator).outputs["EbbProtocol"] == str(PROTOCOL)


def test_an_execution_that_starts_during_the_upload_stops_the_update(emulator: Emulator, build: Path, tmp_path: Path) -> None:
    install(emulator, build, protocol=str(PROTOCOL + 1))
    start = f"{shutil.which('aws')} stepfunctions start-execution --state-machine-arn {TEARDOWNS} --name late >/dev/null"
    path = before_each_call(tmp_path, f'[ "$1 $2 $3" != "s3 cp --recursive" ] || {start}')
    assert "ebb-teardown late" in refused(on(emulator)("infra/deploy", "--release", str(build), PATH=path))
    assert described(emulator)["status"] == "CREATE_COMPLETE"


def test_an_update_with_the_same_protocol_number_does_not_wait(emulator: Emulator, deploy: Run, build: Path) -> None:
    install(emulator, build, VERSION, str(PROTOCOL))
    running = emulator.start(TEARDOWNS, {}, "busy")
    printed = succeeded(deploy("--release", str(build)))
    assert (described(emulator)["status"], emulator.describe(running)["status"]) == ("UPDATE_COMPLETE", "RUNNING")
    assert "Update every ebb command" not in printed


def test_each_call_of_a_function_has_the_protocol_number_unless_it_is_a_documented_one(emulator: Emulator, build: Path, tmp_path: Path) -> None:
    calls = tmp_path / "calls"
    path = before_each_call(tmp_path, f'[ "$1 $2" != "lambda invoke" ] || echo "$4 $(cat "${{6#fileb://}}")" >>{shlex.quote(str(calls))}')
    run = on(emulator)
    first = succeeded(run("infra/deploy", "--release", str(build), "--bucket", "my-code", PATH=path))
    assert "Upgrade steps" not in first and "Update every ebb command" not in first
    succeeded(run("infra/configure", "ScheduleExpression=at(2099-01-31T22:00:00)", 'ScheduleInput={"stack": "Shop", "dryRun": true}', PATH=path))
    succeeded(run("infra/configure", "ScheduleState=DISABLED", PATH=path))
    sent = [(name, json.loads(payload)) for name, payload in (line.split(" ", 1) for line in calls.read_text().splitlines())]
    questions = {(one["question"], one.get("protocol"), one.get("version")) for name, one in sent if name == "ebb-query"}
    assert questions == {(name, PROTOCOL, VERSION) for name in ("installation", "concurrency", "checkSchedule", "previewSchedule", "schedules")}
    assert {(name, one.get("action")) for name, one in sent if one.get("protocol") != PROTOCOL} == {
        ("ebb-planner", "protected"), ("ebb-console", None), ("ebb-operator", None)}


def test_a_schedule_is_checked_after_an_update_that_changes_the_protocol_number(emulator: Emulator, deploy: Run, build: Path) -> None:
    install(emulator, build)
    script = ("--release", str(build), 'ScheduleInput={"stack": "Shop", "dryRun": true}')
    assert "Warning: the schedule at(2020" in succeeded(deploy(*script, "ScheduleExpression=at(2020-01-31T22:00:00)"))
    assert "never starts" in refused(deploy(*script, "ScheduleExpression=at(2021-01-31T22:00:00)"))


@pytest.mark.parametrize(("version", "protocol"), [("0.9.0", None), ("99.0.0", str(PROTOCOL + 1))])
def test_configure_of_another_protocol_number_only_pauses_and_switches_the_schedule_off(
        emulator: Emulator, build: Path, version: str, protocol: str | None) -> None:
    install(emulator, build, version, protocol, ScheduleExpression="at(2099-01-31T22:00:00)")
    before, run = described(emulator), on(emulator)
    for setting in ("MaxStacks=7", "ScheduleState=ENABLED"):
        why = refused(run("infra/configure", setting))
        assert f"is {version}, and this infra/configure is of {VERSION}" in why and "Use the infra/configure of that version" in why
        assert ("infra/deploy" in why) == (version == "0.9.0")
    assert described(emulator) == before and "infra/configure MaxStacks=50" in succeeded(run("infra/configure"))
    for settings in ({"Paused": "true", "ScheduleState": "DISABLED"}, {"Paused": "false"}, {"ScheduleExpression": ""}):
        succeeded(run("infra/configure", *(f"{name}={value}" for name, value in settings.items())))
        assert described(emulator).items() >= settings.items()


@pytest.mark.parametrize("protocol", [None, {"Value": str(PROTOCOL + 1)}])
def test_a_release_of_another_protocol_number_needs_its_own_installer(emulator: Emulator, deploy: Run, build: Path, protocol: object) -> None:
    change_template(build, "Outputs", "EbbProtocol", protocol)
    change_template(build, "Outputs", "EbbVersion", {"Value": "7.0.0"})
    assert "Use the infra/deploy of 7.0.0" in refused(deploy("--release", str(build)))
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


@pytest.mark.parametrize(("version", "steps", "goes_back"), [
    ("0.9.5", ["Ten.", "Eleven.", "Hundred."], False), ("0.11.0", ["Hundred."], False), ("0.100.0", [], False), ("0.101.0", [], True),
])
def test_an_update_prints_the_steps_of_all_later_versions(
        emulator: Emulator, deploy: Run, build: Path, version: str, steps: list[str], goes_back: bool) -> None:
    install(emulator, build, version, str(PROTOCOL))
    (build / "upgrade-steps.json").write_text(json.dumps({"0.100.0": ["- Hundred."], "0.11.0": ["- Eleven."], "0.10.0": ["- Ten."]}))
    change_template(build, "Outputs", "EbbVersion", {"Value": "0.100.0"})
    printed = succeeded(deploy("--release", str(build)))
    assert [line.removeprefix("  - ") for line in printed.splitlines() if line.startswith("  - ")] == steps
    assert (f"replaces Ebb {version} with the older 0.100.0" in printed) == goes_back


def test_a_first_installation_deletes_nothing_until_the_printed_command_allows_it(emulator, deploy, build, tmp_path):
    script, ebb = ("--release", str(build), "--bucket", "my-code"), Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
    seed.state_bucket(emulator)
    assert "infra/configure 'AllowStacks=Shop-pr-*,YourStack'" in succeeded(deploy(*script))
    emulator.mirror()
    doctor = ebb("doctor", "--teardown")
    assert doctor.code == 1 and "AllowStacks is empty" in doctor.out and "AllowStacks=EbbDoctor-*" in doctor.out
    stacks = [seed.StackBuilder(emulator, name) for name in ("Shop-pr-1", "Shop-live")]
    for stack in stacks:
        seed.queue(stack, "Jobs")
        stack.write()
    assert ebb("sweep", "Shop-*", "--yes").code == 0
    succeeded(on(emulator)("infra/configure", "AllowStacks=Dev-*"))
    emulator.mirror()
    denied = ebb("destroy", "Shop-pr-1", "--yes", "--json")
    assert (denied.json["refusal"], [stack.survivors() for stack in stacks]) == ("AllowStacks", [["Jobs"], ["Jobs"]])
    succeeded(on(emulator)("bash", "-c", denied.json["nextCommands"][0]["command"]))
    assert "may delete nothing yet" not in succeeded(deploy(*script)) and described(emulator)["AllowStacks"] == "Dev-*,Shop-pr-1"
    emulator.mirror()
    assert ebb("sweep", "Shop-*", "--yes").code == 0 and [stack.survivors() for stack in stacks] == [[], ["Jobs"]]
    assert "Ebb deleted Dev-EbbDoctor-" in ebb("doctor", "--teardown").out


def test_a_first_target_role_gets_no_extended_rights_and_an_update_keeps_them(emulator: Emulator, deploy: Run, build: Path) -> None:
    for given, value in (((), "false"), (("ExtendedRights=true",), "true"), ((), "true")):
        succeeded(deploy("--target-role", "--release", str(build), f"AppAccount={ACCOUNT}", *given))
        tags = emulator.client("iam").get_role(RoleName="ebb-target")["Role"]["Tags"]
        assert {"Key": "ebb:extended-rights", "Value": value} in tags
        assert [tag["Value"].isdecimal() for tag in tags if tag["Key"] == "ebb:rights-version"] == [True]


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
        assert f"\n  AWS_REGION={REGION} {proposal}\n" in succeeded(deploy(*script))
        emulator.mirror()
        assert doctor() == (0, "warning", True)
        succeeded(on(emulator)("bash", "-c", proposal))
        assert doctor() == (0, "ok", False) and "at once" not in succeeded(deploy(*script))
    assert "at once" not in succeeded(deploy(*script, "MaxConcurrency=40", "SweepConcurrency=10")), "the defaults fit AWS's usual limit"
    unanswered = emulator.add_faults({"service": "lambda", "match": '"concurrency"', "forever": True, "status": 403, "code": "AccessDeniedException"})
    assert "Not checked: whether Ebb leaves room" in succeeded(deploy(*script))
    emulator.remove_faults(unanswered)
    emulator.add_faults({"service": "lambda", "action": "GetAccountSettings", "forever": True, "status": 403, "code": "AccessDeniedException"})
    assert "Not checked: how many functions" in succeeded(deploy(*script)) and doctor() == (0, "warning", False)


def test_parameters_that_overfill_the_variables_of_a_function_install_nothing(emulator: Emulator, deploy: Run, build: Path) -> None:
    roles = ",".join(f"arn:aws:iam::{210987654321 + n}:role/ebb-target" for n in range(78))
    why = refused(deploy("--release", str(build), "--bucket", "my-code", f"AllowedTargetRoles={roles}", f"DenyStacks={'Prod' * 50}"))
    assert "Lambda allows 4096" in why and "AllowedTargetRoles=arn:aws:iam::*:role/ebb-target" in why
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_checksums_are_read_as_powershell_saves_them(deploy: Run, build: Path, encoding: str) -> None:
    (build / "SHA256SUMS").write_text((build / "SHA256SUMS").read_text(), encoding=encoding, newline="\r\n")
    assert ":role/ebb-target" in succeeded(deploy("--target-role", "--release", str(build), "--bucket", "my-code", f"AppAccount={ACCOUNT}"))


def test_a_parameter_that_the_release_lacks_is_refused(emulator: Emulator, deploy: Run, build: Path) -> None:
    change_template(build, "Parameters", "DenyStacks", None)
    assert "has no parameter DenyStacks" in refused(deploy("--release", str(build), "DenyStacks=Prod*"))
    assert "my-code is not of the form Parameter=value" in refused(deploy("my-code"))
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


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
    assert ":role/tide-eu-west-1-planner" in trust and ":role/tide-planner" not in trust
