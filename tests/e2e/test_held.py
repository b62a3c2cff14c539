"""What a retained resource holds stays without a wait, and goes once someone has deleted that resource."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from app import App, error, outcome
from emulator import seed

Name = Callable[[str], str]


def database_in_network(app: App, title: str, policy: str) -> tuple[seed.StackBuilder, dict[str, Any]]:
    """A stack with a database in a VPC, and the rows of the network. The subnet group is retained with the database, as CDK does."""
    stack = seed.StackBuilder(app.emulator, title)
    network = seed.vpc_stack(stack, full=False)
    ec2, rds, name = stack.client("ec2"), stack.client("rds"), stack.named("db").lower()
    vpc, subnets = stack.physical(network.vpc), [stack.physical(subnet) for subnet in network.private]
    group = ec2.create_security_group(GroupName=name, Description="d", VpcId=vpc)["GroupId"]
    stack.add("DbGroup", "AWS::EC2::SecurityGroup", group, {"VpcId": vpc, "GroupDescription": "d"}, needs=[network.vpc])
    rows = dict(stack.rows)
    rds.create_db_subnet_group(DBSubnetGroupName=name, DBSubnetGroupDescription="d", SubnetIds=subnets)
    stack.add("DbSubnets", "AWS::RDS::DBSubnetGroup", name, {"SubnetIds": subnets}, needs=network.private, deletionPolicy=policy)
    what = {"DBInstanceIdentifier": name, "Engine": "mysql", "DBInstanceClass": "db.t3.micro", "AllocatedStorage": 20, "DBSubnetGroupName": name}
    rds.create_db_instance(**what, VpcSecurityGroupIds=[group], MasterUsername="owner", MasterUserPassword="Not-a-secret-1")
    properties = {**what, "VPCSecurityGroups": [group]}
    stack.add("Db", "AWS::RDS::DBInstance", name, properties, needs=["DbSubnets", "DbGroup"], by="cc-api", deletionPolicy=policy)
    stack.write()
    return stack, rows


def existing(app: App, rows: dict[str, Any]) -> set[str]:
    return {logical for logical, row in rows.items() if seed.exists(app.emulator, row)}


def databases(stack: seed.StackBuilder) -> list[str]:
    return [one["DBInstanceIdentifier"] for one in stack.client("rds").describe_db_instances()["DBInstances"]]


def test_the_network_of_a_retained_database_goes_after_the_database(fast_app: App, name: Name) -> None:
    app, held = fast_app, {"DbGroup", "Vpc", "VpcPrivateSubnetA", "VpcPrivateSubnetB"}
    stack, network = database_in_network(app, name("Held"), "Retain")

    plan = app.run({"stack": stack.name, "region": stack.region, "dryRun": True})["output"]["plan"]
    assert {(left["id"], left["code"]) for left in plan["left"]} == {(f"{stack.name}/{logical}", "HoldsRetained") for logical in held}

    mark = app.emulator.mark()
    assert error(app.tear_down(stack.name)) == ("FAILED", "Partial")
    assert existing(app, network) == held, "the NAT gateway and the public subnets are deleted"
    assert stack.physical("Db") in databases(stack)
    tried = {value for call in app.changes(mark) if call["action"].startswith("Delete") for value in map(str, call["parameters"].values())}
    assert not tried & {stack.physical(logical) for logical in [*held, "Db"]}

    stack.client("rds").delete_db_instance(DBInstanceIdentifier=stack.physical("Db"), SkipFinalSnapshot=True)
    denied = {"service": "rds", "action": "DescribeDBInstances", "match": stack.physical("Db"), "code": "AccessDenied"}
    app.emulator.add_faults({**denied, "forever": True})
    assert error(app.tear_down(stack.name)) == ("FAILED", "Partial"), "AWS does not say that the database is gone"
    assert existing(app, network) == held

    app.emulator.remove_faults()
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert existing(app, network) == set() and app.state(stack.name) is None


def test_the_network_of_a_database_that_is_not_retained_goes_in_one_run(fast_app: App, name: Name) -> None:
    stack, network = database_in_network(fast_app, name("Free"), "Delete")
    assert outcome(fast_app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert existing(fast_app, network) == set() and stack.physical("Db") not in databases(stack)


def test_a_bus_goes_after_its_retained_rule(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Bus"))
    seed.queue(stack, "Jobs")
    seed.bus_with_rule(stack, "Bus", "Jobs")
    stack.rows["BusRule"]["deletionPolicy"] = "Retain"
    stack.write()
    assert error(app.tear_down(stack.name)) == ("FAILED", "Partial")
    assert stack.survivors() == ["Bus", "BusRule"]

    events, bus = stack.client("events"), stack.physical("Bus")
    (rule,) = [one["Name"] for one in events.list_rules(EventBusName=bus)["Rules"]]
    targets = events.list_targets_by_rule(Rule=rule, EventBusName=bus)["Targets"]
    events.remove_targets(Rule=rule, EventBusName=bus, Ids=[target["Id"] for target in targets])
    events.delete_rule(Name=rule, EventBusName=bus)
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []
