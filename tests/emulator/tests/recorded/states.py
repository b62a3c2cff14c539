"""Step Functions. If a fact has no HTTP status, its probe returns the description of an execution, whose error is the fact's code."""

from __future__ import annotations

import json
from typing import Any

from emulator import seed, until
from emulator.seed import StackBuilder

from . import shows

State = dict[str, Any]
ROLE = "arn:aws:iam::000000000000:role/machines"
START = "arn:aws:states:::states:startExecution"
LONG_WAIT = {"Type": "Wait", "Seconds": 3600, "End": True}
CATCH_ALL = [{"ErrorEquals": ["States.ALL"], "Next": "Caught"}]
CAUGHT = {"Type": "Fail", "ErrorPath": "$.Error", "CausePath": "$.Cause"}
CODE = """
import time

def handler(event, context):
    if event.get("retry", 1) == 0:
        raise KeyError("not yet")
    time.sleep(event.get("sleep", 0))
    return "x" * event["size"] if "size" in event else event
"""


def machine(stack: StackBuilder, first: State, name: str = "", limit: int = 300, **others: State) -> str:
    definition = json.dumps({"StartAt": "First", "TimeoutSeconds": limit, "States": {"First": first, **others}})
    return stack.client("stepfunctions").create_state_machine(name=stack.name + name, definition=definition, roleArn=ROLE)["stateMachineArn"]


def run(stack: StackBuilder, first: State, given: Any = None, **others: State) -> dict[str, Any]:
    return stack.emulator.wait(stack.emulator.start(machine(stack, first, **others), given))


def task(stack: StackBuilder, parameters: dict[str, Any], **more: Any) -> State:
    function = seed.function(stack, "Echo", seed.role(stack, "Role"), code=CODE)
    return {"Type": "Task", "Resource": stack.arn(function), "Parameters": parameters, "End": True, **more}


def entered(stack: StackBuilder, ended: dict[str, Any]) -> list[str]:
    return [e["stateEnteredEventDetails"]["name"] for e in stack.emulator.history(ended["executionArn"]) if "stateEnteredEventDetails" in e]


def _events(stack: StackBuilder, ended: dict[str, Any]) -> list[dict[str, Any]]:
    """The events of the states, without the start and the end of the execution."""
    return stack.emulator.history(ended["executionArn"])[1:-1]


for _operation, _situation, _state, _given in (
    ("Fail", "missing CausePath", {"Type": "Fail", "Error": "Own", "CausePath": "$.none"}, {}),
    ("Pass", "missing path in Parameters", {"Type": "Pass", "Parameters": {"a.$": "$.none"}, "End": True}, {}),
    ("Pass", "output over 256 KiB", {"Type": "Pass", "Parameters": {"a.$": "$.a", "b.$": "$.a"}, "End": True}, {"a": "x" * 140_000}),
    ("Succeed", "missing OutputPath", {"Type": "Succeed", "OutputPath": "$.none"}, {}),
    ("Wait", "SecondsPath is -1", {"Type": "Wait", "SecondsPath": "$.seconds", "End": True}, {"seconds": -1}),
    ("Wait", "SecondsPath is 1.5", {"Type": "Wait", "SecondsPath": "$.seconds", "End": True}, {"seconds": 1.5}),
    ("Wait", "TimestampPath without Z", {"Type": "Wait", "TimestampPath": "$.until", "End": True}, {"until": "2016-12-05T21:29:29"}),
    ("events:putEvents", "Detail is no object", {"Type": "Task", "Resource": "arn:aws:states:::events:putEvents", "End": True,
                                                 "Parameters": {"Entries": [{"Source": "a", "DetailType": "b", "Detail": "text"}]}}, {}),
    ("startExecution", "missing machine", {"Type": "Task", "Resource": START, "End": True,
                                           "Parameters": {"StateMachineArn": "arn:aws:states:us-east-1:000000000000:stateMachine:none"}}, {}),
):
    shows("states", _operation, _situation)(lambda stack, state=_state, given=_given: run(stack, state, given))


