"""An emulator that one test has used is empty for the next, whatever was made in it and whatever still ran."""

import sys

import pytest
from botocore.exceptions import ClientError

from app import REGION, ROOT, App, outcome
from emulator import Emulator, seed
from type_cases import CASES

sys.path.append(str(ROOT / "tests/overhead"))
from memory import peaks


def one_of_each_type(emulator):
    rows = []
    for number, case in enumerate(case for case in CASES.values() if case.calls):
        stack = seed.StackBuilder(emulator, f"Earlier{number}")
        rows.append(stack.rows[case.make(stack)])
    return rows


def exists(emulator, row):
    try:
        return seed.exists(emulator, row)
    except (AssertionError, ClientError):
        # Each check has found its resource before the reset. Some fail without what a delete leaves: a snapshot, or a last status.
        return False


def test_no_resource_of_any_type_is_left_and_all_names_are_free():
    with Emulator() as first:
        rows = one_of_each_type(first)
        assert all(exists(first, row) for row in rows)
    with Emulator() as second:
        assert second.directory == first.directory, "it has the same processes"
        assert [row["resourceType"] for row in rows if exists(second, row)] == []
        assert len(one_of_each_type(second)) == len(rows)


@pytest.mark.parametrize("strict", [True, False])
def test_a_teardown_that_was_running_does_not_touch_the_next_tests_stack_of_the_same_name(small, strict):
    request = {"stack": "Earlier", "region": REGION, "confirm": "Earlier"}
    with Emulator(strict=strict) as first:
        app = App.deployed(first)
        delete = app.hold_delete(small(app, "Earlier"), "Second")
        app.start(request, "same-name")
        delete.wait()
    with Emulator(strict=strict) as second:
        assert second.directory == first.directory, "it has the same processes"
        assert (second.journal(), peaks(second), list(second.directory.rglob("bootstrap"))) == ([], {}, [])
        app = App.deployed(second)
        stack = small(app, "Earlier")
        assert [one for name, arn in app.outputs.items() if name.endswith("StateMachineArn") for one in second.executions(arn)] == []
        assert app.logs() == second.journal(agent="rust") == second.journal(agent="strict") == []
        assert stack.survivors() == list(stack.rows)
        assert outcome(app.run(request, "same-name")) == ("SUCCEEDED", "Deleted")
