"""What a test decides in place of the clock: when a call continues, when a Wait state ends, and when a schedule fires."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from botocore.exceptions import ReadTimeoutError

from emulator import Emulator, until
from emulator.clients import make_client

ROLE = "arn:aws:iam::000000000000:role/any"


@pytest.fixture
def pool(emulator):
    with ThreadPoolExecutor() as pool:
        yield pool
        emulator.remove_faults()


def queues(emulator):
    return sorted(url.rpartition("/")[2] for url in emulator.client("sqs").list_queues().get("QueueUrls", []))


def machine(emulator, name, state):
    definition = json.dumps({"StartAt": "Pause", "States": {"Pause": {**state, "End": True}}})
    return emulator.client("stepfunctions").create_state_machine(name=name, definition=definition, roleArn=ROLE)["stateMachineArn"]


def schedule(emulator, target, **fields):
    emulator.client("scheduler").create_schedule(**{
        "Name": "later", "ScheduleExpression": "at(2999-01-01T00:00:00)", "FlexibleTimeWindow": {"Mode": "OFF"},
        "Target": {"Arn": target, "RoleArn": ROLE, "Input": '{"stack": "Shop"}'}, **fields})


@pytest.mark.parametrize("release", [lambda _, held: held.release(), lambda emulator, _: emulator.remove_faults()])
def test_held_calls_have_no_effect_until_they_are_released(emulator, pool, release):
    create = emulator.client("sqs").create_queue
    held = emulator.hold(action="CreateQueue", match="held", skip=1)
    create(QueueName="held-skipped")
    assert held.calls() == []
    calls = [pool.submit(create, QueueName=name) for name in ("held-1", "held-2")]
    assert sorted(call["parameters"]["QueueName"] for call in held.wait(2)) == ["held-1", "held-2"]
    create(QueueName="other")
    assert queues(emulator) == ["held-skipped", "other"] and not any(call.done() for call in calls)

    release(emulator, held)
    assert all(call.result()["QueueUrl"] for call in calls)
    create(QueueName="held-3")
    assert queues(emulator) == ["held-1", "held-2", "held-3", "held-skipped", "other"] and len(held.calls()) == 2


def test_a_release_leaves_the_calls_of_other_rules_held(emulator, pool):
    first, second = (emulator.hold(action="CreateQueue", match=name) for name in ("first", "second"))
    calls = [pool.submit(emulator.client("sqs").create_queue, QueueName=name) for name in ("first", "second")]
    with first:
        first.wait()
        second.wait()
    calls[0].result()
    assert queues(emulator) == ["first"]


def test_a_held_call_whose_caller_has_given_up_has_no_effect(emulator, pool):
    with emulator.hold(action="CreateQueue") as held:
        with pytest.raises(ReadTimeoutError):
            make_client("sqs", emulator.endpoint, read_timeout=0.1).create_queue(QueueName="impatient")
        patient = pool.submit(emulator.client("sqs").create_queue, QueueName="patient")
        held.wait(2)
    patient.result()
    assert queues(emulator) == ["patient"]


def test_a_held_wait_state_lasts_until_it_is_released(emulator):
    short, long = (machine(emulator, f"waits-{seconds}", {"Type": "Wait", "Seconds": seconds}) for seconds in (0, 3600))
    with emulator.hold_wait("Pause", "Shop") as held:
        executions = [emulator.start(arn, {"stack": "Shop"}) for arn in (short, long)]
        assert {call["parameters"]["execution"] for call in held.wait(2)} == set(executions)
        emulator.end_wait(executions[0])
        assert emulator.wait(emulator.start(short, {"stack": "Other"}))["status"] == "SUCCEEDED"
        assert [emulator.describe(one)["status"] for one in executions] == ["RUNNING"] * 2
    assert [emulator.wait(one)["status"] for one in executions] == ["SUCCEEDED"] * 2


def test_an_execution_can_be_stopped_in_a_held_wait_state(emulator):
    with emulator.hold_wait("Pause") as held:
        execution = emulator.start(machine(emulator, "waits", {"Type": "Wait", "Seconds": 1}))
        held.wait()
        emulator.stop(execution)
        assert emulator.wait(execution)["status"] == "ABORTED"


def test_a_rule_for_all_services_leaves_wait_states_alone(emulator):
    arn = machine(emulator, "waits", {"Type": "Wait", "Seconds": 0})
    held = emulator.hold(match="Pause")
    assert emulator.wait(emulator.start(arn))["status"] == "SUCCEEDED" and held.calls() == []


def test_a_test_ends_the_wait_of_one_execution(emulator):
    arn = machine(emulator, "waits", {"Type": "Wait", "Seconds": 3600})
    other, ended = emulator.start(arn), emulator.start(arn)
    until(lambda: emulator.end_wait(ended) or emulator.describe(ended)["status"] == "SUCCEEDED")
    assert emulator.describe(other)["status"] == "RUNNING"
    emulator.stop(other)


@pytest.mark.parametrize(("afterwards", "left"), [("NONE", ["later"]), ("DELETE", [])])
def test_a_fired_schedule_starts_its_target_with_its_input(emulator: Emulator, afterwards, left):
    arn = machine(emulator, "target", {"Type": "Pass"})
    emulator.client("scheduler").create_schedule_group(Name="ebb")
    schedule(emulator, arn, GroupName="ebb", ActionAfterCompletion=afterwards)
    execution = emulator.fire_schedule("later", "ebb")
    assert emulator.wait(execution)["output"] == {"stack": "Shop"}
    assert [one["executionArn"] for one in emulator.executions(arn)] == [execution]
    assert [one["Name"] for one in emulator.client("scheduler").list_schedules()["Schedules"]] == left


def test_a_disabled_schedule_does_not_fire(emulator):
    arn = machine(emulator, "target", {"Type": "Pass"})
    schedule(emulator, arn, State="DISABLED")
    with pytest.raises(ValueError, match="default/later is DISABLED"):
        emulator.fire_schedule("later")
    assert emulator.executions(arn) == []


def test_a_schedule_with_another_kind_of_target_is_an_error(emulator):
    schedule(emulator, "arn:aws:sqs:us-east-1:000000000000:jobs")
    with pytest.raises(ValueError, match="only at state machines"):
        emulator.fire_schedule("later")
