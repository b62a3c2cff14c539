"""EC2: the network interfaces that services create, which MiniStack does not. Each exists as long as its owner, and those of Lambda
longer (`lambda_interfaces`).

A test plays another interface that outlives its owner with a real one and the tag `KIND`: AWS then shows it as attached, with that type.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from xml.sax.saxutils import escape
from zlib import crc32

from ..protocol import Reply
from . import Aws, answers, lambda_interfaces, refusal, refuses

KIND = "emulator:interface-type"


@dataclass
class Interface:
    description: str
    subnet: str
    groups: list[str] = field(default_factory=list)
    instance: str = ""
    kind: str = "interface"
    status: str = "in-use"
    ident: str = ""
    tags: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.ident = self.ident or f"eni-{crc32((self.description + self.instance + self.subnet).encode()):017x}"

    def xml(self, vpc: str, account: str) -> str:
        groups = "".join(f"<item><groupId>{group}</groupId></item>" for group in self.groups)
        tags = "".join(f"<item><key>{escape(key)}</key><value>{escape(value)}</value></item>" for key, value in self.tags.items())
        attachment = f"<attachment><instanceId>{self.instance}</instanceId></attachment>" if self.instance else ""
        return (f"<item><networkInterfaceId>{self.ident}</networkInterfaceId><description>{escape(self.description)}</description>"
                f"<subnetId>{self.subnet}</subnetId><vpcId>{vpc}</vpcId><ownerId>{account}</ownerId><status>{self.status}</status>"
                f"<interfaceType>{self.kind}</interfaceType><groupSet>{groups}</groupSet><tagSet>{tags}</tagSet>{attachment}</item>")


def _ids(groups: list[dict[str, Any]]) -> list[str]:
    return [group["GroupId"] for group in groups]


def _real(aws: Aws) -> Iterator[Interface]:
    for one in aws("ec2").describe_network_interfaces()["NetworkInterfaces"]:
        tags = {tag["Key"]: tag["Value"] for tag in one.get("TagSet", [])}
        instance = (one.get("Attachment") or {}).get("InstanceId", "")
        status = "in-use" if KIND in tags else one["Status"]
        yield Interface(one.get("Description", ""), one["SubnetId"], _ids(one["Groups"]), instance, tags.pop(KIND, "interface"), status,
                        one["NetworkInterfaceId"], tags)


def _of_services(aws: Aws) -> Iterator[Interface]:
    ec2 = aws("ec2")
    for nat in ec2.describe_nat_gateways()["NatGateways"]:
        if nat["State"] != "deleted":
            yield Interface(f"Interface for NAT Gateway {nat['NatGatewayId']}", nat["SubnetId"], kind="nat_gateway")
    for instance in (one for reservation in ec2.describe_instances()["Reservations"] for one in reservation["Instances"]):
        if instance["State"]["Name"] != "terminated":
            yield Interface("", instance.get("SubnetId", ""), _ids(instance.get("SecurityGroups", [])), instance["InstanceId"])
    for endpoint in ec2.describe_vpc_endpoints()["VpcEndpoints"]:
        for subnet in endpoint.get("SubnetIds", []) if endpoint.get("State") != "deleted" else []:
            yield Interface(f"VPC Endpoint Interface {endpoint['VpcEndpointId']}", subnet, _ids(endpoint.get("Groups", [])), kind="vpc_endpoint")
    for function in aws("lambda").list_functions()["Functions"]:
        config = function.get("VpcConfig") or {}
        for subnet in config.get("SubnetIds", []):
            yield Interface(lambda_interfaces.description_of(function["FunctionName"]), subnet, config.get("SecurityGroupIds", []), kind="lambda")
    for balancer in aws("elbv2").describe_load_balancers()["LoadBalancers"]:
        for zone in balancer.get("AvailabilityZones", []):
            name = balancer["LoadBalancerArn"].partition("loadbalancer/")[2]
            yield Interface(f"ELB {name}", zone.get("SubnetId", ""), balancer.get("SecurityGroups", []))


@refuses("ec2", "DescribeNetworkInterfaces")
def _missing(aws: Aws, p: dict[str, Any]) -> None:
    wanted = p.get("NetworkInterfaceId.1")
    if wanted and wanted not in [one.ident for one in (*_real(aws), *_of_services(aws), *lambda_interfaces.left(aws))]:
        raise refusal("interface-missing", wanted)


@answers("ec2", "DescribeNetworkInterfaces")
def _describe(aws: Aws, p: dict[str, Any]) -> Reply | None:
    name, wanted = p.get("Filter.1.Name"), p.get("Filter.1.Value.1")
    if name not in ("vpc-id", "subnet-id", "group-id"):
        return None
    vpcs = {subnet["SubnetId"]: subnet["VpcId"] for subnet in aws("ec2").describe_subnets()["Subnets"]}
    account = aws("sts").get_caller_identity()["Account"]
    found = [one for one in (*_real(aws), *_of_services(aws)) if wanted in (vpcs.get(one.subnet), one.subnet, *one.groups)]
    for left in lambda_interfaces.left(aws):
        if wanted in (vpcs.get(left.subnet), left.subnet, *left.groups):
            left.was_listed = True
            status = "in-use" if left.is_attached else "available"
            found.append(Interface(left.description, left.subnet, left.groups, kind="lambda", status=status, ident=left.ident))
    items = "".join(one.xml(vpcs.get(one.subnet, ""), account) for one in found)
    body = f"<DescribeNetworkInterfacesResponse><networkInterfaceSet>{items}</networkInterfaceSet></DescribeNetworkInterfacesResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body.encode())
