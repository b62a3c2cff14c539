"""The lists of data stores and snapshots that the emulator cannot make. Ebb reads them before it deletes a key."""

from __future__ import annotations

from typing import Any

from ..protocol import Reply, json_reply
from . import Answerer, Aws, answers

# By service and operation: the member of the answer, as botocore's models name it.
_MEMBERS = {
    ("docdb-elastic", "ListClusters"): "clusters",
    ("docdb-elastic", "ListClusterSnapshots"): "snapshots",
    ("memorydb", "DescribeClusters"): "Clusters",
    ("memorydb", "DescribeSnapshots"): "Snapshots",
    ("neptune-graph", "ListGraphs"): "graphs",
    ("neptune-graph", "ListGraphSnapshots"): "graphSnapshots",
    ("redshift-serverless", "ListNamespaces"): "namespaces",
    ("redshift-serverless", "ListSnapshots"): "snapshots",
}


def _empty(member: str) -> Answerer:
    return lambda _, __: json_reply({member: []})


for (_service, _operation), _member in _MEMBERS.items():
    answers(_service, _operation)(_empty(_member))


@answers("elasticache", "DescribeServerlessCacheSnapshots")
def _serverless_snapshots(_: Aws, p: dict[str, Any]) -> Reply:
    action = p["Action"]
    body = f"<{action}Response><{action}Result><ServerlessCacheSnapshots/></{action}Result></{action}Response>"
    return Reply(200, [("Content-Type", "text/xml")], body.encode())
