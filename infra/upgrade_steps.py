"""The upgrade steps of CHANGELOG.md. A build copies them into its folder, and the installer prints them before an update."""

from __future__ import annotations

import json
import re
import textwrap
from pathlib import Path

from update import in_order

# A built version also has the whole changelog, but `infra/deploy --release` does not download that.
FILE = "upgrade-steps.json"


def steps_in(changelog: str) -> dict[str, list[str]]:
    """The lines under the heading "Upgrade steps" of each version that has one. A link becomes its text and the page."""
    steps = {}
    for version, section in re.findall(r"^## (.+)\n((?:(?!## ).*\n)*)", changelog, re.MULTILINE):
        if found := re.search(r"^### Upgrade steps\n((?:(?!### ).*\n)*)", section, re.MULTILINE):
            plain = re.sub(r"\[([^]]+)\]\(([^)#]*)[^)]*\)", lambda link: f"{link[1]} ({link[2]})" if link[2] else link[1], found[1])
            steps[version] = [line for line in plain.splitlines() if line]
    return steps


def print_steps(installed: str, release: Path) -> None:
    """Prints the steps of the versions after the installed one, the oldest first. `release` is the folder of the new version."""
    steps: dict[str, list[str]] = json.loads((release / FILE).read_text(encoding="utf-8"))
    for version in sorted(steps, key=in_order):
        if in_order(version) > in_order(installed):
            lines = [textwrap.fill(line, 120, initial_indent="  ", subsequent_indent="    ", break_on_hyphens=False) for line in steps[version]]
            print(f"\nUpgrade steps of {version}, from CHANGELOG.md:", *lines, "", sep="\n", flush=True)
