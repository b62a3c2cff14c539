"""`Checkout`: a shell in the folder of a CDK app, in which a person runs `ebb restore` and its script."""

from __future__ import annotations

import re
import shlex
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from aws_cli import aws_cli

from ..cdkd import FailedError, run
from .team import Team


@dataclass
class Checkout:
    team: Team
    # A stack or a pattern.
    stacks: str
    # The flags with which cdkd finds the app. It gets no `--yes` from them, because only the script may answer its questions.
    options: Callable[[], list[str]]
    folder: Path = field(init=False)

    def __post_init__(self) -> None:
        self.folder = Path(tempfile.mkdtemp(dir=self.team.cdkd.folder))

    @property
    def script(self) -> Path:
        [script] = self.folder.glob("restore-*.sh")
        return script

    def shell(self, line: str) -> str:
        """cdkd is a package of the app, as after `npm install`."""
        cdkd = self.folder / "node_modules/.bin/cdkd"
        cdkd.parent.mkdir(parents=True, exist_ok=True)
        options = [word for word in self.options() if word != "--yes"]
        cdkd.write_text(f'#!/bin/sh\nexec {shlex.join(self.team.cdkd.command)} "$@" {shlex.join(options)}\n')
        cdkd.chmod(0o755)
        variables = self.team.account.variables | {"CDK_VALIDATION": "false"}
        with aws_cli() as tools:
            path = f"{self.team.command.program.parent}:{tools}:{variables['PATH']}"
            return run(["sh", "-c", line], variables | {"PATH": path}, self.folder)

    def write_script(self, flags: str = "") -> str:
        """Replaces an earlier script, and returns what `ebb restore` has said."""
        for script in self.folder.glob("restore-*.sh"):
            script.unlink()
        return self.shell(f"ebb restore '{self.stacks}' {flags}")

    def run_script(self, command: str = "") -> str:
        """Today's cdkd takes no old log group over. If the script stops for one, this runs the printed delete, as the guide says."""
        line = f"{command or f'sh {self.script.name}'} --yes"
        try:
            return self.shell(line)
        except FailedError as error:
            deletes = re.findall(r"^  (aws logs .*)", str(error), re.MULTILINE)
            if not deletes:
                raise
        self.shell("\n".join(deletes))
        return self.shell(line)

    def come_back(self) -> str:
        self.write_script()
        return self.run_script()
