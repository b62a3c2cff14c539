"""The commands that install, configure and remove Ebb. They use the AWS CLI with the emulator."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from emulator import Emulator, seed, until
from emulator.command import Command
from emulator.deploy import FUNCTIONS

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, STATE_BUCKET, error, message, outcome
from aws_cli import aws_cli
from pages import commands
from shell import Run, described, installed, on, refused, succeeded

INSTALLATION, WITHOUT = "docs/reference/installation.md", "docs/reference/without-the-command.md"
# Environment variables with which the AWS CLI finds no credentials.
SIGNED_OUT = {
    "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_CONFIG_FILE": "/dev/null", "AWS_SHARED_CREDENTIALS_FILE": "/dev/null",
    "AWS_EC2_METADATA_DISABLED": "true",
}


@pytest.fixture(scope="module", autouse=True)
def aws_cli_in_path() -> Iterator[None]:
    with aws_cli() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", folder, prepend=os.pathsep)
        yield


def stand_in(folder: Path, answers: dict[str, str]) -> str:
    """Writes an AWS CLI that answers the given commands and passes others to the real one. Returns the PATH with it."""
    cases = "".join(f"    {command.replace(' ', chr(92) + ' ')}) {answer} ;;\n" for command, answer in answers.items())
    cli = folder / "aws"
    cli.write_text(f'#!/bin/bash\ncase "$*" in\n{cases}    *) exec {shutil.which("aws")} "$@" ;;\nesac\n')
    cli.chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


@pytest.fixture(scope="module", autouse=True)
def small_functions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """A build packs scripts that only start the functions. To pack, upload and unpack the whole ones takes longer than most tests, and
    `test_release.py` does it."""
    programs = tmp_path_factory.mktemp("target") / "debug"
    programs.mkdir()
    for name in (*FUNCTIONS, "ebb"):
        (programs / name).write_text(f"#!/bin/sh\nexec {shlex.quote(str(ARTIFACTS / name))}\n")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CARGO_TARGET_DIR", str(programs.parent))
        yield


@pytest.fixture(scope="module")
def release() -> Path:
    """The folder that `make build` makes, with the functions of the other tests."""
    done = subprocess.run(["make", "build"], cwd=ROOT, env={**os.environ, "EBB_PROFILE": "dev"}, capture_output=True, text=True)
    return Path(re.findall(r"^packed in (.+)$", succeeded(done), re.M)[0])


@pytest.fixture
def deploy(release: Path) -> Callable[..., subprocess.CompletedProcess[str]]:
    """Makes a function that installs this folder."""
    return lambda run, *arguments, **environment: run("infra/deploy", "--release", str(release), *arguments, **environment)


def test_install_run_a_teardown_and_remove(tmp_path: Path) -> None:
    with Emulator(wait_scale=0.05) as emulator:
        run = on(emulator)
        (install,), (remove,) = commands(INSTALLATION, "From a clone"), commands(INSTALLATION, "Remove")
        printed = succeeded(run("bash", "-c", install))
        assert f"account {ACCOUNT}, region {REGION}" in printed
        values = [described(emulator)[name] for name in ("Previews", "Repository", "Mail", "AllowStacks", "ExtendedRights")]
        assert values == ["Shop-pr-{number}-*", "acme/shop", "team@example.com", "", "false"]
        assert "may delete nothing yet" not in printed
        s3, code = emulator.client("s3"), f"ebb-artifacts-{ACCOUNT}-{REGION}"
        assert set(s3.get_public_access_block(Bucket=code)["PublicAccessBlockConfiguration"].values()) == {True}
        assert s3.get_bucket_encryption(Bucket=code)["ServerSideEncryptionConfiguration"]["Rules"]
        (statement,) = json.loads(s3.get_bucket_policy(Bucket=code)["Policy"])["Statement"]
        assert (statement["Effect"], statement["Condition"]) == ("Deny", {"Bool": {"aws:SecureTransport": "false"}})

        app = installed(emulator)
        seed.state_bucket(emulator)
        shop = seed.StackBuilder(emulator, "Shop-pr-7-Api")
        seed.parameter(shop, "First")
        seed.parameter(shop, "Second", needs=["First"])
        shop.write()

        # The command that `make deploy` prints, with the name of a stack.
        (dry_run,) = (line.replace("YourStack", "Shop-pr-7-Api") for line in printed.splitlines() if " plan YourStack " in line)
        planned = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path).having(AWS_REGION="eu-west-1").shell(f"{dry_run} --json")
        assert (planned.json["result"], shop.survivors()) == ("DryRun", ["First", "Second"]) and "aws stepfunctions" not in printed

        # The teardown runs while another process holds the lock.
        lock = f"cdkd/Shop-pr-7-Api/{REGION}/lock.json"
        now = int(time.time() * 1000)
        app.put(lock, {"owner": "maria@build-7:4242", "timestamp": now, "expiresAt": now + 3_600_000, "operation": "deploy"})
        execution = app.start({"stack": "Shop-pr-7-Api", "region": REGION, "confirm": "Shop-pr-7-Api", "lockWait": 3600}, "running")
        keepers = app.outputs["KeeperStateMachineArn"]
        until(lambda: emulator.executions(keepers))
        why = refused(run("bash", "-c", remove))
        assert "ebb-teardown running" in why and "ebb-keeper running" in why, why
        assert described(emulator)["status"] == "CREATE_COMPLETE"

        emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=lock)
        assert outcome(emulator.wait(execution)) == ("SUCCEEDED", "Deleted")
        for machine in ("KeeperStateMachineArn", "NotifyStateMachineArn"):
            until(lambda: {e["status"] for e in emulator.executions(app.outputs[machine])} == {"SUCCEEDED"})
        succeeded(run("bash", "-c", remove))
        assert emulator.client("lambda").list_functions()["Functions"] == []
        assert [bucket["Name"] for bucket in s3.list_buckets()["Buckets"]] == [STATE_BUCKET]
        assert "There is no stack ebb" in succeeded(run("bash", "-c", remove))


def test_missing_settings_are_reported_before_the_build(emulator: Emulator, tmp_path: Path) -> None:
    run = partial(on(emulator), "make", "deploy", CARGO_TARGET_DIR=str(tmp_path))
    assert "No region is set" in refused(run(AWS_REGION="", AWS_DEFAULT_REGION="", AWS_CONFIG_FILE="/dev/null"))
    assert "does not accept your credentials" in refused(run(**SIGNED_OUT))
    assert "Did you mean AllowStacks?" in refused(run("PARAMS=AllowStack=Dev*"))
    assert "MaxResources=many is not allowed. It must be: a number from 1 to" in refused(run("PARAMS=MaxResources=many"))
    assert list(tmp_path.iterdir()) == [] and emulator.client("cloudformation").describe_stacks()["Stacks"] == []


def test_a_stack_that_is_not_ebb_is_neither_replaced_nor_removed(emulator: Emulator, deploy: Run) -> None:
    cloudformation = emulator.client("cloudformation")
    template = {"Description": "Web shop", "Resources": {"Orders": {"Type": "AWS::SQS::Queue"}}}
    cloudformation.create_stack(StackName="ebb", TemplateBody=json.dumps(template))
    until(lambda: described(emulator)["status"] == "CREATE_COMPLETE")
    run = on(emulator)
    for done in (deploy(run), run("infra/undeploy"), run("infra/configure", "Paused=true")):
        assert "The CloudFormation stack ebb is not Ebb" in refused(done)
    assert len(emulator.client("sqs").list_queues()["QueueUrls"]) == 1


def test_a_failed_first_deployment_can_be_repeated_or_removed(emulator: Emulator, deploy: Run) -> None:
    # Without the definition of a state machine, CloudFormation rolls back the first deployment.
    machine = {"Type": "AWS::StepFunctions::StateMachine", "Properties": {
        "DefinitionS3Location": {"Bucket": "missing", "Key": "missing"}, "RoleArn": f"arn:aws:iam::{ACCOUNT}:role/none"}}
    known = {"DenyStacks": {"Type": "String"}, "ArtifactBucket": {"Type": "String", "Default": "ebb-artifacts-missing"}}
    template = json.dumps({"Resources": {"Machine": machine}, "Parameters": known})

    def fail() -> None:
        emulator.client("cloudformation").create_stack(
            StackName="ebb", TemplateBody=template, Parameters=[{"ParameterKey": "DenyStacks", "ParameterValue": "Prod*"}])
        until(lambda: described(emulator)["status"] == "ROLLBACK_COMPLETE")

    run = on(emulator)
    fail()
    succeeded(run("infra/undeploy"))
    assert "There is no stack ebb" in succeeded(run("infra/undeploy"))
    fail()
    succeeded(deploy(run))
    assert (described(emulator)["status"], described(emulator)["DenyStacks"]) == ("CREATE_COMPLETE", "Prod*"), "the guardrail is kept"

    # Ebb can be removed although its bucket for the code was deleted by hand.
    s3, code = emulator.client("s3"), described(emulator)["ArtifactBucket"]
    versions = s3.list_object_versions(Bucket=code)["Versions"]
    s3.delete_objects(Bucket=code, Delete={"Objects": [{"Key": one["Key"], "VersionId": one["VersionId"]} for one in versions]})
    s3.delete_bucket(Bucket=code)
    succeeded(run("infra/undeploy"))
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


def test_ebb_can_be_installed_in_a_second_region_with_another_bucket_for_the_code(emulator: Emulator, deploy: Run) -> None:
    run = on(emulator)
    succeeded(deploy(run))
    functions = len(emulator.client("lambda").list_functions()["Functions"])
    emulator.client("s3", "eu-west-1").create_bucket(Bucket="code", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
    succeeded(deploy(run, AWS_REGION="eu-west-1", BUCKET="code"))
    second = described(emulator, "eu-west-1")
    assert (second["status"], second["ArtifactBucket"]) == ("CREATE_COMPLETE", "code")
    succeeded(run("infra/undeploy", AWS_REGION="eu-west-1"))
    assert "There is no stack ebb-dev" in succeeded(run("infra/undeploy", APP="ebb-dev"))
    assert described(emulator)["status"] == "CREATE_COMPLETE" and len(emulator.client("lambda").list_functions()["Functions"]) == functions


def test_the_error_for_a_user_who_may_not_create_roles_says_what_to_do(emulator: Emulator, release: Path, tmp_path: Path) -> None:
    """The emulator's CloudFormation has all permissions, so a fake AWS CLI returns the error."""
    event = {"LogicalResourceId": "WorkerRole", "ResourceStatus": "CREATE_FAILED",
             "ResourceStatusReason": "User: arn:aws:iam::000000000000:user/dev is not authorized to perform: iam:CreateRole"}
    path = stand_in(tmp_path, {
        "cloudformation deploy --stack-name ebb *": "echo arn:aws:cloudformation:x:1:changeSet/a/b",
        "cloudformation execute-change-set --change-set-name arn:aws:cloudformation:x:1:changeSet/a/b *": f"touch {tmp_path}/failed",
        "cloudformation describe-stacks --stack-name ebb *":
            f"if [ -e {tmp_path}/failed ]; then echo '{json.dumps({'Stacks': [{'StackStatus': 'ROLLBACK_COMPLETE'}]})}'; else echo does not exist >&2; exit 255; fi",
        "cloudformation describe-stack-events --stack-name ebb *": f"echo '{json.dumps({'StackEvents': [event]})}'",
    })
    why = refused(on(emulator)("infra/deploy", "--release", str(release), PATH=path))
    assert "You may not create roles in this account" in why and "PermissionsBoundaryArn" in why and "WorkerRole" in why


