"""The two lives of an app: cdkd deploys it, Ebb tears it down, and both happen again."""

from __future__ import annotations

from dataclasses import dataclass

from app import App
from emulator.cloudcontrol_types import KINDS

from .deployment import NEW_NAMES, Deployment, Row, require, require_deleted, require_no_warning


@dataclass
class Lives:
    ebb: App
    app: Deployment

    def run(self) -> str:
        """Returns what was done."""
        self.app.deploy()
        version = max(state["version"] for state in self.app.states())
        left = self.tear_down(self.app.expected.retained)
        if version < NEW_NAMES:
            for row in left:
                self.delete_by_hand(row)
        self.app.deploy()
        self.tear_down((), deleteData=True, deleteRetained=True)
        return f"{len(self.app.rows)} resources in schema {version}, {len(left)} retained"

    def tear_down(self, retained: tuple[str, ...], **options: bool) -> list[Row]:
        """Returns the resources that are left."""
        schema = max(state["version"] for state in self.app.states())
        for stack in self.app.stacks:
            found = self.ebb.tear_down(stack, **options)
            require(found["status"] == "SUCCEEDED", f"the teardown of {stack} has failed", found.get("cause"))
            require_deleted(stack, found["output"])
            require_no_warning(stack, found["output"], schema)
        return self.app.judge(retained)

    def delete_by_hand(self, row: Row) -> None:
        kind = KINDS[row["resourceType"]]
        client = self.app.account.client(kind.service)
        if row["resourceType"] == "AWS::S3::Bucket":
            client.delete_object(Bucket=row["physicalId"], Key="used.txt")
        kind.delete(client, row["physicalId"])
