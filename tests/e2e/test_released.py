"""Runs the executions of each release in `tests/released` again, and compares all that a program can read of them.

Every field must be there with the same value. Only IDs, times and sentences for people may differ.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest

import released_stacks
from app import REGION, ROOT, App
from emulator import Emulator, seed

RELEASED = ROOT / "tests/released"
# The executions of each release, in the order in which they ran.
EXECUTIONS = {
    "cfb42a1": ["dry-run", "complete", "partial", "refused-dry-run", "sweep"],
    "d5b45fc": ["dry-run", "complete", "partial", "kept", "needs-key", "key-retained", "sweep"],
    "1f67e34": ["sweep-dry-run", "sweep", "sweep-account-ids", "dry-run", "complete", "if-exists", "not-found", "partial", "guarded", "invalid",
                "retain-resources", "key-retained", "final-snapshot"],
}
# As `deploy` leaves the app after an update from the release.
PARAMETERS = {"cfb42a1": {"CompatibleWith": "cfb42a1"}, "d5b45fc": {}, "1f67e34": released_stacks.PARAMETERS}
# The stacks that are made before an execution, if not all are there from the start.
SCENES = {"1f67e34": {"sweep-dry-run": released_stacks.for_sweeps, "dry-run": released_stacks.for_teardowns}}
SURVIVORS = {
    "cfb42a1": {"Partial": ["Jobs"], "Untagged": ["Jobs", "First"]},
    "d5b45fc": {"Partial": ["Jobs"], "Data": ["Archive"], "Keys": ["Key"]}
    | {name: ["Jobs", "First"] for name in ("Untagged", "Protected", "Preview-kept", "Preview-later")},
    "1f67e34": {"OldPartial": ["Layer"], "OldShop": ["Archive"], "OldData": ["Orders"], "OldKeys": ["Key"], "OldGuarded": ["Orders", "Setting"]}
    | {name: ["Setting"] for name in ("OldSwept-later", "OldSwept-unclear", "OldUnswept")},
}
SENTENCES = {"message", "todo", "nextStep", "nextSteps", "reason", "what", "effect", "text", "warnings", "gist", "restOfStep"}
MEASURED = {"startedAt", "endedAt", "durationMs", "workedMs"}
# They depend on how a release plans, or on its estimates. A stored form that changes gets a higher version.
AT_LEAST_ONE = {"wave", "seconds", "longestPathSeconds", "reportVersion", "recordVersion"}
UNIQUE = re.compile(r"\d{8}T\d{9}Z-[0-9a-f]{8}|localhost:\d+|127\.0\.0\.1:\d+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
REPORT = re.compile(r"s3://[\w-]+/(ebb/[^\"]+report\.json)")


def load(release, path):
    return json.loads((RELEASED / release / path).read_text())


def differences(then, now, path="", name="") -> Iterator[str]:
    """What a program that was written for `then` would miss in `now`."""
    if isinstance(then, dict) and isinstance(now, dict):
        for key, value in then.items():
            yield from differences(value, now[key], f"{path}.{key}", key) if key in now else [f"{path}.{key} is missing"]
    elif isinstance(then, list) and isinstance(now, list):
        if name in SENTENCES:
            yield from [f"{path} is empty"] if then and not now else []
        elif name in ("resources", "leftovers", "nextInputs", "nextCommands", "checks"):
            # The order of deletes in one wave is open, and these lists may grow.
            # One item of today stands for one of then. The smallest comes first, because a larger one may be needed for another.
            unused = sorted(now, key=lambda other: len(json.dumps(other)))
            for item in then:
                found = [list(differences(item, other, f"{path}[{item.get('id', '')}]")) for other in unused]
                yield from (closest := min(found, key=len, default=[f"{path} lacks an item"]))
                if not closest:
                    del unused[found.index(closest)]
        elif len(then) != len(now):
            yield f"{path} has {len(now)} items, not {len(then)}"
        else:
            for number, (old, new) in enumerate(zip(then, now, strict=True)):
                yield from differences(old, new, f"{path}[{number}]", name)
    elif not means_the_same(name, then, now):
        yield f"{path} is {now!r}, not {then!r}"


def means_the_same(name, then, now):
    if type(then) is not type(now):
        return False
    if name == "command" and str(then).startswith("aws kms cancel-key-deletion ") and "&&" not in then:
        # Alone, that command leaves the key disabled.
        then = f"{then} && {then.replace('cancel-key-deletion', 'enable-key')}"
    if name == "waves":
        return now >= then  # A release may add a wave of checks.
    if name in SENTENCES | MEASURED | AT_LEAST_ONE:
        return bool(then) == bool(now)
    return UNIQUE.sub("", then) == UNIQUE.sub("", now) if isinstance(then, str) else then == now


def restore(app, release):
    """Create the resources of the release's states, and write the states with the IDs that the resources have now."""
    states = {path.parts[-3]: path.read_text() for path in sorted((RELEASED / release / "before").rglob("state.json"))}
    stacks, renamed = {}, {}
    for name, text in states.items():
        stack = stacks[name] = seed.StackBuilder(app.emulator, name)
        for logical, row in json.loads(text)["resources"].items():
            if row["resourceType"] == "AWS::SQS::QueuePolicy":
                seed.queue_policy(stack, logical, *row["dependencies"])
                continue
            create = {"Queue": seed.queue, "Parameter": seed.parameter, "Table": seed.table, "Key": seed.key}[row["resourceType"].split("::")[2]]
            renamed[row["physicalId"]] = stack.physical(create(stack, logical))
    for name, text in states.items():
        for old, new in renamed.items():
            text = text.replace(old, new)
        app.put(f"cdkd/{name}/{REGION}/state.json", text.encode())
    for keep in (RELEASED / release / "bucket").glob("ebb/kept/**/*.json"):
        app.put(keep.relative_to(RELEASED / release / "bucket").as_posix(), json.loads(keep.read_text()) | {"until": int(time.time() + 86400) * 1000})
    return stacks