@pytest.fixture
def published(release: Path) -> Iterator[str]:
    """The URL of the folder on a local web server."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=str(release)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    server.server_close()


def test_a_release_is_installed_without_rust_if_its_checksums_are_correct(emulator: Emulator, published: str, release: Path, tmp_path: Path) -> None:
    for tool in ("cargo", "rustc", "cc"):
        (tmp_path / tool).write_text("#!/bin/sh\nexit 127\n")
        (tmp_path / tool).chmod(0o755)
    path = f"{tmp_path}:{os.environ['PATH']}"
    damaged = tmp_path / "damaged"
    shutil.copytree(release, damaged)
    (damaged / "teardown.asl.json").write_text("{}")
    run = on(emulator)
    assert "teardown.asl.json" in refused(run("infra/deploy", "--release", str(damaged), PATH=path))
    assert "cannot be read as a release" in refused(run("infra/deploy", "--release", f"{published}/nothing", PATH=path))
    succeeded(run("infra/deploy", "--release", published, PATH=path))
    assert described(emulator)["status"] == "CREATE_COMPLETE"


def test_a_missing_architecture_is_named_and_cannot_be_configured(emulator: Emulator, release: Path, deploy: Run) -> None:
    (packed,) = (path.stem.removeprefix("planner-") for path in release.glob("planner-*.zip"))
    other, run = {"arm64": "x86_64", "x86_64": "arm64"}[packed], on(emulator)
    assert f"no functions for {other} in this folder, so Ebb gets those for {packed}" in succeeded(deploy(run, f"Architecture={other}"))
    before = described(emulator)
    assert before["Architecture"] == packed
    assert f"\n  AWS_REGION=us-east-1 infra/deploy Architecture={other}" in refused(run("infra/configure", f"Architecture={other}"))
    assert described(emulator) == before
    succeeded(run("infra/configure", f"Architecture={packed}", "MaxStacks=9"))

    s3, bucket, prefix = emulator.client("s3"), before["ArtifactBucket"], before["ArtifactPrefix"]
    for path in release.glob(f"*-{packed}.zip"):
        s3.put_object(Bucket=bucket, Key=prefix + path.name.replace(packed, other), Body=path.read_bytes())
    succeeded(run("infra/configure", f"Architecture={other}"))
    assert described(emulator)["Architecture"] == other


def test_help_and_wrong_arguments_change_nothing(emulator: Emulator) -> None:
    run = on(emulator)
    for command in ("infra/deploy", "infra/configure", "infra/undeploy"):
        assert f"{command} " in succeeded(run(command, "--help"))
    assert "takes only the name of a stack" in refused(run("infra/undeploy", "--region", "eu-west-1"))
    assert "--target-role AppAccount=<12 digits>" in refused(run("infra/deploy", "--target-role"))
    assert emulator.client("cloudformation").describe_stacks()["Stacks"] == []


def test_the_aws_cli_of_the_tests_sends_every_service_to_the_emulator(emulator: Emulator) -> None:
    emulator.client("sqs").create_queue(QueueName="Jobs")
    # If it did not, the proxy would keep the call on this machine.
    assert "/Jobs" in succeeded(on(emulator)("aws", "sqs", "list-queues", HTTPS_PROXY="http://127.0.0.1:9", https_proxy="http://127.0.0.1:9",
                                              NO_PROXY="127.0.0.1", no_proxy="127.0.0.1"))


def test_the_inputs_for_the_console_and_the_schedule_in_the_parameters_work(deploy: Run) -> None:
    inputs = [json.loads(text) for text in re.findall(r"^```json\n(.*?)^```$", (ROOT / "docs/guide/team.md").read_text(), re.M | re.S)]
    sweep, teardown = commands(WITHOUT, "The schedule in the parameters")
    with Emulator() as emulator:
        run = on(emulator)
        succeeded(deploy(run, "AllowStacks=*"))
        app = installed(emulator)
        seed.state_bucket(emulator)
        stack = orders(emulator)
        assert outcome(app.run(inputs[0])) == ("SUCCEEDED", "DryRun") and stack.survivors() == ["Jobs"]
        assert outcome(app.run(inputs[1])) == ("SUCCEEDED", "Deleted") and stack.survivors() == []

        succeeded(run("bash", "-c", sweep))
        assert starts(emulator, "ebb-sweep") == json.loads((ROOT / "events/sweep-due.json").read_text())
        succeeded(run("bash", "-c", teardown))
        assert starts(emulator, "ebb-teardown") == json.loads((ROOT / "events/scheduled.json").read_text())


def test_the_commands_for_the_aws_cli_and_for_events_work(deploy: Run, tmp_path: Path) -> None:
    machine, look, delete = commands(WITHOUT, "With the AWS CLI")
    target, roles, accounts, *_ = commands("docs/reference/accounts.md", "From another account")
    (asks,) = commands(WITHOUT, "By event")
    with Emulator() as emulator:
        run = on(emulator)
        succeeded(deploy(run, "AllowStacks=*"))
        installed(emulator)
        seed.state_bucket(emulator)
        stack = orders(emulator)
        for command, result, left in ((look, "DryRun", ["Jobs"]), (delete, "Deleted", [])):
            started = json.loads(succeeded(run("bash", "-c", f"{machine}; {command}")))
            assert outcome(emulator.wait(started["executionArn"])) == ("SUCCEEDED", result) and stack.survivors() == left

        printed = succeeded(run("bash", "-c", target, AWS_ACCESS_KEY_ID="210987654321"))
        assert roles in printed, "it prints the next command"
        for way in (roles, accounts):
            succeeded(run("bash", "-c", way))
        planner = emulator.client("lambda").get_function_configuration(FunctionName="ebb-planner")["Environment"]["Variables"]
        assert planner["EBB_ALLOWED_TARGET_ROLES"] == "arn:aws:iam::210987654321:role/ebb-target", "parameters that are not given keep their values"

        # The same event, for the event bus of this app.
        events = (ROOT / "events/requested.json").read_text().replace("123456789012", ACCOUNT)
        (tmp_path / "requested.json").write_text(events)
        sent = succeeded(run("bash", "-c", asks.replace("events/requested.json", str(tmp_path / "requested.json"))))
        assert json.loads(sent)["FailedEntryCount"] == 0


def orders(emulator: Emulator) -> seed.StackBuilder:
    """The stack that the examples name."""
    stack = seed.StackBuilder(emulator, "OrdersApi", "us-west-2")
    seed.queue(stack, "Jobs")
    stack.write()
    return stack


def starts(emulator: Emulator, machine: str) -> object:
    """The input with which the evening's schedule starts the state machine."""
    schedule = emulator.client("scheduler").get_schedule(Name="ebb-nightly")
    assert schedule["ScheduleExpression"] == "cron(0 22 ? * MON-FRI *)" and schedule["Target"]["Arn"].endswith(machine)
    return json.loads(schedule["Target"]["Input"])


