"""The command `ebb` in a real account: few functions may run at once, the bucket is far away, and a service shows a delete late."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from app import REGION, App
from emulator import seed, until
from emulator.command import Command


@pytest.mark.parametrize("by", ["stack", "execution", "run"])
def test_stop_needs_no_function(fast_app: App, ebb: Command, name: Callable[[str], str], by: str) -> None:
    emulator, stack = fast_app.emulator, seed.StackBuilder(fast_app.emulator, name("Runaway"))
    seed.parameter(stack, "Setting")
    stack.write()
    with fast_app.hold_delete(stack, "Setting") as delete:
        execution = fast_app.start({"stack": stack.name, "region": REGION, "confirm": stack.name}, f"by-{by}")
        delete.wait()
        names = {"stack": stack.name, "execution": f"by-{by}", "run": fast_app.record(stack.name, execution)["run"]["runId"]}
        with emulator.concurrent_functions(10, taken=10):
            assert ebb("stop", names[by], "--json").json["result"] == "Stopped"
        assert emulator.wait(execution)["status"] == "ABORTED"
    until(lambda: fast_app.lock(stack.name) is None)


def test_a_throttled_command_says_what_still_works(fast_app: App, ebb: Command) -> None:
    with fast_app.emulator.concurrent_functions(10, taken=10):
        ran = ebb("list")
    assert ran.code == 1 and "as many functions as it may" in ran.err and "`ebb stop` needs no function" in ran.err


def test_the_region_of_a_stack_in_the_wrong_flag_names_the_right_one(fast_app: App, ebb: Command) -> None:
    for verb in ("plan", "stop"):
        ran = ebb(verb, "Shop", "--region", "eu-west-1")
        assert ran.code == 1 and "there is no Ebb named ebb" in ran.err and "write --stack-region eu-west-1" in ran.err


def test_the_doctors_trial_waits_for_a_late_answer(fast_app: App, ebb: Command) -> None:
    first_look = fast_app.emulator.hold(service="sqs", action="GetQueueUrl", match="EbbDoctor", agent="cli")
    with ebb.on_terminal("doctor", "--teardown") as terminal:
        terminal.shows("Asking AWS whether the resources are gone")
        first_look.wait()
        # For one look, SSM shows a parameter that Ebb has deleted.
        deleted = fast_app.emulator.journal(action="DeleteParameter", agent="rust")[-1]["parameters"]["Name"]
        ssm = fast_app.emulator.client("ssm")
        ssm.put_parameter(Name=deleted, Type="String", Value="late")
        with fast_app.emulator.hold(service="scheduler", action="GetScheduleGroup", agent="cli") as end_of_look:
            first_look.release()
            end_of_look.wait()
            ssm.delete_parameter(Name=deleted)
        assert "AWS confirms that" in " ".join(terminal.end().out.split())
