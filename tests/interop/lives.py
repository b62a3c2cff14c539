"""The two lives of an app: cdkd deploys it, Ebb tears it down, and both happen again. AWS's APIs judge each step."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cdkd import Cdkd, FailedError

from app import REGION, App, outcome
from emulator import seed
from emulator.cloudcontrol_types import KINDS
from emulator.seed import defaults
from emulator.seed.exists import CHECKS

Row = dict[str, Any]
# They are no resources of their own. The checks of the other resources show what they did.
WITHOUT_CHECK = {"AWS::CloudFormation::Stack", "Custom::S3AutoDeleteObjects", "Custom::VpcRestrictDefaultSG", defaults.ATTACHMENT}
# Before this schema version, cdkd gives a resource the same name in each life of a stack.
NEW_NAMES = 13

for _kind in ("AWS::Lambda::Alias", "AWS::Lambda::Version"):
    CHECKS.setdefault(_kind, ("lambda", lambda client, ident, _, kind=_kind: KINDS[kind].read(client, ident)))


@dataclass(frozen=True)
class Expected:
    # In the order of their teardown.
    stacks: tuple[str, ...]
    # The types of the resources that a teardown without options leaves, sorted.
    retained: tuple[str, ...] = ()
    final_snapshots: int = 0


APPS = {
    "serverless": Expected(("Orders",), ("AWS::DynamoDB::Table", "AWS::Logs::LogGroup")),
    # The key stays for the log group that it encrypts.
    "storage": Expected(("Files",), ("AWS::KMS::Key", "AWS::Logs::LogGroup", "AWS::Logs::LogGroup", "AWS::S3::Bucket")),
    "database": Expected(("Data", "Network"), final_snapshots=1),
}


def require(holds: object, what: str, found: object) -> None:
    if not holds:
        raise FailedError(f"{what}: {found}")


@dataclass
class Lives:
    ebb: App
    cdkd: Cdkd
    assembly: Path
    expected: Expected

    def run(self) -> str:
        """Returns what was done."""
        rows = self.deploy()
        version = max(state["version"] for state in self.states())
        left = self.tear_down(rows, self.expected.retained)
        if version < NEW_NAMES:
            for row in left:
                self.delete_by_hand(row)
        self.tear_down(self.deploy(), (), deleteData=True, deleteRetained=True)
        return f"{len(rows)} resources in schema {version}, {len(left)} retained"

    def deploy(self) -> list[Row]:
        """Returns the resources that can be checked."""
        self.cdkd(self.ebb.emulator.environment(), "deploy", "--all", "--yes", "--app", str(self.assembly))
        rows = [row for state in self.states() for row in state["resources"].values() if row["resourceType"] not in WITHOUT_CHECK]
        require(rows, "cdkd wrote no state", self.ebb.keys("cdkd/"))
        missing = [row for row in rows if not self.exists(row)]
        require(not missing, "cdkd has recorded resources that do not exist", names(missing))
        for row in rows:
            if row["resourceType"] == "AWS::S3::Bucket":
                self.ebb.emulator.client("s3").put_object(Bucket=row["physicalId"], Key="used.txt", Body=b"used")
        return rows

    def tear_down(self, rows: list[Row], retained: tuple[str, ...], **options: bool) -> list[Row]:
        """Returns the resources that are left."""
        before = self.snapshots()
        for stack in self.expected.stacks:
            found = self.ebb.tear_down(stack, **options)
            require(outcome(found) == ("SUCCEEDED", "Deleted"), f"the teardown of {stack} has failed", found.get("cause") or found.get("output"))
            unknown = [warning for warning in found["output"].get("warnings", []) if "Ebb does not know" in warning]
            require(not unknown, "cdkd has new fields; see functions/core/src/cdkd/state/fields.rs", unknown)
        left = [row for row in rows if self.exists(row)]
        require(tuple(sorted(row["resourceType"] for row in left)) == retained, f"only {retained} may be left", names(left))
        require(self.snapshots() - before == self.expected.final_snapshots, "the number of final snapshots is wrong", self.snapshots() - before)
        files = self.keys("state.json") + self.keys("lock.json")
        require(not files, "states or locks are left", files)
        return left

    def delete_by_hand(self, row: Row) -> None:
        kind = KINDS[row["resourceType"]]
        client = self.ebb.emulator.client(kind.service)
        if row["resourceType"] == "AWS::S3::Bucket":
            client.delete_object(Bucket=row["physicalId"], Key="used.txt")
        kind.delete(client, row["physicalId"])

    def exists(self, row: Row) -> bool:
        return seed.exists(self.ebb.emulator, row)

    def snapshots(self) -> int:
        return len(self.ebb.emulator.direct_client("rds").describe_db_snapshots()["DBSnapshots"])

    def keys(self, file: str) -> list[str]:
        """The keys of this file for the app's stacks and their nested stacks."""
        keys = [key for key in self.ebb.keys("cdkd/") if key.endswith(f"/{REGION}/{file}")]
        return [key for key in keys if key.split("/")[1].split("~")[0] in self.expected.stacks]

    def states(self) -> list[dict[str, Any]]:
        return [json.loads(self.ebb.read(key) or b"") for key in self.keys("state.json")]


def names(rows: list[Row]) -> list[str]:
    return [f"{row['resourceType']} {row['physicalId']}" for row in rows]
