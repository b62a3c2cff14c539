"""The installer tells the user of the CDK construct what works. `make interop` deploys the construct itself."""

import json
import os

import pytest

from app import ACCOUNT
from aws_cli import aws_cli
from emulator import Emulator, until
from emulator.deploy import zipped
from shell import described, on, refused, succeeded

ADVICE = "set `paused: true` in its guardrails"


@pytest.fixture
def emulator(monkeypatch):
    with aws_cli() as folder, Emulator() as started:
        monkeypatch.setenv("PATH", folder, prepend=os.pathsep)
        yield started


def test_after_cdk_deploy_the_stack_has_outputs_of_ebb_but_not_its_parameters(emulator):
    template = {"Resources": {"Queue": {"Type": "AWS::SQS::Queue"}}, "Outputs": {"TeardownStateMachineArn": {"Value": "arn"}}}
    emulator.client("cloudformation").create_stack(StackName="ebb", TemplateBody=json.dumps(template))
    until(lambda: described(emulator)["status"] == "CREATE_COMPLETE")
    run = on(emulator)
    assert ADVICE in refused(run("infra/configure", "Paused=true")) and ADVICE in refused(run("infra/undeploy"))
    assert described(emulator)["status"] == "CREATE_COMPLETE"


def test_after_cdkd_deploy_there_are_functions_without_a_stack(emulator):
    run = on(emulator)
    assert "There is no stack ebb" in succeeded(run("infra/undeploy"))
    emulator.client("lambda").create_function(FunctionName="ebb-lock-keeper", Runtime="provided.al2023", Handler="bootstrap",
                                              Role=f"arn:aws:iam::{ACCOUNT}:role/ebb", Code={"ZipFile": zipped({"bootstrap": b""})})
    assert ADVICE in refused(run("infra/configure", "Paused=true")) and ADVICE in refused(run("infra/undeploy"))
    assert ADVICE in refused(run("infra/deploy", "--release", "nowhere"))
