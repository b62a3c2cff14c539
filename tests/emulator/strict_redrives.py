"""RedriveExecution on the strict engine, only for an execution that was stopped in a Wait state outside any Map.

The execution enters that state again, and `$$.Execution` and `DescribeExecution` count the redrive. aws/aws-emulator-evaluation-suite shows
it in behavioral/events__sqs__stepfunctions/check_redrive_of_aborted_execution_produces_second_aborted_status_change_event.py.
"""

from __future__ import annotations

import copy
import json
import time
from collections import Counter
from typing import Any

# By the ARN of the execution: the name and the input of the Wait state that it has not left, and the number of its redrives.
_waiting: dict[str, tuple[str, Any]] = {}
_redrives: Counter[str] = Counter()


def apply() -> None:
    _remember_waits()
    _continue_in_the_wait()
    _answer_calls()


def forget() -> None:
    _waiting.clear()
    _redrives.clear()


def _execution(env: Any) -> Any:
    return env.states.context_object.context_object_data["Execution"]


def _remember_waits() -> None:
    from moto.stepfunctions.parser.asl.component.state.wait.state_wait import StateWait

    evaluate = StateWait._eval_state

    def wait(self: Any, env: Any) -> None:
        arn = _execution(env)["Id"]
        if not env.is_frame():
            _waiting[arn] = (self.name, copy.deepcopy(env.states.get_input()))
        evaluate(self, env)
        if env.is_running():
            _waiting.pop(arn, None)

    StateWait._eval_state = wait


def _continue_in_the_wait() -> None:
    from moto.stepfunctions.parser.asl.component.program.program import Program

    evaluate = Program._eval_body

    def run(self: Any, env: Any) -> None:
        if not env.is_frame():
            arn = _execution(env)["Id"]
            _execution(env)["RedriveCount"] = _redrives[arn]
            if _redrives[arn] and arn in _waiting:
                env.next_state_name, data = _waiting.pop(arn)
                env.states.reset(input_value=data)
        evaluate(self, env)

    Program._eval_body = run


def _answer_calls() -> None:
    from moto.core.exceptions import JsonRESTError
    from moto.stepfunctions.responses import StepFunctionResponse

    describe = StepFunctionResponse.describe_execution

    def describe_execution(self: Any) -> Any:
        answer = describe(self)
        answer.result["redriveCount"] = _redrives[self._get_param("executionArn")]
        return answer

    def redrive_execution(self: Any) -> str:
        arn = self._get_param("executionArn")
        execution = self.stepfunction_backend.describe_execution(arn)
        if execution.exec_status != "ABORTED" or arn not in _waiting:
            raise JsonRESTError("ExecutionNotRedrivable", "The emulator redrives only an execution that was stopped in a Wait state.")
        _redrives[arn] += 1
        execution.exec_worker = execution.stop_date = None
        execution.start()
        return json.dumps({"redriveDate": time.time()})

    StepFunctionResponse.describe_execution = describe_execution
    StepFunctionResponse.redrive_execution = redrive_execution
