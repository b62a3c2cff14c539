"""One refusal says all that a teardown lacks, and its commands lead to the end without a second one."""

from __future__ import annotations

import shlex

import pytest

from app import ARTIFACTS, ROOT, App
from emulator import Emulator, seed
from emulator.command import Command

INSTALLED = {"AllowStacks": "Dev*", "AllowedRegions": "eu-west-1", "DenyStacks": "Prod*", "AllowDeleteRetained": ""}


@pytest.fixture(scope="module")
def strict():
    with Emulator(wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.deployed(emulator, **INSTALLED)


@pytest.fixture
def ebb(strict, tmp_path):
    configure(strict, "infra/configure")
    return Command(ARTIFACTS / "ebb", strict.emulator.endpoint, tmp_path)


def configure(app, command):
    program, *settings = shlex.split(command)
    assert program == "infra/configure"
    app.emulator.deploy(ROOT / "infra/template.yaml", INSTALLED | dict(one.split("=") for one in settings), ARTIFACTS)


def with_data(app, name):
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.bucket(stack, "Files")
    stack.client("s3").put_object(Bucket=stack.physical("Files"), Key="a.txt", Body=b"a")
    stack.write(terminationProtection=True)
    return stack


@pytest.mark.parametrize(("name", "allow", "destroy", "left"), [
    ("Mine", "To allow that", "Once that is allowed", ["Orders"]),
    ("Yours", "To also allow deleting", "Once both are allowed", []),
])
def test_one_change_and_one_delete_follow_the_refusal(strict, ebb, name, allow, destroy, left):
    stack = with_data(strict, name)
    assert "is not allowed (by AllowStacks)" in ebb("list", name).out
    since = len(strict.emulator.journal())
    refusal = ebb("destroy", name, "--yes")
    assert (refusal.code, stack.survivors(), strict.changes(since)) == (1, ["Orders", "Files"], [])
    assert "AllowedRegions" in refusal.out and "Orders" not in refusal.out
    configure(strict, refusal.command(allow))
    assert (ebb.shell(refusal.command(destroy) + " --yes").code, stack.survivors()) == (0, left)


def test_several_stacks_get_one_command_and_a_denied_one_gets_none(strict, ebb):
    names = [with_data(strict, name).name for name in ("One", "Two", "Prod")]
    settings = shlex.split(ebb("plan", *names).command("To allow all"))[1:]
    assert settings == ["AllowStacks=Dev*,One,Two", "AllowedRegions=eu-west-1,us-east-1"]
    denied = ebb("destroy", "Prod", "--yes")
    assert "infra/configure" not in denied.out and "--remove-protection" not in denied.out


def test_the_leftovers_of_a_stack_that_is_no_longer_allowed_need_one_change(strict, ebb):
    stack = with_data(strict, "Old")
    configure(strict, "infra/configure AllowStacks=Old AllowedRegions=")
    assert ebb("destroy", "Old", "--yes", "--remove-protection", "--delete-data").code == 0
    configure(strict, "infra/configure")
    refusal = ebb("leftovers", "delete", "Old", "--yes")
    configure(strict, refusal.command("To also allow deleting"))
    assert (ebb.shell(refusal.command("Once both are allowed") + " --yes").code, stack.survivors()) == (0, [])
