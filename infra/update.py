"""What the installer checks before it changes an installation of another version."""

from __future__ import annotations

import re
from typing import Any

from aws import outputs, parameters, stop
from printed import command

Stack = dict[str, Any]
Settings = dict[str, str]

# The oldest version that this one updates. Its manual has the upgrade steps of all earlier ones.
OLDEST, OLDEST_COMMIT = "0.9.0", "70131dd"


def installed_version(stack: Stack | None) -> str | None:
    """None unless a deployment has made the stack an installation. The first versions have no output that names them."""
    found: Settings = outputs(stack or {})
    return found.get("EbbVersion", "older than 0.3.0") if "TeardownStateMachineArn" in found else None


def in_order(version: str) -> list[int]:
    """The key by which versions are compared. A text that begins with no number is the oldest."""
    return [int(number) for number in re.split(r"[^0-9.]", version)[0].split(".") if number]


def refuse_old_installation(stack: Stack | None) -> None:
    if not stack or not (version := installed_version(stack)):
        return
    app, values = stack["StackName"], parameters(stack)
    if in_order(version) < in_order(OLDEST):
        stop(f"The installed Ebb is {version}, and this version updates only {OLDEST} or later. Nothing was changed.\n"
             f"First update it to {OLDEST} (commit {OLDEST_COMMIT}). In that version, docs/upgrading.md has the steps.")
    # CloudFormation would create the bus under its new logical ID first, and fail because the name is taken.
    if values.get("BusLogicalId") == "EventBus":
        stop(f"{app} has BusLogicalId=EventBus, and CloudFormation cannot move its event bus to this version's template. Nothing was changed.\n"
             "Remove Ebb, and install it again. What it has stored in the state buckets stays, but its parameters and schedules do not.\n"
             "1. Save the commands that `ebb schedule show NAME` prints for each schedule, and the parameters that this prints:"
             f"{command(app, 'infra/configure')}\n"
             f"2. Remove Ebb:{command(app, 'infra/undeploy')}\n"
             "3. Run infra/deploy with those parameters, also HistoryDays and ExtendedRights. Then add the schedules again.\n"
             + ("Ebb's roles get other names. Deploy each target role again, and correct the policies that name these roles."
                if values.get("CompatibleWith") else ""))
    if values.get("CompatibleWith"):
        stop(f"{app} has CompatibleWith={values['CompatibleWith']}, and this version no longer has those role names and result values. "
             "Nothing was changed.\n"
             f'In the folder of {OLDEST} (commit {OLDEST_COMMIT}), follow "Leave the switch" in its page about older versions. '
             f"That ends with this command, after which you can update:{command(app, 'infra/configure', 'CompatibleWith=')}")


def refuse_missing_parameters(known: set[str], settings: Settings) -> None:
    """The AWS CLI would ignore a parameter that the version in --release lacks, so a guardrail would have no effect."""
    if missing := [name for name, value in settings.items() if value and name not in known]:
        stop(f"The version that you install has no parameter {' and no '.join(missing)}. Nothing was deployed.\n"
             "Leave that out, or name another version with --release.")


def role_settings(stack: Stack | None, given: Settings) -> Settings:
    """The given settings of a target role. Its default name depends on AppRegion, so a change of that must not rename it."""
    arn = outputs(stack or {}).get("RoleArn")
    return {"RoleName": arn.rpartition("/")[2]} | given if arn and "AppRegion" in given else given
