"""Tests share an emulator, so nothing of one test may still run in the next."""

import json
import time

import pytest

from emulator import Emulator, seed, until

ROLE = "arn:aws:iam::000000000000:role/any"


def test_an_execution_that_waits_does_not_continue_after_a_reset(emulator):
    stack = seed.StackBuilder(emulator, "Earlier")
    seed.function(stack, "Keeper", seed.role(stack, "Role"))
    states = {"Wait": {"Type": "Wait", "Seconds": 120, "Next": "Renew"}, "Renew": {"Type": "Task", "Resource": stack.arn("Keeper"), "End": True}}
    definition = json.dumps({"StartAt": "Wait", "States": states})
    machine = stack.client("stepfunctions").create_state_machine(name="keeper", definition=definition, roleArn=stack.arn("Role"))
    waiting = emulator.hold_wait("Wait")
    emulator.start(machine["stateMachineArn"], {})
    waiting.wait()
    # The reset also releases the Wait state. On a slow machine, the test can only miss the call.
    emulator.reset()
    time.sleep(2)
    assert emulator.journal(agent="strict") == []


def waiting_machine(emulator, seconds, region="us-east-1"):
    definition = json.dumps({"StartAt": "Wait", "States": {"Wait": {"Type": "Wait", "Seconds": seconds, "End": True}}})
    made = emulator.client("stepfunctions", region).create_state_machine(name="waits", definition=definition, roleArn=ROLE)
    return made["stateMachineArn"]


def reset_in_place(emulator):
    before = emulator.directory
    emulator.reset()
    assert emulator.directory == before, "it has the same processes"


def test_other_accounts_and_regions_are_emptied(emulator):
    queues, machines = emulator.client("sqs", "eu-west-1", "210987654321"), emulator.client("stepfunctions", "eu-west-1")
    queues.create_queue(QueueName="Jobs")
    machines.start_execution(stateMachineArn=waiting_machine(emulator, 3600, "eu-west-1"))
    reset_in_place(emulator)
    assert queues.list_queues().get("QueueUrls", []) == machines.list_state_machines()["stateMachines"] == []


def test_faults_limits_and_records_of_calls_are_forgotten(emulator):
    emulator.add_faults({"service": "sqs", "delay_ms": 1, "forever": True})
    emulator.client("sqs").create_queue(QueueName="Jobs")
    with emulator.concurrent_functions(10):
        reset_in_place(emulator)
        assert emulator.client("lambda").get_account_settings()["AccountLimit"]["ConcurrentExecutions"] == 1000
    emulator.client("sqs").list_queues()
    assert emulator.fired() == emulator.journal() == emulator.client("cloudtrail").lookup_events()["Events"] == []


def test_an_execution_with_the_name_of_a_redriven_one_is_new(emulator):
    waiting = emulator.hold_wait("Wait")
    execution = emulator.start(waiting_machine(emulator, 3600), name="same")
    waiting.wait()
    emulator.stop(execution)
    emulator.wait(execution)
    emulator.client("stepfunctions").redrive_execution(executionArn=execution)
    reset_in_place(emulator)
    assert emulator.wait(emulator.start(waiting_machine(emulator, 0), name="same"))["redriveCount"] == 0


@pytest.mark.parametrize("strict", [True, False])
def test_the_next_test_has_its_own_wait_scale(strict):
    with Emulator(strict=strict) as first:
        first.start(waiting_machine(first, 3600), name="same")
    with Emulator(strict=strict, wait_scale=0.0001) as second:
        assert second.directory == first.directory
        assert second.wait(second.start(waiting_machine(second, 3600), name="same"))["status"] == "SUCCEEDED"


def test_the_pause_before_a_retry_ends(emulator):
    retry = [{"ErrorEquals": ["States.ALL"], "IntervalSeconds": 3600}]
    task = {"Type": "Task", "Resource": "arn:aws:lambda:us-east-1:000000000000:function:missing", "Retry": retry, "End": True}
    definition = json.dumps({"StartAt": "Call", "States": {"Call": task}})
    machine = emulator.client("stepfunctions").create_state_machine(name="retries", definition=definition, roleArn=ROLE)
    execution = emulator.start(machine["stateMachineArn"])
    until(lambda: any(event["type"] == "LambdaFunctionFailed" for event in emulator.history(execution)))
    reset_in_place(emulator)


def test_an_emulator_cannot_be_used_after_its_with():
    with Emulator() as emulator:
        emulator.client("sqs")
    with pytest.raises(RuntimeError, match="only within its `with`"):
        emulator.client("sqs")


def test_work_that_a_reset_cannot_end_ends_with_its_processes(emulator):
    emulator.cloudcontrol_seconds(3600)
    emulator.client("cloudcontrol").delete_resource(TypeName="AWS::Pipes::Pipe", Identifier="Orders")
    before = emulator.directory
    emulator.reset()
    assert not before.exists() and emulator.client("cloudcontrol").list_resource_requests()["ResourceRequestStatusSummaries"] == []
