"""The quotas of manual snapshots in RDS, with AWS's default of 100 for instances and 100 for clusters."""

from __future__ import annotations

from typing import Any

from ..protocol import Reply
from . import Aws, answers, refusal

QUOTA = 100


def _used(aws: Aws) -> dict[str, int]:
    rds = aws("rds")
    found = {"ManualSnapshots": rds.describe_db_snapshots()["DBSnapshots"],
             "ManualClusterSnapshots": rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]}
    return {name: sum(one.get("SnapshotType") != "automated" for one in snapshots) for name, snapshots in found.items()}


def check_room(aws: Aws, quota: str, p: dict[str, Any]) -> None:
    """Refuse a delete with a final snapshot if the quota is used up."""
    if p.get("FinalDBSnapshotIdentifier") and _used(aws)[quota] >= QUOTA:
        raise refusal("snapshot-quota", QUOTA)


@answers("rds", "DescribeAccountAttributes")
def _account_attributes(aws: Aws, _: dict[str, Any]) -> Reply:
    quotas = "".join(f"<AccountQuota><AccountQuotaName>{name}</AccountQuotaName><Used>{used}</Used><Max>{QUOTA}</Max></AccountQuota>"
                     for name, used in _used(aws).items())
    result = f"<DescribeAccountAttributesResult><AccountQuotas>{quotas}</AccountQuotas></DescribeAccountAttributesResult>"
    return Reply(200, [("Content-Type", "text/xml")], f"<DescribeAccountAttributesResponse>{result}</DescribeAccountAttributesResponse>".encode())


@answers("rds", "DescribeDBClusterAutomatedBackups")
def _cluster_backups(_: Aws, __: dict[str, Any]) -> Reply:
    """moto retains no automated backups of a deleted cluster."""
    result = "<DescribeDBClusterAutomatedBackupsResult><DBClusterAutomatedBackups/></DescribeDBClusterAutomatedBackupsResult>"
    body = f"<DescribeDBClusterAutomatedBackupsResponse>{result}</DescribeDBClusterAutomatedBackupsResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body.encode())


@answers("rds", "DescribeDBInstanceAutomatedBackups")
def _instance_backups(_: Aws, __: dict[str, Any]) -> Reply:
    """Nor are those of a deleted instance retained."""
    result = "<DescribeDBInstanceAutomatedBackupsResult><DBInstanceAutomatedBackups/></DescribeDBInstanceAutomatedBackupsResult>"
    body = f"<DescribeDBInstanceAutomatedBackupsResponse>{result}</DescribeDBInstanceAutomatedBackupsResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body.encode())
