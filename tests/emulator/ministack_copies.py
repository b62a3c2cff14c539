"""What MiniStack lacks for the question what a key encrypts. These changes are made in its process."""

from __future__ import annotations

import json
import re
from typing import Any

from ministack.services import ec2, rds, secretsmanager

# The status, the headers and the body.
Answer = tuple[int, dict[str, str], bytes]
# https://docs.aws.amazon.com/AmazonRDS/latest/APIReference/API_DescribeDBSnapshots.html
_PAGE = 100


def apply() -> None:
    _list_db_snapshots_in_pages()
    _rename_db_instances()
    _report_the_keys_of_ebs()
    _list_the_keys_of_secrets()


def _list_db_snapshots_in_pages() -> None:
    describe = rds._ACTION_MAP["DescribeDBSnapshots"]

    def page(p: dict[str, Any]) -> Answer:
        status, headers, body = describe(p)
        snapshots = re.findall(r"<DBSnapshot>.*?</DBSnapshot>", body.decode(), re.DOTALL)
        if len(snapshots) <= _PAGE:
            return status, headers, body
        first = int(rds._p(p, "Marker") or 0)
        marker = f"<Marker>{first + _PAGE}</Marker>" if first + _PAGE < len(snapshots) else ""
        result = f"<DBSnapshots>{''.join(snapshots[first:first + _PAGE])}</DBSnapshots>{marker}"
        return rds._xml(status, "DescribeDBSnapshotsResponse", f"<DescribeDBSnapshotsResult>{result}</DescribeDBSnapshotsResult>")

    rds._ACTION_MAP["DescribeDBSnapshots"] = page


def _rename_db_instances() -> None:
    """The resource ID stays: https://docs.aws.amazon.com/AmazonRDS/latest/APIReference/API_DBInstance.html"""
    modify = rds._ACTION_MAP["ModifyDBInstance"]

    def rename(p: dict[str, Any]) -> Answer:
        status, headers, body = modify(p)
        old, new = rds._p(p, "DBInstanceIdentifier"), rds._p(p, "NewDBInstanceIdentifier")
        if new and old in rds._instances:
            instance = rds._instances.pop(old)
            rds._instances[new] = instance | {"DBInstanceIdentifier": new, "DBInstanceArn": instance["DBInstanceArn"].removesuffix(old) + new}
        return status, headers, body

    rds._ACTION_MAP["ModifyDBInstance"] = rename


def _report_the_keys_of_ebs() -> None:
    """A snapshot has the key of its volume: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_Snapshot.html"""
    create, of_volume, of_snapshot = ec2._ACTION_MAP["CreateVolume"], ec2._volume_inner_xml, ec2._snapshot_inner_xml
    # By random IDs, so a reset need not clear it.
    keys: dict[str, str] = {}

    def create_volume(p: dict[str, Any]) -> Answer:
        status, headers, body = create(p)
        if (key := ec2._p(p, "KmsKeyId")) and (volume := re.search(r"<volumeId>(.*?)<", body.decode())):
            keys[volume[1]] = f"<kmsKeyId>{key}</kmsKeyId>"
        return status, headers, body

    ec2._ACTION_MAP["CreateVolume"] = create_volume
    ec2._volume_inner_xml = lambda volume: of_volume(volume) + keys.get(volume["VolumeId"], "")
    ec2._snapshot_inner_xml = lambda snapshot: of_snapshot(snapshot) + keys.get(snapshot["VolumeId"], "")


def _list_the_keys_of_secrets() -> None:
    """https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_SecretListEntry.html"""
    list_secrets = secretsmanager._list_secrets

    def with_keys(data: dict[str, Any]) -> Answer:
        status, headers, body = list_secrets(data)
        page = json.loads(body)
        for entry in page["SecretList"]:
            if key := secretsmanager._secrets[entry["Name"]].get("KmsKeyId"):
                entry["KmsKeyId"] = key
        return status, headers, json.dumps(page).encode()

    secretsmanager._list_secrets = with_keys
