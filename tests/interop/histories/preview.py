"""`Preview`: lets cdkd take the steps of one history."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from emulator import Emulator, until
from emulator.holds import Hold

from ..account import Account
from ..cdkd import Cdkd, FailedError
from ..deployment import require
from . import assembly, census
from .assembly import BUCKET, PARAMETER, TABLE_SCHEMA, Construct
from .census import Resource
from .files import Files
from .steps import Cancel, Destroy, Fail, History, Import, Orphan, Push, Rollback, Step

_REFUSED = Construct(PARAMETER, "Refused")
ANONYMOUS = {"USER": "runner", "HOSTNAME": "ci", "NODE_OPTIONS": f"--require {json.dumps(str(Path(__file__).with_name('host.cjs')))}"}
# Seconds between GitHub's SIGTERM and its kill.
_TO_KILL = 2.5


class Preview:
    def __init__(self, emulator: Emulator, account: Account, cdkd: Cdkd, history: History) -> None:
        self.account, self.cdkd, self.history = account, cdkd, history
        self.files = Files(account, history.stacks)
        # What deployments have removed from a state, or have replaced.
        self.dropped: set[Resource] = set()
        # What failed deployments have made, and their own rollbacks have retained.
        self.rolled_back: set[Resource] = set()
        # What a successful `cdkd destroy` has retained.
        self.of_earlier_lives: set[Resource] = set()
        # The `stack/LogicalId` of each table for which a cancelled deployment was waiting.
        self.awaited: dict[Resource, str] = {}
        self._emulator = emulator
        self._variables = account.variables | ANONYMOUS
        self._app = cdkd.folder / "out" / history.name
        self._foreign = census.listed(account)

    def existing(self) -> set[Resource]:
        """What the history has made, and is not gone."""
        return census.existing(self.account, self._foreign)

    def locked(self) -> list[str]:
        return [key.split("/")[1] for key in self.files.keys("/lock.json")]

    def take(self, step: Step) -> None:
        stack = self.history.stack
        for locked in self.locked():
            self._run("force-unlock", locked, "--stack-region", self.account.region)
        recorded = self.files.recorded()
        match step:
            case Push():
                before = self.existing() if step.last else set()
                with contextlib.suppress(FailedError) if step.may_fail else contextlib.nullcontext():
                    self._run(*self._deployment(self.history.other_stack if step.to_other else stack, step.constructs, step.last))
                if step.last:
                    made = self.existing() - before
                    self.rolled_back |= made - self.files.recorded()
                    # An older cdkd makes no new bucket. It takes the old one over, and its events call that a create of this life.
                    if not any(one.type == BUCKET for one in made):
                        self.of_earlier_lives = {one for one in self.of_earlier_lives if one.type != BUCKET}
            case Fail():
                before = self.existing()
                with self._failing_at("PutParameter", _REFUSED.logical_id):
                    self._run(*self._deployment(stack, step.constructs, _REFUSED), *([] if step.rolls_back else ["--no-rollback"]))
                self.rolled_back |= self.existing() - before - self.files.recorded()
            case Rollback():
                self._run("rollback", stack, "--yes")
            case Cancel():
                self._cancel(step)
            case Orphan():
                self._run("orphan", *(f"{stack}/{one.path}" for one in step.constructs), *self._options)
            case Import(constructs, table):
                self.account.client("dynamodb").create_table(TableName=table.name(stack), **TABLE_SCHEMA)
                assembly.write(self._app, stack, stack, [*constructs, table])
                self._run("import", stack, "--resource", f"{table.logical_id}={table.name(stack)}", *self._options)
            case Destroy(fails=True):
                with self._failing_at("DeleteParameter", stack):
                    self._run("destroy", stack, *self._options)
            case Destroy():
                self._run("destroy", stack, *self._options)
                self.of_earlier_lives = self.existing()
        if isinstance(step, Push | Fail | Cancel):
            self.dropped |= recorded - self.files.recorded()

    @property
    def _options(self) -> list[str]:
        return ["--yes", "--app", str(self._app)]

    def _run(self, *arguments: str) -> None:
        self.cdkd(self._variables, *arguments)

    def _deployment(self, stack: str, constructs: Sequence[Construct], last: Construct | None = None) -> list[str]:
        """Writes the assembly, and returns the arguments that deploy it."""
        assembly.write(self._app, self.history.stack, stack, [*constructs, last] if last else constructs, last)
        return ["deploy", stack, "--force-stateful-recreation", *self._options]

    @contextlib.contextmanager
    def _failing_at(self, action: str, match: str) -> Iterator[None]:
        """The command in the `with` has to fail, because Systems Manager denies this action."""
        rules = self._emulator.add_faults({"service": "ssm", "action": action, "match": match, "code": "AccessDeniedException", "forever": True})
        try:
            yield
        except FailedError as error:
            require(any(fault["id"] in rules for fault in self._emulator.fired()), f"cdkd has failed before {action}", error)
        else:
            raise FailedError(f"cdkd has succeeded, although {action} is denied")
        finally:
            self._emulator.remove_faults(rules)

    def _cancel(self, step: Cancel) -> None:
        """GitHub sends SIGINT, and SIGTERM 7.5 seconds later. cdkd stores its events in that time, so this waits only for them."""
        stack, table = self.history.stack, step.table
        command = [*self.cdkd.command, *self._deployment(stack, step.constructs, table)]
        log, begun = self._app / "cancelled.log", self.files.begun()
        with contextlib.ExitStack() as held:
            def hold(service: str, action: str, match: str) -> Hold:
                return held.enter_context(self._emulator.hold(service=service, action=action, match=match))

            def reach(call: Hold) -> str:
                until(lambda: call.calls() or process.poll() is not None)
                require(call.calls(), "cdkd has ended before it was cancelled", log.read_text(encoding="utf-8"))
                return call.calls()[0]["parameters"]["TableName"]

            if not step.has_events:
                hold("s3", "PutObject", ".jsonl")
            create = hold("dynamodb", "CreateTable", table.logical_id)
            process = subprocess.Popen(command, cwd=self.cdkd.folder, env=self._variables, stdin=subprocess.DEVNULL,
                                       stdout=held.enter_context(log.open("w")), stderr=subprocess.STDOUT, start_new_session=True)
            try:
                name = reach(create)
                if step.is_made:
                    wait = hold("dynamodb", "DescribeTable", name)
                    create.release()
                    reach(wait)
                    self.awaited[Resource(table.type, name)] = table.id_in(stack)
                process.send_signal(signal.SIGINT)
                until(lambda: not step.has_events or process.poll() is not None or (table.type, table.id_in(stack)) in self.files.begun() - begun,
                      every=0.5)
                process.terminate()
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(_TO_KILL)
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
                process.wait()
