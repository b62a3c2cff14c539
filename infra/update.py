"""What the installer checks before it changes an installation of another version."""

from __future__ import annotations

import re
from typing import Any

from aws import outputs, parameters, running_executions, stop
from interface import PROTOCOL, VERSION
from printed import command, configure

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


def has_this_protocol(stack: Stack | None) -> bool:
    return bool(outputs(stack or {}).get("EbbProtocol") == str(PROTOCOL))


def has_other_protocol(stack: Stack | None) -> bool:
    """Whether the stack is an installation with another protocol number, or with none."""
    return bool(installed_version(stack)) and not has_this_protocol(stack)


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
             f"{configure(app, {})}\n"
             f"2. Remove Ebb:{command(app, 'infra/undeploy')}\n"
             "3. Run infra/deploy with those parameters, also HistoryDays and ExtendedRights. Then add the schedules again.\n"
             + ("Ebb's roles get other names. Deploy each target role again, and correct the policies that name these roles."
                if values.get("CompatibleWith") else ""))
    if values.get("CompatibleWith"):
        stop(f"{app} has CompatibleWith={values['CompatibleWith']}, and this version no longer has those role names and result values. "
             "Nothing was changed.\n"
             f'In the folder of {OLDEST} (commit {OLDEST_COMMIT}), follow "Leave the switch" in its page about older versions. '
             f"That ends with this command, after which you can update:{configure(app, {'CompatibleWith': ''})}")


def refuse_while_running(stack: Stack | None) -> None:
    """An execution keeps its definition, and with it the protocol number that the new functions would refuse."""
    if not stack or not has_other_protocol(stack):
        return
    app = stack["StackName"]
    if running := running_executions(app):
        name = () if app == "ebb" else ("--app-name", app)
        stop(f"Executions of {app} still run:\n{running}\n"
             f"They could not continue after the update from {installed_version(stack)} to {VERSION}, because it changes the protocol number.\n"
             "Nothing was changed. Wait until they have ended, then try again.\n"
             f"An execution of {app}-keeper ends a few minutes after its teardown, but a sweep can wait in its notice for days.\n"
             "To stop a teardown or a sweep, give the name of its execution:"
             f"{command('ebb', 'ebb', 'stop', 'NAME', *name)}\n"
             "Schedules can start new ones. `ebb schedule disable NAME` of the installed version switches one off,\n"
             "and this switches off the one in the parameters:"
             f"{configure(app, {'ScheduleState': 'DISABLED'})}\n"
             "A paused Ebb refuses all new teardowns, but a teardown that it pauses ends only if you stop it. To pause it:"
             f"{configure(app, {'Paused': 'true'})}\n"
             "The update does not switch these settings back.")


def print_commands_to_update(stack: Stack | None) -> None:
    """`stack` describes the installation before the update."""
    if stack and has_other_protocol(stack):
        print(f"\nUpdate every ebb command on your computers to {VERSION}. In a checkout: make install\n"
              f"The protocol number has changed, so Ebb refuses those of {installed_version(stack)}.\n"
              "Only `ebb stop` and the commands with --app-account still work.\n"
              "A workflow that downloads the installation's command needs no change. If yours uses the GitHub Action, pin that to this\n"
              f"version, or replace the workflow with the one that this prints:{configure(stack['StackName'], {})}", flush=True)


def refuse_other_configure(stack: Stack, settings: Settings) -> None:
    """The installation could not check the settings. Those that help to end its executions before an update need no check."""
    switches_off = {("ScheduleState", "DISABLED"), ("ScheduleExpression", "")}
    if not has_other_protocol(stack) or all(name == "Paused" or (name, value) in switches_off for name, value in settings.items()):
        return
    version = installed_version(stack) or ""
    update = ", or give these parameters to infra/deploy, which updates Ebb" if in_order(version) < in_order(VERSION) else ""
    stop(f"The installed Ebb is {version}, and this infra/configure is of {VERSION}, which has another protocol number. Nothing was changed.\n"
         f"Use the infra/configure of that version{update}.\n"
         "Only Paused and ScheduleState=DISABLED work with every version.")


def refuse_other_release(template: dict[str, Any]) -> None:
    """This installer could neither check the functions of such a release, nor know what an update to it needs."""
    declared = {name: output["Value"] for name, output in template["Outputs"].items()}
    if declared.get("EbbProtocol") != str(PROTOCOL):
        version = declared.get("EbbVersion", "another version")
        stop(f"The folder or URL in --release has {version}, and this infra/deploy is of {VERSION}, which has another protocol number.\n"
             f"Nothing was deployed. Use the infra/deploy of {version}.")


def print_if_going_back(installed: str, template: dict[str, Any]) -> None:
    version = template["Outputs"]["EbbVersion"]["Value"]
    if in_order(version) < in_order(installed):
        print(f"Warning: this replaces Ebb {installed} with the older {version}, which may not open all that {installed} has stored.", flush=True)


def refuse_missing_parameters(known: set[str], settings: Settings) -> None:
    """The AWS CLI would ignore a parameter that the version in --release lacks, so a guardrail would have no effect."""
    if missing := [name for name, value in settings.items() if value and name not in known]:
        stop(f"The version that you install has no parameter {' and no '.join(missing)}. Nothing was deployed.\n"
             "Leave that out, or name another version with --release.")


def role_settings(stack: Stack | None, given: Settings) -> Settings:
    """The given settings of a target role. Its default name depends on AppRegion, so a change of that must not rename it."""
    arn = outputs(stack or {}).get("RoleArn")
    return {"RoleName": arn.rpartition("/")[2]} | given if arn and "AppRegion" in given else given
