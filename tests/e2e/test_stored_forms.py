"""An object under `ebb/` has no field that the fixtures of its version lack. `make fixtures` records the fixtures in `tests/released/next`."""

import json
import os
import re
import shutil

from emulator import Emulator, seed
from test_released import EXECUTIONS, RELEASED, replay
from test_roles import OTHER, STATE, TARGET, OtherStack, answer_to, with_parameter

# Names of stacks and resources are keys of these objects.
MAPS = {"resources", "stacks", "written", "logGroups", "arns", "states"}


def fields(value, path=""):
    if isinstance(value, list):
        return {field for item in value for field in fields(item, path + "[]")}
    if not isinstance(value, dict):
        return {path}
    is_map = path.rpartition(".")[2] in MAPS
    return {field for name, member in value.items() for field in fields(member, f"{path}.{'*' if is_map else name}")}


def form(key, stored):
    """The kind of an object, and its version."""
    name = re.search(r"report|selection|group|$", key.rpartition("/")[2])[0]
    return key.split("/")[1], name, next(value for field, value in stored.items() if field.lower().endswith("version"))


def stored_objects():
    """What the executions of the last release store today, a teardown that retains a resource, and one for another account."""
    with Emulator() as emulator:
        app = replay(emulator, "d5b45fc", EXECUTIONS["d5b45fc"], AllowedTargetRoles=TARGET["roleArn"], EventAccounts=OTHER).app
        stack = seed.StackBuilder(emulator, "Retaining")
        seed.queue(stack, "Jobs")
        stack.write()
        assert app.tear_down("Retaining", retainResources=["Jobs"])["status"] == "SUCCEEDED"
        emulator.client("s3", account=OTHER).create_bucket(Bucket=STATE)
        answer = answer_to(app, OTHER, with_parameter(OtherStack(emulator, "Asked")).name)
        assert answer["output"]["result"] == "Deleted"
        own = {key: app.read(key) for key in app.keys("ebb/") if re.match(r"ebb/(runs|sweeps|leftovers|retained|index)/.*\.json$", key)}
        return own | {f"ebb/answers/{answer['output']['runId']}.json": json.dumps(answer).encode()}


def test_a_stored_form_that_changes_gets_a_new_version_and_a_fixture():
    objects = stored_objects()
    if os.environ.get("EBB_WRITE_FIXTURES"):
        shutil.rmtree(RELEASED / "next", ignore_errors=True)
        for key, body in objects.items():
            (RELEASED / "next/bucket" / key).parent.mkdir(parents=True, exist_ok=True)
            (RELEASED / "next/bucket" / key).write_bytes(body)
    known = {}
    for path in RELEASED.glob("*/bucket/ebb/**/*.json"):
        fixture = json.loads(path.read_text())
        known.setdefault(form(path.as_posix().rpartition("/bucket/")[2], fixture), set()).update(fields(fixture))
    today = {key: json.loads(body) for key, body in objects.items()}
    assert {form(key, stored)[0] for key, stored in today.items()} == {"runs", "sweeps", "leftovers", "retained", "index", "answers"}
    # The fields of a record depend on the timing of its run. `forms/` has them all.
    for key, stored in ((key, stored) for key, stored in today.items() if form(key, stored)[:2] != ("runs", "")):
        assert fields(stored) - known.get(form(key, stored), set()) == set(), f"{key}: tests/released/README.md says what to do"
