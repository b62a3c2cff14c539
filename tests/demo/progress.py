"""Reads the progress of a run from the run record and the lock in the state bucket."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from emulator import Emulator

STATE_BUCKET = "cdkd-state-000000000000"


@dataclass
class StackFiles:
    """The objects of one stack in the state bucket."""

    emulator: Emulator
    stack: str
    region: str = "us-east-1"
    prefix: str = "cdkd"

    def key(self, name: str) -> str:
        return f"{self.prefix}/{self.stack}/{self.region}/{name}"

    def read(self, key: str) -> bytes | None:
        """The object, or `None` if it does not exist. Reads it without the proxy, so the journal does not show it."""
        s3 = self.emulator.direct_client("s3")
        try:
            return s3.get_object(Bucket=STATE_BUCKET, Key=key)["Body"].read()
        except s3.exceptions.NoSuchKey:
            return None

    def lock(self) -> dict[str, Any] | None:
        """The stack's lock."""
        body = self.read(self.key("lock.json"))
        return json.loads(body) if body else None

    def state(self) -> dict[str, Any] | None:
        """The stack's state."""
        body = self.read(self.key("state.json"))
        return json.loads(body) if body else None

    def record(self, execution: str) -> dict[str, Any] | None:
        """The record of the run of `execution`."""
        found = self.emulator.direct_client("s3").list_objects_v2(Bucket=STATE_BUCKET, Prefix=f"ebb/runs/{self.key('')}")
        for key in (item["Key"] for item in found.get("Contents", [])):
            if key.endswith(".report.json") or not key.endswith(".json"):
                continue
            record = json.loads(self.read(key) or b"{}")
            if record.get("run", {}).get("execution") == execution:
                return record
        return None


def count_by_status(record: dict[str, Any]) -> dict[str, int]:
    """How many resources have each status."""
    counts: dict[str, int] = {}
    for resource in record["resources"].values():
        counts[resource["status"]] = counts.get(resource["status"], 0) + 1
    return counts
