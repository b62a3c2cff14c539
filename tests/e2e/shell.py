"""Runs the commands of infra/ with the emulator, and reads what they have installed."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable

from app import REGION, ROOT, App
from emulator import Emulator

Run = Callable[..., subprocess.CompletedProcess[str]]


def on(emulator: Emulator) -> Run:
    """Makes a function that runs commands with an AWS CLI that uses the emulator."""

    def run(*command: str, **environment: str) -> subprocess.CompletedProcess[str]:
        variables = {**os.environ, **emulator.environment(), "AWS_EC2_METADATA_DISABLED": "true", "EBB_PROFILE": "dev", **environment}
        return subprocess.run(command, cwd=ROOT, env=variables, capture_output=True, text=True, check=False)

    return run


def succeeded(done: subprocess.CompletedProcess[str]) -> str:
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def refused(done: subprocess.CompletedProcess[str]) -> str:
    assert done.returncode != 0, done.stdout
    return done.stderr


def described(emulator: Emulator, region: str = REGION) -> dict[str, str]:
    """The status and parameters of the app's CloudFormation stack."""
    found = emulator.client("cloudformation", region).describe_stacks(StackName="ebb")["Stacks"][0]
    return {"status": found["StackStatus"], **{p["ParameterKey"]: p["ParameterValue"] for p in found["Parameters"]}}


def installed(emulator: Emulator) -> App:
    emulator.mirror()
    found = emulator.client("cloudformation").describe_stacks(StackName="ebb")["Stacks"][0]
    return App(emulator, {o["OutputKey"]: o["OutputValue"] for o in found["Outputs"]})
