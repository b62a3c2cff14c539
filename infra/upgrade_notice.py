"""Tells before an update where unchanged inputs will delete more or fail. The entries are those of upgrade_notices.txt."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path
from typing import Any, NamedTuple

from aws import AwsError, aws, outputs, parameters
from printed import command

FIRST, VERSION_OUTPUT = "cfb42a1", "EbbVersion"
NOTICES = Path(__file__).with_name("upgrade_notices.txt")
# The name of their copy in a release and in the code bucket. Installers of all versions look for it there.
PAGE = "upgrading.md"
# An account can have millions of schedules.
MOST_SCHEDULES = 1000


class Schedules(NamedTuple):
    """The schedules that start an app."""

    names: list[str]
    are_all: bool


def print_notice(stack: dict[str, Any], installed_release: str, release: Path) -> None:
    """Prints the entries of the release in the folder `release` that are new for the installed app."""
    if not (release / PAGE).exists():
        return
    installed = parameters(stack)
    page = installed_page(installed)
    # A build from between two releases has the version of the later one, so only its page says which entries it has.
    since = FIRST if page and VERSION_OUTPUT in outputs(stack) else installed_release
    known = entries(page, since)
    new = [entry for entry in entries((release / PAGE).read_text(encoding="utf-8"), since) if entry not in known]
    if not new:
        return
    schedules = schedules_of(stack)
    if schedules.are_all and not schedules.names:
        print("After this update, unchanged inputs can delete more than before, or fail. docs/upgrading.md says where.", flush=True)
        return
    if schedules.names:
        print("\n" + wrapped(f"These schedules start this installation: {', '.join(schedules.names)}."))
    if not schedules.are_all:
        print("\nNot all schedules of this account could be listed (scheduler:ListSchedules). Any of them may start this installation.")
    print("After the update, unchanged inputs also delete the following, or fail where it says so:\n")
    for entry in new:
        print(wrapped(readable(entry), first="  - ", others="    "))
    print("\nTo see what that means for your stacks, start a dry run. "
          f"To stop all teardowns:{command(stack['StackName'], 'infra/configure', 'Paused=true')}\n", flush=True)


def readable(entry: str) -> str:
    """A released entry never changes, so it can have a link in Markdown, or the path that a page had then."""
    plain = re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", entry)
    return re.sub(r"docs/(?=(?:blockers|supported-types)\.md)", "docs/reference/", plain)


def wrapped(text: str, first: str = "", others: str = "") -> str:
    return textwrap.fill(text, 120, initial_indent=first, subsequent_indent=others, break_on_hyphens=False)


def schedules_of(stack: dict[str, Any]) -> Schedules:
    """Asks Scheduler, because an older app cannot list them. One that is off counts, too: someone may switch it on."""
    app = stack["StackName"]
    machines = {arn for name, arn in outputs(stack).items() if name in ("TeardownStateMachineArn", "SweepStateMachineArn")}
    names = {f"default/{app}-nightly"} if parameters(stack).get("ScheduleExpression") else set()
    try:
        found = aws("scheduler", "list-schedules", "--max-items", str(MOST_SCHEDULES))
    except AwsError:
        return Schedules(sorted(names), are_all=False)
    names |= {f"{one['GroupName']}/{one['Name']}" for one in found["Schedules"] if one["Target"]["Arn"] in machines}
    # The same names as in `ebb schedule list`.
    return Schedules(sorted(name.removeprefix(f"{app}/") for name in names), are_all="NextToken" not in found)


def entries(page: str, release: str) -> list[str]:
    """The entries under the heading "Since {release}" and under those of the later releases."""
    lists = page.partition(f"\n### Since {release}\n")[2].partition("\n## ")[0]
    return [" ".join(entry.split()) for entry in re.findall(r"^- (.*(?:\n  .*)*)", lists, re.MULTILINE)]


def installed_page(installed: dict[str, str]) -> str:
    """The page that was uploaded with the installed code. Without it, every entry counts as new."""
    try:
        return str(aws("s3", "cp", f"s3://{installed.get('ArtifactBucket')}/{installed.get('ArtifactPrefix', '')}{PAGE}", "-"))
    except AwsError:
        return ""
