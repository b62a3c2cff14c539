"""`Checkout`: a shell in the folder of a CDK app, into which a person pastes what `ebb leftovers` prints."""

from __future__ import annotations

import shlex
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass

from aws_cli import aws_cli
from emulator.command import Ran

from ..cdkd import run
from .team import Team

IMPORT, OLD_LOGS, DEPLOY = "1. ", "The deployment needs the name", "2. "


@dataclass
class Checkout:
    team: Team
    # A stack or a pattern.
    stacks: str
    # The flags with which cdkd finds the app, and asks nothing.
    options: Callable[[], list[str]]

    def look(self) -> Ran:
        return self.team.paste(f"ebb leftovers '{self.stacks}'")

    def paste(self, block: str) -> str:
        """The person answers each question with yes."""
        folder, variables = self.team.cdkd.folder, self.team.account.variables
        cdkd = f'cdkd() {{ command {shlex.join(self.team.cdkd.command)} "$@" {shlex.join(self.options())}; }}'
        with aws_cli() if "aws logs" in block else nullcontext(folder) as tools:
            path = f"{self.team.command.program.parent}:{tools}:{variables['PATH']}"
            return run(["bash", "-c", f"{cdkd}\n{block.replace(' --undo', ' --undo --yes')}"], variables | {"PATH": path}, folder)

    def follow(self, screen: Ran, *steps: str) -> str:
        return "".join(self.paste(block) for step in steps for block in screen.blocks(step))

    def come_back(self) -> str:
        return self.follow(self.look(), IMPORT, OLD_LOGS, DEPLOY)
