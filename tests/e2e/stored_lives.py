"""The resources of the stacks whose leftovers 0.3.0 has listed, saved and marked, made again."""

from __future__ import annotations

import json

from emulator.seed import StackBuilder, defaults, function, key, role, table

# That module teaches `survivors` to ask for databases.
assert "AWS::RDS::DBInstance" in defaults.CHECKS


def owned(stack, **fields):
    """Writes the state, with an owner on every resource."""
    for row in stack.rows.values():
        row["properties"]["Tags"] = [{"Key": "owner", "Value": "orders-team"}]
    stack.write(**fields)
    return stack


class Lives:
    """Writes no state. `life` has three tables, one of them encrypted with the key of `keys`, and `rolled` has its orphan.
    `service` needs a table and the bus of `platform`. `data` has a database that asks for a final snapshot, and one that does not."""

    def __init__(self, emulator):
        self.keys, self.life, self.rolled, self.platform, self.service, self.data = (
            StackBuilder(emulator, name) for name in ("OldKeys", "OldLife", "OldLife", "OldPlatform", "OldService", "OldData"))
        self._tables()
        self._service()
        self._database("Db", "Snapshot")
        self._database("Scratch", "Delete")

    def _tables(self):
        for logical in ("Archive", "Dismissed", "Named"):
            table(self.life, logical, deletionPolicy="Retain")
        self.life.rows["Archive"]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": self.keys.arn(key(self.keys, "Key"))}
        table(self.rolled, "Rolled", deletionPolicy="Retain")

    def _service(self):
        platform, service, events = self.platform, self.service, self.platform.client("events")
        bus, rule = platform.named("Bus"), service.named("Rule")
        platform.add("Bus", "AWS::Events::EventBus", bus, {"Name": bus}, attributes={"Arn": events.create_event_bus(Name=bus)["EventBusArn"]})
        for logical in ("Carts", "Control"):
            table(platform, logical)
        function(service, "Api", role(service, "Role"))
        service.rows["Api"]["properties"]["Environment"] = {"Variables": {"CARTS": platform.arn("Carts")}}
        arn = events.put_rule(Name=rule, EventBusName=bus, EventPattern=json.dumps({"source": ["ebb.never"]}))["RuleArn"]
        service.add("Rule", "AWS::Events::Rule", arn, {"Name": rule, "EventBusName": bus}, attributes={"Arn": arn}, deletionPolicy="Retain")

    def _database(self, logical, policy):
        name = self.data.named(logical).lower()
        made = self.data.client("rds").create_db_instance(
            DBInstanceIdentifier=name, DBInstanceClass="db.m5.large", Engine="mysql", MasterUsername="admin", MasterUserPassword="not-a-secret",
            AllocatedStorage=100)["DBInstance"]
        attributes = {attribute: made[attribute] for attribute in ("DbiResourceId", "DBInstanceArn")}
        self.data.add(logical, "AWS::RDS::DBInstance", name, {"Engine": "mysql"}, attributes=attributes, deletionPolicy=policy)
