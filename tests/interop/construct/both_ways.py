"""Installs the CDK construct with `cdk deploy --strict` and with `cdkd deploy`, each on an emulator of its own, and compares them."""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import re
import shlex
import shutil
import sys
from pathlib import Path
from typing import Any

import boto3

from app import ACCOUNT, ARTIFACTS, REGION, ROOT
from emulator import Emulator, seed
from emulator.command import Command
from emulator.deploy import FUNCTIONS, function_zip

from ..account import Account
from ..cdkd import NOWHERE, Cdkd, environment, run
from ..deployment import require

CONSTRUCT = "construct"
PACKAGE = ROOT / "infra/cdk"
APP = ["node", str(Path(__file__).with_name("app.js"))]
CDK = [str(PACKAGE / "node_modules/.bin/cdk"), "--no-notices", "--app", shlex.join(APP)]
# The first version that the construct's README recommends.
READS_LISTS = [0, 289, 0]
SERVED = b"#!/bin/sh\n"
Json = dict[str, Any]
# An older cdkd misreads the default of a list, so it gets each one. It works here only because the emulator's IAM has no delay.
ALL_LISTS: Json = {
    "guardrails": {
        "allowStacks": ["*"], "denyStacks": [], "allowDeleteRetained": [], "denyTypes": [], "denyOptions": [],
        "allowedRegions": [], "allowedTargetRoles": [],
    },
    "parameters": {"IgnorePrefixes": [], "TrustedRequesters": [], "OtherRepositories": []},
}


def comparable(value: object) -> str:
    """Each tool has its own bucket for assets."""
    return re.sub(r"cdkd?-[\w-]*assets[\w-]*", "", json.dumps(value, sort_keys=True))


