"""Lambda's network interfaces, which outlive a function that is deleted while it is in a VPC.

Lambda deletes them later with the function's role. If the role is gone or may not, they stay, detached, until someone deletes them:
https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html#configuration-vpc-enis

"Later" needs no clock here: it is after a list has shown the interface once, unless a test keeps it (`KEEPS`).
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from uuid import NAMESPACE_OID, uuid5
from zlib import crc32

from botocore.exceptions import ClientError

from ..protocol import Reply
from . import Aws, answers, watches

KEEPS = "lambda_keeps_interfaces"


def description_of(function: str) -> str:
    return f"AWS Lambda VPC ENI-{function}-{uuid5(NAMESPACE_OID, function)}"


@dataclass
class LeftInterface:
    """An interface whose function is deleted."""

    function: str
    role: str
    subnet: str
    groups: list[str]
    is_attached: bool = True
    was_listed: bool = False

    @property
    def description(self) -> str:
        return description_of(self.function)

    @property
    def ident(self) -> str:
        return f"eni-{crc32((self.description + self.subnet).encode()):017x}"


def _remembered(aws: Aws) -> dict[str, LeftInterface]:
    by_id: dict[str, LeftInterface] = aws.memory.setdefault(f"lambda_interfaces/{aws.account}/{aws.region}", {})
    return by_id


def _being_deleted(aws: Aws) -> dict[str, list[LeftInterface]]:
    by_function: dict[str, list[LeftInterface]] = aws.memory.setdefault(f"lambda_deletes/{aws.account}/{aws.region}", {})
    return by_function


def left(aws: Aws) -> list[LeftInterface]:
    """The interfaces that still exist, after Lambda has done what is due."""
    remembered = _remembered(aws)
    for interface in list(remembered.values()):
        if interface.is_attached and interface.was_listed and not aws.memory.get(KEEPS):
            if _may_delete_interfaces(aws, interface.role):
                remembered.pop(interface.ident, None)
            else:
                interface.is_attached = False
    return list(remembered.values())


def _may_delete_interfaces(aws: Aws, role: str) -> bool:
    try:
        aws("iam").get_role(RoleName=role.rpartition("/")[2])
    except ClientError:
        return False
    (result,) = aws("iam").simulate_principal_policy(PolicySourceArn=role, ActionNames=["ec2:DeleteNetworkInterface"])["EvaluationResults"]
    return bool(result["EvalDecision"] == "allowed")


@answers("lambda", "DeleteFunction")
def _before_delete(aws: Aws, p: dict[str, Any]) -> Reply | None:
    """Reads the network while the function exists. MiniStack makes the delete."""
    try:
        function = aws("lambda").get_function_configuration(FunctionName=p["FunctionName"])
    except ClientError:
        return None
    config = function.get("VpcConfig") or {}
    is_whole = "Qualifier" not in p and function.get("Version", "$LATEST") == "$LATEST"
    _being_deleted(aws)[p["FunctionName"]] = [
        LeftInterface(function["FunctionName"], function["Role"], subnet, config.get("SecurityGroupIds", []))
        for subnet in config.get("SubnetIds", []) if is_whole
    ]
    return None


@watches("lambda", "DeleteFunction")
def _deleted(aws: Aws, p: dict[str, Any], body: bytes) -> None:
    _remembered(aws).update({interface.ident: interface for interface in _being_deleted(aws).pop(p["FunctionName"], [])})


@answers("ec2", "DeleteNetworkInterface")
def _delete_detached(aws: Aws, p: dict[str, Any]) -> Reply | None:
    if _remembered(aws).pop(p["NetworkInterfaceId"], None) is None:
        return None
    body = b"<DeleteNetworkInterfaceResponse><requestId>emulator</requestId><return>true</return></DeleteNetworkInterfaceResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body)
