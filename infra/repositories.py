"""The repositories of the parameters Previews, Repository and OtherRepositories, each with its patterns."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cache

Settings = dict[str, str]
# In a pattern, it stands for any further digits of a number.
MORE_DIGITS = "+"


@dataclass(frozen=True)
class Repository:
    # `owner/name`. It is empty for a team with its own role.
    name: str
    branch: str
    patterns: tuple[str, ...]

    @property
    def entry(self) -> str:
        """As OtherRepositories has it."""
        return f"{self.name}{'' if self.branch == 'main' else f':{self.branch}'}={' '.join(self.patterns)}"


def patterns(text: str) -> list[str]:
    return re.findall(r"[^\s,]+", text)


def entries(values: Settings) -> list[str]:
    """The entries of OtherRepositories."""
    return [entry.strip() for entry in values.get("OtherRepositories", "").split(",") if entry.strip()]


def repositories(values: Settings) -> list[Repository]:
    found = []
    for repository, _, words in [(values.get("Repository", ""), "=", values.get("Previews", "")), *(one.partition("=") for one in entries(values))]:
        name, _, branch = repository.partition(":")
        if patterns(words):
            found.append(Repository(name, branch or "main", tuple(patterns(words))))
    return found


def overlap(one: str, other: str) -> bool:
    """Whether a stack can fit both patterns. The functions have the same rule, and tests/preview-patterns.json tests both."""
    left, right = (pattern.replace("{number}", f"#{MORE_DIGITS}") for pattern in (one, other))

    @cache
    def from_here(n: int, m: int) -> bool:
        a, b = left[n:n + 1], right[m:m + 1]
        a_repeats, b_repeats = a in ("*", MORE_DIGITS), b in ("*", MORE_DIGITS)
        if (a_repeats and from_here(n + 1, m)) or (b_repeats and from_here(n, m + 1)):
            return True
        if not a or not b or (a_repeats and b_repeats):
            return not a and not b
        return meet(a, b) and from_here(n + (not a_repeats), m + (not b_repeats))

    return from_here(0, 0)


def meet(a: str, b: str) -> bool:
    """Whether one character of a name can fit these two places of patterns."""
    numbers = f"#{MORE_DIGITS}"
    is_digit = (a in numbers and (b.isdigit() or b in numbers)) or (b in numbers and a.isdigit())
    return a == b or a in "*?" or b in "*?" or is_digit
