"""Lists the schedules whose sweeps Ebb refuses, because their age has the unit `m`, which can mean minutes or months."""

from __future__ import annotations

import re
from typing import Any

from aws import AwsError, aws, outputs
from printed import command

AGE = re.compile(r'"olderThan"\s*:\s*"(\d+m)"')


def print_old_ages(stack: dict[str, Any]) -> None:
    """`stack` describes the installation before the update. Its functions may have another protocol number, so this asks Scheduler."""
    try:
        ages = ages_with_m(outputs(stack)["SweepStateMachineArn"])
    except AwsError as error:
        print(f"Not checked: whether a schedule has an age such as 90m, which Ebb refuses. `ebb schedule list` shows that.\n{error}", flush=True)
        return
    app = () if stack["StackName"] == "ebb" else ("--app-name", stack["StackName"])
    for name, age in ages.items():
        print(f"\nThe schedule {name} has the age {age}, which can mean minutes or months. Ebb refuses its sweeps until you replace it.\n"
              f"After the update, this prints the command that does, with {age}in. If you mean months, write days in it:"
              f"{command('ebb', 'ebb', 'schedule', 'show', name, *app)}", flush=True)


def ages_with_m(machine: str) -> dict[str, str]:
    """By the name of the schedule."""
    ages = {}
    for listed in aws("scheduler", "list-schedules")["Schedules"]:
        if listed.get("Target", {}).get("Arn") == machine:
            schedule = aws("scheduler", "get-schedule", "--group-name", listed["GroupName"], "--name", listed["Name"])
            if age := AGE.search(schedule["Target"].get("Input", "")):
                ages[listed["Name"]] = age[1]
    return ages
