"""`StackBuilder`: the state of one stack, as cdkd writes it."""

from __future__ import annotations

import json
import time
import uuid
from collections.abc import Iterable
from email.utils import formatdate
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..response_fixes import WRITTEN_AT
from .exists import exists

if TYPE_CHECKING:
    from ..emulator import Emulator

# What cdkd writes for an ordinary stack. Only a state with certain fields gets a higher version.
VERSION = 16
# The version since which a state can have a field.
SINCE = {"stackIdFromInstance": 16, "stackInstanceId": 13, "exportNames": 9}
# These fields of a resource came without a version of their own. The older forms here are from before them.
UNVERSIONED = ("constructPath", "customResourceStackId", "noEchoLeaves", "observedCaptureMissed", "typedPayloadLeaves")
_TYPES = (Path(__file__).parents[3] / "docs/reference/supported-types.txt").read_text(encoding="utf-8").splitlines()
# The types of data get the policy that they have by default. Without one, a state that has no events looks like that of `cdkd import`.
WITH_POLICY = {line.split()[0] for line in _TYPES if "(data" in line and not line.startswith("AWS::RDS::")}
STATE_BUCKET = "cdkd-state-000000000000"
Row = dict[str, Any]


class StackBuilder:
    """One stack. `add` adds a resource to its state, `write` writes the state to the bucket."""

    def __init__(self, emulator: Emulator, name: str, region: str = "us-east-1") -> None:
        self.emulator, self.name, self.region = emulator, name, region
        self.rows: dict[str, Row] = {}
        self.outputs: dict[str, Any] = {}

    def client(self, service: str) -> Any:
        return self.emulator.client(service, self.region)

    @property
    def stack_id(self) -> str:
        """The `StackId` that the stack's custom resources got with their create."""
        tail = uuid.UUID(bytes=uuid.uuid5(uuid.NAMESPACE_URL, self.name).bytes, version=4)
        return f"arn:aws:cloudformation:{self.region}:000000000000:stack/{self.name.replace('~', '-')}/{tail}"

    def named(self, logical: str) -> str:
        """The physical name that cdkd would give to a resource."""
        return f"{self.name}-{logical}"

    def add(self, logical: str, kind: str, physical: str, properties: dict[str, Any], *, needs: Iterable[str] = (),
            attributes: dict[str, Any] | None = None, by: str = "sdk", **fields: Any) -> str:
        """Add a resource; returns its logical id. `fields` are other fields of its record, such as `deletionPolicy`."""
        row: Row = {"physicalId": physical, "resourceType": kind, "properties": properties}
        if attributes:
            row["attributes"] = attributes
        row |= {"dependencies": list(needs), "provisionedBy": by, "constructPath": f"{self.name.replace('~', '/')}/{logical}/Resource"}
        row["noEchoLeaves"] = []
        if kind.startswith("Custom::") or kind == "AWS::CloudFormation::CustomResource":
            row |= {"typedPayloadLeaves": [], "customResourceStackId": self.stack_id}
        elif "observedProperties" not in fields:
            # cdkd writes this in their place if it could not read them.
            row["observedCaptureMissed"] = True
        if kind in WITH_POLICY:
            row["deletionPolicy"] = "Delete"
        row |= fields
        if logical in self.rows:
            raise ValueError(f"{self.name} already has a resource {logical}")
        self.rows[logical] = row
        return logical

    def physical(self, logical: str) -> str:
        return self.rows[logical]["physicalId"]

    def arn(self, logical: str) -> str:
        return self.rows[logical]["attributes"]["Arn"]

    def write(self, bucket: str = STATE_BUCKET, prefix: str = "cdkd", **fields: Any) -> str:
        """Write the stack's state; returns its key."""
        return put_state(self.emulator, bucket, prefix, self.name, self.region, self.rows, **{"outputs": self.outputs, **fields})

    def write_earlier(self, minutes: float) -> None:
        """Write the state as if Ebb had written it that many minutes ago, after a deployment that has just created the resources."""
        s3, key, now = self.emulator.direct_client("s3"), self.write(), time.time()
        body = s3.get_object(Bucket=STATE_BUCKET, Key=key)["Body"].read()
        times = {WRITTEN_AT: formatdate(now - 60 * minutes, usegmt=True), "ebb-deployed-at": str(int(now * 1000))}
        s3.put_object(Bucket=STATE_BUCKET, Key=key, Body=body, Metadata=times)

    def survivors(self) -> list[str]:
        """The logical ids of the resources that still exist."""
        return [logical for logical, row in self.rows.items() if exists(self.emulator, row, self.region)]


def state_bucket(emulator: Emulator, name: str = STATE_BUCKET, versioned: bool = True) -> str:
    """Make the state bucket; returns its name."""
    s3 = emulator.client("s3")
    s3.create_bucket(Bucket=name)
    if versioned:
        s3.put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})
    return name


def put_state(emulator: Emulator, bucket: str, prefix: str, stack: str, region: str, rows: dict[str, Row], **fields: Any) -> str:
    """Write a stack's `state.json`; `fields` replace or add fields of the document. Answers its key.

    With an older `version`, the state lacks the fields that cdkd did not write then.
    """
    key = f"{prefix}/{stack}/{region}/state.json"
    document = {
        "version": VERSION,
        "stackName": stack,
        "region": region,
        "resources": rows,
        "outputs": {},
        "exportNames": [],
        "stackInstanceId": str(uuid.UUID(bytes=uuid.uuid5(uuid.NAMESPACE_URL, f"s3://{bucket}/{key}").bytes, version=4)),
        "stackIdFromInstance": True,
        "lastModified": int(time.time() * 1000),
    }
    version = fields.get("version")
    if isinstance(version, int) and version < VERSION:
        document = {name: value for name, value in document.items() if SINCE.get(name, 0) <= version}
        document["resources"] = {logical: {name: row[name] for name in row if name not in UNVERSIONED} for logical, row in rows.items()}
    body = json.dumps(document | fields, indent=2, ensure_ascii=False).encode()
    emulator.client("s3").put_object(Bucket=bucket, Key=key, Body=body, ContentType="application/json")
    return key
