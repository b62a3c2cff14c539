"""The features of the strict engine that the state machines need."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest

from emulator import Emulator, seed, until
from emulator.clients import make_client

CODE = """
import os
import boto3


def handler(event, context):
    if event.get("op") == "describe":
        client = boto3.client("stepfunctions", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        found = client.describe_execution(executionArn=event["execution"])
        return {"status": found["status"], "input": found["input"], "started": found["startDate"].timestamp()}
    if event.get("op") == "crash" and event["retry"] < event["until"]:
        raise RuntimeError("not yet")
    return event
"""


@pytest.fixture
def stack(emulator: Emulator) -> seed.StackBuilder:
    made = seed.StackBuilder(emulator, "Engine")
    seed.role(made, "Role")
    seed.function(made, "Echo", "Role", code=CODE)
    return made


def machine(stack: seed.StackBuilder, name: str, definition: dict[str, Any]) -> str:
    return stack.client("stepfunctions").create_state_machine(
        name=name, definition=json.dumps(definition), roleArn=stack.arn("Role")
    )["stateMachineArn"]


def one(state: dict[str, Any], **others: dict[str, Any]) -> dict[str, Any]:
    return {"StartAt": "One", "States": {"One": {**state, "End": True}, **others}}


def echo(stack: seed.StackBuilder, parameters: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {"Type": "Task", "Resource": stack.arn("Echo"), "Parameters": parameters, **more}


def run(emulator: Emulator, arn: str, input: Any = None, name: str | None = None) -> dict[str, Any]:
    return emulator.wait(emulator.start(arn, input, name))


def test_a_function_is_called_by_its_arn_and_can_describe_its_execution(emulator: Emulator, stack: seed.StackBuilder) -> None:
    arn = machine(stack, "describe", one(echo(stack, {"op": "describe", "execution.$": "$$.Execution.Id"})))
    execution = emulator.start(arn, {"stack": "Orders"}, "by-hand")
    found = emulator.wait(execution)
    assert execution.endswith(":execution:describe:by-hand")
    assert found["output"]["status"] == "RUNNING"
    assert json.loads(found["output"]["input"]) == {"stack": "Orders"}
    assert found["output"]["started"] == pytest.approx(emulator.describe(execution)["startDate"].timestamp(), abs=0.001)
    assert [e["action"] for e in emulator.journal(agent="strict")] == ["Invoke"]


def test_a_task_gets_the_number_of_its_retries(emulator: Emulator, stack: seed.StackBuilder) -> None:
    retry = [{"ErrorEquals": ["States.ALL"], "IntervalSeconds": 1, "MaxAttempts": 3, "BackoffRate": 1}]
    task = echo(stack, {"op": "crash", "until": 2, "retry.$": "$$.State.RetryCount"}, Retry=retry)
    assert run(emulator, machine(stack, "retried", one(task)))["output"]["retry"] == 2


def test_an_error_of_lambda_has_lambdas_name(emulator: Emulator, stack: seed.StackBuilder) -> None:
    emulator.add_faults({"service": "lambda", "action": "Invoke", "agent": "strict", "code": "TooManyRequestsException", "status": 429})
    retry = [{"ErrorEquals": ["Lambda.TooManyRequestsException"], "IntervalSeconds": 1, "MaxAttempts": 1}]
    assert run(emulator, machine(stack, "throttled", one(echo(stack, {}, Retry=retry))))["status"] == "SUCCEEDED"
    assert len(emulator.fired()) == 1


def test_a_map_runs_for_each_item_and_can_catch_a_crash(emulator: Emulator, stack: seed.StackBuilder) -> None:
    crashed = {"Type": "Pass", "Parameters": {"id.$": "$.item.id", "code": "WorkerCrashed"}, "End": True}
    step = echo(stack, {"op.$": "$.item.op", "id.$": "$.item.id", "retry": 0, "until": 1}, End=True,
                Catch=[{"ErrorEquals": ["States.ALL"], "ResultPath": "$.crash", "Next": "Crashed"}])
    wave = {"Type": "Map", "ItemsPath": "$.items", "MaxConcurrency": 4, "ResultPath": "$.results",
            "ItemSelector": {"run.$": "$.run", "item.$": "$$.Map.Item.Value"},
            "ItemProcessor": {"ProcessorConfig": {"Mode": "INLINE"}, "StartAt": "Step", "States": {"Step": step, "Crashed": crashed}}}
    items = [{"id": "a", "op": "crash"}, {"id": "b", "op": "echo"}]
    found = run(emulator, machine(stack, "wave", one(wave)), {"run": {}, "items": items})
    assert [r.get("code") for r in found["output"]["results"]] == ["WorkerCrashed", None]
    assert [r["id"] for r in found["output"]["results"]] == ["a", "b"]


def test_a_nested_execution_has_the_given_name_and_returns_its_output(emulator: Emulator, stack: seed.StackBuilder) -> None:
    child = machine(stack, "child", {"StartAt": "End", "States": {"End": {"Type": "Succeed", "OutputPath": "$.plan"}}})
    nested = {"Type": "Task", "Resource": "arn:aws:states:::states:startExecution.sync:2", "ResultPath": "$.answer",
              "Parameters": {"StateMachineArn": child, "Name.$": "States.Format('{}-{}', $.runId, $.segment)",
                             "Input": {"segment.$": "States.MathAdd($.segment, 1)", "plan": {"next": "again"}}}}
    found = run(emulator, machine(stack, "parent", one(nested)), {"runId": "r1", "segment": 1})
    assert found["output"]["answer"]["Output"] == {"next": "again"}
    assert [e["name"] for e in emulator.executions(child)] == ["r1-1"]
    kept = {"Type": "Task", "Resource": "arn:aws:states:::states:startExecution",
            "Parameters": {"StateMachineArn": child, "Name.$": "$$.Execution.Name", "Input": {"plan": {}, "execution.$": "$$.Execution.Id"}}}
    found = run(emulator, machine(stack, "starter", one(kept)), name="nightly-7")
    assert found["output"]["ExecutionArn"].endswith(":execution:child:nightly-7")


def test_fail_and_wait_states_read_their_values_from_paths(emulator: Emulator, stack: seed.StackBuilder) -> None:
    fail = {"StartAt": "Wait", "States": {"Wait": {"Type": "Wait", "SecondsPath": "$.seconds", "Next": "Fail"},
                                         "Fail": {"Type": "Fail", "ErrorPath": "$.error", "CausePath": "$.cause"}}}
    began = time.monotonic()
    found = run(emulator, machine(stack, "failing", fail), {"seconds": 1, "error": "LockHeld", "cause": '{"message": "held"}'})
    assert (found["status"], found["error"], found["cause"]) == ("FAILED", "LockHeld", {"message": "held"})
    assert time.monotonic() - began > 1


def test_an_execution_that_is_stopped_inside_a_map_is_aborted(emulator: Emulator, stack: seed.StackBuilder) -> None:
    waits = {"StartAt": "Wait", "States": {"Wait": {"Type": "Wait", "Seconds": 30, "Next": "After"}, "After": echo(stack, {}, End=True)}}
    item = {"StartAt": "Inner", "States": {"Inner": {"Type": "Map", "ItemsPath": "$.items", "ItemProcessor": waits, "End": True}}}
    waiting = emulator.hold_wait("Wait")
    execution = emulator.start(machine(stack, "maps", one({"Type": "Map", "ItemsPath": "$.items", "ItemProcessor": item})), {"items": [{"items": [1, 2]}]})
    waiting.wait(2)
    emulator.stop(execution, "Enough", "by hand")
    assert emulator.wait(execution)["status"] == "ABORTED"
    assert emulator.journal(agent="strict", action="Invoke") == [], "no item continues"


def test_the_waits_of_a_worker_are_scaled_like_wait_states() -> None:
    with Emulator(wait_scale=0.1) as hasty:
        stack = seed.StackBuilder(hasty, "Engine")
        seed.role(stack, "Role")
        seed.function(stack, "Echo", "Role", code=CODE)
        arn = machine(stack, "patient", one(echo(stack, {"task.$": "$.task", "note": "ü"})))
        for max_wait, scaled in ((24_999, 2_500), (3_000, 1_500), (0, 1_500)):
            task = {"id": "Orders/Queue", "maxWaitMs": max_wait, "callbackContext": {"maxWaitMs": 7}}
            execution = hasty.start(arn, {"task": task})
            assert hasty.wait(execution)["output"] == {"task": {**task, "maxWaitMs": scaled}, "note": "ü"}
            scheduled = next(e for e in hasty.history(execution) if e["type"] == "LambdaFunctionScheduled")
            assert json.loads(scheduled["lambdaFunctionScheduledEventDetails"]["input"])["task"] == task


def test_a_stopped_execution_starts_the_target_of_the_rule(emulator: Emulator, stack: seed.StackBuilder) -> None:
    slow = machine(stack, "slow", one({"Type": "Wait", "Seconds": 3600}))
    keeper = machine(stack, "keeper", one({"Type": "Pass"}))
    events = emulator.client("events")
    events.put_rule(Name="over", EventPattern=json.dumps({
        "source": ["aws.states"], "detail-type": ["Step Functions Execution Status Change"],
        "detail": {"status": ["ABORTED", "FAILED", "TIMED_OUT"], "stateMachineArn": [slow]}}))
    events.put_targets(Rule="over", Targets=[{
        "Id": "keeper", "Arn": keeper, "RoleArn": stack.arn("Role"),
        "InputTransformer": {"InputPathsMap": {"e": "$.detail.executionArn"}, "InputTemplate": '{"execution": <e>}'}}])
    execution = emulator.start(slow)
    emulator.stop(execution)
    assert emulator.wait(execution)["status"] == "ABORTED"
    started = until(lambda: emulator.executions(keeper))
    assert [emulator.describe(e["executionArn"])["input"] for e in started] == [{"execution": execution}]


def test_executions_of_ministacks_engine_can_be_described(emulator: Emulator, stack: seed.StackBuilder) -> None:
    definition = json.dumps(one({"Type": "Pass"}))
    own = make_client("stepfunctions", emulator.ministack)
    arn = own.create_state_machine(name="scheduled", definition=definition, roleArn=stack.arn("Role"))["stateMachineArn"]
    assert emulator.mirror() == {"scheduled": arn}
    started = own.start_execution(stateMachineArn=arn, name="by-schedule")["executionArn"]
    assert emulator.wait(started)["status"] == "SUCCEEDED"
    assert emulator.executions(arn) == []  # the list has executions of the strict engine only
    assert run(emulator, arn, name="by-hand")["status"] == "SUCCEEDED"
