"""Splits the variable PARAMS of `make deploy` into arguments. A shell would stop at `rate(1 day)`, and drop what follows a `;`."""

from __future__ import annotations

import glob
import os
import re
import shlex

WORD = re.compile(r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+""")
BEGINS_ARGUMENT = re.compile(r"""["']?(\w+=|--)""")
HAS_JSON = re.compile(r'\w+=\{\s*"')


def split(text: str) -> list[str]:
    """A value goes on until the next `Name=` or `--flag`. Quotes work as in a shell, except in JSON."""
    arguments: list[str] = []
    for word in WORD.findall(text):
        if arguments and "=" in arguments[-1] and not BEGINS_ARGUMENT.match(word):
            arguments[-1] += f" {word}"
        else:
            arguments.append(word)
    return [word for argument in arguments for word in expanded(argument)]


def expanded(argument: str) -> list[str]:
    """A path gets `~` and wildcards expanded as in a shell. A parameter does not: both are parts of patterns for stacks."""
    text = unquoted(argument)
    if BEGINS_ARGUMENT.match(argument):
        return [text]
    path = os.path.expanduser(text) if argument.startswith("~") else text
    has_quotes = text != argument
    return [path] if has_quotes else sorted(glob.glob(path)) or [path]


def unquoted(argument: str) -> str:
    try:
        return argument if HAS_JSON.match(argument) else " ".join(shlex.split(argument))
    except ValueError:  # a quote that does not end is a part of the value
        return argument
