"""A state at the limits fits into the functions' memory, and a larger one is refused before its body is read."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator

import pytest

from app import REGION, ROOT, STATE_BUCKET, App, error, message, outcome
from emulator import Emulator, seed

sys.path.append(str(ROOT / "tests/overhead"))
from memory import peaks

# The limits with the least `FunctionMemory`. That is the tightest case, because the program itself does not shrink with them.
MAX_BYTES, MAX_VALUES = 28 << 20, 500_000
MEMORY = {"planner": 512, "finalizer": 512, "worker": 256, "lock-keeper": 256}
RESOURCES = 200


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    """An app of its own: a state that is too large slows every other teardown down."""
    with Emulator() as emulator:
        app = App.deployed(emulator, FunctionMemory="512")
        # These tests are about memory. On a busy machine, a debug build can need more than the functions' minute.
        for function in MEMORY:
            emulator.client("lambda").update_function_configuration(FunctionName=f"ebb-{function}", Timeout=900)
        yield app


def test_a_state_that_is_too_large_refuses_itself_and_keeps_what_it_records(app: App) -> None:
    small = seed.StackBuilder(app.emulator, "Small")
    seed.queue(small, "Jobs")
    seed.queue(small, "Own")
    small.write()
    # The program itself takes much of that memory, and how much depends on the build.
    app.tear_down("Small", dryRun=True)
    usual = peaks(app.emulator)["planner"]
    key = f"cdkd/Huge/{REGION}/state.json"
    app.put(key, json.dumps({"version": 16, "resources": {"Same": small.rows["Jobs"]}}).encode().rjust(2 * MAX_BYTES))
    found = app.tear_down("Huge")
    assert error(found) == ("FAILED", "MalformedState") and key in message(found) and f"at most {MAX_BYTES}" in message(found)
    app.tear_down("Small")
    assert small.survivors() == ["Jobs"]
    assert (peaks(app.emulator)["planner"] - usual) << 10 < MAX_BYTES, "the body was not read at once"

    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=key)
    assert outcome(app.tear_down("Small")) == ("SUCCEEDED", "Deleted") and small.survivors() == []


def test_a_state_at_both_limits_fits_into_memory(app: App) -> None:
    stack = seed.StackBuilder(app.emulator, "Large")
    queue = stack.rows[seed.queue(stack, "Jobs")]
    # An object with one member takes the most memory for its size.
    items = [{"a": {"b": "c"}}] * (MAX_VALUES // RESOURCES // 3 - 5)
    for n in range(RESOURCES):
        stack.add(f"R{n}", "AWS::CDK::Metadata", f"r{n}", {"Items": items, "Text": ""}, deletionPolicy="Retain")
    spare = MAX_BYTES - len(app.read(stack.write()) or b"") - 1000
    for n in range(RESOURCES):
        stack.rows[f"R{n}"]["properties"]["Text"] = "x" * (spare // RESOURCES)
    stack.write()

    assert outcome(app.tear_down(stack.name, dryRun=True)) == ("SUCCEEDED", "DryRun")
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted") and not seed.exists(app.emulator, queue)
    used = {function: peak >> 10 for function, peak in peaks(app.emulator).items()}
    print("peak memory in MiB:", used)
    assert all(used[function] < limit for function, limit in MEMORY.items()), used
