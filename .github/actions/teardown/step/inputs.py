"""The inputs of the action, and the flags of `ebb` that they become."""

from __future__ import annotations

import difflib
import json

# The inputs of action.yml. Python's own library cannot read that file, so a test compares the two.
NAMES = ("previews", "stack", "stack-region", "if-exists", "dry-run", "grace", "delete-everything", "delete-data", "delete-retained",
         "delete-logs", "remove-protection", "lock-wait", "state-bucket", "state-prefix", "app-name", "app-region", "app-account", "role-arn",
         "external-id")
# Inputs that are flags of ebb with the same name.
_SWITCHES = ("delete-everything", "delete-data", "delete-retained", "delete-logs", "remove-protection", "if-exists")
_VALUES = ("grace", "lock-wait", "stack-region", "state-bucket", "state-prefix", "app-name", "app-account", "role-arn")


class InputError(Exception):
    """An input of the action that is not valid."""


class Inputs:
    def __init__(self, text: str) -> None:
        """`text` is the JSON of all inputs.

        The runner passes on each name as it was typed. It ignores letter case, and only warns of an unknown name, so `dry_run: true`
        would delete: https://github.com/actions/runner/blob/main/src/Runner.Worker/ActionRunner.cs
        """
        self._values = dict.fromkeys(NAMES, "")
        spellings: dict[str, str] = {}
        for typed, given in json.loads(text).items():
            name, value = typed.lower(), str(given or "").strip()
            if name not in NAMES:
                raise InputError(f"The action has no input {typed}. {_suggestion(name)}")
            if spellings.setdefault(name, typed) != typed and self._values[name] != value:
                raise InputError(f"The inputs {spellings[name]} and {typed} are the same input, and have different values. "
                                 f"Give it once, as {name}.")
            self._values[name] = value

    def text(self, name: str) -> str:
        return self._values[name]

    def is_on(self, name: str) -> bool:
        value = self.text(name).lower()
        if value not in ("", "true", "false"):
            raise InputError(f"The input {name} must be true or false.")
        return value == "true"

    def flags(self) -> list[str]:
        """With =, no value can be read as a flag."""
        values = {name: self.text(name) for name in _VALUES} | {"region": self.text("app-region")}
        switches = [f"--{name}" for name in _SWITCHES if self.is_on(name)]
        return ["--json", *(f"--{name}={value}" for name, value in values.items() if value), *switches]


def _suggestion(unknown: str) -> str:
    near = difflib.get_close_matches(unknown, NAMES, n=2)
    return f"Did you mean {' or '.join(near)}?" if near else f"Its inputs are {', '.join(NAMES)}."
