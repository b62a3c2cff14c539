"""What scripts and pipelines rely on since 1f67e34: the command `ebb`, its calls to the app, and the Action.

`tests/released/1f67e34/command` has the recordings. A test repeats them on the same stacks. Only IDs, times and sentences may differ.
"""

from __future__ import annotations

import json
import re
import time
from pathlib import Path

import pytest

import released_stacks as stacks
from app import REGION, STATE_BUCKET, App
from emulator import Emulator, seed, until
from github_action import action
from other_account import OTHER, STATE, TARGET
from released_recordings import UNIQUE, differences, load, steady, without_one_field
from released_stacks import FOLDER, LONG_AGO
from released_steps import create_schedule

OUTPUTS, CALLS, RUNS = (load("1f67e34", f"command/{name}.json") for name in ("outputs", "calls", "action"))
# A wrong result of that release: the table is protected, so `skipGuarded` keeps it.
assert OUTPUTS["plan-skip-guarded"]["lines"][0]["plan"].pop("deletedWithContents") == ["OldCliGuarded/Orders"]
SCHEDULES = load("1f67e34", "schedules.json")


def missed(then, now):
    return list(differences(steady(then), steady(now)))


class Replay:
    """Repeats recordings by their names. `ids` has today's ID for each one in a recording."""

    def __init__(self, app, ebb):
        self.app, self.ebb, self.ids = app, ebb, {}

    def todays(self, recorded):
        text = json.dumps(recorded)
        for old, new in self.ids.items():
            text = text.replace(old, new)
        return json.loads(text)

    def commands(self, *names, **variables):
        for name in names:
            then = OUTPUTS[name]
            ran = self.ebb.having(**variables)(*self.todays(then["arguments"]))
            lines = [json.loads(line) for line in ran.out.splitlines()]
            assert (ran.code, missed(then["lines"], lines)) == (then["exitCode"], []), name
            self.ids |= {then["lines"][0][key]: lines[0][key] for key in ("execution", "sweepId") if key in then["lines"][0]}

    def calls(self, *names):
        for name in names:
            then = CALLS[name]
            assert missed(then["reply"], self.app.emulator.invoke(then["function"], self.todays(then["payload"]))) == [], name


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        app = App.deployed(emulator, **stacks.PARAMETERS)
        stacks.other_bucket(app)
        yield app


@pytest.fixture
def replay(app, ebb):
    stacks.forget_stacks(app)
    return Replay(app, ebb)


def test_every_recording_is_repeated():
    quoted = set(re.findall(r'"([a-z-]+)"', Path(__file__).read_text()))
    assert {*OUTPUTS, *CALLS, *RUNS} - quoted == set()


def test_the_comparison_notices_the_loss_of_any_field():
    for then in [one["lines"] for one in OUTPUTS.values()] + [one["reply"] for one in CALLS.values()] + [one["outputs"] for one in RUNS.values()]:
        assert missed(then, then) == [] and [less for less in without_one_field(then) if not missed(then, less)] == []


def test_plan_and_destroy(app, replay):
    stack = stacks.retaining(app, "OldCli", seed.table, "Carts")
    replay.commands("plan", "destroy-without-yes", "wrong-argument")
    assert stack.survivors() == ["Carts", "Archive"]
    replay.commands("destroy", "watch", "destroy-if-exists", "destroy-not-found", "report", "leftovers")
    assert stack.survivors() == ["Archive"]


def test_refusals_and_failures(app, replay):
    guarded, partial = stacks.guarded(app, "OldCliGuarded"), stacks.partial(app, "OldCliPartial")
    replay.commands("plan-refused", "plan-skip-guarded", "destroy-refused", "destroy-partial")
    assert (guarded.survivors(), partial.survivors()) == (["Orders", "Setting"], ["Layer"])


def test_keeps_locks_and_the_doctor(app, ebb, replay):
    listed = [stacks.plain(app, f"OldListed-{name}") for name in ("Denied", "kept", "locked")]
    stacks.lock(app, "OldListed-locked")
    replay.commands("keep", "keep-shorter", "list", "destroy-kept", "destroy-locked", "unlock", "unlock-again")
    assert ebb("keep", "OldListed-locked", "--for", "1h").code == 0
    replay.commands("release", "release-again", "doctor", "doctor-teardown")
    assert [stack.survivors() for stack in listed] == [["Setting"]] * 3


