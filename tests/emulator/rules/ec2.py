"""EC2: the order in which the parts of a network must be deleted.

MiniStack ignores some filters and returns all resources, so the rules filter them here.
"""

from __future__ import annotations

import re
from typing import Any
from collections.abc import Iterable

from ..protocol import Reply
from . import Aws, answers, lambda_interfaces, refusal, refuses, watches

_LIVE_NAT = ("pending", "available", "deleting")
_PROTECTIONS = ("Termination", "Stop")


def _in_vpc(items: Iterable[dict[str, Any]], vpc: str) -> list[dict[str, Any]]:
    return [item for item in items if item.get("VpcId") == vpc]


def _nat_gateways(aws: Aws) -> list[dict[str, Any]]:
    return [n for n in aws("ec2").describe_nat_gateways()["NatGateways"] if n["State"] in _LIVE_NAT]


def _instances(aws: Aws) -> list[dict[str, Any]]:
    found = aws("ec2").describe_instances()["Reservations"]
    return [i for r in found for i in r["Instances"] if i["State"]["Name"] != "terminated"]


def _endpoints(aws: Aws) -> list[dict[str, Any]]:
    return [e for e in aws("ec2").describe_vpc_endpoints()["VpcEndpoints"] if e.get("State", "available") != "deleted"]


def _functions_in_vpc(aws: Aws) -> list[dict[str, Any]]:
    return [f["VpcConfig"] for f in aws("lambda").list_functions()["Functions"] if f.get("VpcConfig")]


@refuses("ec2", "DeleteVpc")
def _vpc(aws: Aws, p: dict[str, Any]) -> None:
    ec2, vpc = aws("ec2"), p["VpcId"]
    tables = _in_vpc(ec2.describe_route_tables()["RouteTables"], vpc)
    if any(not any(a.get("Main") for a in t["Associations"]) for t in tables):
        raise refusal("vpc-in-use", vpc)
    interfaces = ec2.describe_network_interfaces()["NetworkInterfaces"]
    if _in_vpc(_endpoints(aws), vpc) or _in_vpc(interfaces, vpc) or _in_vpc(_nat_gateways(aws), vpc):
        raise refusal("vpc-in-use", vpc)


@refuses("ec2", "DeleteSubnet")
def _subnet(aws: Aws, p: dict[str, Any]) -> None:
    subnet = p["SubnetId"]
    inside = [n.get("SubnetId") for n in aws("ec2").describe_network_interfaces()["NetworkInterfaces"]]
    inside += [n["SubnetId"] for n in _nat_gateways(aws)]
    inside += [i.get("SubnetId") for i in _instances(aws)]
    inside += [s for e in _endpoints(aws) for s in e.get("SubnetIds", [])]
    # On AWS, the network interfaces of functions are in the subnet. MiniStack does not create them.
    inside += [s for config in _functions_in_vpc(aws) for s in config.get("SubnetIds", [])]
    inside += [interface.subnet for interface in lambda_interfaces.left(aws)]
    balancers = aws("elbv2").describe_load_balancers()["LoadBalancers"]
    inside += [z.get("SubnetId") for b in balancers for z in b.get("AvailabilityZones", [])]
    if subnet in inside:
        raise refusal("subnet-in-use", subnet)


@refuses("ec2", "DeleteInternetGateway")
def _internet_gateway(aws: Aws, p: dict[str, Any]) -> None:
    ident = p["InternetGatewayId"]
    found = aws("ec2").describe_internet_gateways(InternetGatewayIds=[ident])["InternetGateways"]
    if found and found[0].get("Attachments"):
        raise refusal("internet-gateway-in-use", ident)


@refuses("ec2", "DetachInternetGateway")
def _detach_gateway(aws: Aws, p: dict[str, Any]) -> None:
    vpc = p["VpcId"]
    public = [n for n in _in_vpc(_nat_gateways(aws), vpc) if n.get("ConnectivityType", "public") == "public"]
    if public:
        raise refusal("vpc-has-public-addresses", vpc)


@watches("ec2", "CreateNatGateway")
def _nat_created(aws: Aws, p: dict[str, Any], body: bytes) -> None:
    found = re.search(rb"<natGatewayId>([^<]+)<", body)
    if found and p.get("AllocationId"):
        aws.memory.setdefault("nat_of_address", {})[p["AllocationId"]] = found[1].decode()


@refuses("ec2", "DescribeAddresses")
def _missing_address(aws: Aws, p: dict[str, Any]) -> None:
    wanted = p.get("AllocationId.1")
    if wanted and wanted not in [address["AllocationId"] for address in aws("ec2").describe_addresses()["Addresses"]]:
        raise refusal("address-missing", wanted)


@refuses("ec2", "ReleaseAddress")
def _address(aws: Aws, p: dict[str, Any]) -> None:
    ident = p["AllocationId"]
    found = aws("ec2").describe_addresses(AllocationIds=[ident])["Addresses"]
    gateway = aws.memory.get("nat_of_address", {}).get(ident)  # MiniStack does not keep the address of a gateway
    for nat in _nat_gateways(aws):
        held = [a.get("AllocationId") for a in nat.get("NatGatewayAddresses", [])]
        if nat["NatGatewayId"] == gateway or ident in held:
            raise refusal("address-in-use", found[0]["PublicIp"])
    if found and found[0].get("AssociationId"):
        raise refusal("address-in-use", found[0]["PublicIp"])


