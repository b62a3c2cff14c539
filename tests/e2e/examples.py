"""`Example`: runs the commands in the section "Example" of a page of the manual, as a reader does who types them."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pages
from app import ARTIFACTS, App
from emulator.command import Command, Ran

# What `ebb` asks before it deletes. The group is the answer that it expects.
QUESTION = re.compile(r"\btype ([^\n]+): $")


class Example:
    """The commands of one page. A test runs them one at a time, and looks at AWS in between.

    At the end of a `with`, every command must have run, so a page cannot gain a command that no test checks.
    """

    def __init__(self, page: str, app: App, home: Path, heading: str = "Example") -> None:
        self.ebb = Command(ARTIFACTS / "ebb", app.emulator.endpoint, home)
        self._commands = pages.commands(page, heading)

    def __enter__(self) -> Example:
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        assert failure or self._commands == [], f"the test has not run {self._commands}"

    def run_next(self) -> Ran:
        """Run the next command on a terminal, and agree whenever it asks."""
        program, *arguments = shlex.split(self._commands.pop(0))
        assert program == "ebb"
        with self.ebb.on_terminal(*arguments) as terminal:
            return terminal.answer(QUESTION)
