"""EC2 and load balancers: what holds a network, and how a network interface names its owner."""

from __future__ import annotations

import re
from typing import Any

from emulator import seed
from emulator.seed import StackBuilder

from . import shows


def _network(stack: StackBuilder) -> seed.Network:
    return seed.vpc_stack(stack, full=False)


def _interfaces(stack: StackBuilder, network: seed.Network, kind: str, description: str) -> Any:
    answer = stack.client("ec2").describe_network_interfaces(Filters=[{"Name": "vpc-id", "Values": [stack.physical(network.vpc)]}])
    found = [one["Description"] for one in answer["NetworkInterfaces"] if one["InterfaceType"] == kind]
    assert found and all(re.fullmatch(description, one) for one in found), found
    return answer


@shows("ec2", "DeleteInternetGateway", "in use")
def _gateway(stack: StackBuilder) -> Any:
    return stack.client("ec2").delete_internet_gateway(InternetGatewayId=stack.physical(_network(stack).gateway))


@shows("ec2", "DeleteSubnet", "in use")
def _subnet(stack: StackBuilder) -> Any:
    return stack.client("ec2").delete_subnet(SubnetId=stack.physical(_network(stack).public[0]))


@shows("ec2", "DescribeNetworkInterfaces", 'Lambda: "AWS Lambda VPC ENI-", the function, a UUID; type lambda; RequesterManaged false')
def _of_lambda(stack: StackBuilder) -> Any:
    network = _network(stack)
    function = stack.physical(seed.vpc_function(stack, network))
    return _interfaces(stack, network, "lambda", f"AWS Lambda VPC ENI-{function}-[0-9a-f-]{{36}}")


@shows("ec2", "DescribeNetworkInterfaces", "NAT gateway: names its ID; type nat_gateway; RequesterManaged true")
def _of_nat(stack: StackBuilder) -> Any:
    network = _network(stack)
    return _interfaces(stack, network, "nat_gateway", f"Interface for NAT Gateway {stack.physical(network.nat)}")


@shows("ec2", "DescribeNetworkInterfaces", "endpoint: names its ID; type vpc_endpoint; RequesterManaged true")
def _of_endpoint(stack: StackBuilder) -> Any:
    network = _network(stack)
    endpoint = stack.client("ec2").create_vpc_endpoint(
        VpcId=stack.physical(network.vpc), ServiceName="com.amazonaws.us-east-1.sqs", VpcEndpointType="Interface",
        SubnetIds=[stack.physical(network.private[0])],
    )
    return _interfaces(stack, network, "vpc_endpoint", f"VPC Endpoint Interface {endpoint['VpcEndpoint']['VpcEndpointId']}")


def _terminate(stack: StackBuilder, protection: str) -> Any:
    ec2 = stack.client("ec2")
    instance = ec2.run_instances(ImageId="ami-12345678", MinCount=1, MaxCount=1)["Instances"][0]["InstanceId"]
    ec2.modify_instance_attribute(InstanceId=instance, **{protection: {"Value": True}})
    return ec2.terminate_instances(InstanceIds=[instance])


@shows("ec2", "TerminateInstances", "deletion protection is on")
def _protected(stack: StackBuilder) -> Any:
    return _terminate(stack, "DisableApiTermination")


@shows("ec2", "TerminateInstances", "stop protection is on")
def _not_stoppable(stack: StackBuilder) -> Any:
    return _terminate(stack, "DisableApiStop")


@shows("elbv2", "DeleteLoadBalancer", "deletion protection is on")
def _balancer(stack: StackBuilder) -> Any:
    elb, subnets = stack.client("elbv2"), [stack.physical(subnet) for subnet in _network(stack).public]
    arn = elb.create_load_balancer(Name=stack.name, Subnets=subnets)["LoadBalancers"][0]["LoadBalancerArn"]
    elb.modify_load_balancer_attributes(LoadBalancerArn=arn, Attributes=[{"Key": "deletion_protection.enabled", "Value": "true"}])
    return elb.delete_load_balancer(LoadBalancerArn=arn)