def test_progress_and_stop(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldSlow")
    for number in range(10):
        seed.parameter(stack, f"Step{number}", needs=[f"Step{number - 1}"] if number else [])
    stacks.written(stack)
    held = app.emulator.hold(service="ssm", action="DeleteParameter", match="/OldSlow/Step8")
    replay.commands("destroy-no-wait")
    held.wait()
    replay.calls("progress")
    replay.commands("stop", "watch-stopped", "stop-nothing")
    assert stack.survivors() == [f"Step{number}" for number in range(9)]


def add_schedule(app, name):
    create_schedule(app, SCHEDULES[name])


def remove_schedule(app, name):
    app.emulator.client("scheduler").delete_schedule(Name=SCHEDULES[name]["Name"], GroupName="ebb")


def test_schedules_and_sweeps(app, replay):
    made = [stacks.plain(app, "OldChosen-1", lastModified=LONG_AGO), stacks.plain(app, "OldChosen-2"), stacks.plain(app, "OldUnchosen")]
    replay.commands("schedule-add-dry-run", "schedule-add")
    add_schedule(app, "announced")
    replay.commands("schedule-list")
    replay.calls("schedules")
    replay.commands("schedule-remove", "sweep-dry-run", "sweep", "report-sweep", "sweep-no-wait", "watch-sweep")
    remove_schedule(app, "announced")
    assert [stack.survivors() for stack in made] == [[], [], ["Setting"]]


def test_another_account(app, replay):
    s3 = app.emulator.client("s3", account=OTHER)
    replay.calls("stacks")
    state = {"version": 11, "stackName": "OldSent", "region": REGION, "resources": {}, "outputs": {}, "lastModified": LONG_AGO}
    s3.put_object(Bucket=STATE, Key=f"cdkd/OldSent/{REGION}/state.json", Body=json.dumps(state).encode())
    replay.commands("list-through-role")
    replay.commands("destroy-from-another-account", AWS_ACCESS_KEY_ID=OTHER)
    assert "Contents" not in s3.list_objects_v2(Bucket=STATE, Prefix=f"cdkd/OldSent/{REGION}/state.json")


def test_the_calls_of_the_released_command(app, replay):
    stack = stacks.retaining(app, "OldAsked", seed.parameter, "Setting")
    replay.ids[CALLS["plan"]["payload"]["runId"]] = app.tear_down("OldAsked", dryRun=True)["output"]["runId"]
    replay.calls("installation", "bucket", "plan", "check-schedule", "preview-schedule", "keep", "release")
    stacks.lock(app, "OldAsked")
    replay.calls("stack", "force-unlock")
    assert app.tear_down("OldAsked")["status"] == "SUCCEEDED" and stack.survivors() == ["Archive"]
    replay.calls("leftovers", "report", "error")


SWITCHES = {"--remove-protection": "removeProtection", "--delete-data": "deleteData", "--delete-retained": "deleteRetained",
            "--delete-logs": "deleteLogs", "--skip-guarded": "skipGuarded", "--skip-final-snapshot": "skipFinalSnapshot",
            "--purge-events": "purgeEvents", "--trust-region": "trustRegion"}
SHARED = f"{' '.join(SWITCHES)} --lock-wait 1m --resource-timeout 45m --stack-region {REGION} --state-prefix team --external-id orders"
OPTIONS = dict.fromkeys(SWITCHES.values(), True) | {"lockWait": 60, "resourceTimeout": ["45m"]}


@pytest.mark.parametrize(("words", "fields"), [
    (f"plan OldNone --if-exists --retain-resource A --confirm-resource B --allow-nested-child --role-arn {TARGET['roleArn']} --state-bucket {STATE}",
     OPTIONS | {"stack": "OldNone", "region": REGION, "ifExists": True, "retainResources": ["A"], "confirmResources": ["B"], "allowNestedChild": True,
                "target": TARGET | {"externalId": "orders"}, "bucket": STATE, "prefix": "team"}),
    (f"sweep OldNone* --dry-run --name all --older-than 3d --due-tag due --lifetime-tag ttl --tag env=dev --exclude *-x --limit 3 --total-limit 5 "
     f"--account {OTHER} --role-name ebb-target",
     OPTIONS | {"name": "all", "dryRun": True, "totalLimit": 5, "accountIds": [OTHER], "roleName": "ebb-target",
      "externalId": "orders", "prefix": "team",
      "select": {"names": ["OldNone*"], "olderThan": "3d", "dueTag": "due", "lifetimeTag": "ttl", "tags": {"env": "dev"}, "exclude": ["*-x"],
                 "regions": [REGION], "limit": 3}}),
], ids=["plan", "sweep"])
def test_each_flag_sets_its_field_of_the_request(app, ebb, words, fields):
    execution = ebb(*words.split(), *SHARED.split(), "--json").json["execution"]
    assert list(differences(fields, app.emulator.describe(execution)["input"])) == []


def test_the_runs_of_the_action(app, replay, tmp_path):
    closed, guarded = stacks.plain(app, "OldClosed"), stacks.guarded(app, "OldClosedGuarded")
    for name in ("dry-run", "deleted", "again", "refused"):
        then = RUNS[name]
        code, outputs, _ = action(app, tmp_path, **then["with"])
        assert missed(then, then | {"exitCode": code, "outputs": outputs | {"json": json.loads(outputs["json"])}}) == [], name
    assert (closed.survivors(), guarded.survivors()) == ([], ["Orders", "Setting"])


# ---- what the release has stored


@pytest.mark.parametrize("name", SCHEDULES)
def test_a_stored_schedule_starts_its_sweep(app, replay, name):
    chosen, other = stacks.plain(app, f"OldChosen-{name}", lastModified=LONG_AGO), stacks.plain(app, f"OldOther-{name}", lastModified=LONG_AGO)
    add_schedule(app, name)
    execution = app.emulator.fire_schedule(SCHEDULES[name]["Name"], "ebb")
    remove_schedule(app, name)
    # One of them waits a day after its notice.
    until(lambda: app.emulator.end_wait(execution) or app.emulator.describe(execution)["status"] != "RUNNING")
    assert (app.emulator.describe(execution)["status"], chosen.survivors(), other.survivors()) == ("SUCCEEDED", [], ["Setting"])


@pytest.mark.parametrize("name", SCHEDULES)
def test_a_stored_schedule_is_shown_with_a_command_that_changes_nothing(app, ebb, name):
    add_schedule(app, name)
    again = ebb("schedule", "show", SCHEDULES[name]["Name"]).command("To make it again")
    tried = ebb.shell(f"{again} --dry-run --json")
    remove_schedule(app, name)
    assert "--input" not in again and tried.json["changes"] == [], tried


def put_stored(app, *folders):
    for path in (path for folder in folders for path in (FOLDER / "bucket" / folder).rglob("*") if path.is_file()):
        app.put(path.relative_to(FOLDER / "bucket").as_posix(), path.read_bytes())


def test_stored_leftovers_and_reports_are_shown(app, ebb, replay):
    put_stored(app, "ebb/leftovers/cdkd/OldDatabase", "ebb/runs/cdkd/OldShop", "ebb/sweeps")
    (entry,) = load("1f67e34", "bucket/ebb/leftovers/cdkd/OldDatabase/us-east-1.json")["entries"]
    (shown,) = ebb("leftovers", "OldDatabase", "--json").json["leftovers"]
    assert shown.items() >= entry.items()
    pages = {page.parts[-5 if "runs" in page.parts else -4]: page for page in (FOLDER / "bucket").rglob("*.html")}
    for kind, which in (("runs", ["OldShop", "--stack-region", REGION]), ("sweeps", ["--sweep", UNIQUE.search(pages["sweeps"].parent.name)[0]])):
        assert ebb("report", *which, "-o", "page.html").code == 0
        assert (ebb.home / "page.html").read_bytes() == pages[kind].read_bytes()


def test_a_stored_keep_holds_until_it_is_released_and_the_stored_index_is_no_obstacle(app, ebb, replay):
    key = f"ebb/kept/cdkd/OldListed-kept/{REGION}.json"
    stack = seed.StackBuilder(app.emulator, "OldListed-kept")
    seed.queue(stack, "Jobs")
    stack.write()
    keep = load("1f67e34", f"bucket/{key}") | {"until": int(time.time() + 86400) * 1000}
    app.put(key, keep)
    put_stored(app, "ebb/index")
    (listed,) = ebb("list", "--json").json["stacks"]
    assert listed["stack"] == stack.name and list(differences([{"is": "kept", "kept": keep}], listed["status"])) == []
    assert (app.tear_down(stack.name)["error"], stack.survivors()) == ("Refused", ["Jobs"])
    assert ebb("release", stack.name).code == 0
    assert (app.tear_down(stack.name)["status"], stack.survivors()) == ("SUCCEEDED", [])


def test_a_stored_mark_keeps_its_resource_from_delete_retained(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldData")
    for table in ("Orders", "Cache"):
        seed.table(stack, table, deletionPolicy="Retain")
    stack.write()
    put_stored(app, "ebb/retained")
    assert app.tear_down("OldData", deleteRetained=True, deleteData=True)["status"] == "SUCCEEDED"
    assert stack.survivors() == ["Orders"]


def test_a_sweep_finishes_the_trimmed_state_by_the_tags_in_its_metadata(app, replay):
    stack = seed.StackBuilder(app.emulator, "OldPartial")
    seed.layer(stack, "Layer")
    ((key, metadata),) = load("1f67e34", "metadata.json").items()
    app.emulator.direct_client("s3").put_object(Bucket=STATE_BUCKET, Key=key, Body=(FOLDER / "bucket" / key).read_bytes(), Metadata=metadata)
    select = {"names": ["OldPartial"], "tags": {"env": "preview"}, "dueTag": "teardown-after"}
    assert app.sweep({"name": "rest", "confirm": "rest", "select": select})["output"]["counts"]["deleted"] == 1
    assert (stack.survivors(), app.state("OldPartial")) == ([], None)
