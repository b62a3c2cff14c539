"""What a key encrypts, with the real worker and its rights. The Rust tests have every list, and the rule."""

from __future__ import annotations

import pytest

from app import App, outcome
from emulator import Emulator, seed
from encrypted import database, volume
from linked_stacks import encrypted_table
from outcomes import DELETED

TIDY = {"onlyLeftovers": True, "deleteData": True, "deleteRetained": True}


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="*")


def key(stack, logical):
    return stack.rows[seed.key(stack, logical)]["attributes"]["Arn"]


def enabled(stack):
    keys = [logical for logical, row in stack.rows.items() if row["resourceType"] == "AWS::KMS::Key"]
    return [one for one in keys if stack.client("kms").describe_key(KeyId=stack.physical(one))["KeyMetadata"]["KeyState"] == "Enabled"]


def test_a_key_stays_for_data_under_another_name_and_goes_with_the_stacks_own(app):
    stack = seed.StackBuilder(app.emulator, "Keys")
    rds, ec2 = stack.client("rds"), stack.client("ec2")
    own = key(stack, "Own")
    stack.add("Disk", "AWS::EC2::Volume", volume(stack, own), {"KmsKeyId": own}, needs=["Own"], deletionPolicy="Delete")
    database(stack, "by-hand", key(stack, "OfRds"))
    rds.create_db_snapshot(DBInstanceIdentifier="by-hand", DBSnapshotIdentifier="saved")
    rds.delete_db_instance(DBInstanceIdentifier="by-hand", SkipFinalSnapshot=True)
    disk = volume(stack, key(stack, "OfEbs"))
    stack.write()

    (counter,) = app.emulator.add_faults({"service": "rds", "action": "DescribeDBClusterAutomatedBackups", "forever": True})
    assert (outcome(app.tear_down("Keys")), enabled(stack)) == (DELETED, ["OfRds", "OfEbs"])
    assert sum(call["id"] == counter for call in app.emulator.fired()) == 1
    stored = b"".join(app.read(path) for path in app.keys("ebb/"))
    assert b"encrypts the DB snapshot saved" in stored and b"could not ask what it encrypts" not in stored

    ec2.delete_volume(VolumeId=disk)
    app.tear_down("Keys", **TIDY)
    assert enabled(stack) == ["OfRds"]


def test_a_renamed_database_keeps_its_key_and_its_password(app):
    stack = seed.StackBuilder(app.emulator, "Renamed")
    arn = key(stack, "Key")
    password = f"{{{{resolve:secretsmanager:{stack.physical(seed.secret(stack, 'Password'))}:SecretString:password::}}}}"
    stack.add("Db", "AWS::RDS::DBInstance", "orders", {"KmsKeyId": arn, "MasterUserPassword": password}, needs=["Key", "Password"],
              attributes={"DbiResourceId": database(stack, "orders", arn)["DbiResourceId"]}, deletionPolicy="Retain")
    stack.write()
    assert outcome(app.tear_down("Renamed")) == DELETED
    stack.client("rds").modify_db_instance(DBInstanceIdentifier="orders", NewDBInstanceIdentifier="orders-old", ApplyImmediately=True)
    del stack.rows["Db"]  # AWS has nothing under that name.
    app.tear_down("Renamed", **TIDY)
    assert stack.survivors() == ["Key", "Password"]

    stack.client("rds").delete_db_instance(DBInstanceIdentifier="orders-old", SkipFinalSnapshot=True)
    app.tear_down("Renamed", **TIDY)
    assert stack.survivors() == []


def test_a_role_that_may_list_nothing_retains_the_key_and_deletes_the_rest(app):
    stack = seed.StackBuilder(app.emulator, "Older")
    seed.key(stack, "Key")
    seed.queue(stack, "Jobs")
    stack.write()
    services = ("backup", "docdb-elastic", "fsx", "memorydb", "neptune-graph", "rds", "redshift-serverless")
    app.emulator.add_faults(*({"service": one, "code": "AccessDeniedException", "status": 403, "forever": True} for one in services))
    ended = app.tear_down("Older")
    app.emulator.remove_faults()
    assert (outcome(ended), stack.survivors()) == (DELETED, ["Key"]) and "Ebb may not list that" in str(ended)


def test_a_table_that_aws_does_not_delete_has_the_key_that_it_names_by_an_alias(app, name):
    stack = seed.StackBuilder(app.emulator, name("Shop"))
    seed.key_alias(stack, "Alias", seed.key(stack, "Key"))
    encrypted_table(stack, stack.physical("Alias"))
    stack.write()
    app.emulator.add_faults({"service": "dynamodb", "action": "DeleteTable", "code": "AccessDeniedException", "forever": True})
    try:
        assert outcome(app.tear_down(stack.name)) != DELETED
    finally:
        app.emulator.remove_faults()
    assert enabled(stack) == ["Key"] and stack.survivors() == ["Key", "Alias", "Orders"]
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
