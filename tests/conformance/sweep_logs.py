"""Whether Step Functions logs the teardowns of a sweep. Their names have a dot, and for a state machine with logs AWS advises only
letters, digits, `-` and `_`: https://docs.aws.amazon.com/step-functions/latest/apireference/API_StartExecution.html
"""

from __future__ import annotations

import contextlib
import json
import time
from typing import Any

from interop.account import Account
from interop.cdkd import FailedError
from interop.deployment import require

from . import installation

GROUP = "/aws/vendedlogs/states/ebb"


def check(account: Account, stack: str) -> None:
    """The state machines log only errors, so a lock makes the teardown fail. The stack stays as it is."""
    s3, now = account.client("s3"), int(time.time() * 1000)
    lock = {"Bucket": account.state_bucket, "Key": f"cdkd/{stack}/{account.region}/lock.json"}
    s3.put_object(**lock, Body=json.dumps({"owner": "conformance@test:1", "timestamp": now, "expiresAt": now + 600_000, "operation": "deploy"}))
    try:
        with contextlib.suppress(FailedError):
            installation.ebb(account, "sweep", stack, "--yes")
    finally:
        s3.delete_object(**lock)
    machine = installation.outputs(account)["TeardownStateMachineArn"]
    failed = account.listed("stepfunctions", "list_executions", "executions[].executionArn", stateMachineArn=machine, statusFilter="FAILED")
    of_sweep = [arn for arn in failed if stack in arn and "." in arn.rpartition(":")[2]]
    require(of_sweep, "the sweep has started no teardown that has failed", stack)

    def messages() -> list[str]:
        return [one for one in account.listed("logs", "filter_log_events", "events[].message", logGroupName=GROUP) if of_sweep[0] in one]

    require(account.settled(messages, bool, installation.PATIENCE), f"{GROUP} has no event of the sweep's teardown", of_sweep[0])


class FailureLogs:
    """For the rehearsal, because the emulator's Step Functions writes no logs. The fields are those of
    https://docs.aws.amazon.com/step-functions/latest/dg/cw-logs.html
    """

    def __init__(self, machines: Any, logs: Any) -> None:
        self._machines, self._logs = machines, logs
        self._written: set[str] = set()

    def write_new(self, machine: str) -> None:
        for execution in self._machines.list_executions(stateMachineArn=machine, statusFilter="FAILED")["executions"]:
            if (arn := execution["executionArn"]) not in self._written:
                self._written.add(arn)
                stream = {"logGroupName": GROUP, "logStreamName": f"states/{len(self._written)}"}
                self._logs.create_log_stream(**stream)
                event = {"timestamp": int(time.time() * 1000), "message": json.dumps({"type": "ExecutionFailed", "execution_arn": arn})}
                self._logs.put_log_events(**stream, logEvents=[event])
