"""Databases, backups, directory and table buckets."""

from __future__ import annotations

from typing import Any

from ..protocol import Reply, json_reply
from . import Aws, answers, refusal, refuses
from .snapshots import check_room


@refuses("rds", "DeleteDBSubnetGroup")
def _subnet_group(aws: Aws, p: dict[str, Any]) -> None:
    for instance in aws("rds").describe_db_instances()["DBInstances"]:
        if (instance.get("DBSubnetGroup") or {}).get("DBSubnetGroupName") == p["DBSubnetGroupName"]:
            raise refusal("db-subnet-group-in-use", p["DBSubnetGroupName"], instance["DBInstanceIdentifier"])


@refuses("rds", "DeleteDBInstance")
def _instance(aws: Aws, p: dict[str, Any]) -> None:
    found = aws("rds").describe_db_instances(DBInstanceIdentifier=p["DBInstanceIdentifier"])["DBInstances"]
    without = str(p.get("SkipFinalSnapshot")).lower() != "true" and not p.get("FinalDBSnapshotIdentifier")
    if found and not found[0].get("DBClusterIdentifier") and without:
        raise refusal("final-snapshot-undecided")
    check_room(aws, "ManualSnapshots", p)


@refuses("rds", "DeleteDBCluster", "ModifyDBCluster")
def _stopped_cluster(aws: Aws, p: dict[str, Any]) -> None:
    name = p["DBClusterIdentifier"]
    found = aws("rds").describe_db_clusters(DBClusterIdentifier=name)["DBClusters"][0]
    if found["Status"] == "stopped":
        raise refusal("db-cluster-stopped", name)
    if p["Action"] == "DeleteDBCluster" and found["DBClusterMembers"] and not found.get("DeletionProtection"):
        raise refusal("db-cluster-has-instances")
    check_room(aws, "ManualClusterSnapshots", p)


@answers("rds", "DeleteDBCluster")
def _final_cluster_snapshot(aws: Aws, p: dict[str, Any]) -> None:
    """Take the final snapshot of a cluster. MiniStack takes only those of instances, and none of DocumentDB."""
    name = p.get("FinalDBSnapshotIdentifier")
    found = aws("rds").describe_db_clusters()["DBClusters"]
    cluster = next((c for c in found if c["DBClusterIdentifier"] == p["DBClusterIdentifier"]), None)
    if not name or not cluster or cluster["Engine"] == "docdb":
        return
    if not cluster.get("DeletionProtection") and not cluster["DBClusterMembers"]:
        aws("rds").create_db_cluster_snapshot(DBClusterIdentifier=p["DBClusterIdentifier"], DBClusterSnapshotIdentifier=name)


@answers("elasticache", "DeleteCacheCluster")
def _final_cache_snapshot(aws: Aws, p: dict[str, Any]) -> None:
    if p.get("FinalSnapshotIdentifier"):
        aws("elasticache").create_snapshot(CacheClusterId=p["CacheClusterId"], SnapshotName=p["FinalSnapshotIdentifier"])


@answers("s3", "CreateSession")
def _session(aws: Aws, _: dict[str, Any]) -> Reply:
    """Create the session that a client needs for a directory bucket. It has all permissions."""
    keys = f"<AccessKeyId>{aws.account}</AccessKeyId><SecretAccessKey>test</SecretAccessKey><SessionToken>session</SessionToken>"
    until = "<Expiration>2099-01-01T00:00:00Z</Expiration>"
    body = f"<CreateSessionResult><Credentials>{keys}{until}</Credentials></CreateSessionResult>"
    return Reply(200, [("Content-Type", "application/xml")], body.encode())


@refuses("backup", "DeleteBackupPlan")
def _backup_plan(aws: Aws, p: dict[str, Any]) -> None:
    if aws("backup").list_backup_selections(BackupPlanId=p["backupPlanId"])["BackupSelectionsList"]:
        raise refusal("backup-plan-has-selections")


def _recovery_points(aws: Aws, vault: str) -> list[dict[str, Any]]:
    """The points of the vault's backup jobs. MiniStack keeps the jobs, but no points."""
    deleted = aws.memory.get("deleted_recovery_points", ())
    jobs = aws("backup").list_backup_jobs()["BackupJobs"]
    arns = [job["RecoveryPointArn"] for job in jobs if job["BackupVaultName"] == vault]
    return [{"RecoveryPointArn": arn, "BackupVaultName": vault, "Status": "COMPLETED"} for arn in arns if arn not in deleted]


@answers("backup", "ListRecoveryPointsByBackupVault")
def _list_recovery_points(aws: Aws, p: dict[str, Any]) -> Reply | None:
    points = _recovery_points(aws, p["backupVaultName"])
    return json_reply({"RecoveryPoints": points}, content_type="application/json") if points else None


@answers("backup", "ListRecoveryPointsByResource")
def _list_recovery_points_of_resource(aws: Aws, p: dict[str, Any]) -> Reply:
    deleted = aws.memory.get("deleted_recovery_points", ())
    arns = [job["RecoveryPointArn"] for job in aws("backup").list_backup_jobs()["BackupJobs"] if job["ResourceArn"] == p["resourceArn"]]
    points = [{"RecoveryPointArn": arn, "Status": "COMPLETED"} for arn in arns if arn not in deleted]
    return json_reply({"RecoveryPoints": points}, content_type="application/json")


@answers("backup", "DeleteRecoveryPoint")
def _delete_recovery_point(aws: Aws, p: dict[str, Any]) -> Reply:
    aws.memory.setdefault("deleted_recovery_points", set()).add(p["recoveryPointArn"])
    return json_reply({}, content_type="application/json")


@refuses("backup", "DeleteBackupVault")
def _backup_vault(aws: Aws, p: dict[str, Any]) -> None:
    if _recovery_points(aws, p["backupVaultName"]):
        raise refusal("vault-not-empty")


@refuses("s3tables", "DeleteTableBucket")
def _table_bucket(aws: Aws, p: dict[str, Any]) -> None:
    if aws("s3tables").list_namespaces(tableBucketARN=p["tableBucketARN"])["namespaces"]:
        raise refusal("table-bucket-not-empty")
