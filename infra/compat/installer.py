"""What deploy, configure and build do for installations of older releases, and for scripts that were written for them."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

from aws import outputs, parameters, running_executions, stop

Stack = dict[str, Any]
Settings = dict[str, str]

FIRST, SECOND, THIRD = "cfb42a1", "d5b45fc", "0.1.0"
VERSION_OUTPUT = "EbbVersion"
# Releases before 0.3.0 lack that output, so one that each of them added tells them apart. 0.2.0 added none. The newest comes first.
ADDED_OUTPUT = {THIRD: "PipelinePolicyArn", SECOND: "SegmentStateMachineArn", FIRST: "DriveStateMachineArn"}
SWITCH = "CompatibleWith"
# What an installation of cfb42a1 needs to behave as before: its names and values, its bus, and no clean-up of records and reports.
AS_FIRST = {SWITCH: FIRST, "BusLogicalId": "EventBus", "HistoryDays": "0"}


def take_bucket(words: list[str]) -> str | None:
    """Removes and returns the bucket of the old form, `infra/deploy BUCKET [Parameter=value …]`."""
    return words.pop(0) if words and re.fullmatch(r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]", words[0]) else None


def installed_release(stack: Stack | None) -> str | None:
    """The release of an installed app; THIRD stands for 0.2.0, too. None if no deployment of the stack has succeeded."""
    names: Settings = outputs(stack or {})
    return names.get(VERSION_OUTPUT) or next((release for release, output in ADDED_OUTPUT.items() if output in names), None)


def app_settings(stack: Stack | None, given: Settings, *, old_form: bool) -> Settings:
    """The given settings, and those that keep the app as its users know it. Says which ones it adds."""
    release = installed_release(stack)
    needed: Settings = {}
    if release == FIRST:
        needed = AS_FIRST
    elif old_form and release is None:
        needed = {SWITCH: FIRST}
    elif old_form and not parameters(stack).get(SWITCH) and SWITCH not in given:
        print(f"This installation uses today's role names and result values. For those of version {FIRST}, add {SWITCH}={FIRST}.", flush=True)
    if added := [f"{name}={value}" for name, value in needed.items() if name not in given]:
        print(f"So that Ebb behaves like version {FIRST}, this command sets {' '.join(added)}. "
              "See docs/reference/older-versions.md.", flush=True)
    return needed | given


def role_settings(stack: Stack | None, given: Settings) -> Settings:
    """The given settings of a target role. Its default name depends on AppRegion, so a change of that must not rename it."""
    arn = outputs(stack or {}).get("RoleArn")
    return {"RoleName": arn.rpartition("/")[2]} | given if arn and "AppRegion" in given else given


def keeps_old_forms(stack: Stack | None, settings: Settings) -> bool:
    return bool((parameters(stack) | settings).get(SWITCH))


def refuse_update_while_running(app: str, stack: Stack | None, settings: Settings) -> None:
    """Executions of cfb42a1 cannot continue with newer functions, so their locks would stay until they expire."""
    if installed_release(stack) == FIRST:
        refuse_while_running(app, f"Version {FIRST} has started them, and they cannot continue after the update")
    else:
        refuse_switch_while_running(app, stack, settings)


def refuse_switch_while_running(app: str, stack: Stack | None, settings: Settings) -> None:
    if installed_release(stack) not in (None, FIRST) and keeps_old_forms(stack, settings) != keeps_old_forms(stack, {}):
        refuse_while_running(app, f"A change of {SWITCH} replaces the roles that they use")


def refuse_while_running(app: str, why: str) -> None:
    if running := running_executions(app):
        stop(f"Executions of {app} still run:\n{running}\n{why}. Nothing was changed.\n"
             f"Wait until they have ended, then try again. An execution of {app}-keeper ends a few minutes after its teardown.\n"
             "A paused teardown ends only if you stop it.\n"
             f"To switch the schedule off meanwhile: APP={app} infra/configure ScheduleState=DISABLED")


def refuse_older_release(known: set[str], stack: Stack | None, settings: Settings) -> None:
    """Ends the program if a release lacks a parameter that is needed. The AWS CLI would ignore it."""
    needed = {SWITCH: parameters(stack).get(SWITCH, "")} | settings
    if missing := [name for name, value in needed.items() if value and name not in known]:
        stop(f"This version of Ebb is too old: it has no parameter {' and no '.join(missing)}. Nothing was deployed.\n"
             "Name a newer version with --release, or build this checkout with `make build`.")


def copy_zips(folder: Path) -> None:
    """Copies the zips of dist/build to dist/{function}.zip and writes dist/architecture, where cfb42a1 had them."""
    if folder.name != "build":
        return
    for path in folder.glob("*.zip"):
        function, _, architecture = path.stem.rpartition("-")
        shutil.copy(path, folder.parent / f"{function}.zip")
        (folder.parent / "architecture").write_text(architecture)
