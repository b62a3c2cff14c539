"""Reads the pages of the manual."""

from __future__ import annotations

import re
from pathlib import Path

from app import ROOT


def commands(page: str, heading: str) -> list[str]:
    """The shell commands in a section of a page. Only blocks without a language count: the others are not meant for the emulator."""
    return commands_in(section(ROOT / page, heading))


def section(page: Path, heading: str) -> str:
    return page.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def commands_in(text: str) -> list[str]:
    blocks = re.findall(r"^```(\w*)\n(.*?)^```$", text, re.M | re.S)
    lines = [line for language, block in blocks if not language for line in block.replace("\\\n", " ").splitlines()]
    return [line for line in lines if not line.startswith("#")]
