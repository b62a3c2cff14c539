"""Makes the strict engine fail for a path that selects nothing, as Step Functions does.

On AWS such a path is `States.Runtime`, which no `Retry` repeats and no `Catch` takes:
https://docs.aws.amazon.com/step-functions/latest/dg/concepts-error-handling.html
Moto gives it the name of a task's error, which `States.ALL` catches, and takes the `Default` of a Choice whose variable is missing.
Ebb's machines catch `States.ALL` almost everywhere, so a renamed field would go unnoticed.
"""

from __future__ import annotations

import json
import urllib.request
from typing import Any

RUNTIME = "States.Runtime"


class _Uncatchable(BaseException):
    """Carries a failure past a state's `Retry` and `Catch`, which moto applies to every `Exception`."""

    def __init__(self, failure: Exception) -> None:
        self.failure = failure


def apply(proxy_url: str) -> None:
    _pass_retry_and_catch()
    _need_the_variables_of_choices()
    _report_to(proxy_url)


def _pass_retry_and_catch() -> None:
    from moto.stepfunctions.parser.asl.component.common.error_name.failure_event import FailureEventException
    from moto.stepfunctions.parser.asl.component.state.exec.execute_state import ExecutionState
    from moto.stepfunctions.parser.asl.component.state.state import CommonStateField
    from moto.stepfunctions.parser.asl.utils.json_path import NoSuchJsonPathError

    attempt, state = ExecutionState._evaluate_with_timeout, CommonStateField._eval_body

    def strict_attempt(self: Any, env: Any) -> None:
        try:
            attempt(self, env)
        except NoSuchJsonPathError as missing:
            raise _Uncatchable(missing) from missing
        except FailureEventException as failure:
            # A path into `$$`, or the failure of an item of a Map.
            if getattr(failure.failure_event.error_name, "error_name", None) == RUNTIME:
                raise _Uncatchable(failure) from failure
            raise

    def strict_state(self: Any, env: Any) -> None:
        try:
            state(self, env)
        except _Uncatchable as uncatchable:
            # Moto ends an execution with `States.Runtime` for an exception that it does not know.
            raise uncatchable.failure from None

    ExecutionState._evaluate_with_timeout = strict_attempt
    CommonStateField._eval_body = strict_state


def _need_the_variables_of_choices() -> None:
    """Only `IsPresent` may ask about a variable that does not exist."""
    from moto.stepfunctions.parser.asl.component.state.choice.comparison.comparison_operator_type import ComparisonOperatorType
    from moto.stepfunctions.parser.asl.component.state.choice.comparison.comparison_variable import ComparisonVariable

    compare = ComparisonVariable._eval_body

    def strict_compare(self: Any, env: Any) -> None:
        if self.comparison_function.operator_type != ComparisonOperatorType.IsPresent:
            self.variable.string_sampler.eval(env=env)
            env.stack.pop()
        compare(self, env)

    ComparisonVariable._eval_body = strict_compare


def _report_to(proxy_url: str) -> None:
    """Tell the proxy of each execution that ends with `States.Runtime`, because most tests never look at a keeper or a notification."""
    from moto.stepfunctions.parser.backend.execution import BaseExecutionWorkerCommunication

    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    terminated = BaseExecutionWorkerCommunication.terminated

    def reported_and_terminated(self: Any) -> None:
        ended = self.execution.exec_worker.env.program_state()
        error = getattr(ended, "error", None)
        if isinstance(error, dict) and error.get("error") == RUNTIME:
            report = {"execution": self.execution.exec_arn, "cause": error.get("cause")}
            opener.open(f"{proxy_url}/_emulator/runtime-errors", json.dumps(report).encode()).close()
        terminated(self)

    BaseExecutionWorkerCommunication.terminated = reported_and_terminated