@shows("states", "Choice", "IsPresent is true for null")
def _present(stack: StackBuilder) -> Any:
    choice = {"Type": "Choice", "Choices": [{"Variable": "$.run", "IsPresent": True, "Next": "Yes"}], "Default": "No"}
    return run(stack, choice, {"run": None}, Yes={"Type": "Succeed"}, No={"Type": "Fail", "Error": "Absent"})


def _describe(stack: StackBuilder, execution: str) -> Any:
    return stack.client("stepfunctions").describe_execution(executionArn=execution)


@shows("states", "DescribeExecution", "TIMED_OUT has neither error nor cause")
def _timed_out(stack: StackBuilder) -> Any:
    ended = stack.emulator.wait(stack.emulator.start(machine(stack, LONG_WAIT, limit=1)))
    assert ended["status"] == "TIMED_OUT" and not {"error", "cause"} & set(ended)
    return _describe(stack, ended["executionArn"])


@shows("states", "DescribeExecution", "has redriveCount")
def _redrives(stack: StackBuilder) -> Any:
    answer = _describe(stack, run(stack, {"Type": "Succeed"})["executionArn"])
    assert answer["redriveCount"] == 0
    return answer


@shows("states", "DescribeExecution", "missing execution")
def _no_execution(stack: StackBuilder) -> Any:
    return _describe(stack, machine(stack, {"Type": "Succeed"}).replace(":stateMachine:", ":execution:") + ":none")


@shows("states", "GetExecutionHistory", "a Map is 4 events, each item 2 more")
def _events_of_a_map(stack: StackBuilder) -> Any:
    processor = {"StartAt": "Item", "States": {"Item": {"Type": "Pass", "End": True}}}
    ended = run(stack, {"Type": "Map", "ItemsPath": "$.items", "ItemProcessor": processor, "End": True}, {"items": [1, 2, 3]})
    assert len([event for event in _events(stack, ended) if event["type"].startswith("Map")]) == 4 + 3 * 2
    return stack.client("stepfunctions").get_execution_history(executionArn=ended["executionArn"])


def _retried(stack: StackBuilder) -> dict[str, Any]:
    retry = [{"ErrorEquals": ["States.ALL"], "IntervalSeconds": 1, "MaxAttempts": 1}]
    return run(stack, task(stack, {"retry.$": "$$.State.RetryCount"}, Retry=retry))


@shows("states", "GetExecutionHistory", "a function task is 5 events, each retry 3 more")
def _events_of_a_task(stack: StackBuilder) -> Any:
    ended = _retried(stack)
    assert len(_events(stack, ended)) == 5 + 3
    return stack.client("stepfunctions").get_execution_history(executionArn=ended["executionArn"])


@shows("states", "Task", "$$.State.RetryCount")
def _retry_count(stack: StackBuilder) -> Any:
    ended = _retried(stack)
    assert ended["output"] == {"retry": 1}
    return ended


@shows("states", "StartExecution", "a number, a text or null is a valid input")
def _any_input(stack: StackBuilder) -> Any:
    arn = machine(stack, {"Type": "Succeed"})
    answers = [stack.client("stepfunctions").start_execution(stateMachineArn=arn, input=given) for given in ("1", '"text"', "null")]
    return answers[-1]


def _start_again(stack: StackBuilder, given: str) -> Any:
    arn, machines = machine(stack, LONG_WAIT), stack.client("stepfunctions")
    machines.start_execution(stateMachineArn=arn, name="same", input='{"a": 1}')
    return machines.start_execution(stateMachineArn=arn, name="same", input=given)


shows("states", "StartExecution", "same name and input while it runs")(lambda stack: _start_again(stack, '{"a": 1}'))
shows("states", "StartExecution", "same name, other input")(lambda stack: _start_again(stack, '{"a": 2}'))


@shows("states", "Task", "$$.Execution has RedriveCount")
def _context(stack: StackBuilder) -> Any:
    ended = run(stack, task(stack, {"execution.$": "$$.Execution"}))
    assert ended["output"]["execution"]["RedriveCount"] == 0
    return ended


