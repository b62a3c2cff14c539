"""What earlier deployments have left, with the real worker, roles and command. The planner's own tests play every history."""

from __future__ import annotations

import pytest

from app import STATE_BUCKET, App
from emulator import Emulator
from examples import Example
from recorded_history import create_table, replay

ALL = ("--delete-data", "--delete-retained", "--yes")
DAY = 86_400


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="*")


def tables(app, stack):
    return [name for name in app.emulator.client("dynamodb").list_tables()["TableNames"] if name.startswith(f"{stack}-")]


def is_enabled(app, key):
    return app.emulator.client("kms").describe_key(KeyId=key)["KeyMetadata"]["KeyState"] == "Enabled"


def orphans(ebb, stack):
    return sorted(left["type"] for left in ebb("leftovers", stack, "--json").json["leftovers"] if left["kind"] == "orphan")


def test_the_example_of_the_manual(app, tmp_path):
    (key,) = replay(app, "renamed", "Shop")
    with Example("docs/rules/earlier-deployments.md", app, tmp_path) as example:
        assert (example.run_next().code, tables(app, "Shop"), is_enabled(app, key)) == (0, ["Shop-OrdersA9B65338"], True)
        assert (example.run_next().code, tables(app, "Shop"), is_enabled(app, key)) == (0, [], False)


def test_a_delete_of_leftovers_prints_the_confirmation_for_its_orphans(app, ebb):
    replay(app, "rollback-command-pushed", "Twice")
    assert ebb("destroy", "Twice", "--yes").code == 0
    ended = ebb("leftovers", "delete", "Twice", *ALL)
    assert orphans(ebb, "Twice") == ["AWS::DynamoDB::Table", "AWS::KMS::Key"]
    assert ebb.shell(ended.command("To delete the orphans") + " --yes").code == 0
    assert (orphans(ebb, "Twice"), tables(app, "Twice")) == ([], [])


def test_a_table_that_is_newer_than_the_removal_is_another_one(app, ebb):
    (key,) = replay(app, "delete-key-removed", "Namesake", seconds_ago=DAY)
    # S3 would date the old versions today, so only the events tell when the table has left.
    s3 = app.emulator.client("s3")
    for version in s3.list_object_versions(Bucket=STATE_BUCKET, Prefix="cdkd/Namesake/")["Versions"]:
        if not version["IsLatest"]:
            s3.delete_object(Bucket=STATE_BUCKET, Key=version["Key"], VersionId=version["VersionId"])
    assert ebb("destroy", "Namesake", *ALL).code == 0
    assert (orphans(ebb, "Namesake"), len(tables(app, "Namesake")), is_enabled(app, key)) == ([], 1, False)


def test_a_table_that_is_made_again_with_the_same_key_keeps_it(app, ebb):
    (key,) = replay(app, "delete-key-removed", "Restored")
    (table,) = tables(app, "Restored")
    app.emulator.client("dynamodb").delete_table(TableName=table)
    create_table(app, table, SSESpecification={"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": key})
    assert ebb("destroy", "Restored", *ALL).code == 0
    assert (orphans(ebb, "Restored"), is_enabled(app, key)) == (["AWS::DynamoDB::Table"], True)


def test_a_cancelled_first_deployment_is_listed_once_its_lock_is_removed(app, ebb):
    replay(app, "first-cancelled-no-flags", "Cancelled")
    assert "deployment not finished" in ebb("list", "Cancelled").out.lower()
    refused = ebb("destroy", "Cancelled", "--if-exists", "--yes")
    assert refused.code == 1 and "ebb unlock Cancelled" in refused.out + refused.err
    assert ebb("unlock", "Cancelled", "--yes").code == 0

    ended = ebb("destroy", "Cancelled", "--if-exists", *ALL)
    assert ended.code == 0 and "still in AWS" in ended.out
    assert (orphans(ebb, "Cancelled"), len(tables(app, "Cancelled"))) == (["AWS::DynamoDB::Table", "AWS::SQS::Queue"], 1)
    shown = ebb("leftovers", "Cancelled")
    assert "Leftovers of 1 stack need attention" in shown.out
    assert ebb.shell(shown.command("To leave them in AWS for good") + " --yes").code == 0
    assert orphans(ebb, "Cancelled") == []


def test_without_a_sweep_of_leftovers_a_printed_command_ends_the_call_after_deletes_by_hand(app, ebb):
    replay(app, "first-cancelled-no-flags", "ByHand")
    assert ebb("unlock", "ByHand", "--yes").code == 0
    assert ebb("sweep", "ByHand", "--yes").code == 0
    sqs = app.emulator.client("sqs")
    sqs.delete_queue(QueueUrl=sqs.list_queues(QueueNamePrefix="ByHand-")["QueueUrls"][0])
    app.emulator.client("dynamodb").delete_table(TableName=tables(app, "ByHand")[0])
    shown = ebb("leftovers", "ByHand")
    assert "ByHand" in ebb("list").out
    assert ebb.shell(shown.command("Then dismiss") + " --yes").code == 0
    checked = ebb.shell(shown.command("Then let Ebb ask") + " --yes")
    assert checked.code == 0 and "ByHand: Nothing to delete" in checked.out, checked.out
    assert "ByHand" not in ebb("list").out
    assert ebb("sweep", "ByHand", "--yes").code == 0
    assert b"ByHand" not in app.read("ebb/index/cdkd/failures.json")


def test_a_sweep_chooses_a_cancelled_deployment_only_after_its_lock_has_expired(app, ebb):
    replay(app, "first-cancelled-no-flags", "NightOld", seconds_ago=DAY)
    replay(app, "first-cancelled-no-flags", "NightRunning", seconds_ago=600)
    assert ebb("sweep", "Night*", "--older-than", "5min", "--yes").code == 0
    assert "AWS::DynamoDB::Table" in orphans(ebb, "NightOld") and app.lock("NightOld") is None
    assert orphans(ebb, "NightRunning") == [] and app.lock("NightRunning")["operation"] == "deploy"


def test_the_doctor_names_a_bucket_without_versioning(app, ebb):
    for status, is_named in (("Suspended", True), ("Enabled", False)):
        app.emulator.client("s3").put_bucket_versioning(Bucket=STATE_BUCKET, VersioningConfiguration={"Status": status})
        assert ("has no versioning" in ebb("doctor", "--json").out) == is_named
