"""An object under `ebb/` has no field that the fixtures of its version lack. `make fixtures` records those of versions that no release has."""

import json
import os
import re
import shutil

import pytest

from app import App
from emulator import Emulator, seed
from other_account import OTHER, STATE, TARGET, OtherStack, answer_to, with_parameter
from preview_team import new_team
from stored_objects import RELEASED
from stored_states import run_executions

# Names of stacks and resources are keys of these objects.
MAPS = {"resources", "stacks", "written", "logGroups", "arns", "states", "outputs", "nights"}


def fields(value, path=""):
    if isinstance(value, list):
        return {field for item in value for field in fields(item, path + "[]")}
    if not isinstance(value, dict):
        return {path}
    is_map = path.rpartition(".")[2] in MAPS
    return {field for name, member in value.items() for field in fields(member, f"{path}.{'*' if is_map else name}")}


def form(key, stored):
    """The kind of an object, and its version."""
    name = re.search(r"report|selection|group|cleaned|plan|failures|leftovers|$", key.rpartition("/")[2])[0]
    return key.split("/")[1], name, next((value for field, value in stored.items() if field.lower().endswith("version")), None)


@pytest.fixture(scope="module")
def objects(tmp_path_factory):
    """What the executions of d5b45fc store today, a teardown that retains a resource, a sweep that fails after its plan, two
    teardowns for another account, and a night in which three previews stay."""
    with Emulator() as emulator:
        app = App.deployed(emulator, AllowedTargetRoles=TARGET["roleArn"], EventAccounts=OTHER)
        run_executions(app)
        stack = seed.StackBuilder(emulator, "Retaining")
        seed.queue(stack, "Jobs")
        stack.write()
        assert app.tear_down("Retaining", retainResources=["Jobs"])["status"] == "SUCCEEDED"
        guarded = seed.StackBuilder(emulator, "Guarded")
        seed.table(guarded, "Orders", protected=True)
        guarded.write()
        night = {"name": "night", "confirm": "night", "select": {"stacks": ["Guarded"]}}
        assert [app.sweep(night | more)["status"] for more in ({"dryRun": True}, {})] == ["SUCCEEDED", "FAILED"]
        emulator.client("s3", account=OTHER).create_bucket(Bucket=STATE)
        answer = answer_to(app, OTHER, with_parameter(OtherStack(emulator, "Asked")).name)
        assert answer["output"]["result"] == "Deleted"
        data, api = (with_parameter(OtherStack(emulator, name)) for name in ("Data", "Api"))
        api.rows["Setting"]["properties"]["Value"] = data.arn(seed.topic(data, "News"))
        data.write()
        api.write()
        ordering = answer_to(app, OTHER, data.name, dryRun=True, goesWith=[api.name])
        assert [other["stack"] for other in ordering["output"]["neededBy"]] == [api.name]
        with new_team(app, tmp_path_factory.mktemp("team"), "Shop") as team:
            for number, closed_days_ago, deployed_days_ago in ((1, None, 2), (2, 0, 2), (3, 2, 11)):
                team.pull(number, closed_days_ago)
                team.deploy(f"{number}-Api", days=deployed_days_ago)
            assert team.run("schedule").outcomes == {1: "open", 2: "waiting", 3: "doubtful"}
        own = {key: app.read(key) for key in app.keys("ebb/") if re.match(r"ebb/(runs|sweeps|leftovers|retained|index|previews)/.*\.json$", key)}
        return own | {f"ebb/answers/{one['output']['runId']}.json": json.dumps(one).encode() for one in (answer, ordering)}


def recorded(folders):
    """The fields of each form in the buckets of these folders."""
    known = {}
    for path in (path for folder in folders for path in folder.glob("bucket/ebb/**/*.json")):
        fixture = json.loads(path.read_text())
        known.setdefault(form(path.as_posix().rpartition("/bucket/")[2], fixture), set()).update(fields(fixture))
    return known


def released_forms(root):
    return recorded(folder for folder in root.iterdir() if folder.name != "next")


def known_forms(root):
    """Only the releases say what a released version has."""
    return recorded([root / "next"]) | released_forms(root)


def record(root, objects):
    released = released_forms(root)
    shutil.rmtree(root / "next/bucket", ignore_errors=True)
    for key, body in objects.items():
        if form(key, json.loads(body)) not in released:
            (root / "next/bucket" / key).parent.mkdir(parents=True, exist_ok=True)
            (root / "next/bucket" / key).write_bytes(body)


def test_a_stored_form_that_changes_gets_a_new_version_and_a_fixture(objects):
    if os.environ.get("EBB_WRITE_FIXTURES"):
        record(RELEASED, objects)
    known = known_forms(RELEASED)
    today = {key: json.loads(body) for key, body in objects.items()}
    assert {form(key, stored)[0] for key, stored in today.items()} == {"runs", "sweeps", "leftovers", "retained", "index", "answers", "previews"}
    assert {"plan", "failures"} <= {form(key, stored)[1] for key, stored in today.items()}
    # The fields of a record depend on the timing of its run. `forms/` has them all.
    for key, stored in ((key, stored) for key, stored in today.items() if form(key, stored)[:2] != ("runs", "")):
        assert fields(stored) - known.get(form(key, stored), set()) == set(), f"{key}: tests/released/README.md says what to do"


def test_recording_neither_deletes_nor_widens_a_released_form(tmp_path):
    old = tmp_path / "abc1234/bucket/ebb/kept/a.json"
    old.parent.mkdir(parents=True)
    old.write_text('{"version": 1, "until": 5}')
    record(tmp_path, {"ebb/kept/a.json": b'{"version": 1, "until": 5, "more": 1}', "ebb/kept/b.json": b'{"version": 2, "more": 1}'})
    assert known_forms(tmp_path) == {("kept", "", 1): {".version", ".until"}, ("kept", "", 2): {".version", ".more"}}
    assert [path.name for path in (tmp_path / "next").rglob("*.json")] == ["b.json"]
    (tmp_path / "next/bucket/ebb/kept/a.json").write_text('{"version": 1, "more": 1}')
    assert known_forms(tmp_path)["kept", "", 1] == {".version", ".until"}