@shows("states", "Task", "function fails: Error is its errorType, Cause is JSON text with errorMessage")
def _function_fails(stack: StackBuilder) -> None:
    ended = run(stack, task(stack, {"retry": 0}))
    assert ended["error"] == ended["cause"]["errorType"] and "not yet" in ended["cause"]["errorMessage"]


@shows("states", "Task", "missing path in OutputPath; no Catch catches it")
def _not_caught(stack: StackBuilder) -> Any:
    ended = run(stack, task(stack, {}, OutputPath="$.none", Catch=CATCH_ALL), Caught=CAUGHT)
    assert entered(stack, ended) == ["First"]
    return ended


@shows("states", "Task", "result over 256 KiB; States.ALL catches it")
def _too_large(stack: StackBuilder) -> Any:
    ended = run(stack, task(stack, {"size": 270_000}, Catch=CATCH_ALL), Caught=CAUGHT)
    assert entered(stack, ended) == ["First", "Caught"]
    return ended


@shows("states", "Task", "time-out that nothing catches: the execution has no cause")
def _time_out(stack: StackBuilder) -> Any:
    ended = run(stack, task(stack, {"sleep": 10}, TimeoutSeconds=1))
    assert "cause" not in ended
    return ended


@shows("states", "Task", "time-out, as Catch sees it (Cause is empty)")
def _caught_time_out(stack: StackBuilder) -> Any:
    ended = run(stack, task(stack, {"sleep": 10}, TimeoutSeconds=1, Catch=CATCH_ALL), Caught=CAUGHT)
    assert entered(stack, ended) == ["First", "Caught"] and not ended.get("cause")
    return ended


def _parent_of(stack: StackBuilder, child: State, pattern: str) -> dict[str, Any]:
    nested = {"StateMachineArn": machine(stack, child, "Child"), "Input": {"a": 1}}
    return run(stack, {"Type": "Task", "Resource": f"{START}.{pattern}", "Parameters": nested, "End": True})


@shows("states", "startExecution.sync", "child failed without a cause: the description has no Cause")
def _child_without_cause(stack: StackBuilder) -> Any:
    ended = _parent_of(stack, task(stack, {"sleep": 10}, TimeoutSeconds=1), "sync")
    assert ended["cause"]["Error"] == "States.Timeout" and "Cause" not in ended["cause"]
    return ended


@shows("states", "startExecution.sync", "child fails: Error, and Status, Error, Cause inside the Cause")
def _child_fails(stack: StackBuilder) -> Any:
    ended = _parent_of(stack, {"Type": "Fail", "Error": "Partial", "Cause": "why"}, "sync")
    assert [ended["cause"][field] for field in ("Status", "Error", "Cause")] == ["FAILED", "Partial", "why"]
    return ended


@shows("states", "startExecution.sync:2", "Output is JSON, not text")
def _child_succeeds(stack: StackBuilder) -> Any:
    ended = _parent_of(stack, {"Type": "Succeed"}, "sync:2")
    assert ended["output"]["Output"] == {"a": 1}
    return ended


@shows("states", "status-change event", "detail has executionArn, stateMachineArn, name, status")
def _status_change(stack: StackBuilder) -> None:
    watched, watcher = (machine(stack, {"Type": "Succeed"}, name) for name in ("Watched", "Watcher"))
    events = stack.client("events")
    events.put_rule(Name=stack.name, EventPattern=json.dumps({"source": ["aws.states"], "detail": {"stateMachineArn": [watched]}}))
    events.put_targets(Rule=stack.name, Targets=[{"Id": "watcher", "Arn": watcher, "RoleArn": ROLE}])
    execution = stack.emulator.start(watched, name="first")
    detail = stack.emulator.describe(until(lambda: stack.emulator.executions(watcher))[0]["executionArn"])["input"]["detail"]
    assert [detail[field] for field in ("executionArn", "stateMachineArn", "name", "status")] == [execution, watched, "first", "SUCCEEDED"]
