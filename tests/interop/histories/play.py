"""`Play`: one history from its first deployment to the delete of its leftovers."""

from __future__ import annotations

import contextlib
import io
import os
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from app import App
from emulator.command import Command

from ..cdkd import FailedError
from . import recording
from .assembly import KEY, LOG_GROUP
from .census import Resource
from .files import Files
from .named import NAMED
from .oracle import Entry, Oracle
from .preview import Preview
from .steps import EVERYTHING, Cancel, TearDown

_NEXT_LINE = "\n          "


@dataclass
class Play:
    app: App
    command: Command
    preview: Preview
    # Each problem, with the command after which it first showed.
    _problems: dict[str, str] = field(default_factory=dict)
    # What the states and journals of the stacks recorded when Ebb tore them down.
    _torn_down: set[Resource] = field(default_factory=set)

    def run(self) -> str:
        """Returns what was done, and what the oracle has excused."""
        history = self.preview.history
        for step in history.steps:
            if isinstance(step, TearDown):
                self._tear_down(Oracle.of(self.preview))
            else:
                self.preview.take(step)
        if os.environ.get("EBB_WRITE_FIXTURES") == "1" and history.name in NAMED and TearDown() not in history.steps:
            recording.write(self.preview)
        oracle = Oracle.of(self.preview)
        unrecorded = oracle.before - self.preview.files.recorded()
        self._tear_down(oracle)
        self._delete_leftovers(oracle)
        lines = [
            f"{len(oracle.before)} resources, {len(unrecorded)} in no state, {len(self.preview.existing())} left at the end",
            *(f"excused: {one}, because {why}" for one, why in sorted(oracle.excused.items())),
            *(f"ebb {command}: {problem}" for problem, command in self._problems.items()),
        ]
        if self._problems:
            raise FailedError(_NEXT_LINE.join(lines))
        return _NEXT_LINE.join(lines)

    def _tear_down(self, oracle: Oracle) -> None:
        history = self.preview.history
        for stack in self.preview.locked():
            self._ebb("unlock", stack, "--yes")
        is_cancelled = isinstance(history.steps[-1], Cancel)
        if is_cancelled and history.stack not in [one["stack"] for one in self._ebb("list", history.stack).get("stacks", [])]:
            self._note("list", ["it does not show the stack"])
        for stack in history.stacks:
            files = Files(self.preview.account, [stack])
            self._torn_down |= files.recorded() | files.journaled()
            output = self._ebb("destroy", stack, "--yes", "--if-exists", *history.flags)
            self.app.wait_for_keepers()
            entries = self._entries()
            # What the preview's other stack has dropped is listed only by that stack's teardown. The histories drop nothing there.
            self._note("destroy", oracle.problems(entries, self._torn_down))
            if is_cancelled and output.get("result") == "NothingToDo":
                self._note("destroy", ["it says that there is nothing to delete"])
            if history.leaves_nothing:
                self._note("destroy", [f"{one} stays" for one in sorted(self.preview.existing())])
                self._note("destroy", [f"it lists {entry['id']}" for entry in entries if entry["kind"] != "pendingDeletion"])
                self._note("destroy", [f"it warns: {warning}" for warning in output.get("warnings", [])])

    def _delete_leftovers(self, oracle: Oracle) -> None:
        history = self.preview.history
        for stack in history.stacks:
            if any(entry["kind"] != "pendingDeletion" for entry in self._entries_of(stack)):
                self._ebb("leftovers delete", stack, "--yes", *EVERYTHING)
                self.app.wait_for_keepers()
        log_groups = {one for one in self.preview.dropped | self.preview.rolled_back if one.type == LOG_GROUP}
        keys = {one for one in self.preview.rolled_back if one.type == KEY}
        self._note("leftovers delete", oracle.problems(self._entries(), self._torn_down | log_groups | keys))
        if history.loses_log_groups:
            self._note("leftovers delete", [f"{one} is not deleted" for one in sorted(log_groups & self.preview.existing())])

    def _entries(self) -> list[Entry]:
        return [entry for stack in self.preview.history.stacks for entry in self._entries_of(stack)]

    def _entries_of(self, stack: str) -> list[Entry]:
        return self._ebb("leftovers", stack).get("leftovers", [])

    def _ebb(self, command: str, *arguments: str) -> dict[str, Any]:
        """Every command has to succeed. The oracle also judges what a failed one has left."""
        # `Command` prints all output, which would bury the results.
        with contextlib.redirect_stdout(io.StringIO()):
            ran = self.command(*command.split(), *arguments, "--json")
        if ran.code:
            self._note(command, [f"exit code {ran.code}: {(ran.out or ran.err).strip()}"])
            return {}
        return ran.json

    def _note(self, command: str, problems: Iterable[str]) -> None:
        for problem in problems:
            self._problems.setdefault(problem, command)
