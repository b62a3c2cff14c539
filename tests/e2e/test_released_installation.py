"""What each release offered to those who install it still exists. `tests/released/*/installation.json` lists it, and never changes."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tomllib
from typing import Any

import pytest
import yaml

import render
from app import ROOT
from compat.installer import AS_FIRST, VERSION_OUTPUT
from released_recordings import RELEASES
from settings import is_allowed, read_parameters
from templates import Evaluated

VERSION = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
FILES = {"app": "template.yaml", "targetRole": "target-role.yaml"}
TEMPLATES = {part: render.render(file) for part, file in FILES.items()}
# The machines that cfb42a1 called otherwise. Their old outputs name today's machines.
RENAMED = {"ebb-drive": "ebb-segment", "ebb-announce": "ebb-notify"}

each_release = pytest.mark.parametrize("release", RELEASES)
each_template = pytest.mark.parametrize("part", FILES)


def updated(release: str, part: str, **more: str) -> Evaluated:
    """Today's template after `infra/deploy` has updated the release's example with it."""
    added = AS_FIRST if (release, part) == ("cfb42a1", "app") else {}
    return Evaluated(TEMPLATES[part], **(RELEASES[release][part]["example"] | added | more))


@each_template
def test_the_files_are_todays_templates_and_need_no_other_file(part: str) -> None:
    text = (ROOT / "infra" / FILES[part]).read_text()
    assert not any(isinstance(event, yaml.AliasEvent) for event in yaml.parse(text, render.Loader)), "CloudFormation does not read aliases"
    assert yaml.load(text, render.Loader) == TEMPLATES[part], "run `make templates`"
    assert len(text.encode()) < 1_000_000


@each_release
@each_template
def test_every_parameter_exists_with_its_default_and_no_new_one_is_required(release: str, part: str) -> None:
    then, now = RELEASES[release][part]["parameters"], TEMPLATES[part]["Parameters"]
    assert set(then) <= set(now)
    defaults = {name: str(one["Default"]) for name, one in then.items() if "Default" in one}
    # The releases had different default names for the target role. An empty RoleName gives each its own, as the test of the names shows.
    defaults.pop("RoleName", None)
    assert {name: str(now[name].get("Default")) for name in defaults} == defaults
    assert {name for name, one in now.items() if "Default" not in one} <= {name for name, one in then.items() if "Default" not in one}


@each_release
@each_template
def test_every_parameter_takes_the_values_that_it_took(release: str, part: str) -> None:
    now = read_parameters(FILES[part].removesuffix(".yaml"))
    for name, then in RELEASES[release][part]["parameters"].items():
        values = then.get("AllowedValues", [])
        if "MinValue" in then:
            values = range(then["MinValue"], then["MaxValue"] + 1)
        values = [*values, *RELEASES[release][part].get("accepted", {}).get(name, [])]
        assert [value for value in values if not is_allowed(str(value), now[name])] == [], name
        # The two topics refuse only what could never get a message; test_topics.py tests them.
        changed = ("EventAccounts", "AllowedRegions", "AppRegion", "RoleName", "DenyTypes", "ResultTopicArn", "AlarmTopicArn")
        if "AllowedPattern" in then and name not in changed:
            # DenyOptions takes one more option.
            pattern = TEMPLATES[part]["Parameters"][name]["AllowedPattern"]
            assert pattern.replace("|onlyLeftovers", "") == then["AllowedPattern"].replace("|onlyLeftovers", ""), name


@pytest.mark.parametrize(("name", "allowed", "refused"), [
    ("HistoryDays", ["0", "30", "36500"], ["", "1", "29", "36501", "-1"]),
    ("EventAccounts", ["", "111111111111,222222222222", "111111111111, 222222222222 "], ["111111111111 222222222222", "1"]),
    ("DenyTypes", ["", "AWS::RDS::*,AWS::S?::Bucket", "Custom::My-Db"], ["AWS::RDS::* AWS::S3::*"]),
    ("CompatibleWith", ["", "cfb42a1"], ["d5b45fc"]),
])
def test_the_limits_of_a_parameter(name: str, allowed: list[str], refused: list[str]) -> None:
    rules = read_parameters("template")[name]
    assert [value for value in allowed + refused if is_allowed(value, rules)] == allowed


@each_release
@each_template
def test_every_output_names_what_it_named(release: str, part: str) -> None:
    then, now = RELEASES[release][part]["outputs"], updated(release, part).outputs()
    today = RENAMED | {"ebb.Arn": "arn:aws:events:us-east-1:000000000000:event-bus/ebb"}
    if VERSION_OUTPUT in then:
        today[then[VERSION_OUTPUT]] = VERSION
    assert {name: now.get(name) for name in then} == {name: today.get(value, value) for name, value in then.items()}


def test_a_new_installation_has_the_outputs_of_all_releases() -> None:
    assert set(Evaluated(TEMPLATES["app"]).outputs()) >= {name for release in RELEASES.values() for name in release["app"]["outputs"]}


@each_release
@each_template
def test_an_update_keeps_each_named_resource_under_its_logical_id(release: str, part: str) -> None:
    """So CloudFormation replaces nothing, and creates nothing whose name is taken."""
    then, now = RELEASES[release][part], updated(release, part).names()
    gone = {key for key, (_, name) in then["resources"].items() if name in RENAMED} | (set(then["deletePolicies"]) - set(now))
    kept = {key: one for key, one in then["resources"].items() if key not in gone}
    assert {key: now.get(key) for key in kept} == kept
    assert [key for key, one in now.items() if key not in kept and one in then["resources"].values()] == []


@each_release
@pytest.mark.parametrize(("part", "role"), [
    ("app", "WorkerRole"), ("targetRole", "TargetRole"), *((part, f"DeleteRole{number}") for part in FILES for number in (1, 2, 3))])
def test_during_an_update_the_old_and_new_policies_fit_on_the_role(release: str, part: str, role: str) -> None:
    """CloudFormation detaches the old ones last. IAM allows ten, and one is for ExtraDeletePolicyArn."""
    old = {key for key in RELEASES[release][part]["deletePolicies"] if key.startswith(role) or "DeleteRole" not in key + role}
    assert len(old | updated(release, part).policies_of(role)) <= 9


def rights(app: Evaluated, role: str) -> list[Any]:
    managed = sorted(json.dumps(app.properties(key)["PolicyDocument"]) for key in app.policies_of(role))
    return managed + [policy["PolicyDocument"] for policy in app.properties(role)["Policies"]]


def test_the_old_names_change_no_rights_and_leave_no_reference_to_a_missing_resource() -> None:
    old, new = updated("cfb42a1", "app"), updated("d5b45fc", "app")
    roles = {"WorkerRole": "WorkerRole", "DriveMachineRole": "SegmentMachineRole", "AnnounceMachineRole": "NotifyMachineRole"}
    assert [rights(old, role) for role in roles] == [rights(new, role) for role in roles.values()]
    for app in (old, new):
        functions = [app.properties(key) for key, one in app.existing.items() if one["Type"] == "AWS::Lambda::Function"]
        assert {one["Environment"]["Variables"]["EBB_COMPATIBLE_WITH"] for one in functions} == {"cfb42a1" if app is old else ""}
        assert all(app.properties(key) for key in app.existing)


def test_leaving_the_old_forms_gives_todays_names_and_keeps_the_bus() -> None:
    left, new = updated("cfb42a1", "app", CompatibleWith="").names(), updated("d5b45fc", "app").names()
    assert left.pop("EventBus") == new.pop("RequestBus") and left == new


@each_release
def test_the_target_role_trusts_the_app_with_old_and_with_new_names(release: str) -> None:
    (trust,) = updated(release, "targetRole").properties("TargetRole")["AssumeRolePolicyDocument"]["Statement"]
    trusted = trust["Condition"]["ArnLike"]["aws:PrincipalArn"]
    assert set(trusted) >= set(RELEASES[release]["targetRole"]["trusts"])
    region = RELEASES[release]["targetRole"]["example"].get("AppRegion", "us-east-1")
    functions = ("planner", "worker", "lock-keeper", "finalizer")
    assert {arn.split("/")[1] for arn in trusted} == {f"{app}-{name}" for app in ("tide", f"tide-{region}") for name in functions}


@each_release
def test_every_make_target_and_variable_exists(release: str) -> None:
    makefile, then = (ROOT / "Makefile").read_text(), RELEASES[release]
    assert set(then["makeTargets"]) <= set(re.findall(r"^([a-z0-9-]+):", makefile, re.M))
    assert then["makeVariables"].items() <= dict(re.findall(r"^([A-Z_]+) \?= ?(.*)$", makefile, re.M)).items()


@each_release
def test_every_command_and_flag_exists(release: str) -> None:
    assert [command for command in RELEASES[release]["commands"] if not os.access(ROOT / command, os.X_OK)] == []
    usage = subprocess.run([sys.executable, ROOT / "infra/deploy", "--help"], capture_output=True, text=True, check=True).stdout
    assert set(RELEASES[release]["deployFlags"]) <= set(re.findall(r"--?[a-z-]+", usage.partition("positional arguments")[2]))


@pytest.mark.parametrize("release", [release for release, offered in RELEASES.items() if "construct" in offered])
def test_the_construct_has_its_properties_and_no_new_one_is_required(release: str) -> None:
    source = (ROOT / "infra/cdk/ebb.ts").read_text()
    bodies = dict(re.findall(r"^export (?:interface|class) (\w+).*\n((?:.*\n)*?)\}", source, re.M))
    for name, then in RELEASES[release]["construct"].items():
        now = set(re.findall(r"^  readonly (.+);$", bodies[name], re.M))
        assert now >= set(then) and all("?:" in added for added in now - set(then)), name


def test_the_causes_that_the_state_machines_write_have_the_old_names_too() -> None:
    causes = []
    for path in ROOT.glob("infra/*.asl.json"):
        text = re.sub(r": \$\{\w+\}", ": 1", path.read_text())
        json.loads(text, object_hook=lambda found: causes.append(found) or found)
    causes = [found for found in causes if "exitCode" in found or "nextStep" in found]
    assert len(causes) >= 3
    assert [(cause.get("exitClass"), cause.get("todo")) for cause in causes] == [(cause["exitCode"], cause["nextStep"]) for cause in causes]
