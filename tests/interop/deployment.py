"""`Deployment`: an app of `apps.js` that cdkd deploys. AWS's APIs judge what is left of it. `make conformance` uses this, too."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from emulator.cloudcontrol import is_absent
from emulator.cloudcontrol_types import KINDS
from emulator.seed import defaults
from emulator.seed.exists import CHECKS, Check, read

from .account import Account
from .cdkd import NOWHERE, Cdkd, FailedError, environment, run

Row = dict[str, Any]
HERE = Path(__file__).resolve().parent
# They are no resources of their own. The checks of the other resources show what they did.
WITHOUT_CHECK = {"AWS::CloudFormation::Stack", "Custom::S3AutoDeleteObjects", "Custom::VpcRestrictDefaultSG", defaults.ATTACHMENT}
LOG_GROUP = "AWS::Logs::LogGroup"
# Before this schema version, cdkd gives a resource the same name in each life of a stack.
NEW_NAMES = 13
_RUNS = "ebb/runs/"


def _by_name(kind: str) -> tuple[str, Check]:
    return KINDS[kind].service, lambda client, ident, _: KINDS[kind].read(client, ident)


# The emulator's checks of some types read only the first page of a list, which is not enough in a real account.
_CHECKS: dict[str, tuple[str, Check]] = CHECKS | {
    **{kind: _by_name(kind) for kind in ("AWS::CloudWatch::Alarm", "AWS::Lambda::Alias", "AWS::Lambda::Version", LOG_GROUP)},
    "AWS::SNS::Subscription": ("sns", read("get_subscription_attributes", "SubscriptionArn")),
    "Custom::Parameter": CHECKS["AWS::SSM::Parameter"],
}


@dataclass(frozen=True)
class Expected:
    # In the order of their teardown.
    stacks: tuple[str, ...]
    # The types of the resources that a teardown without options leaves, sorted.
    retained: tuple[str, ...] = ()
    final_snapshots: int = 0


APPS = {
    "serverless": Expected(("Orders",), ("AWS::DynamoDB::Table", LOG_GROUP)),
    # The key stays for the log group that it encrypts.
    "storage": Expected(("Files",), ("AWS::KMS::Key", LOG_GROUP, LOG_GROUP, "AWS::S3::Bucket")),
    "database": Expected(("Data", "Network"), final_snapshots=1),
    "vpc-function": Expected(("Inside",), (LOG_GROUP,)),
}


def synthesize(names: list[str], folder: Path, prefix: str = "") -> None:
    """Writes the cloud assembly of each app to `folder`/its name. The names of the stacks begin with `prefix`."""
    run(["node", str(HERE / "apps.js"), str(folder), *names], environment(NOWHERE) | {"STACK_PREFIX": prefix}, HERE)


def require(holds: object, what: str, found: object) -> None:
    if not holds:
        raise FailedError(f"{what}: {found}")


def require_deleted(stack: str, output: dict[str, Any]) -> None:
    """Checks the output or the report of a teardown."""
    require(output.get("result") == "Deleted", f"the teardown of {stack} has failed", output)
    _require_known_fields(output)


def require_no_warning(stack: str, output: dict[str, Any], schema: int) -> None:
    """If cdkd gives a resource the same name in each life, Ebb rightly warns that a retained one will be in the way."""
    reuses_names = schema < NEW_NAMES
    warnings = [one for one in output.get("warnings", []) if not (reuses_names and one.startswith("the next deployment will fail at the name"))]
    require(not warnings, f"the teardown of {stack} may have no warning", warnings)


def _require_known_fields(*outputs: dict[str, Any]) -> None:
    unknown = sorted({str(name) for output in outputs for name in output.get("unknownFields", [])})
    require(not unknown, "cdkd has new fields; see functions/model/src/cdkd/state/fields.rs", unknown)


@contextlib.contextmanager
def knowing_all_fields(account: Account) -> Iterator[None]:
    """Fails if a teardown that starts inside the `with` block names an unknown field of cdkd in its report."""
    before = set(account.keys(_RUNS))
    yield
    _require_known_fields(*(json.loads(account.read(key)) for key in account.keys(_RUNS) if key.endswith(".report.json") and key not in before))


def names(rows: list[Row]) -> list[str]:
    return [f"{row['resourceType']} {row['physicalId']}" for row in rows]


def types(rows: list[Row]) -> tuple[str, ...]:
    return tuple(sorted(row["resourceType"] for row in rows))


@dataclass
class Deployment:
    account: Account
    cdkd: Cdkd
    assembly: Path
    expected: Expected
    prefix: str = ""
    # The resources of the last deployment that can be checked.
    rows: list[Row] = field(default_factory=list)
    _snapshots_before: int = 0

    @property
    def stacks(self) -> list[str]:
        return [self.prefix + stack for stack in self.expected.stacks]

    def deploy(self) -> None:
        self.cdkd(self.account.variables, "deploy", "--all", "--yes", "--app", str(self.assembly))
        self.rows = self.recorded()
        require(self.rows, "cdkd wrote no state", self.account.keys("cdkd/"))
        missing = self.account.settled(lambda: [row for row in self.rows if not self.exists(row)], lambda rows: not rows)
        require(not missing, "cdkd has recorded resources that do not exist", names(missing))
        for row in self.rows:
            if row["resourceType"] == "AWS::S3::Bucket":
                self.account.client("s3").put_object(Bucket=row["physicalId"], Key="used.txt", Body=b"used")
        self._snapshots_before = self.snapshots()

    def judge(self, retained: tuple[str, ...]) -> list[Row]:
        """Checks the account after the teardown of all stacks. Returns the resources that are left."""
        left = self.account.settled(self.existing, lambda rows: types(rows) == retained)
        require(types(left) == retained, f"only {retained} may be left", names(left))
        taken = self.account.settled(lambda: self.snapshots() - self._snapshots_before, lambda count: count == self.expected.final_snapshots)
        require(taken == self.expected.final_snapshots, "the number of final snapshots is wrong", taken)
        files = self.account.settled(lambda: self.keys("state.json") + self.keys("lock.json"), lambda keys: not keys)
        require(not files, "states or locks are left", files)
        return left

    def existing(self) -> list[Row]:
        return [row for row in self.rows if self.exists(row)]

    def exists(self, row: Row) -> bool:
        require(row["resourceType"] in _CHECKS, "tests/interop/deployment.py has no check for a type", row["resourceType"])
        service, check = _CHECKS[row["resourceType"]]
        try:
            return bool(check(self.account.client(service), row["physicalId"], row["properties"]))
        except Exception as error:
            if is_absent(error):
                return False
            raise

    def snapshots(self) -> int:
        """Counts the snapshots of the app's databases, without those that RDS takes by itself."""
        databases = {row["physicalId"] for row in self.rows if row["resourceType"] == "AWS::RDS::DBInstance"}
        found = self.account.listed("rds", "describe_db_snapshots", "DBSnapshots[?SnapshotType!='automated'].DBInstanceIdentifier")
        return sum(database in databases for database in found)

    def keys(self, file: str) -> list[str]:
        """The keys of this file for the app's stacks and their nested stacks."""
        keys = [key for key in self.account.keys("cdkd/") if key.endswith(f"/{self.account.region}/{file}")]
        return [key for key in keys if key.split("/")[1].split("~")[0] in self.stacks]

    def states(self) -> list[dict[str, Any]]:
        return [json.loads(self.account.read(key)) for key in self.keys("state.json")]

    def recorded(self) -> list[Row]:
        return [row for state in self.states() for row in state["resources"].values() if row["resourceType"] not in WITHOUT_CHECK]
