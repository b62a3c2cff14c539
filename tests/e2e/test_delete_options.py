"""Properties that steer a delete are honoured or refused, and a plan says what goes with its contents."""

from __future__ import annotations

import sys
from collections.abc import Callable

from app import ACCOUNT, ROOT, App, error, outcome
from emulator import seed
from outcomes import DELETED

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

Name = Callable[[str], str]


def test_a_serverless_cache_is_deleted_with_its_final_snapshot(fast_app: App, name: Name) -> None:
    stack = seed.StackBuilder(fast_app.emulator, name("Cache"))
    caches, cache = stack.client("elasticache"), stack.name.lower()
    caches.create_serverless_cache(ServerlessCacheName=cache, Engine="valkey")
    stack.add("Cache", "AWS::ElastiCache::ServerlessCache", cache, {"Engine": "valkey", "FinalSnapshotName": "last-one"}, by="cc-api")
    stack.write()
    assert outcome(fast_app.tear_down(stack.name)) == DELETED
    assert cache not in [one["ServerlessCacheName"] for one in caches.describe_serverless_caches()["ServerlessCaches"]]
    deletes = [call for call in fast_app.changes(0) if call["action"] == "DeleteServerlessCache"]
    assert [call["parameters"]["FinalSnapshotName"] for call in deletes] == ["last-one"]


def test_a_final_snapshot_that_ebb_cannot_take_refuses_the_stack(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Memory"))
    queue = stack.rows[seed.queue(stack, "Jobs")]
    stack.add("Memory", "AWS::MemoryDB::Cluster", "memory", {"FinalSnapshotName": "last-one"}, by="cc-api")
    stack.write()
    assert error(app.tear_down(stack.name)) == ("FAILED", "Refused") and seed.exists(app.emulator, queue)
    (guarded,) = app.tear_down(stack.name, dryRun=True)["output"]["plan"]["guarded"]
    assert guarded["code"] == "FinalSnapshotUnsupported" and "FinalSnapshotName" in guarded["reason"]
    # The emulator has no MemoryDB, so Cloud Control only says that the cluster is gone.
    app.emulator.add_faults({"service": "cloudcontrol", "code": "ResourceNotFoundException", "forever": True})
    assert outcome(app.tear_down(stack.name, skipFinalSnapshot=True)) == DELETED and not seed.exists(app.emulator, queue)


def test_an_add_on_that_preserves_its_software_goes_only_with_its_cluster(app: App, name: Name) -> None:
    owner = seed.StackBuilder(app.emulator, name("Cluster"))
    eks, cluster = owner.client("eks"), owner.name
    eks.create_cluster(name=cluster, roleArn=f"arn:aws:iam::{ACCOUNT}:role/eks", resourcesVpcConfig={})
    owner.add("Cluster", "AWS::EKS::Cluster", cluster, {"Name": cluster}, by="cc-api")
    guest = seed.StackBuilder(app.emulator, name("Addons"))
    for stack, logical, addon, preserve in ((guest, "Dns", "coredns", True), (guest, "Proxy", "kube-proxy", False), (owner, "Cni", "vpc-cni", True)):
        eks.create_addon(clusterName=cluster, addonName=addon)
        properties = {"ClusterName": cluster, "AddonName": addon, "PreserveOnDelete": preserve}
        stack.add(logical, "AWS::EKS::Addon", f"{cluster}|{addon}", properties, needs=["Cluster"] if stack is owner else [], by="cc-api")
    guest.write()

    found = app.tear_down(guest.name, deleteData=True, removeProtection=True)
    assert error(found) == ("FAILED", "Refused") and "PreserveOnDelete" in found["cause"]["message"]
    assert len(eks.list_addons(clusterName=cluster)["addons"]) == 3
    assert outcome(app.tear_down(guest.name, retainResources=["Dns"])) == DELETED
    assert sorted(eks.list_addons(clusterName=cluster)["addons"]) == ["coredns", "vpc-cni"]

    owner.write()
    assert outcome(app.tear_down(owner.name)) == DELETED and cluster not in eks.list_clusters()["clusters"]


def test_the_plan_and_the_dashboard_name_what_goes_with_its_contents(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Contents"))
    seed.table(stack, "Orders")
    stack.client("dynamodb").put_item(TableName=stack.physical("Orders"), Item={"pk": {"S": "1"}})
    seed.table(stack, "Ledger", deletionPolicy="Retain")
    seed.queue(stack, "Jobs")
    stack.write()
    output = app.tear_down(stack.name, dryRun=True)["output"]
    assert output["plan"]["deletedWithContents"] == [f"{stack.name}/Orders"]
    assert b"Deleted with their contents" in (app.read(output["report"]["html"].split("/", 3)[3]) or b"")
    dashboard = Dashboard(app.emulator, app.outputs["DashboardName"])
    plan = dashboard.press(dashboard.show("Stacks", find=stack.name), "Tear down", stack.name)
    assert "Deleted with their contents Orders" in " ".join(plan.text.split())
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == ["Ledger"]
