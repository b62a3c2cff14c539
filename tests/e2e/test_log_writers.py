"""A writer is deleted before its log group, and every listed group has an option that deletes it. AWS's APIs judge that."""

from __future__ import annotations

import json

from app import REGION, outcome
from emulator import seed
from in_bucket import listed
from log_groups import groups, made_by_aws
from outcomes import DELETED, DONE


def confirming(app, stack, group):
    """Runs for the leftovers of the stack, and confirms this group with the ID from a plan."""
    plan = app.run({"stack": stack.name, "region": REGION, "dryRun": True, "onlyLeftovers": True})["output"]
    (entry,) = (one["id"] for effect in plan["effects"] for one in effect["resources"] if one.get("name") == group)
    return app.tear_down(stack.name, onlyLeftovers=True, confirmResources=[entry.split("/", 1)[1]])


def test_a_database_is_deleted_before_its_group_which_then_needs_a_confirmation(fast_app, name):
    stack, database = seed.StackBuilder(fast_app.emulator, name("Audit")), name("audit").lower()
    rds, group = stack.client("rds"), f"/aws/rds/cluster/{database}/audit"

    def create():
        rds.create_db_cluster(DBClusterIdentifier=database, Engine="aurora-mysql", MasterUsername="admin", MasterUserPassword="password1")

    create()
    stack.add("Db", "AWS::RDS::DBCluster", database, {"EnableCloudwatchLogsExports": ["audit"]}, deletionPolicy="Delete")
    stack.add("Logs", "AWS::Logs::LogGroup", made_by_aws(stack, group), {"LogGroupName": group}, needs=["Db"])
    stack.write()
    mark = fast_app.emulator.mark()
    assert outcome(fast_app.tear_down(stack.name, deleteLogs=True)) == DELETED and group not in groups(stack)
    assert [call["action"] for call in fast_app.changes(mark) if call["action"].startswith("Delete")] == ["DeleteDBCluster", "DeleteLogGroup"]

    made_by_aws(stack, group)
    assert outcome(fast_app.tear_down(stack.name, onlyLeftovers=True, deleteData=True)) == DONE and group in groups(stack)
    create()
    assert outcome(confirming(fast_app, stack, group)) == DONE and group in groups(stack), "a cluster of that name exists"
    rds.delete_db_cluster(DBClusterIdentifier=database, SkipFinalSnapshot=True)
    assert outcome(confirming(fast_app, stack, group)) == DONE
    assert group not in groups(stack) and not listed(fast_app, stack)


def test_a_shared_group_stays_while_a_function_outside_any_stack_writes_to_it(fast_app, name):
    stack, outside = (seed.StackBuilder(fast_app.emulator, name(title)) for title in ("Shared", "Outside"))
    group = made_by_aws(stack, f"/team/{stack.name}")
    for one in (stack, outside):
        seed.role(one, "Role")
        seed.function(one, "Api", "Role")
    stack.rows["Api"]["properties"]["LoggingConfig"] = {"LogGroup": group}
    stack.write()
    outside.client("lambda").update_function_configuration(FunctionName=outside.physical("Api"), LoggingConfig={"LogGroup": group})
    assert outcome(fast_app.tear_down(stack.name, deleteLogs=True)) == DELETED and "confirmResources" in listed(fast_app, stack)[group]["why"]
    assert outcome(confirming(fast_app, stack, group)) == DONE and group in groups(stack)
    outside.client("lambda").delete_function(FunctionName=outside.physical("Api"))
    assert outcome(confirming(fast_app, stack, group)) == DONE and group not in groups(stack)


def test_the_plan_names_the_group_of_container_insights_and_delete_logs_deletes_it(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Insights"))
    stack.client("ecs").create_cluster(clusterName=stack.name)
    stack.add("Cluster", "AWS::ECS::Cluster", stack.name, {"ClusterSettings": [{"Name": "containerInsights", "Value": "enabled"}]})
    stack.write()
    group = made_by_aws(stack, f"/aws/ecs/containerinsights/{stack.name}/performance")
    effects = json.dumps(fast_app.run({"stack": stack.name, "region": REGION, "dryRun": True})["output"]["effects"])
    assert group in effects and '"option": "deleteLogs"' in effects
    assert outcome(fast_app.tear_down(stack.name, deleteLogs=True)) == DELETED and group not in groups(stack)
    made_by_aws(stack, group)
    assert outcome(fast_app.tear_down(stack.name, onlyLeftovers=True)) == DONE
    assert group not in groups(stack) and not listed(fast_app, stack)
