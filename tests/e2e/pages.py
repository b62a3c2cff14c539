"""Reads the pages of the manual."""

from __future__ import annotations

import re
from pathlib import Path

from app import ROOT
from transcripts import steps_in

# The pages that say what is where in the repository.
MAPS = ["functions/README.md", "infra/README.md", "tests/README.md"]
# With the README, these are the six pages that a team reads, in their order.
GUIDES = [f"docs/guide/{name}.md" for name in ("pipelines", "team", "protect", "what-gets-deleted", "get-a-stack-back")]


def commands(page: str, heading: str) -> list[str]:
    """The shell commands in a section of a page."""
    return commands_in(section(ROOT / page, heading))


def sh_commands(page: str) -> list[str]:
    """The commands that `tests/trial` cannot run in its story, such as those that need cdkd. Other tests run them."""
    return [line for block in re.findall(r"^```sh\n(.*?)^```$", (ROOT / page).read_text(), re.M | re.S) for line in block.splitlines()]


def section(page: Path, heading: str) -> str:
    return page.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def commands_in(text: str) -> list[str]:
    return [step.command for step in steps_in(text)]
