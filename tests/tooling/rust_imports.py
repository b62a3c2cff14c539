"""Finds the modules of its own crate that a Rust file uses."""

from __future__ import annotations

import re
from collections.abc import Iterator


def code(text: str) -> str:
    text = re.split(r"^#\[cfg\(test\)\]\nmod \w+ \{", text, flags=re.MULTILINE)[0]
    return re.sub(r"//.*", "", text)


def first_names(text: str, depth: int) -> Iterator[str]:
    """The name after each path to the crate's root, in a module that is `depth` levels below it."""
    for path in re.finditer(rf"(?<![\w:])(?:crate::|(?:super::){{{depth}}}(?!super))(\w+|\{{[^;]*)", text):
        names = path[1].removeprefix("{")
        while (shorter := re.sub(r"\{[^{}]*\}", "", names)) != names:
            names = shorter
        yield from re.findall(r"(?:^|,)\s*(\w+)", names)
