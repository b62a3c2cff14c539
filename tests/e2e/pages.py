"""Reads the pages of the manual."""

from __future__ import annotations

from pathlib import Path

from app import ROOT
from transcripts import steps_in

# The pages that say what is where in the repository.
MAPS = ["functions/README.md", "infra/README.md", "tests/README.md"]


def commands(page: str, heading: str) -> list[str]:
    """The shell commands in a section of a page."""
    return commands_in(section(ROOT / page, heading))


def section(page: Path, heading: str) -> str:
    return page.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def commands_in(text: str) -> list[str]:
    return [step.command for step in steps_in(text)]
