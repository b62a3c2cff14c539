"""A sweep by age spares a preview that is still pushed. Rust tests the rule, and these its wiring, with only the rights of Ebb's roles."""

from __future__ import annotations

import json
import re
import sys

import pytest

import fleet
from app import ACCOUNT, REGION, ROOT, App, outcome
from emulator import Emulator, seed
from far_platform import add_other_account
from linked_stacks import link
from mails import heard_topic
from other_account import OTHER, STATE, TARGET
from outcomes import DELETED
from reference_preview import days_ago, deploy_platform, deploy_preview
from reference_preview.contents import RETAINED
from several_runs import lock as lock_stack
from several_runs import teardowns_in

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.with_its_own_rights(emulator, AllowedTargetRoles=TARGET["roleArn"], ResultTopicArn=heard_topic(emulator))
        deploy_platform(emulator, days_ago(30))
        add_other_account(emulator)
        yield app


def old_preview(app, name, account=ACCOUNT):
    return deploy_preview(app.emulator, name, days_ago(5), account)


def nightly(pattern, **fields):
    return {"name": "previews", "confirm": "previews", "select": {"names": [pattern], "olderThan": "3 days"}, **fields}


def assert_spared(preview, found):
    """The sweep has chosen all stacks, and has noticed the push at the first of them."""
    assert preview.contents.lost() == set() and found["status"] == "SUCCEEDED"
    chosen = {one["stack"]: one for one in found["output"]["stacks"]}
    assert chosen.keys() == set(preview.stacks)
    assert chosen[f"{preview.name}-Web"]["refusal"] == "DeployedAgain"


def test_pushed_previews_stay_whole_and_an_abandoned_one_is_deleted(app):
    pushed = {push: old_preview(app, f"Night-{push}") for push in ("unchanged", "failed-in-data")}
    for push, preview in pushed.items():
        preview.push(push, days_ago(1))
    abandoned = old_preview(app, "Night-abandoned")
    abandoned.push("failed-in-data", days_ago(4))
    found = app.sweep(nightly("Night-*"))
    assert {push: preview.contents.lost() for push, preview in pushed.items()} == {push: set() for push in pushed}
    assert outcome(found) == DELETED and abandoned.contents.left() == RETAINED
    spared = [stack for preview in pushed.values() for stack in preview.stacks]
    assert fleet.left(found) == dict.fromkeys(spared, "TooYoung")

    by_lifetime = app.sweep(nightly("Night-*", select={"names": ["Night-*"], "lifetimeTag": "ttl"}))
    assert fleet.left(by_lifetime) == dict.fromkeys(spared, "NotDue")


def test_a_push_during_the_notice_spares_the_preview(app, name):
    preview = old_preview(app, name("Notice"))
    with app.emulator.hold_wait("Wait for the end of the notice") as notice:
        sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], {"noticeHours": 24, "request": nightly(f"{preview.name}-*")})
        notice.wait()
        preview.push("unchanged")
    assert_spared(preview, app.emulator.wait(sweep))


def test_a_push_for_whose_lock_the_teardown_waits_spares_the_preview(app):
    preview = old_preview(app, "Locked")
    # In a short run, cdkd stores nothing but its lock until the end.
    lock = {"owner": "runner@ci:1", "timestamp": days_ago(0), "expiresAt": days_ago(0) + 1_800_000, "operation": "deploy"}
    app.put(f"cdkd/Locked-Web/{REGION}/lock.json", lock)
    with app.emulator.hold_wait("Wait for the lock") as waiting:
        sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], nightly("Locked-*", lockWait=600))
        waiting.wait()
        preview.push("unchanged")
    assert_spared(preview, app.emulator.wait(sweep))
    assert app.lock("Locked-Web") is None


def test_in_another_account_only_its_own_pushes_count(app):
    pushed, abandoned, namesake = old_preview(app, "Far-1", OTHER), old_preview(app, "Far-2", OTHER), old_preview(app, "Far-2")
    pushed.push("failed-in-api", days_ago(1))
    namesake.push("unchanged", days_ago(1))
    found = app.sweep(nightly("Far-*", accountIds=[OTHER]))
    assert outcome(found) == DELETED and abandoned.contents.left() == RETAINED
    assert pushed.contents.lost() == namesake.contents.lost() == set()


def test_the_keep_of_one_stack_spares_the_whole_preview(app, ebb, name):
    preview = old_preview(app, name("Kept-"), OTHER)
    there = ["--account", OTHER]
    assert ebb("schedule", "add", preview.name, f"{preview.name}-*", "--older-than", "3d", "--when", "cron(0 22 * * ? *)", "--yes", *there).code == 0
    assert ebb("keep", f"{preview.name}-Api", "--for", "7d", *there).code == 0
    found = app.emulator.wait(app.emulator.fire_schedule(preview.name, "ebb"))
    assert preview.contents.lost() == set() and found["status"] == "SUCCEEDED"
    assert fleet.left(found)[f"{preview.name}-Web"] == "PreviewInUse"


