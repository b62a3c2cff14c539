"""What a key encrypts, with the real worker and its rights. The Rust tests have every list, and the rule."""

from __future__ import annotations

import time

import pytest

from app import App, outcome
from emulator import Emulator, seed
from emulator.backdating import backdated
from encrypted import database, file_system, grant, table, volume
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


def stored(app):
    return b"".join(app.read(path) for path in app.keys("ebb/")).decode(errors="replace")


def deny(app, service, action, match, code, status):
    message = "User: ebb is not authorized to perform this with an explicit deny in a resource-based policy"
    app.emulator.add_faults({"service": service, "action": action, "match": match, "agent": "rust", "code": code, "status": status,
                             "message": message, "forever": True})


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
    assert "encrypts the DB snapshot saved" in stored(app) and "could not ask what it encrypts" not in stored(app)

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


def test_a_grant_holds_its_key_only_while_its_resource_outlives_the_run(app, name):
    """The emulator retires no grant, so each of these outlives its resource."""
    stack = seed.StackBuilder(app.emulator, name("Granted"))
    own, of_gone = key(stack, "Own"), key(stack, "OfGone")
    stack.add("Files", "AWS::EFS::FileSystem", file_system(stack, own), {"Encrypted": True, "KmsKeyId": own}, needs=["Own"], deletionPolicy="Delete")
    seed.function(stack, "Api", seed.role(stack, "Role"), needs=["Own"])
    grant(stack, own, "lambda", {"aws:lambda:FunctionArn": stack.arn("Api")}, grantee=stack.arn("Role"))
    efs = stack.client("efs")
    efs.delete_file_system(FileSystemId=file_system(stack, of_gone))
    stack.client("dynamodb").delete_table(TableName=table(stack, name("gone"), of_gone))
    files = file_system(stack, key(stack, "OfFiles"))
    outside = seed.StackBuilder(app.emulator, name("Outside"))
    seed.function(outside, "Job", seed.role(outside, "Role"))
    grant(stack, key(stack, "OfJob"), "lambda", {"aws:lambda:FunctionArn": outside.arn("Job")}, grantee=outside.arn("Role"))
    stack.write()

    assert (outcome(app.tear_down(stack.name)), enabled(stack)) == (DELETED, ["OfFiles", "OfJob"])
    assert f"has a grant for the EFS file system {files}" in stored(app)

    efs.delete_file_system(FileSystemId=files)
    app.tear_down(stack.name, **TIDY)
    assert enabled(stack) == ["OfJob"]
    app.tear_down(stack.name, **TIDY, confirmResources=["OfJob"])
    assert enabled(stack) == []


def test_a_table_that_keeps_ebb_out_holds_only_its_own_key(app, name):
    stack = seed.StackBuilder(app.emulator, name("Beside"))
    seed.key(stack, "Unused")
    locked = table(stack, name("locked"), key(stack, "OfTable"))
    stack.write()
    deny(app, "dynamodb", "DescribeTable", locked, "AccessDeniedException", 400)
    assert (outcome(app.tear_down(stack.name)), enabled(stack)) == (DELETED, ["OfTable"])
    assert f"has a grant for the table {locked}" in stored(app)


def test_a_bucket_that_keeps_ebb_out_holds_only_older_keys_until_ebb_may_read_it(app, name):
    stack = seed.StackBuilder(app.emulator, name("Around"))
    locked, hour_ago = name("locked").lower(), int(time.time() - 3600) * 1000
    with backdated(stack.client("kms"), hour_ago - 60_000):
        seed.key(stack, "Older")
    with backdated(stack.client("s3"), hour_ago) as s3:
        s3.create_bucket(Bucket=locked)
    seed.key(stack, "Newer")
    stack.write()
    deny(app, "s3", "GetBucketEncryption", locked, "AccessDenied", 403)
    assert (outcome(app.tear_down(stack.name)), enabled(stack)) == (DELETED, ["Older"])
    assert f"may encrypt the bucket {locked}" in stored(app)

    app.emulator.remove_faults()
    app.tear_down(stack.name, **TIDY)
    assert enabled(stack) == []


def test_a_secret_that_only_the_list_still_has_holds_no_key(app, name):
    """The emulator's list does not lag, so a fault makes the direct read say that one secret is gone."""
    stack = seed.StackBuilder(app.emulator, name("Lagging"))
    for logical in ("OfGone", "OfSecret"):
        stack.client("secretsmanager").create_secret(Name=f"{stack.name}-{logical}", SecretString="x", KmsKeyId=key(stack, logical))
    stack.write()
    app.emulator.add_faults({"service": "secretsmanager", "action": "DescribeSecret", "match": "OfGone", "code": "ResourceNotFoundException",
                             "message": "Secrets Manager can't find the specified secret.", "forever": True})
    assert (outcome(app.tear_down(stack.name)), enabled(stack)) == (DELETED, ["OfSecret"])
