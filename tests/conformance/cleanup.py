"""Removes what a run has made, wherever the run has ended. It does not rely on Ebb, which may be what has failed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from botocore.exceptions import ClientError

from emulator.cloudcontrol import is_absent
from interop.account import Account
from interop.cdkd import Cdkd, FailedError

from . import bootstrap_key, census, installation
from .census import Resource
from .ledger import Ledger, path_of, storage_of_cdkd
from .say import say

# Lambda can keep the interfaces of a function for 45 minutes, which is nine times the lag of AWS.
_LAGS = 12
# Where cdkd and Ebb write into the state bucket without the name of a stack.
_OWN_KEYS = ("ebb/", "cdkd/_index/", "cdkd-bootstrap/", "custom-resource-responses/")


@dataclass
class Cleanup:
    account: Account
    ledger: Ledger
    cdkd: Cdkd
    _refusals: dict[Resource, str] = field(default_factory=dict)

    def run(self) -> list[Resource] | None:
        """Prints and returns what is left; `None` if that is unknown."""
        say("Cleaning up. This continues after Ctrl-C.")
        parts: list[Callable[[], object]] = [self._stop_ebb, self._destroy_stacks, self._delete_marked, self._remove_ebb, self._remove_storage]
        succeeded = [self._attempt(part) for part in parts]
        try:
            left = self.account.settled(lambda: self.ledger.new(self.account), lambda new: not new)
            of_cdkd = storage_of_cdkd(self.account) + bootstrap_key.made_by_run(self.account, self.ledger)
            is_done = all(succeeded[-2:]) and not any(one.has(self.ledger.mark) or one in of_cdkd for one in left)
        except Exception as error:
            say(f"It is unknown what is left: {error}")
            left, is_done = None, False
        if left is not None:
            say("This is left, and was not there before:" if left else "Nothing is left. AWS deletes the run's KMS keys in at most 30 days.")
            for resource in left:
                say(f"  {resource}  {self._refusals.get(resource, '')}".rstrip())
        if is_done:
            path_of(self.account.id).unlink()
        else:
            say(f"The clean-up is not finished, and what is left can cost money. To continue it: make conformance ACCOUNT={self.account.id}")
        return left

    @staticmethod
    def _attempt(part: Callable[[], object]) -> bool:
        try:
            part()
        except Exception as error:
            say(f"A part of the clean-up has failed, and the others continue: {error}")
            return False
        return True

    def _own_stack(self, name: str) -> bool:
        """Waits for the end of an operation on the stack, which an interrupted command has left running."""
        def is_at_rest(stack: dict[str, str] | None) -> bool:
            return not stack or not stack["StackStatus"].endswith("_IN_PROGRESS") or stack["StackStatus"] == "REVIEW_IN_PROGRESS"

        stack = self.account.settled(lambda: installation.find_stack(self.account, name), is_at_rest, installation.PATIENCE)
        if stack and stack["StackId"] not in self.ledger.stacks:
            raise FailedError(f"it is unknown whether this run has made the stack {name}. If you do not need it, remove it: make undeploy")
        return bool(stack)

    def _stop_ebb(self) -> None:
        if not self._own_stack("ebb"):
            return
        try:
            self.account.client("scheduler").delete_schedule(Name=self.ledger.mark, GroupName="ebb")
        except ClientError as error:
            if not is_absent(error):
                raise
        self._stop([arn for arn in installation.running(self.account) if arn.split(":")[6] in ("ebb-sweep", "ebb-teardown")])
        self._open_gates()
        self._stop(installation.wait_until_idle(self.account))

    def _stop(self, executions: list[str]) -> None:
        for execution in executions:
            self.account.client("stepfunctions").stop_execution(executionArn=execution)

    def _open_gates(self) -> None:
        """The delete of a custom resource of the app `stopped` waits until its parameter is gone."""
        for parameter in census.of_type(self.account, census.PARAMETER):
            if parameter.has(self.ledger.mark):
                census.delete(self.account, parameter)

    def _destroy_stacks(self) -> None:
        self._open_gates()
        # A stack that another one imports from goes in the second round.
        for _ in range(2):
            for stack in sorted({key.split("/")[1] for key in self._states() if self._is_own(key) and "~" not in key}):
                say(f"cdkd destroys {stack}")
                self._attempt(lambda stack=stack: self._destroy(stack))

    def _destroy(self, stack: str) -> None:
        if self.account.keys(f"cdkd/{stack}/{self.account.region}/lock.json"):
            self.cdkd(self.account.variables, "force-unlock", stack)
        self.cdkd(self.account.variables, "state", "destroy", stack, "--yes", "--skip-final-snapshot")

    def _states(self) -> list[str]:
        return [key for key in self.account.keys("") if key.endswith("/state.json")]

    def _is_own(self, key: str) -> bool:
        return key.startswith(f"cdkd/{self.ledger.mark}")

    def _delete_marked(self) -> None:
        """Deletes what is retained, and what no state records. A delete that AWS refuses is tried again."""
        def delete_all() -> list[Resource]:
            found = self.ledger.marked(self.account)
            self._delete(found)
            return found

        self.account.settled(delete_all, lambda found: not found, _LAGS * self.account.lag)

    def _delete(self, resources: list[Resource]) -> None:
        for resource in resources:
            self._refusals[resource] = census.delete(self.account, resource)

    def _remove_ebb(self) -> None:
        if any([self._own_stack(name) for name in installation.STACKS]):  # noqa: C419  (each must be the run's own)
            installation.infra(self.account, "undeploy")
        # Lambda makes a log group again if the last lines of a function arrive after its delete.
        self._delete([one for one in self.ledger.new(self.account) if one.type == census.LOG_GROUP and one.id.startswith("/aws/lambda/ebb-")])

    def _remove_storage(self) -> None:
        if foreign := [key for key in self._states() if not self._is_own(key)]:
            raise FailedError(f"cdkd's buckets and key stay, because someone has deployed a stack during the run: {', '.join(foreign[:10])}")
        if self.ledger.marked(self.account):
            raise FailedError("cdkd's buckets and key stay, because the states can record what is left")
        new, s3 = self.ledger.new(self.account), self.account.client("s3")
        self._delete([one for one in storage_of_cdkd(self.account) if one in new])
        if keys := bootstrap_key.made_by_run(self.account, self.ledger):
            bootstrap_key.delete_alias(self.account, keys)
            self._delete(keys)
        for bucket, before in self.ledger.versions_before.items():
            known = {(one["Key"], one["VersionId"]) for one in before}
            added = [one for one in census.versions(s3, bucket) if (one["Key"], one["VersionId"]) not in known]
            # Without versioning, a key that was written again has the same ID as before, and stays.
            own = [one for one in added if bucket != self.account.state_bucket or self._is_own(one["Key"]) or one["Key"].startswith(_OWN_KEYS)]
            census.delete_versions(s3, bucket, own)
