"""Divides the tests of a tier into parts that take about equally long, for `make test PART=2/3`."""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass, field

from tiers import ROOT

# `cargo test` takes about a quarter as long as the Python tests.
CARGO_SHARE = 0.25


@dataclass
class Part:
    has_cargo_test: bool
    # A file is not divided, because its tests share an emulator.
    paths: list[str] = field(default_factory=list)


def chosen(text: str, files: list[str]) -> Part:
    """The part that a text such as `2/3` names. An empty text names all tests."""
    if not text:
        return Part(has_cargo_test=True, paths=files)
    named = re.fullmatch(r"([0-9]{1,3})/([0-9]{1,3})", text)
    if not named or not 1 <= int(named[1]) <= int(named[2]):
        sys.exit(f"PART={text} is not a part. Write PART=2/3 for the second of three parts, or leave it out for all tests.")
    parts = divided(files, int(named[2]))
    # Without a path, pytest would run all tests.
    if not all(part.paths for part in parts):
        sys.exit(f"PART={text}: there are not enough files of tests for {len(parts)} parts. Use fewer parts.")
    return parts[int(named[1]) - 1]


def divided(files: list[str], count: int) -> list[Part]:
    """Gives the largest remaining file to the smallest part. The size of a file stands for its time."""
    sizes = {file: (ROOT / file).stat().st_size for file in files}
    parts = [Part(has_cargo_test=number == 0) for number in range(count)]
    loads = [CARGO_SHARE * sum(sizes.values()) * part.has_cargo_test for part in parts]
    for number, path in enumerate(sorted(sizes, key=lambda path: (-sizes[path], path))):
        # Each part gets one file first.
        smallest = number if number < count else loads.index(min(loads))
        parts[smallest].paths.append(path)
        loads[smallest] += sizes[path]
    return parts
