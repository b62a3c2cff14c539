"""Ebb in a new account that allows a function 512 MB, and five functions at once."""

import os
import shlex

import pytest
from botocore.exceptions import ClientError

from app import ARTIFACTS, App, error, message, outcome
from aws_cli import aws_cli
from emulator import Emulator, seed
from emulator.command import Command
from emulator.deploy import FUNCTIONS
from emulator.seed import previews
from function_memory import memory_advice
from package import main as package
from shell import described, on, refused, succeeded

REFUSAL = "'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to"


@pytest.fixture
def app():
    with Emulator(wait_scale=0.1) as emulator:
        with emulator.function_memory(512):
            app = App.deployed(emulator, FunctionMemory="512")
        yield app


@pytest.fixture
def release(tmp_path, monkeypatch):
    """A built version whose functions only start the programs of the tests, which saves the time to pack these."""
    for name in FUNCTIONS:
        (tmp_path / name).write_text(f"#!/bin/sh\nexec {shlex.quote(str(ARTIFACTS / name))}\n")
    monkeypatch.setenv("EBB_PROFILE", "dev")
    monkeypatch.setattr("dependencies.page", lambda: "")  # it would ask cargo
    package(str(tmp_path / "release"), None, str(tmp_path / "{}"))
    return tmp_path / "release"


def test_the_installer_prints_the_command_that_works(release, monkeypatch):
    with aws_cli() as tools, Emulator() as emulator, emulator.function_memory(512), emulator.concurrent_functions(5):
        monkeypatch.setenv("PATH", tools, prepend=os.pathsep)
        run = on(emulator)

        def follow_advice(command, status):
            why = refused(run(*command))
            assert f"{REFUSAL} 512" in why and "only 512 MB" in why and described(emulator)["status"] == status, why
            succeeded(run("bash", "-c", why.splitlines()[-1], AWS_REGION="eu-west-1"))
            return described(emulator)

        # `make deploy` passes its PARAMS in this way.
        found = follow_advice(["infra/deploy", "--make-params", f"--release {release} DenyStacks=Prod*"], "ROLLBACK_COMPLETE")
        assert (found["status"], found["DenyStacks"], found["ExtendedRights"]) == ("CREATE_COMPLETE", "Prod*", "false")
        found = follow_advice(["infra/configure", "FunctionMemory=1024", "MaxStacks=7"], "UPDATE_ROLLBACK_COMPLETE")
        assert (found["FunctionMemory"], found["MaxStacks"]) == ("512", "7")
        assert sorted(one["MemorySize"] for one in emulator.client("lambda").list_functions()["Functions"]) == [256] + [512] * 6
        assert "a number from 512" in refused(run("infra/configure", "FunctionMemory=511"))
        with pytest.raises(ClientError, match=f"ValidationException.*{REFUSAL} 512"):
            emulator.client("lambda").update_function_configuration(FunctionName="ebb-planner", MemorySize=513)


def test_the_advice_names_the_same_installation_and_no_secret(monkeypatch):
    monkeypatch.setenv("APP", "ebb-dev")
    monkeypatch.setenv("AWS_PROFILE", "my sandbox")
    advice = memory_advice(['ScheduleInput={"externalId": "sesame"}', "ScheduleExpression=rate(1 day)"], f"{REFUSAL} 3008")
    assert {"APP=ebb-dev", "AWS_PROFILE=my sandbox", "ScheduleExpression=rate(1 day)", "FunctionMemory=3008"} < {*shlex.split(advice)}
    assert "sesame" not in advice and "add your ScheduleInput" in advice


def test_no_command_is_printed_if_none_helps():
    assert memory_advice([], f"{REFUSAL} 256").endswith("Ask AWS Support for a higher limit.")
    assert memory_advice([], "Rate exceeded") == ""


def test_the_doctors_stack_and_a_preview_are_deleted(app, tmp_path):
    emulator, ebb = app.emulator, Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)
    with emulator.function_memory(512), emulator.concurrent_functions(5):
        doctor = ebb("doctor", "--teardown")
        assert doctor.code == 0 and "AWS confirms that" in " ".join(doctor.out.split())
        stack = previews.preview(emulator, "Preview-1", previews.shared_zone(emulator))
        stack.write()
        assert ebb("destroy", stack.name, "--yes").code == 0 and stack.survivors() == []


def test_half_the_memory_takes_half_the_state(app):
    stack = seed.StackBuilder(app.emulator, "Large")
    seed.queue(stack, "Jobs")
    key = stack.write()
    app.put(key, app.read(key).rjust((28 << 20) + 1))
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "MalformedState") and "FunctionMemory" in message(found) and stack.survivors() == ["Jobs"]

    app = App.deployed(app.emulator, FunctionMemory="1024")
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted") and stack.survivors() == []
