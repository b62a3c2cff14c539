"""An ordinary preview beside its platform: after its teardown and a sweep of leftovers, nothing needs a person."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

from app import App

from .account import Account
from .cdkd import Cdkd
from .deployment import LOG_GROUP, Row, require, require_deleted, require_no_warning

# The app of `apps.js`.
TIDY = "tidy"
SHARED_GROUP = "/team/previews"
# They stay while API Gateway uses the role.
IN_FORCE = {"AWS::ApiGateway::Account", "AWS::IAM::Role"}


@dataclass
class Tidy:
    ebb: App
    account: Account
    cdkd: Cdkd
    assembly: Path

    def run(self) -> str:
        """Returns what was done."""
        # No one validates the certificate.
        self.cdkd(self.account.variables, "deploy", "--all", "--yes", "--no-wait", "--app", str(self.assembly))
        self.tear_down("Hooks")
        listed = self.entries()
        require({entry["type"] for entry in listed} == IN_FORCE | {LOG_GROUP, "AWS::Route53::RecordSet"}, "the list is wrong", listed)
        own_groups = self.groups() & {entry["physicalId"] for entry in listed}
        require(own_groups and SHARED_GROUP not in own_groups, "only the functions' own groups may be listed", own_groups)

        options = {"onlyLeftovers": True, "deleteData": True, "deleteRetained": True}
        swept = self.ebb.sweep({"name": "tidy", "confirm": "tidy", "select": {"names": ["Hooks"]}, **options})
        require(swept["status"] == "SUCCEEDED", "the sweep has failed", swept.get("cause"))
        left = self.entries()
        require({entry["type"] for entry in left} == IN_FORCE, "only API Gateway's setting and its role may be left", left)
        require(not any("stuck" in entry for entry in left), "a leftover needs attention", left)
        require(self.groups() & (own_groups | {SHARED_GROUP}) == {SHARED_GROUP}, "only the shared group may be left", self.groups())

        self.tear_down("Platform")
        zones = list(self.account.listed("route53", "list_hosted_zones", "HostedZones[?Name=='previews.example.com.'].Id"))
        require(not zones and SHARED_GROUP not in self.groups(), "the platform is not gone", (zones, self.groups()))
        return f"{len(listed)} leftovers, {len(left)} after the sweep"

    def tear_down(self, stack: str) -> None:
        schema = json.loads(self.account.read(f"cdkd/{stack}/{self.account.region}/state.json"))["version"]
        found = self.ebb.tear_down(stack)
        require(found["status"] == "SUCCEEDED", f"the teardown of {stack} has failed", found.get("cause"))
        require_deleted(stack, found["output"])
        require_no_warning(stack, found["output"], schema)

    def entries(self) -> list[Row]:
        keys = self.account.keys("ebb/leftovers/cdkd/Hooks/")
        return [entry for key in keys for entry in json.loads(self.account.read(key))["entries"]]

    def groups(self) -> set[str]:
        return set(self.account.listed("logs", "describe_log_groups", "logGroups[].logGroupName"))