def test_the_documented_command_to_pause_refuses_new_teardowns_and_keeps_the_other_parameters(deploy: Run) -> None:
    (pause,) = commands(WITHOUT, "Pause")
    assert "update-stack --stack-name ebb" in pause and "ParameterValue=true" in pause
    with Emulator(wait_scale=0.05) as emulator:
        run = on(emulator)
        succeeded(deploy(run, "AllowStacks=*", "DenyStacks=Prod*,*-live", "MaxResources=40", "AllowedRegions=us-east-1,eu-west-1"))
        app = installed(emulator)
        seed.state_bucket(emulator)
        shop = seed.StackBuilder(emulator, "Shop")
        seed.queue(shop, "Jobs")
        shop.write()

        before = described(emulator)
        assert (before["Paused"], before["DenyStacks"], before["MaxResources"]) == ("false", "Prod*,*-live", "40")
        succeeded(run("bash", "-c", pause))
        until(lambda: described(emulator) == {**before, "status": "UPDATE_COMPLETE", "Paused": "true"})
        emulator.mirror()
        for found in (app.tear_down("Shop"), app.sweep({"name": "all", "confirm": "all", "select": {"names": ["*"]}})):
            assert error(found) == ("FAILED", "Refused") and message(found).startswith("Paused: "), found
        assert shop.survivors() == ["Jobs"]

        succeeded(run("infra/configure", "Paused=false"))
        assert described(emulator) == {**before, "status": "UPDATE_COMPLETE"}
        emulator.mirror()
        assert error(app.tear_down("Prod1")) == ("FAILED", "Refused"), "the guardrails are unchanged"
        assert outcome(app.tear_down("Shop")) == ("SUCCEEDED", "Deleted")


