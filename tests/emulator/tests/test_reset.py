"""Tests share an emulator, so nothing of one test may still run in the next."""

import json
import time

from emulator import seed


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
