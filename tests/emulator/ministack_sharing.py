"""Who else has a resource: CloudFormation's search by physical ID, and the accounts that may restore a snapshot. MiniStack has neither."""

from __future__ import annotations

from typing import Any

from ministack.services import cloudformation, rds
from ministack.services.cloudformation import handlers, helpers


def apply() -> None:
    _search_by_physical_id()
    _tell_root_ids()
    rds._ACTION_MAP["DescribeDBSnapshotAttributes"] = _describe_attributes
    rds._ACTION_MAP["ModifyDBSnapshotAttribute"] = _modify_attribute


def _search_by_physical_id() -> None:
    describe = handlers._ACTION_HANDLERS["DescribeStackResources"]

    def searching(given: dict[str, Any]) -> Any:
        wanted = helpers._p(given, "PhysicalResourceId")
        if not wanted:
            return describe(given)
        for stack in cloudformation._stacks.values():
            has_it = any(found.get("PhysicalResourceId") == wanted for found in stack.get("_resources", {}).values())
            if has_it and stack["StackStatus"] != "DELETE_COMPLETE":
                return describe({"StackName": [stack["StackName"]]})
        return helpers._error("ValidationError", f"Stack for {wanted} does not exist")

    handlers._ACTION_HANDLERS["DescribeStackResources"] = searching


def _tell_root_ids() -> None:
    """MiniStack stores the `RootId` of a nested stack, but omits it: https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_Stack.html"""
    describe = handlers._ACTION_HANDLERS["DescribeStacks"]

    def with_root_ids(given: dict[str, Any]) -> Any:
        status, headers, body = describe(given)
        for stack in cloudformation._stacks.values():
            if root := stack.get("RootId"):
                own = f"<StackId>{stack['StackId']}</StackId>".encode()
                body = body.replace(own, own + f"<RootId>{root}</RootId>".encode())
        return status, headers, body

    handlers._ACTION_HANDLERS["DescribeStacks"] = with_root_ids


def _modify_attribute(given: dict[str, Any]) -> Any:
    def values(name: str) -> set[str]:
        return {rds._p(given, key) for key in given if key.startswith(f"{name}.")}

    snapshot = rds._snapshots.get(rds._p(given, "DBSnapshotIdentifier"))
    if snapshot:
        snapshot["_restore"] = sorted(set(snapshot.get("_restore", [])) - values("ValuesToRemove") | values("ValuesToAdd"))
    return _attributes("ModifyDBSnapshotAttribute", given)


def _describe_attributes(given: dict[str, Any]) -> Any:
    return _attributes("DescribeDBSnapshotAttributes", given)


def _attributes(action: str, given: dict[str, Any]) -> Any:
    name = rds._p(given, "DBSnapshotIdentifier")
    snapshot = rds._snapshots.get(name)
    if not snapshot:
        return rds._error("DBSnapshotNotFound", f"Snapshot {name} not found.", 404)
    accounts = "".join(f"<AttributeValue>{account}</AttributeValue>" for account in snapshot.get("_restore", []))
    attribute = f"<DBSnapshotAttribute><AttributeName>restore</AttributeName><AttributeValues>{accounts}</AttributeValues></DBSnapshotAttribute>"
    result = f"<DBSnapshotAttributesResult><DBSnapshotAttributes>{attribute}</DBSnapshotAttributes></DBSnapshotAttributesResult>"
    return rds._xml(200, f"{action}Response", f"<{action}Result>{result}</{action}Result>")
