"""`ebb stop` works while Step Functions throttles ListExecutions, whose quota running teardowns can use up."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest

from app import REGION, App
from emulator import seed, until
from emulator.command import Command

LISTS = {"service": "stepfunctions", "action": "ListExecutions", "agent": "cli", "forever": True}
THROTTLE = LISTS | {"code": "ThrottlingException", "message": "Rate exceeded"}


@pytest.fixture
def stack(name: Callable[[str], str]) -> str:
    return name("Runaway")


@pytest.fixture
def execution(fast_app: App, stack: str) -> Iterator[str]:
    """A teardown that runs until it is stopped."""
    made = seed.StackBuilder(fast_app.emulator, stack)
    seed.parameter(made, "Setting")
    made.write()
    with fast_app.hold_delete(made, "Setting") as delete:
        started = fast_app.start({"stack": stack, "region": REGION, "confirm": stack}, f"of-{stack}")
        delete.wait()
        yield started
    fast_app.emulator.remove_faults()
    until(lambda: fast_app.lock(stack) is None)


def test_the_name_of_an_execution_needs_no_list(fast_app: App, ebb: Command, stack: str, execution: str) -> None:
    fast_app.emulator.add_faults(THROTTLE)
    assert ebb("stop", f"of-{stack}", "--json").json["result"] == "Stopped"
    assert fast_app.emulator.wait(execution)["status"] == "ABORTED"


def test_with_the_name_of_a_stack_it_keeps_trying_and_says_what_else_works(fast_app: App, ebb: Command, stack: str, execution: str) -> None:
    throttle = fast_app.emulator.add_faults(THROTTLE)
    with ebb.on_terminal("stop", stack) as terminal:
        terminal.shows("throttles ListExecutions")
        fast_app.emulator.remove_faults(throttle)
        ran = terminal.end()
    assert ran.code == 0 and "name or the ARN of the execution" in " ".join(ran.out.split()), ran
    assert fast_app.emulator.wait(execution)["status"] == "ABORTED"


def test_a_list_that_fails_names_the_ways_without_it(fast_app: App, ebb: Command, stack: str, execution: str) -> None:
    fast_app.emulator.add_faults(LISTS | {"code": "AccessDeniedException"})
    failed = ebb("stop", stack, "--json").json
    assert failed["result"] == "AccessDenied"
    assert "name or the ARN of the execution" in failed["message"] and "infra/configure Paused=true" in failed["nextCommands"][0]["command"]
    assert ebb("stop", execution).code == 0
    assert fast_app.emulator.wait(execution)["status"] == "ABORTED"
