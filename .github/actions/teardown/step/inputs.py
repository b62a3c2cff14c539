"""The inputs of the action, and the flags of `ebb` that they become."""

from __future__ import annotations

import difflib
import json
import re

# The inputs of action.yml. Python's own library cannot read that file, so a test compares the two.
NAMES = ("previews", "stack", "stack-region", "if-exists", "dry-run", "delete-data", "delete-retained", "delete-logs", "remove-protection",
         "lock-wait", "state-bucket", "state-prefix", "app-name", "app-region", "app-account", "role-arn", "external-id")
# Inputs that are flags of ebb with the same name.
_OPTIONS = ("delete-data", "delete-retained", "delete-logs", "remove-protection")
_PLACE = ("stack-region", "state-bucket", "state-prefix", "app-name", "app-account", "role-arn")
_SECONDS_BY_UNITS = {
    ("", "s", "sec", "secs", "second", "seconds"): 1,
    ("m", "min", "mins", "minute", "minutes"): 60,
    ("h", "hr", "hrs", "hour", "hours"): 3600,
    ("d", "day", "days"): 86400,
}
_LONGEST_WAIT = 86400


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

    def option_flags(self) -> list[str]:
        """What Ebb may delete."""
        return [f"--{name}" for name in _OPTIONS if self.is_on(name)]

    def place_flags(self) -> list[str]:
        """Where Ebb and the stacks are. With =, no value can be read as a flag."""
        values = {name: self.text(name) for name in _PLACE} | {"region": self.text("app-region")}
        return [f"--{name}={value}" for name, value in values.items() if value]

    def lock_wait_seconds(self) -> float:
        """Reads `lock-wait` as `ebb` reads its flag, for a wait that the action does itself."""
        written = re.fullmatch(r"([0-9]+(?:\.[0-9]+)?)\s*([A-Za-z]*)", self.text("lock-wait") or "0")
        # ebb refuses M, which could mean months.
        if written and written[2] != "M":
            for units, seconds in _SECONDS_BY_UNITS.items():
                if written[2].lower() in units and float(written[1]) * seconds <= _LONGEST_WAIT:
                    return float(written[1]) * seconds
        raise InputError("The input lock-wait must be a time of at most one day, such as 90s, 30min or 1.5h.")


def _suggestion(unknown: str) -> str:
    near = difflib.get_close_matches(unknown, NAMES, n=2)
    return f"Did you mean {' or '.join(near)}?" if near else f"Its inputs are {', '.join(NAMES)}."
