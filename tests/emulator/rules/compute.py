"""ECS, EKS, Auto Scaling, load balancers and WAF."""

from __future__ import annotations

import json
from typing import Any

from . import Aws, refusal, refuses


@refuses("ecs", "DeleteCluster")
def _ecs_cluster(aws: Aws, p: dict[str, Any]) -> None:
    if aws("ecs").list_services(cluster=p["cluster"])["serviceArns"]:
        raise refusal("cluster-has-services")
    if aws("ecs").list_tasks(cluster=p["cluster"])["taskArns"]:
        raise refusal("cluster-has-tasks")


@refuses("ecs", "DeleteService")
def _ecs_service(aws: Aws, p: dict[str, Any]) -> None:
    found = aws("ecs").describe_services(cluster=p.get("cluster", "default"), services=[p["service"]])["services"]
    if found and found[0]["desiredCount"] > 0 and not p.get("force"):
        raise refusal("service-has-tasks")


@refuses("ecs", "DeleteTaskDefinitions")
def _task_definitions(aws: Aws, p: dict[str, Any]) -> None:
    for ident in p.get("taskDefinitions", []):
        if aws("ecs").describe_task_definition(taskDefinition=ident)["taskDefinition"].get("status") == "ACTIVE":
            raise refusal("task-definition-active")


@refuses("eks", "DeleteCluster")
def _eks_cluster(aws: Aws, p: dict[str, Any]) -> None:
    if aws("eks").list_nodegroups(clusterName=p["name"])["nodegroups"]:
        raise refusal("cluster-has-node-groups")


@refuses("autoscaling", "DeleteLaunchConfiguration")
def _launch_configuration(aws: Aws, p: dict[str, Any]) -> None:
    groups = aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
    if any(g.get("LaunchConfigurationName") == p["LaunchConfigurationName"] for g in groups):
        raise refusal("launch-configuration-in-use")


@refuses("autoscaling", "DeleteAutoScalingGroup")
def _group(aws: Aws, p: dict[str, Any]) -> None:
    name = p["AutoScalingGroupName"]
    found = aws("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[name])["AutoScalingGroups"]
    force = str(p.get("ForceDelete")).lower() == "true"
    if found and (found[0].get("Instances") or found[0]["DesiredCapacity"] > 0) and not force:
        raise refusal("scaling-group-has-instances")


@refuses("elbv2", "DeleteLoadBalancer")
def _load_balancer(aws: Aws, p: dict[str, Any]) -> None:
    arn = p["LoadBalancerArn"]
    attributes = aws("elbv2").describe_load_balancer_attributes(LoadBalancerArn=arn)["Attributes"]
    if {"Key": "deletion_protection.enabled", "Value": "true"} in attributes:
        raise refusal("load-balancer-protected", arn)


@refuses("elbv2", "DeleteTargetGroup")
def _target_group(aws: Aws, p: dict[str, Any]) -> None:
    elb, arn = aws("elbv2"), p["TargetGroupArn"]
    for balancer in elb.describe_load_balancers()["LoadBalancers"]:
        for listener in elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]:
            if arn in json.dumps(listener.get("DefaultActions", [])):
                raise refusal("target-group-in-use", arn)


@refuses("elbv2", "DescribeTargetGroups")
def _missing_target_group(aws: Aws, p: dict[str, Any]) -> None:
    names = {value for name, value in p.items() if name.startswith("Names.member.")}
    if names and names - {group["TargetGroupName"] for group in aws("elbv2").describe_target_groups()["TargetGroups"]}:
        raise refusal("target-group-missing")


@refuses("wafv2", "DeleteIPSet")
def _ip_set(aws: Aws, p: dict[str, Any]) -> None:
    waf = aws("wafv2")
    found = waf.get_ip_set(Name=p["Name"], Scope=p["Scope"], Id=p["Id"])
    if found["LockToken"] != p["LockToken"]:
        raise refusal("ip-set-changed")
    for acl in waf.list_web_acls(Scope=p["Scope"])["WebACLs"]:
        body = waf.get_web_acl(Name=acl["Name"], Scope=p["Scope"], Id=acl["Id"])["WebACL"]
        if found["IPSet"]["ARN"] in json.dumps(body, default=str):
            raise refusal("ip-set-in-use")
