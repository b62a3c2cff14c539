"""`Team`: runs `ebb` as a person does, and knows what its previews have added to the account."""

from __future__ import annotations

import contextlib
import io
import json
from pathlib import Path

from app import App
from conformance import census
from emulator.command import Command, Ran

from ..account import Account
from ..cdkd import NOWHERE, Cdkd, environment, run
from ..deployment import require

# Those of a stack in `app.js`.
Options = dict[str, object]


def synthesize(assemblies: dict[str, dict[str, Options]]) -> None:
    run(["node", "app.js", json.dumps(assemblies)], environment(NOWHERE), Path(__file__).parent)


class Team:
    def __init__(self, app: App, command: Command, account: Account, cdkd: Cdkd) -> None:
        self.app, self.command, self.account, self.cdkd = app, command, account, cdkd
        self._foreign = set(census.take(account))

    def paste(self, line: str) -> Ran:
        # `Command` prints all output, which would bury the results.
        with contextlib.redirect_stdout(io.StringIO()):
            ran = self.command.shell(line)
        require(ran.code == 0, f"`{line}` has ended with exit code {ran.code}", ran.out + ran.err)
        self.app.wait_for_keepers()
        return ran

    def existing(self) -> list[census.Resource]:
        """Without the keys that wait for their deletion, and the log groups of Ebb's functions."""
        return [one for one in census.take(self.account) if one not in self._foreign and not one.id.startswith("/aws/lambda/ebb-")]
