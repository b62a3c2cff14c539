"""`Files`: what cdkd has written to the state bucket for some stacks and their nested stacks."""

from __future__ import annotations

import json
import os.path
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ..account import Account
from .census import Resource


@dataclass(frozen=True)
class Version:
    key: str
    # Its `LastModified`, in milliseconds.
    at: int
    # `None` for a delete marker.
    body: str | None


@dataclass(frozen=True)
class Files:
    account: Account
    stacks: list[str]

    def keys(self, ending: str) -> list[str]:
        return [key for key in self.account.keys(self._prefix) if self._is_own(key) and key.endswith(ending)]

    def recorded(self) -> set[Resource]:
        """The resources that the states record now."""
        return {one for key in self.keys("/state.json") for one in _with_ids(json.loads(self.account.read(key))["resources"])}

    def journaled(self) -> set[Resource]:
        """The resources whose create has failed or was cancelled after AWS had made them. Only a journal records these."""
        segments = [one for key in self.keys("/rollback-journal.json") for one in json.loads(self.account.read(key))["segments"]]
        failed = [one for segment in segments for one in segment.get("failedOperations", [])]
        return {Resource(one["resourceType"], one["physicalId"]) for one in failed if one["changeType"] == "CREATE" and one.get("physicalId")}

    def identified(self) -> set[Resource]:
        """The resources whose ID is in an event, in a journal or in any version of a state."""
        documents = [json.loads(one.body) for one in self.versions() if one.body and one.key.endswith(".json")]
        return set(_with_ids([documents, self.runs()]))

    def runs(self) -> list[list[dict[str, Any]]]:
        """The events of each run. The runs of a stack are in the order of their start."""
        return [[json.loads(line) for line in self.account.read(key).splitlines()] for key in self.keys(".jsonl")]

    def begun(self) -> set[tuple[str, str]]:
        """The type and the `stack/LogicalId` of each create that has no closing event in its run."""
        found = set()
        for run in self.runs():
            creates = [event for event in run if event.get("operation") == "CREATE"]
            last = {(event["resourceType"], f"{event['stackName']}/{event['logicalId']}"): event["eventType"] for event in creates}
            found |= {name for name, event in last.items() if event == "RESOURCE_STARTED"}
        return found

    def versions(self) -> list[Version]:
        """All versions of the states, and the current version of each other object, in the order in which they were written."""
        items = self.account.listed("s3", "list_object_versions", "[DeleteMarkers, Versions][]",
                                    Bucket=self.account.state_bucket, Prefix=self._prefix)
        chosen = [item for item in items if self._is_own(item["Key"]) and (item["IsLatest"] or item["Key"].endswith("/state.json"))]
        # S3 lists the newest first.
        return sorted(map(self._read, reversed(chosen)), key=lambda version: version.at)

    def _read(self, item: dict[str, Any]) -> Version:
        at = round(item["LastModified"].timestamp() * 1000)
        if "Size" not in item:
            return Version(item["Key"], at, None)
        answer = self.account.client("s3").get_object(Bucket=self.account.state_bucket, Key=item["Key"], VersionId=item["VersionId"])
        return Version(item["Key"], at, answer["Body"].read().decode())

    @property
    def _prefix(self) -> str:
        return f"cdkd/{os.path.commonprefix(self.stacks)}"

    def _is_own(self, key: str) -> bool:
        return key.split("/")[1].split("~")[0] in self.stacks


def _with_ids(node: Any) -> Iterator[Resource]:
    """Records, events and the operations of a journal all have these two fields."""
    if isinstance(node, dict):
        if node.get("resourceType") and node.get("physicalId"):
            yield Resource(node["resourceType"], node["physicalId"])
        yield from _with_ids(list(node.values()))
    elif isinstance(node, list):
        for inner in node:
            yield from _with_ids(inner)
