"""The wiring of docs/guide/get-a-stack-back.md, with Ebb's own rights. `make interop` runs the commands of cdkd."""

from __future__ import annotations

import datetime
import json
import re

import pytest

from app import REGION, App
from emulator import Emulator, seed


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="Shop*")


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

    shown = ebb.shell(re.findall(r"^  (ebb leftovers .*)", swept.out, re.MULTILINE)[0])
    assert re.findall(r"^  ((?:aws|AWS_|ebb retain).*)", shown.out, re.MULTILINE) == [
        f"aws kms cancel-key-deletion --key-id {stack.physical('Key')} --region {REGION}",
        f"aws kms enable-key --key-id {stack.physical('Key')} --region {REGION}",
        f"ebb retain Shop-1 Orders Uploads --stack-region {REGION}",
        f"AWS_REGION={REGION} cdkd import Shop-1 --resource 'Orders=Shop-1-Orders' --resource 'Uploads={stack.physical('Uploads')}'",
        f"AWS_REGION={REGION} cdkd deploy Shop-1 --exclusively",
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
    assert ebb.shell(ebb("leftovers", stack.name).command("First save the data")).code == 0
    shown = ebb("leftovers", stack.name).out
    assert cause in shown and "cdkd import" in shown and "ebb retain" not in shown and "leftovers delete" not in shown


def test_the_doctor_and_a_new_schedule_name_only_a_state_that_is_too_old_for_termination_protection(app, ebb):
    for title, version in (("Dev-old", 8), ("Dev-new", 14)):
        stack = seed.StackBuilder(app.emulator, title)
        seed.parameter(stack, "Setting")
        stack.write(version=version)
    for ran in (ebb("doctor"), ebb("schedule", "add", "nightly", "Dev-*", "--older-than", "30d", "--when", "rate(1 day)", "--dry-run")):
        assert ran.code == 0 and "Ebb cannot see terminationProtection in the state of Dev-old, because" in ran.out