class Installation:
    def __init__(self, emulator: Emulator, tool: str, cdkd: Cdkd, folder: Path) -> None:
        self.emulator, self.tool, self.cdkd, self.folder = emulator, tool, cdkd, folder
        self.account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        self.release = folder / "release"
        (folder / "served").write_bytes(SERVED)
        run([sys.executable, "-B", "infra/package.py", str(self.release), str(folder / "served")], environment(NOWHERE), ROOT)
        for machine in (ROOT / "infra").glob("*.asl.json"):
            shutil.copy(machine, self.release)
        for name in FUNCTIONS:
            (self.release / f"{name}-x86_64.zip").write_bytes(function_zip(emulator, ARTIFACTS / name))
        self.command = Command(ARTIFACTS / "ebb", emulator.endpoint, folder)

    def deploy(self, is_first: bool, **guardrails: object) -> None:
        is_old = self.tool == "cdkd" and [int(number) for number in re.findall(r"\d+", self.cdkd.version)] < READS_LISTS
        props = dict(ALL_LISTS) if is_old else {}
        props["release"] = str(self.release)
        props["guardrails"] = props.get("guardrails", {}) | {"allowStacks": ["*"], "denyStacks": ["Prod*"], "maxResources": 200} | guardrails
        props["schedule"] = {"expression": "cron(0 22 * * ? *)", "starts": "teardown", "input": {"stack": "Nightly", "confirm": "Nightly"}}
        out = str(self.folder / "cdk.out")
        variables = self.account.variables | {"PROPS": json.dumps(props), "CDK_HOME": str(self.folder)}
        run(APP, variables | {"CDK_OUTDIR": out}, PACKAGE)
        if is_first:
            self.cdkd(variables, "bootstrap", "--yes")
        if self.tool == "cdkd":
            self.cdkd(variables, "deploy", "--app", out, "--yes")
        else:
            if is_first:
                run([*CDK, "--output", out, "bootstrap"], variables, PACKAGE)
            run([*CDK, "--output", out, "deploy", "--strict", "--require-approval", "never"], variables, PACKAGE)
        self.emulator.mirror()

    def ebb(self, line: str, code: int = 0) -> str:
        with contextlib.redirect_stdout(io.StringIO()):
            ran = self.command.shell(line)
        require(ran.code == code, f"after {self.tool} deploy, `{line}` has ended with exit code {ran.code}", ran.out + ran.err)
        return ran.out + ran.err

    def stack(self, name: str) -> seed.StackBuilder:
        stack = seed.StackBuilder(self.emulator, name)
        seed.queue(stack, "Jobs")
        stack.write()
        return stack

    def schedule(self) -> Json:
        [one] = self.account.listed("scheduler", "list_schedules", "Schedules")
        return self.account.client("scheduler").get_schedule(Name=one["Name"], GroupName=one["GroupName"])

    def document(self, arn: str) -> Json:
        iam = self.account.client("iam")
        version = iam.get_policy(PolicyArn=arn)["Policy"]["DefaultVersionId"]
        return iam.get_policy_version(PolicyArn=arn, VersionId=version)["PolicyVersion"]["Document"]

    def settings(self) -> Json:
        schedule = self.schedule()
        found = {"window": schedule["FlexibleTimeWindow"], "input": schedule["Target"]["Input"]}
        found["roles"] = sorted(name for name in self.account.listed("iam", "list_roles", "Roles[].RoleName") if name.startswith("ebb"))
        for function in self.account.listed("lambda", "list_functions", "Functions"):
            own = function["Environment"]["Variables"] | {"memory": function["MemorySize"]}
            found |= {f"{function['FunctionName']} {name}": comparable(value) for name, value in own.items()}
        iam, machines = self.account.client("iam"), self.account.client("stepfunctions")
        for role in found["roles"]:
            names = iam.list_role_policies(RoleName=role)["PolicyNames"]
            inline = [iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"] for name in names]
            # Each tool generates other names for managed policies, so their documents count.
            attached = [self.document(policy["PolicyArn"]) for policy in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]]
            found[f"{role} policies"] = sorted(comparable(document) for document in inline + attached)
        for machine in self.account.listed("stepfunctions", "list_state_machines", "stateMachines"):
            found[machine["name"]] = json.loads(machines.describe_state_machine(stateMachineArn=machine["stateMachineArn"])["definition"])
        return found

    def check_served_command(self) -> None:
        variables = self.account.client("lambda").get_function_configuration(FunctionName="ebb-query")["Environment"]["Variables"]
        url, checksum = variables["EBB_COMMAND"].split()
        bucket, _, key = url.removeprefix("s3://").partition("/")
        body = self.account.client("s3").get_object(Bucket=bucket, Key=key)["Body"].read()
        require((body, checksum) == (SERVED, hashlib.sha256(SERVED).hexdigest()), f"after {self.tool} deploy, Ebb serves another command", url)

    def try_out(self) -> Json:
        """Returns the settings of the first deployment."""
        self.deploy(is_first=True)
        settings = self.settings()
        self.check_served_command()
        self.ebb("ebb doctor --teardown")
        nightly, preview, production = [self.stack(name) for name in ("Nightly", "Preview", "Production")]
        schedule = self.schedule()
        ended = self.emulator.wait(self.emulator.fire_schedule(schedule["Name"], schedule["GroupName"]))
        require(not nightly.survivors(), f"after {self.tool} deploy, the schedule has not deleted its stack", str(ended))
        said = self.ebb("ebb sweep '*' --yes --verbose")
        require(not preview.survivors() and production.survivors() == ["Jobs"], "the sweep has not followed the guardrail", said)
        require(self.tool == "cdk" or "Ebb never deletes what it needs" in said, "the sweep has not seen Ebb's own stack", said)
        require(self.settings() == settings, "the sweep has changed Ebb itself", said)
        self.ebb("ebb doctor")
        self.deploy(is_first=False, paused=True)
        later = self.stack("Later")
        said = self.ebb("ebb destroy Later --yes", code=1)
        require("paused" in said.lower() and later.survivors() == ["Jobs"], f"{self.tool} deploy has not paused Ebb", said)
        return settings


def install_both_ways(cdkd: Cdkd, folder: Path) -> str:
    found = []
    for tool in ("cdk", "cdkd"):
        (folder / tool).mkdir()
        with Emulator(wait_scale=0.1) as emulator:
            found.append(Installation(emulator, tool, cdkd, folder / tool).try_out())
    by_cdk, by_cdkd = found
    differences = {name: (by_cdk.get(name), by_cdkd.get(name)) for name in by_cdk | by_cdkd if by_cdk.get(name) != by_cdkd.get(name)}
    require(not differences, "cdk and cdkd have installed different settings", json.dumps(differences, indent=1))
    return f"cdk and cdkd install the same {len(by_cdk)} settings; doctor, schedule, sweep and pause work"