@refuses("ec2", "DeleteRouteTable")
def _route_table(aws: Aws, p: dict[str, Any]) -> None:
    ident = p["RouteTableId"]
    for table in aws("ec2").describe_route_tables(RouteTableIds=[ident])["RouteTables"]:
        if table["RouteTableId"] == ident and table.get("Associations"):
            raise refusal("route-table-in-use", ident)


@refuses("ec2", "DeleteSecurityGroup")
def _security_group(aws: Aws, p: dict[str, Any]) -> None:
    ec2, group = aws("ec2"), p.get("GroupId")
    users: list[str] = []
    groups = ec2.describe_security_groups()["SecurityGroups"]
    # Only a rule in the same VPC counts: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DeleteSecurityGroup.html
    for other in _in_vpc(groups, next(one["VpcId"] for one in groups if one["GroupId"] == group)):
        if other["GroupId"] != group:
            rules = other.get("IpPermissions", []) + other.get("IpPermissionsEgress", [])
            users += [pair.get("GroupId") for rule in rules for pair in rule.get("UserIdGroupPairs", [])]
    users += [g["GroupId"] for n in ec2.describe_network_interfaces()["NetworkInterfaces"] for g in n.get("Groups", [])]
    users += [g["GroupId"] for i in _instances(aws) for g in i.get("SecurityGroups", [])]
    users += [g["GroupId"] for e in _endpoints(aws) for g in e.get("Groups", [])]
    users += [g for config in _functions_in_vpc(aws) for g in config.get("SecurityGroupIds", [])]
    users += [g for interface in lambda_interfaces.left(aws) for g in interface.groups]
    users += [g for b in aws("elbv2").describe_load_balancers()["LoadBalancers"] for g in b.get("SecurityGroups", [])]
    if group in users:
        raise refusal("security-group-in-use", group)


@refuses("ec2", "DeleteNetworkInterface")
def _network_interface(aws: Aws, p: dict[str, Any]) -> None:
    ident = p["NetworkInterfaceId"]
    if any(interface.ident == ident and interface.is_attached for interface in lambda_interfaces.left(aws)):
        raise refusal("interface-in-use", ident)
    for interface in aws("ec2").describe_network_interfaces()["NetworkInterfaces"]:
        attached = interface.get("Status") == "in-use" or (interface.get("Attachment") or {}).get("AttachmentId")
        if interface["NetworkInterfaceId"] == ident and attached:
            raise refusal("interface-in-use", ident)


@refuses("ec2", "DeleteNetworkAcl")
def _network_acl(aws: Aws, p: dict[str, Any]) -> None:
    for acl in aws("ec2").describe_network_acls()["NetworkAcls"]:
        if acl["NetworkAclId"] != p["NetworkAclId"]:
            continue
        if acl.get("IsDefault"):
            raise refusal("network-acl-is-default")
        if acl.get("Associations"):
            raise refusal("network-acl-in-use", acl["NetworkAclId"])


@refuses("ec2", "DeleteSnapshot")
def _snapshot(aws: Aws, p: dict[str, Any]) -> None:
    ident = p["SnapshotId"]
    for image in aws("ec2").describe_images(Owners=["self"])["Images"]:
        if any((m.get("Ebs") or {}).get("SnapshotId") == ident for m in image.get("BlockDeviceMappings", [])):
            raise refusal("snapshot-in-use", ident, image["ImageId"])


def _protected(aws: Aws, against: str) -> set[str]:
    """The instances that are protected against `Termination` or `Stop`."""
    instances: set[str] = aws.memory.setdefault(f"protected_against_{against}", set())
    return instances


@watches("ec2", "RunInstances")
def _instances_started(aws: Aws, p: dict[str, Any], body: bytes) -> None:
    for against in _PROTECTIONS:
        if p.get(f"DisableApi{against}") == "true":
            _protected(aws, against).update(i.decode() for i in re.findall(rb"<instanceId>([^<]+)<", body))


@answers("ec2", "ModifyInstanceAttribute")
def _modify_instance(aws: Aws, p: dict[str, Any]) -> Reply | None:
    against = next((one for one in _PROTECTIONS if f"DisableApi{one}.Value" in p), None)
    if against is None:
        return None
    protected = _protected(aws, against)
    (protected.add if p[f"DisableApi{against}.Value"] == "true" else protected.discard)(p["InstanceId"])
    body = b"<ModifyInstanceAttributeResponse><requestId>emulator</requestId><return>true</return></ModifyInstanceAttributeResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body)


@answers("ec2", "DescribeInstanceAttribute")
def _instance_attribute(aws: Aws, p: dict[str, Any]) -> Reply | None:
    against = p.get("Attribute", "").removeprefix("disableApi")
    is_on = against in _PROTECTIONS and p["InstanceId"] in _protected(aws, against)
    if not is_on and against != "Stop":  # MiniStack does not know stop protection
        return None
    value = f"<disableApi{against}><value>{str(is_on).lower()}</value></disableApi{against}>"
    body = f"<DescribeInstanceAttributeResponse><instanceId>{p['InstanceId']}</instanceId>{value}</DescribeInstanceAttributeResponse>"
    return Reply(200, [("Content-Type", "text/xml")], body.encode())


@refuses("ec2", "TerminateInstances")
def _terminate(aws: Aws, p: dict[str, Any]) -> None:
    for name, ident in p.items():
        if name.startswith("InstanceId") and ident in _protected(aws, "Termination"):
            raise refusal("instance-protected", ident)
        if name.startswith("InstanceId") and ident in _protected(aws, "Stop"):
            raise refusal("instance-stop-protected", ident)
