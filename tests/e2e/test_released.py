"""Runs the executions of each release in `tests/released` again, and compares all that a program can read of them.

Every field must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json

import pytest

from app import App
from emulator import Emulator, seed
from released_executions import EXECUTIONS, PARAMETERS, SCENES, replay
from released_recordings import RELEASED, UNIQUE, differences, ending, load, report_of

SURVIVORS = {
    "cfb42a1": {"Partial": ["Jobs"], "Untagged": ["Jobs", "First"]},
    "d5b45fc": {"Partial": ["Jobs"], "Data": ["Archive"], "Keys": ["Key"]}
    | {name: ["Jobs", "First"] for name in ("Untagged", "Protected", "Preview-kept", "Preview-later")},
    "1f67e34": {"OldPartial": ["Layer"], "OldShop": ["Archive"], "OldData": ["Orders"], "OldKeys": ["Key"], "OldGuarded": ["Orders", "Setting"]}
    | {name: ["Setting"] for name in ("OldSwept-later", "OldSwept-unclear", "OldUnswept")},
}


@pytest.fixture(scope="module", params=EXECUTIONS)
def replayed(request):
    with Emulator() as emulator:
        yield replay(emulator, request.param, EXECUTIONS[request.param], **PARAMETERS[request.param])


def test_every_release_and_execution_is_replayed():
    found = {folder.parent.name: {file.stem for file in folder.iterdir()} for folder in RELEASED.glob("*/executions")}
    # Each of these has a file of tests, because commands run between its executions.
    del found["2b5cde8"], found["dc5b215"], found["5835f0a"], found["f4f3730"], found["9f4a7f7"], found["c2ee4aa"], found["9b44c52"]
    assert found == {release: set(names) for release, names in EXECUTIONS.items()}


def test_outputs_and_causes(replayed):
    then = {name: ending(load(replayed.release, f"executions/{name}.json")) for name in replayed.executions}
    assert list(differences(then, replayed.executions)) == []


def test_events_and_mails(replayed):
    then = {name: load(replayed.release, f"notifications/{name}.json") for name in replayed.executions}
    if replayed.release == "d5b45fc":
        # A wrong result of that release: a keep is no failure.
        then["kept"]["subject"] = "ebb: Preview-kept in us-east-1: stays on purpose"
    now = {name: replayed.app.notification(execution["executionArn"]) for name, execution in replayed.executions.items()}
    assert list(differences(then, now)) == []


def test_reports(replayed):
    def by_place(reports):
        """Reports of one stack follow each other in the order of their runs."""
        found = {}
        for key, body in sorted(reports):
            report = json.loads(body)
            report.get("run", {}).update({name: "" for name in ("execution", "lockOwner") if "Preview" in key})  # named after the sweep's ID
            found.setdefault(UNIQUE.sub("", key), []).append(report)
        return found

    bucket, app = RELEASED / replayed.release / "bucket", replayed.app
    recorded = [path.relative_to(bucket).as_posix() for path in bucket.rglob("*report.json")]
    written = [key for key in app.keys("ebb/") if key.endswith("report.json")]
    if replayed.release in SCENES:
        # Its bucket has the reports of some executions only, and those of others.
        pairs = [(report_of(load(replayed.release, f"executions/{name}.json")), report_of(now)) for name, now in replayed.executions.items()]
        recorded, written = zip(*(pair for pair in pairs if pair[0] in recorded), strict=True)
    then, now = by_place((key, (bucket / key).read_text()) for key in recorded), by_place((key, app.read(key)) for key in written)
    assert len(then) >= (3 if replayed.release in SCENES else 5)
    assert list(differences(then, now)) == []


def test_the_same_resources_are_left(replayed):
    left = {name: stack.survivors() for name, stack in replayed.stacks.items() if stack.survivors()}
    assert left == SURVIVORS[replayed.release]


def test_the_old_fields_need_no_parameter(emulator):
    """Only the status of a refused dry run depends on it."""
    replayed = replay(emulator, "cfb42a1", ["partial", "refused-dry-run"])
    assert list(differences(ending(load("cfb42a1", "executions/partial.json")), replayed.executions["partial"])) == []
    refused = replayed.executions["refused-dry-run"]
    assert refused["status"] == "SUCCEEDED"
    assert list(differences(load("cfb42a1", "executions/refused-dry-run.json")["cause"], refused["output"])) == []
    answer = emulator.invoke("ebb-lock-keeper", {"action": "force-unlock", "stack": "Partial", "region": None})
    assert (answer["exitClass"], answer["exitCode"]) == (0, 0)


@pytest.mark.parametrize("release", ["d5b45fc", "1f67e34"])
def test_a_key_that_a_release_marked_as_needed_stays(emulator, release):
    app = App.deployed(emulator)
    stack = seed.StackBuilder(emulator, "Keys")
    needed, _ = seed.key(stack, "Needed"), seed.key(stack, "Other")
    stack.write()
    ((key, body),) = load(release, "text-objects.json").items()
    app.put(UNIQUE.sub(stack.physical(needed), key), body.encode())
    assert app.tear_down("Keys")["status"] == "SUCCEEDED"
    assert stack.survivors() == [needed]


def test_a_missing_field_or_another_value_is_a_difference():
    then = {"exitClass": 2, "todo": "mend", "counts": {"left": 1}}
    assert list(differences(then, then | {"todo": "fix", "exitCode": 2})) == []
    assert list(differences(then, {"todo": "", "counts": {"left": 2}})) == [
        ".exitClass is missing", ".todo is '', not 'mend'", ".counts.left is 2, not 1"]
