"""Tries a release on the emulator: `python tests/trial FOLDER`. `make release` ends with it.

A copy of the folder installs Ebb, changes a setting, tears a stack down with its `ebb`, and removes Ebb, all without cargo and checkout.
"""

from __future__ import annotations

import os
import platform
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS), str(TESTS / "e2e")]

from aws_cli import aws_cli  # noqa: E402
from emulator import Emulator, seed, until  # noqa: E402

ARCHITECTURE = "arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64"
RESOURCES = 84


def main(release: Path) -> None:
    if sys.platform != "linux" or not (release / f"worker-{ARCHITECTURE}.zip").exists():
        print(f"The release was NOT tried: this machine cannot run its functions. That needs Linux, and {ARCHITECTURE} in ARCHITECTURES.")
        return
    with tempfile.TemporaryDirectory() as empty, aws_cli() as tools, Emulator(wait_scale=0.05) as emulator:
        folder = Path(shutil.copytree(release, Path(empty) / release.name))
        for tool in ("cargo", "rustc", "make"):
            (Path(tools) / tool).write_text(f"#!/bin/sh\necho 'a release must not need {tool}' >&2; exit 127\n")
            (Path(tools) / tool).chmod(0o755)
        variables = {"PATH": f"{tools}:{os.environ['PATH']}", "HOME": empty, "AWS_EC2_METADATA_DISABLED": "true", **emulator.environment()}

        def run(*command: str) -> None:
            print(f"\n$ {' '.join(command)}", flush=True)
            if subprocess.run(command, cwd=folder, env=variables, stdin=subprocess.DEVNULL, check=False).returncode:
                sys.exit(f"The release does not work: {command[0]} failed.")

        seed.state_bucket(emulator)
        stack = seed.mixed_stack(emulator, RESOURCES, "Shop")
        stack.write()
        run("infra/deploy", "DenyStacks=Prod*", f"Architecture={ARCHITECTURE}")
        run("infra/configure", "MaxResources=200")
        emulator.mirror()
        run("./ebb", "doctor")
        run("./ebb", "destroy", "Shop", "--yes", "--delete-data", "--remove-protection")
        if left := [name for name in stack.survivors() if not stack.rows[name].get("deletionPolicy", "").startswith("Retain")]:
            sys.exit(f"The release does not work: AWS still has {', '.join(left)}.")
        wait_until_idle(emulator)
        run("infra/undeploy")
        if emulator.client("cloudformation").describe_stacks()["Stacks"]:
            sys.exit("The release does not work: Ebb was not removed.")
    print(f"\nThe release in {release} installs Ebb, tears down {len(stack.rows)} resources on {ARCHITECTURE}, and removes Ebb.")


def wait_until_idle(emulator: Emulator) -> None:
    (installed,) = emulator.client("cloudformation").describe_stacks(StackName="ebb")["Stacks"]
    outputs = {output["OutputKey"]: output["OutputValue"] for output in installed["Outputs"]}
    for machine in (outputs["KeeperStateMachineArn"], outputs["NotifyStateMachineArn"]):
        until(lambda machine=machine: {execution["status"] for execution in emulator.executions(machine)} == {"SUCCEEDED"})


main(Path(sys.argv[1]))
