"""A need is marked when a run sees it, and ends when AWS has neither the data nor a copy of it. Judged by AWS's APIs."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed
from emulator.seed.builder import STATE_BUCKET, StackBuilder
from outcomes import DELETED, DONE


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator)


def instance(rds, name):
    made = rds.create_db_instance(DBInstanceIdentifier=name, DBInstanceClass="db.m5.large", Engine="mysql", MasterUsername="admin",
                                  MasterUserPassword="hunter2-long", AllocatedStorage=100, BackupRetentionPeriod=0)["DBInstance"]
    return ("AWS::RDS::DBInstance", {"DbiResourceId": made["DbiResourceId"]},
            lambda: rds.delete_db_instance(DBInstanceIdentifier=name, FinalDBSnapshotIdentifier=f"{name}-final"),
            lambda: rds.delete_db_snapshot(DBSnapshotIdentifier=f"{name}-final"))


def cluster(rds, name):
    made = rds.create_db_cluster(DBClusterIdentifier=name, Engine="aurora-mysql", MasterUsername="admin", MasterUserPassword="hunter2-long")
    return ("AWS::RDS::DBCluster", {"DBClusterResourceId": made["DBCluster"]["DbClusterResourceId"]},
            lambda: rds.delete_db_cluster(DBClusterIdentifier=name, FinalDBSnapshotIdentifier=f"{name}-final"),
            lambda: rds.delete_db_cluster_snapshot(DBClusterSnapshotIdentifier=f"{name}-final"))


@pytest.mark.parametrize("make", [instance, cluster])
def test_an_inherited_key_stays_until_the_last_snapshot_of_a_database_that_ebb_never_listed_is_gone(app, make):
    keys, prod = StackBuilder(app.emulator, f"Keys-{make.__name__}"), StackBuilder(app.emulator, f"Prod-{make.__name__}")
    seed.key(keys, "Key", deletionPolicy="Delete")
    name, s3 = f"restored-{make.__name__}", app.emulator.client("s3")
    resource_type, attributes, delete_database, delete_snapshot = make(app.emulator.client("rds"), name)
    prod.add("Db", resource_type, name, {"Engine": "mysql"}, attributes=attributes, observedProperties={"KmsKeyId": keys.arn("Key")})
    keys.write()
    prod.write()
    assert outcome(app.tear_down(keys.name)) == DELETED and keys.survivors() == ["Key"]

    # As `cdkd destroy` does it.
    delete_database()
    s3.delete_object(Bucket=STATE_BUCKET, Key=f"cdkd/{prod.name}/{REGION}/state.json")
    assert outcome(app.tear_down(keys.name, onlyLeftovers=True, deleteData=True)) == DONE and keys.survivors() == ["Key"]

    delete_snapshot()
    assert outcome(app.tear_down(keys.name, onlyLeftovers=True, deleteData=True)) == DONE and keys.survivors() == []
    assert s3.list_objects_v2(Bucket=STATE_BUCKET, Prefix=f"ebb/needed-keys/{keys.physical('Key')}")["KeyCount"] == 0


def test_the_key_of_a_deleted_database_stays_until_aws_backup_has_no_recovery_point_of_it(app):
    stack, rds, backup = StackBuilder(app.emulator, "BackedUp"), app.emulator.client("rds"), app.emulator.client("backup")
    seed.key(stack, "Key", deletionPolicy="Delete")
    resource_type, attributes, _, _ = instance(rds, "backed-up")
    stack.add("Db", resource_type, "backed-up", {"KmsKeyId": stack.arn("Key")}, attributes=attributes, deletionPolicy="Delete")
    stack.write()
    arn = rds.describe_db_instances(DBInstanceIdentifier="backed-up")["DBInstances"][0]["DBInstanceArn"]
    backup.create_backup_vault(BackupVaultName="central")
    job = backup.start_backup_job(BackupVaultName="central", ResourceArn=arn, IamRoleArn="arn:aws:iam::123456789012:role/backup")

    def key_state():
        return app.emulator.client("kms").describe_key(KeyId=stack.physical("Key"))["KeyMetadata"]["KeyState"]

    assert outcome(app.tear_down(stack.name)) == DELETED and key_state() == "Enabled"
    backup.delete_recovery_point(BackupVaultName="central", RecoveryPointArn=job["RecoveryPointArn"])
    assert outcome(app.tear_down(stack.name, onlyLeftovers=True, deleteData=True)) == DONE and key_state() == "PendingDeletion"
