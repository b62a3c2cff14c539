"""The wiring of docs/guide/get-a-stack-back.md, with Ebb's own rights. `make interop` runs the commands of cdkd."""

from __future__ import annotations

import datetime
import json
import re
import time

import pytest

from app import REGION, App
from emulator import Emulator, seed
from reference_preview import days_ago, deploy_platform, deploy_preview


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="Shop*,Preview-7-*")


def deployed(app, name):
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.bucket(stack, "Uploads", objects=1, deletionPolicy="Retain")
    seed.table(stack, "Sessions")
    seed.key(stack, "Key", window=9)
    stack.write()
    return stack


def test_the_morning_after_a_sweep(app, ebb):
    stack = deployed(app, "Shop-1")
    swept = ebb("sweep", stack.name, "--yes")
    assert swept.code == 0 and re.search(r"Deleted data\n +Shop-1 +key Key, table Sessions\n", swept.out)
    app.wait_for_keepers()

    caller = stack.client("sts").get_caller_identity()["Arn"].split(":")[-1].split("/")[-1]
    runs = ebb("history", "--json").json["runs"]
    assert {(run["startedBy"]["is"], run["caller"]) for run in runs} == {("command", caller), ("sweep", caller)}
    assert f"{caller} (sweep manual)" in ebb("history").out
    for run in runs:
        page = run["reports"][0].split("/", 3)[3]
        report = json.loads(app.read(page.replace(".html", ".json")))
        assert report.get("run", report)["caller"] == caller and f"<dt>Started by</dt><dd>{caller}</dd>" in str(app.read(page))

    assert re.findall(r"^  (ebb restore .*)", swept.out, re.MULTILINE) == ["ebb restore Shop-1"]
    shown = ebb("leftovers", stack.name)
    assert re.findall(r"^  ((?:aws|AWS_|ebb re).*)", shown.out, re.MULTILINE) == [
        f"aws kms cancel-key-deletion --key-id {stack.physical('Key')} --region {REGION}",
        f"aws kms enable-key --key-id {stack.physical('Key')} --region {REGION}",
        f"ebb restore Shop-1 --stack-region {REGION}",
    ]
    [key] = [one for one in ebb("leftovers", stack.name, "--json").json["leftovers"] if one["kind"] == "pendingDeletion"]
    in_aws = stack.client("kms").describe_key(KeyId=key["physicalId"])["KeyMetadata"]["DeletionDate"]
    assert abs(in_aws - datetime.datetime.fromtimestamp(key["awsDeletesAt"] / 1000, datetime.UTC)) < datetime.timedelta(minutes=10)

    assert ebb.shell(shown.command("To delete bucket Uploads, table Orders for good") + " --yes").code == 0
    assert not {"Orders", "Uploads"} & set(stack.survivors())


@pytest.mark.parametrize(("title", "cause"), [("Shop-2", "someone has saved it"), ("Other", "AllowDeleteRetained")])
def test_no_command_frees_a_name_against_a_choice_or_a_guardrail(app, ebb, title, cause):
    stack = deployed(app, title)
    assert ebb("destroy", stack.name, "--yes").code == 0
    app.wait_for_keepers()
    assert ebb("save", stack.name, "Orders", "Uploads").code == 0
    shown = ebb("leftovers", stack.name).out
    assert cause in shown and "ebb restore" in shown and "  ebb leftovers delete" not in shown


def test_a_preview_with_a_saved_bucket_and_a_saved_pool(app, ebb):
    deploy_platform(app.emulator, at=days_ago(9))
    preview = deploy_preview(app.emulator, "Preview-7", at=days_ago(5))
    assert ebb("save", "Preview-7-Data", "Uploads", "Users").code == 0
    assert "memberships are lost" not in ebb("plan", *preview.stacks).out
    assert re.findall(r"decide about (.*) again:", ebb("leftovers", "Preview-7-Data").out) == ["bucket Uploads", "user pool Users"]

    swept = ebb("sweep", "Preview-7-*", "--yes")
    assert swept.code == 0 and "deployment can delete the saved bucket" in swept.out
    assert {"Data/Uploads: file", "Data/Users: membership"} <= preview.contents.left()
    plan = ["leftovers", "delete", "Preview-7-Data", "--dry-run", "--delete-data", "--delete-retained", "--confirm-resource"]
    assert "memberships are lost" in ebb(*plan, "UsersAdmins").out
    with_pool = ebb(*plan, "UsersAdmins,Users").out
    assert "Lost for good" in with_pool and "memberships are lost" not in with_pool
    assert "A deployment can delete bucket Uploads" in ebb("leftovers", "Preview-7-*").out
    listed = ebb("leftovers", "Preview-7-*", "--json").json
    [restore] = (step["command"] for step in listed["nextCommands"])
    assert restore.startswith("ebb restore 'Preview-7-*' ") and "waysBack" not in listed
    summary = ebb.shell(f"{restore} --json").json
    script = (ebb.home / summary["file"]).read_text()
    imports = script.partition("for_each_stack() {")[2].partition("\n}")[0]
    assert "|admins" in imports and "LogGroup" not in imports
    assert "deploy Preview-7-Api Preview-7-Data Preview-7-Web --exclusively" in script
    assert all(f"={preview.contents.physical(name)}" in imports for name in ("Data/Key", "Data/Orders", "Web/Pages"))
    assert summary["empty"] == ["Preview-7-Data: secret Token", "Preview-7-Web: table Sessions"]
    assert summary["staysSaved"] == ["Preview-7-Data: bucket Uploads, user pool Users"]
    assert ebb("destroy", "Platform", "--yes").code == 0


def test_only_a_newer_state_shows_that_a_key_is_rescued(app, ebb):
    stack = deployed(app, "Rescued")
    assert ebb("destroy", stack.name, "--yes").code == 0
    for written, is_listed in ((days_ago(1), True), (int(time.time() * 1000), False)):
        stack.write(lastModified=written)
        assert ("AWS deletes the key" in ebb("leftovers", stack.name).out) == is_listed


def test_the_doctor_and_a_new_schedule_name_only_a_state_that_is_too_old_for_termination_protection(app, ebb):
    for title, version in (("Dev-old", 8), ("Dev-new", 14)):
        stack = seed.StackBuilder(app.emulator, title)
        seed.parameter(stack, "Setting")
        stack.write(version=version)
    for ran in (ebb("doctor"), ebb("schedule", "add", "nightly", "Dev-*", "--older-than", "30d", "--when", "rate(1 day)", "--dry-run")):
        assert ran.code == 0 and "Ebb cannot see terminationProtection in the state of Dev-old, because" in ran.out
