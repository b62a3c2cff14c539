"""Tells before an update what unchanged inputs will delete afterwards. The entries are those of docs/upgrading.md, which each release contains."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path
from typing import Any

from aws import AwsError, aws, parameters

PAGE = "upgrading.md"


def print_notice(stack: dict[str, Any], installed_release: str, release: Path) -> None:
    """Prints the entries of the release in the folder `release` that are new for the installed app."""
    if not (release / PAGE).exists():
        return
    installed = parameters(stack)
    known = entries(installed_page(installed), installed_release)
    new = [entry for entry in entries((release / PAGE).read_text(encoding="utf-8"), installed_release) if entry not in known]
    if not new:
        return
    if not installed.get("ScheduleExpression"):
        print("After this update, unchanged inputs can delete more than before. docs/upgrading.md says what.", flush=True)
        return
    print(f"\nThis installation has a schedule, {installed['ScheduleExpression']}. After the update, unchanged inputs also delete:\n")
    for entry in new:
        print(textwrap.fill(entry, 120, initial_indent="  - ", subsequent_indent="    ", break_on_hyphens=False))
    print("\nTo see what that means for your stacks, start a dry run. To stop the schedule: infra/configure ScheduleState=DISABLED\n", flush=True)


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