@dataclass
class Replayed:
    release: str
    app: App
    stacks: dict[str, seed.StackBuilder]
    executions: dict[str, dict[str, Any]] = field(default_factory=dict)


def replay(emulator, release, names, **parameters):
    app = App.deployed(emulator, **parameters)
    replayed = Replayed(release, app, {} if release in SCENES else restore(app, release))
    denied = {"service": "sqs", "action": "DeleteQueue", "match": "Partial-Jobs", "agent": "rust", "code": "AccessDenied", "status": 403}
    emulator.add_faults(denied | {"forever": True})
    for name in names:
        if scene := SCENES.get(release, {}).get(name):
            replayed.stacks |= {stack.name: stack for stack in scene(app)}
        then = load(release, f"executions/{name}.json")
        machine, execution = then["executionArn"].split(":")[-2:]
        arn = app.outputs["SweepStateMachineArn" if machine == "ebb-sweep" else "TeardownStateMachineArn"]
        replayed.executions[name] = emulator.wait(emulator.start(arn, then["input"], execution))
    return replayed


@pytest.fixture(scope="module", params=EXECUTIONS)
def replayed(request):
    with Emulator() as emulator:
        yield replay(emulator, request.param, EXECUTIONS[request.param], **PARAMETERS[request.param])


def ending(execution):
    return {name: execution[name] for name in ("status", "output", "error", "cause") if name in execution}


def report_of(execution):
    """The key of its report, if it has one."""
    return next(iter(REPORT.findall(json.dumps(ending(execution)))), None)


def test_every_release_and_execution_is_replayed():
    found = {folder.parent.name: {file.stem for file in folder.iterdir()} for folder in RELEASED.glob("*/executions")}
    # Each of these has a file of tests, because commands run between its executions.
    del found["2b5cde8"], found["dc5b215"], found["5835f0a"], found["f4f3730"], found["9f4a7f7"]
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
