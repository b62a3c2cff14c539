"""Says which tests belong to `make test`, and which to `make test-slow`.

A Python test is slow unless tests/quick.txt lists it. A Rust test is quick unless it has the attribute `ignore`.
"""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
QUICK = "tests/quick.txt"
FOLDERS = ("tests/emulator/tests", "tests/e2e", "tests/tooling")
# The names that pytest collects.
PATTERNS = ("test_*.py", "*_test.py")


@dataclass(frozen=True)
class Tier:
    command: str
    other_command: str
    # What `cargo test` gets in addition.
    cargo_arguments: list[str]
    # For each file, the arguments with which pytest runs this tier's tests of it.
    files: dict[str, list[str]]


def named(name: str) -> Tier:
    every_file = sorted({str(file.relative_to(ROOT)) for folder in FOLDERS for pattern in PATTERNS for file in (ROOT / folder).rglob(pattern)})
    quick = quick_tests(every_file)
    if name == "quick":
        return Tier("make test", "make test-slow", [], quick)
    slow = {}
    for file in every_file:
        listed = quick.get(file, [])
        if file not in listed:
            slow[file] = [file, *(f"--deselect={test}" for test in listed)]
    # Without --tests, cargo would also run the examples in comments that are marked as no tests.
    return Tier("make test-slow", "make test", ["--tests", "--", "--ignored"], slow)


def quick_tests(every_file: list[str]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for line in map(str.strip, (ROOT / QUICK).read_text().splitlines()):
        if not line or line.startswith("#"):
            continue
        file, _, test = line.partition("::")
        if file not in every_file:
            sys.exit(f"{QUICK}: {file} is not a file of tests. Correct or remove its line.")
        if test:
            check_name(file, test)
        listed = found.setdefault(file, [])
        if listed and (not test or file in listed or line in listed):
            sys.exit(f"{QUICK}: {line} repeats an earlier line. List either a whole file or some of its tests, each once.")
        listed.append(line)
    return found


def check_name(file: str, test: str) -> None:
    names = re.findall(rf"^def ({re.escape(test)}\w*)", (ROOT / file).read_text(), re.MULTILINE)
    if test not in names:
        sys.exit(f"{QUICK}: {file} has no function {test}. Correct or remove its line.")
    # Pytest deselects by the beginning of a name, so the other test would be in no tier.
    if len(names) > 1:
        sys.exit(f"{QUICK}: the name of another test in {file} begins with {test}. Rename one of them.")
