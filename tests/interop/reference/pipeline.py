"""`Pipeline`: deploys one preview of `app.js`, or its platform, with the real cdkd."""

from __future__ import annotations

import contextlib
import os
import shlex
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Literal

from emulator import Emulator, until

from ..account import Account
from ..cdkd import Cdkd, FailedError
from ..deployment import require
from ..histories.files import Files
from ..histories.preview import ANONYMOUS

PLATFORM = "Platform"
PARTS = ("Data", "Api", "Web")
Resource = Literal["first", "last"]
APP = shlex.join(["node", str(Path(__file__).with_name("app.js"))])
# Today's cdkd does not take the stacks of a stage for `--all`.
_EVERY_STACK = "**"
# The first resource of a new stack is a role, and that of a changed one is its function. Platform has neither.
_CALLS: dict[Resource, list[tuple[str, str]]] = {
    "first": [("iam", "CreateRole"), ("lambda", "UpdateFunctionCode")],
    "last": [("ssm", "PutParameter")],
}


class Pipeline:
    def __init__(self, emulator: Emulator, account: Account, cdkd: Cdkd, number: int | None = None) -> None:
        """Without the number of a pull request, it deploys Platform."""
        self.name = PLATFORM if number is None else f"Preview-{number}"
        self.stacks = {PLATFORM: PLATFORM} if number is None else {part: f"{self.name}-{part}" for part in PARTS}
        self.files = Files(account, list(self.stacks.values()))
        self._context = dict.fromkeys(self.stacks, 1) | ({} if number is None else {"pr": number})
        self._emulator, self._cdkd = emulator, cdkd
        # CDK's check of the templates would take most of the time of a synthesis.
        self._variables = account.variables | ANONYMOUS | {"CDK_VALIDATION": "false"}

    def change(self, part: str) -> None:
        """A commit changes the code of this stack."""
        self._context[part] += 1

    def push(self) -> None:
        self.cdkd("deploy", _EVERY_STACK)

    def cdkd(self, *arguments: str) -> str:
        """Runs a command of cdkd in the checkout of the newest commit."""
        return self._cdkd(self._variables, *arguments, *self.options())

    @contextlib.contextmanager
    def failing(self, part: str, at: Resource) -> Iterator[None]:
        """The deployment in the `with` has to fail in this stack, which must be new or changed."""
        # cdkd does not try a call again after this error.
        rules = self._emulator.add_faults(*({"service": service, "action": action, "match": name, "code": "ValidationException", "forever": True}
                                            for service, action in _CALLS[at] for name in (self.stacks[part], self.stacks[part].lower())))
        try:
            yield
        except FailedError as error:
            require(any(fault["id"] in rules for fault in self._emulator.fired()), f"cdkd has failed before the {at} resource of {part}", error)
        else:
            raise FailedError(f"cdkd has succeeded, although the {at} resource of {part} is refused")
        finally:
            self._emulator.remove_faults(rules)

    def push_and_kill(self) -> None:
        """Kills cdkd at the first changed function, once it has stored the start of that update."""
        command = [*self._cdkd.command, "deploy", _EVERY_STACK, *self.options()]
        earlier = self.files.runs()

        def has_begun() -> bool:
            return any(run[-1]["eventType"] == "RESOURCE_STARTED" for run in self.files.runs() if run not in earlier)

        with (self._emulator.hold(service="lambda", action="UpdateFunctionCode") as update,
              subprocess.Popen(command, cwd=self._cdkd.folder, env=self._variables, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                               start_new_session=True) as process):
            try:
                until(lambda: process.poll() is not None or (update.calls() and has_begun()), every=0.5)
                require(process.poll() is None, "cdkd has ended before it was killed", process.returncode)
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)

    def options(self) -> list[str]:
        """cdkd synthesizes each commit only once, because that takes longer than most deployments."""
        context = [f"{key}={value}" for key, value in self._context.items()]
        assembly = self._cdkd.folder / "out" / "-".join(context)
        if (assembly / "manifest.json").exists():
            return ["--yes", "--app", str(assembly)]
        return ["--yes", "--app", APP, "--output", str(assembly), *(word for one in context for word in ("-c", one))]