def test_the_list_and_the_dashboard_show_the_last_push(app, ebb):
    preview = old_preview(app, "Shown")
    # This fills the cache of summaries, in which an unchanged push leaves the states as they are.
    before = ebb("list", "Shown-*", "--json").json["stacks"]
    preview.push("unchanged", days_ago(2.1))
    after = ebb("list", "Shown-*", "--json").json["stacks"]
    assert {one["stack"]: one["lastPushAt"] for one in after} == preview.pushed_at
    assert {one["lastModified"] for one in after} == {one["lastModified"] for one in before}
    page = Dashboard(app.emulator, app.outputs["DashboardName"]).call({"action": "stacks"}, {"find": "Shown"}, {})
    assert re.search(r"Shown-Web.*?(\d+ \w+ ago)", page.text)[1] == "2 days ago"
    assert "deployed 2 days ago" in ebb("list", "Shown-*").out


def test_in_another_account_only_its_own_push_ends_the_advice_after_a_lock(app, ebb):
    preview = old_preview(app, "Reopened", OTHER)
    namesake = old_preview(app, "Reopened")
    there = ["--account", OTHER]
    s3 = app.emulator.client("s3", account=OTHER)
    place = {"Bucket": STATE, "Key": f"cdkd/Reopened-Data/{REGION}/lock.json"}
    lock = {"owner": "runner@ci:1", "timestamp": days_ago(0), "expiresAt": days_ago(0) + 1_800_000, "operation": "deploy"}
    s3.put_object(**place, Body=json.dumps(lock).encode())
    assert ebb("destroy", *preview.stacks, "--yes", *there).code == 1
    s3.delete_object(**place)

    def advised():
        return [teardowns_in(ebb(screen, "Reopened-*", *there).out) for screen in ("list", "history")]

    namesake.push("unchanged")
    assert all(set(preview.stacks) in commands for commands in advised())
    preview.push("failed-in-data")
    assert advised() == [[], []]


def test_after_a_push_of_the_locked_stack_a_half_deleted_one_gets_only_a_plan(app, ebb):
    """Alone, its teardown could delete a key under the next deployment. With the other stack, it would take one that is in use."""
    preview = old_preview(app, "Pushed")
    keys = seed.StackBuilder(app.emulator, "HalfDeleted")
    seed.key(keys, "Key")
    link(keys, "Setting", keys.arn("Key"))
    keys.rows["Setting"]["dependencies"] = ["Key"]
    keys.write()
    with_fault = {"service": "ssm", "action": "DeleteParameter", "match": keys.name, "code": "ValidationException", "forever": True}
    app.emulator.add_faults(with_fault)
    assert ebb("destroy", keys.name, "--yes").code == 2
    app.emulator.remove_faults()
    release = lock_stack(app, seed.StackBuilder(app.emulator, "Pushed-Data"))
    assert ebb("destroy", keys.name, "Pushed-Data", "--yes").code != 0
    release()
    assert teardowns_in(ebb("list", keys.name).out) == [{keys.name, "Pushed-Data"}]

    preview.push("failed-in-data")
    for screen in ("list", "history"):
        shown = ebb(screen, keys.name).out
        assert teardowns_in(shown) == [] and f"ebb plan {keys.name}" in shown
    assert "Key" in keys.survivors()
    assert ebb.shell(ebb("plan", keys.name).command("To delete") + " --yes").code == 0 and keys.survivors() == []


def test_after_a_push_of_its_importer_a_refused_stack_still_needs_attention(app, ebb):
    preview = old_preview(app, "Importer")
    shared = seed.StackBuilder(app.emulator, "Imported")
    seed.parameter(shared, "Setting")
    shared.write(outputs={"Url": "value"}, exportNames=["Url"])
    key = f"cdkd/Importer-Data/{REGION}/state.json"
    app.put(key, json.loads(app.read(key)) | {"imports": [{"sourceStack": shared.name, "sourceRegion": REGION, "exportName": "Url"}]})
    assert ebb("destroy", shared.name, "--yes").code == 2
    assert any("Importer-Data" in stacks for stacks in teardowns_in(ebb("history", shared.name).out))

    preview.push("failed-in-data")
    for screen in ("list", "history"):
        shown = ebb(screen, shared.name).out
        assert teardowns_in(shown) == [] and "needs attention" in shown and f"ebb plan {shared.name}" in shown
