"""Says to which pull requests a stack belongs. With `Shop-pr-{number}-*`, the stack `Shop-pr-42-Api` belongs to 42."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase

from ..inputs import InputError

_NUMBER = "{number}"
_EXAMPLE = "Shop-pr-{number}-*"


class Patterns:
    def __init__(self, text: str) -> None:
        self._patterns = text.split()
        for pattern in self._patterns:
            if problem := _problem(pattern):
                raise InputError(f"The pattern {pattern} in the input previews {problem}.")

    def __str__(self) -> str:
        return " ".join(self._patterns)

    def numbers(self, stack: str) -> frozenset[int]:
        """No pattern has a digit or a wildcard beside its number, so only whole runs of digits can fit."""
        numbers = set()
        for digits in re.findall(r"[0-9]+", stack):
            fits = any(fnmatchcase(stack, pattern.replace(_NUMBER, digits)) for pattern in self._patterns)
            # GitHub writes no number with a leading zero.
            if fits and not digits.startswith("0"):
                numbers.add(int(digits))
        return frozenset(numbers)

    def search_words(self, number: int | None) -> list[str]:
        """The patterns with which `ebb list` finds one preview or all. The last star also finds their nested stacks."""
        digits = "*" if number is None else str(number)
        return [re.sub(r"\*+", "*", pattern.replace(_NUMBER, digits) + "*") for pattern in self._patterns]


def _problem(pattern: str) -> str | None:
    if _NUMBER not in pattern:
        return f"has no {_NUMBER}. Write that where the names have the number of the pull request, as in {_EXAMPLE}"
    if odd := re.search(r"[^A-Za-z0-9*?-]", pattern.replace(_NUMBER, "")):
        return f"has the character {odd[0]}, which no name of a stack has. Use no quotes, and separate several patterns with spaces"
    if not pattern[0].isalpha():
        return f"does not begin with a letter. Begin it with the name of your app, as in {_EXAMPLE}, so that it takes no other app's stacks"
    if re.search(r"[0-9*?}]\{number}|\{number}[0-9*?]", pattern):
        return (f"has a digit or a wildcard beside {_NUMBER}, so pull request 42 could take the stacks of 420 or 142. "
                f"Put a hyphen between them, as in {_EXAMPLE}. For a stack whose name ends with the number, add Shop-pr-{_NUMBER}")
    return None
