"""Moto sets the status of an execution before its result, and cannot stop an execution whose thread has not begun."""

from __future__ import annotations

import threading
from typing import Any

# Held while an execution ends and while one is described. Each end wakes those who wait for it.
_ending = threading.Condition()


def apply() -> None:
    _end_in_one_step()
    _begin_before_a_stop()


def wait_for_end(arn: str, seconds: float) -> bool:
    """Returns whether the execution has ended in that time. One of MiniStack's engine is unknown here, and is not waited for."""
    from moto.stepfunctions.exceptions import ExecutionDoesNotExist
    from moto.stepfunctions.responses import get_backend

    region, account = arn.split(":")[3:5]
    try:
        execution = get_backend(account, region).describe_execution(arn)
    except ExecutionDoesNotExist:
        return True
    with _ending:
        return _ending.wait_for(lambda: execution.status != "RUNNING", seconds)


def _end_in_one_step() -> None:
    from moto.stepfunctions.parser.backend.execution import BaseExecutionWorkerCommunication
    from moto.stepfunctions.responses import StepFunctionResponse

    end = BaseExecutionWorkerCommunication._reflect_execution_status

    def end_and_wake(self: Any) -> None:
        with _ending:
            end(self)
            _ending.notify_all()

    BaseExecutionWorkerCommunication._reflect_execution_status = end_and_wake
    StepFunctionResponse.describe_execution = _between_ends(StepFunctionResponse.describe_execution)
    StepFunctionResponse.list_executions = _between_ends(StepFunctionResponse.list_executions)


def _between_ends(read: Any) -> Any:
    def locked(self: Any) -> Any:
        with _ending:
            return read(self)

    return locked


def _begin_before_a_stop() -> None:
    """Otherwise a stop right after the start would crash, or be ignored."""
    from moto.stepfunctions.parser.backend.execution import Execution

    from ..until import until

    stop = Execution.stop

    def stop_when_begun(self: Any, *arguments: Any, **more: Any) -> None:
        until(lambda: self.exec_worker and self.exec_worker.env and self.exec_worker.env.program_state(), every=0.01)
        stop(self, *arguments, **more)

    Execution.stop = stop_when_begun
