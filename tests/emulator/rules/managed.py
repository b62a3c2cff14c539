"""What services create and manage in an account: hidden network interfaces, and the writer of an Aurora express cluster."""

from __future__ import annotations

import re
from typing import Any
from xml.etree import ElementTree

from ..protocol import Reply
from . import ANSWERERS, Aws, answers, interfaces, watches  # noqa: F401  (`interfaces` registers the list that is filtered here)

_all_interfaces = ANSWERERS["ec2", "DescribeNetworkInterfaces"]
# A test plays a managed instance with an ordinary one and this tag.
MANAGED = "emulator:managed"


def _managed_instances(aws: Aws) -> set[str]:
    instances = [one for reservation in aws("ec2").describe_instances()["Reservations"] for one in reservation["Instances"]]
    return {one["InstanceId"] for one in instances for tag in one.get("Tags", []) if tag["Key"] == MANAGED}


@answers("ec2", "DescribeNetworkInterfaces")
def _visible_interfaces(aws: Aws, p: dict[str, Any]) -> Reply | None:
    """https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/amazon-ec2-managed-instances.html#managed-resource-visibility-settings"""
    reply = _all_interfaces(aws, p)
    if reply is None or not re.search(rb"agentic_ai|<instanceId>", reply.body):
        return reply
    managed = _managed_instances(aws)
    answer = ElementTree.fromstring(reply.body)
    (listed,) = answer.findall("networkInterfaceSet")
    for item in list(listed):
        if item.findtext("interfaceType") != "agentic_ai" and item.findtext("attachment/instanceId") not in managed:
            continue
        if p.get("IncludeManagedResources") == "true":
            item.append(ElementTree.fromstring("<operator><managed>true</managed><hiddenByDefault>true</hiddenByDefault></operator>"))
        else:
            listed.remove(item)
    return Reply(reply.status, reply.headers, ElementTree.tostring(answer))


@watches("rds", "CreateDBCluster")
def _express_writer(aws: Aws, p: dict[str, Any], _: bytes) -> None:
    """cdkd has measured this: https://github.com/go-to-k/cdkd/blob/5a92f80/src/provisioning/providers/rds/express-writer.ts"""
    if p.get("WithExpressConfiguration") == "true":
        cluster = p["DBClusterIdentifier"]
        aws("rds").create_db_instance(DBInstanceIdentifier=f"{cluster}-instance-1", DBClusterIdentifier=cluster, Engine=p["Engine"],
                                      DBInstanceClass="db.serverless")
