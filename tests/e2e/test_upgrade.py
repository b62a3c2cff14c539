"""The functions are updated during a run. The new containers read the run record and continue the run."""

from __future__ import annotations

from emulator import Emulator, seed

from app import ARTIFACTS, App, outcome
from emulator.deploy import FUNCTIONS, function_zip


def test_a_run_continues_after_an_update_of_the_functions() -> None:
    with Emulator() as emulator:
        app = App.deployed(emulator)
        stack = seed.StackBuilder(emulator, "Upgraded")
        for number in range(10):
            seed.parameter(stack, f"P{number}", needs=[f"P{number - 1}"] if number else [])
        stack.write()
        code = {name: function_zip(emulator, ARTIFACTS / name) for name in FUNCTIONS}
        delete = app.hold_delete(stack, "P8")
        execution = app.start({"stack": "Upgraded", "region": "us-east-1", "confirm": "Upgraded"})
        delete.wait()
        before = {name: emulator.client("lambda").get_function(FunctionName=f"ebb-{name}")["Configuration"]["CodeSha256"] for name in code}
        for name, body in code.items():
            answer = emulator.client("lambda").update_function_code(FunctionName=f"ebb-{name}", ZipFile=body)
            assert answer["CodeSha256"] != before[name]
        emulator.client("lambda").update_function_configuration(FunctionName="ebb-planner", Description="the next release")
        assert emulator.describe(execution)["status"] == "RUNNING", "the update happened during the run"
        delete.release()
        assert outcome(emulator.wait(execution)) == ("SUCCEEDED", "Deleted")
        assert stack.survivors() == [] and app.lock("Upgraded") is None