def test_selftest_uses_every_way_to_sign_in_that_the_aws_cli_knows(emulator: Emulator, tmp_path: Path) -> None:
    """Ebb's own AWS client knows neither SSO nor credential processes."""
    (selftest,) = re.findall(r"`(make selftest .+?)`", (ROOT / INSTALLATION).read_text())
    emulator.client("s3").create_bucket(Bucket="my-cdkd-state-bucket")
    path = stand_in(tmp_path, {
        "sts get-caller-identity": "exit 0",
        "configure export-credentials --format env": "printf 'export AWS_ACCESS_KEY_ID=test\\nexport AWS_SECRET_ACCESS_KEY=test\\n'",
    })
    # In place of `cargo run`, the program that was built before the tests.
    (tmp_path / "cargo").write_text(f'#!/bin/sh\n[ "$1 $3 $5" = "run --bin --" ] || exit 1\nprogram="$4"\nshift 5\nexec "{ARTIFACTS}/$program" "$@"\n')
    (tmp_path / "cargo").chmod(0o755)
    printed = succeeded(on(emulator)("bash", "-c", selftest, **{**SIGNED_OUT, "PATH": path}))
    assert " 0 failed" in printed


def test_the_error_of_selftest_without_a_bucket_shows_its_usage() -> None:
    done = subprocess.run(["make", "selftest"], cwd=ROOT, capture_output=True, text=True)
    assert "make selftest BUCKET=" in refused(done)
