"""The examples of the manual, with the output that they show."""

from __future__ import annotations

import re
from typing import NamedTuple

# What differs between two runs: times, ages, durations and the IDs of runs.
VARYING = re.compile(r"(?:today|tomorrow|yesterday|(?:\w{3}, )?\d+ \w{3}(?: \d{4})?) at \d\d:\d\d|just now|\d+ \w+ ago|[\d.]+ s\b|\d{8}T\d{9}Z-\w+")


class Step(NamedTuple):
    command: str
    # Empty if the page shows no output. A line with only `…` stands for lines that the page leaves out.
    shown: str = ""

    def agrees_with(self, printed: str) -> bool:
        parts = re.split(r"^…$", self.shown, flags=re.M)
        return not self.shown or re.fullmatch(".*".join(re.escape(steady(part)) for part in parts), steady(printed)) is not None


def steady(text: str) -> str:
    """Also without line breaks and the widths of columns, which follow the length of a time."""
    return VARYING.sub("?", " ".join(text.split()))


def steps_in(text: str) -> list[Step]:
    """A block without a language has only commands. In a `console` block, they follow `$ `. Other blocks are not meant for the emulator."""
    steps = []
    for language, block in re.findall(r"^```(\w*)\n(.*?)^```$", text.replace("\\\n", " "), re.M | re.S):
        if language == "console":
            steps += [Step(command, shown.strip()) for command, shown in re.findall(r"^\$ (.+)\n((?:(?!\$ ).*\n)*)", block, re.M)]
        elif not language:
            steps += [Step(line) for line in block.splitlines() if not line.startswith("#")]
    return steps
