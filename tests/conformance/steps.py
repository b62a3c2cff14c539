"""The steps of a run. Each uses Ebb as a person would, and asks AWS's APIs whether it has worked."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from interop.account import Account
from interop.cdkd import Cdkd
from interop.deployment import APPS, LOG_GROUP, Deployment, Expected, names, require, require_deleted, types

from . import bootstrap_key, installation, sweep_logs
from .installation import PATIENCE
from .ledger import Ledger
from .probes import Probes
from .say import say

_SLOW = ("database", "vpc-function")
_EXPECTED = APPS | {"scheduled": Expected(("Scheduled",)), "stopped": Expected(("Stopped",), (LOG_GROUP,))}
# `ebb schedule add` makes a dry run first, and refuses a time that is over.
_LEAD = timedelta(minutes=3)
# The operation in a lock that allows no more deletes, and no lock.
_CLOSED = ("destroy-stopping", None)


def apps(slow: bool) -> list[str]:
    return [name for name in _EXPECTED if slow or name not in _SLOW]


def reports(account: Account, prefix: str) -> list[dict[str, Any]]:
    """The reports of the teardowns of the stacks whose names begin with `prefix`, without dry runs."""
    found = [json.loads(account.read(key)) for key in account.keys(f"ebb/runs/cdkd/{prefix}") if key.endswith(".report.json")]
    return sorted((report for report in found if not report["run"]["dryRun"]), key=lambda report: report["run"]["runId"])


@dataclass
class Result:
    step: str
    # passed, failed, interrupted or skipped
    result: str = "skipped"
    seconds: int = 0
    message: str = ""


@dataclass
class Steps:
    account: Account
    ledger: Ledger
    cdkd: Cdkd
    assemblies: Path
    slow: bool
    results: list[Result] = field(default_factory=list)
    # The names of Ebb's roles.
    roles: list[str] = field(default_factory=list)
    probes: Probes = field(init=False)
    _deployed: dict[str, Deployment] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.probes = Probes(self.account, self.ledger.mark)

    def run(self) -> None:
        """A step that fails does not end the run, because the others still give evidence. Only the installation does."""
        steps: dict[str, Callable[[], None]] = {
            "install Ebb": self._install,
            "ebb doctor --teardown": self._doctor,
            "record a failed delete of Cloud Control": self.probes.failed_delete,
            "record conditional deletes of S3": self.probes.conditional_delete,
            "record a failed child execution": self.probes.failed_child,
            "a sweep's teardown is logged": self._log_sweep,
            "add a schedule": self._add_schedule,
            "stop a run": self._stop,
            "the schedule fires": self._await_schedule,
            **{f"tear down {name}": partial(self._tear_down, name) for name in apps(self.slow) if name in APPS},
            "delete leftovers": self._delete_leftovers,
            "remove Ebb": self._remove,
        }
        self.results = [Result(name) for name in steps]
        for result in self.results:
            self._take(result, steps[result.step])
            if self.results[0].result != "passed":
                return

    @staticmethod
    def _take(result: Result, step: Callable[[], None]) -> None:
        say(f"{datetime.now(UTC):%H:%M:%S}  {result.step}")
        began, result.result = time.monotonic(), "interrupted"
        try:
            step()
            result.result = "passed"
        except Exception as error:
            result.result, result.message = "failed", f"{type(error).__name__}: {error}"
        finally:
            result.seconds = round(time.monotonic() - began)
        say(f"          {result.result} after {result.seconds} s" + (f": {result.message}" if result.message else ""))

    def _ebb(self, *arguments: str) -> dict[str, Any]:
        return json.loads(installation.ebb(self.account, *arguments, "--json"))

    def _deploy(self, name: str) -> Deployment:
        app = Deployment(self.account, self.cdkd, self.assemblies / name, _EXPECTED[name], self.ledger.mark)
        app.deploy()
        self._deployed[name] = app
        return app

    def _install(self) -> None:
        self.cdkd(self.account.variables, "bootstrap", "--yes")
        bootstrap_key.record(self.account, self.ledger)
        say("          infra/deploy builds the functions, which takes about ten minutes the first time")
        try:
            installation.infra(self.account, "deploy", f"AllowStacks={self.ledger.mark}*", f"FunctionMemory={installation.FUNCTION_MEMORY}")
        finally:
            stacks = [installation.find_stack(self.account, name) for name in installation.STACKS]
            self.ledger.stacks = [stack["StackId"] for stack in stacks if stack]
            self.ledger.save(self.account)
        self.roles = installation.resources(self.account, "AWS::IAM::Role")

    def _doctor(self) -> None:
        self._ebb("doctor", "--teardown")

    def _tear_down(self, name: str) -> None:
        self._destroy(self._deploy(name))

    def _destroy(self, app: Deployment) -> None:
        for stack in app.stacks:
            require_deleted(stack, self._ebb("destroy", stack, "--yes"))
        app.judge(app.expected.retained)

    def _log_sweep(self) -> None:
        (stack,) = self._deploy("scheduled").stacks
        sweep_logs.check(self.account, stack)

    def _add_schedule(self) -> None:
        (stack,) = (self._deployed.get("scheduled") or self._deploy("scheduled")).stacks
        self._ebb("schedule", "add", self.ledger.mark, stack, "--when", f"at({datetime.now(UTC) + _LEAD:%Y-%m-%dT%H:%M:%S})", "--yes")

    def _await_schedule(self) -> None:
        require(any(one.step == "add a schedule" and one.result == "passed" for one in self.results), "no schedule", "it could not be added")
        app = self._deployed["scheduled"]
        (stack,) = app.stacks
        found = self.account.settled(lambda: [one for one in reports(self.account, stack) if one["result"] != "LockHeld"], bool, PATIENCE)
        require(found, "the schedule has started no teardown", f"no report after {PATIENCE} s")
        require_deleted(stack, found[-1])
        app.judge(())

    def _stop(self) -> None:
        """The custom resource `Gate` holds the teardown until its parameter is deleted, so the stop races no clock."""
        app, ssm = self._deploy("stopped"), self.account.client("ssm")
        (stack,) = app.stacks
        (gate,) = [row for row in app.rows if row["resourceType"] == "Custom::Parameter"]
        execution = self._ebb("destroy", stack, "--yes", "--no-wait")["execution"]
        try:
            value = self.account.settled(lambda: ssm.get_parameter(Name=gate["physicalId"])["Parameter"]["Value"], "waiting".__eq__, PATIENCE)
            require(value == "waiting", "the teardown has not called the custom resource", f"not in {PATIENCE} s")
            self._ebb("stop", stack)
            # Until the keeper has closed the lock, a worker may still start the next delete.
            lock = self.account.settled(lambda: self._lock(app), lambda operation: operation in _CLOSED, PATIENCE)
            require(lock in _CLOSED, "the lock is still open", f"{PATIENCE} s after the stop")
        finally:
            ssm.delete_parameter(Name=gate["physicalId"])
        lock = self.account.settled(lambda: self._lock(app), lambda operation: operation is None, PATIENCE)
        require(lock is None, "the lock is stuck", lock)
        status = self.account.client("stepfunctions").describe_execution(executionArn=execution)["status"]
        require(status == "ABORTED", "the execution was not stopped", status)
        existing, recorded = app.existing(), names(app.recorded())
        require({"AWS::Lambda::Function", "AWS::SQS::Queue"} <= set(types(existing)), "deletes have started after the stop. Left", names(existing))
        require(set(names(existing)) <= set(recorded), "the state has lost resources that exist", set(names(existing)) - set(recorded))
        self._destroy(app)

    def _lock(self, app: Deployment) -> str | None:
        """The operation in the stack's lock."""
        for key in app.keys("lock.json"):
            try:
                return json.loads(self.account.read(key))["operation"]
            except self.account.client("s3").exceptions.NoSuchKey:
                break
        return None

    def _delete_leftovers(self) -> None:
        installation.infra(self.account, "configure", f"AllowDeleteRetained={self.ledger.mark}*")
        listed = self._ebb("leftovers", f"{self.ledger.mark}*")["leftovers"]
        for stack in sorted({leftover["stack"] for leftover in listed}):
            output = self._ebb("leftovers", "delete", stack, "--delete-retained", "--delete-data", "--yes")
            require(output["result"] == "LeftoversDeleted", f"the leftovers of {stack} were not deleted", output)
        left = self.account.settled(lambda: self.ledger.marked(self.account), lambda found: not found)
        require(not left, "resources of the apps are left", [str(resource) for resource in left])

    def _remove(self) -> None:
        """With the pipeline's policy on a role, as after the documented set-up. Nobody can assume the role."""
        iam, role = self.account.client("iam"), f"{self.ledger.mark}Pipeline"
        trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": {"AWS": self.account.id}, "Action": "sts:AssumeRole"}]}
        iam.create_role(RoleName=role, AssumeRolePolicyDocument=json.dumps(trust))
        iam.attach_role_policy(RoleName=role, PolicyArn=installation.outputs(self.account)["PipelinePolicyArn"])
        running = installation.wait_until_idle(self.account)
        require(not running, "executions do not end", running)
        installation.infra(self.account, "undeploy")
        stacks = self.account.settled(lambda: [name for name in installation.STACKS if installation.find_stack(self.account, name)], lambda s: not s)
        require(not stacks, "stacks of Ebb are left", stacks)
