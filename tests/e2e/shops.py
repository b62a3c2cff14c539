"""Lives of the typical CDK app in `tests/states/real/life-t1`, and what AWS has of them."""

from __future__ import annotations

import io
import json
import zipfile
from dataclasses import dataclass
from typing import Any

from app import REGION, ROOT, App
from emulator import seed
from emulator.seed.builder import STATE_BUCKET

STATE = (ROOT / "tests/states/real/life-t1/Shop-1.json").read_text()
DAY = 86_400_000
NOT_EMULATED = ("Custom::", "AWS::Cognito::UserPoolClient")


@dataclass
class Life:
    """One deployment. It has cdkd's whole state but for `NOT_EMULATED`. AWS has all that can outlive the stack, and the functions."""

    app: App
    name: str
    rows: dict[str, Any]

    def id(self, start: str) -> str:
        """The physical ID of `Users`, `Orders`, `Key`, `Files`, `Db`, `Api` or `ApiLogGroup`."""
        (found,) = (row["physicalId"] for logical, row in self.rows.items() if logical[:-8] == start)
        return str(found)

    def stores(self) -> set[str]:
        """What `in_aws` has of it while it is deployed."""
        return {self.id(start) for start in ("Users", "Orders", "Key", "Files", "Db", "ApiLogGroup", "WorkerLogGroup")}

    def entries(self) -> list[dict[str, Any]]:
        return list(json.loads(self.app.read(self._list()) or '{"entries": []}')["entries"])

    def adoptable(self) -> set[str]:
        return {entry["physicalId"] for entry in json.loads(self.app.read(self._retained()) or "{}")["resources"]}

    def age(self, days: int) -> None:
        """Let so many days pass for what it has left. AWS cannot date the resources back, so the entries get their true ages."""
        entries, retained = self.entries(), json.loads(self.app.read(self._retained()) or "{}")
        for entry in entries:
            entry.setdefault("identifier", {}).setdefault("createdBefore", entry["leftAt"])
            entry["leftAt"] -= days * DAY
        for entry in retained["resources"]:
            entry["keptAt"] -= days * DAY
        self.app.put(self._list(), {"version": 3, "entries": entries})
        self.app.put(self._retained(), retained)

    def _list(self) -> str:
        return f"ebb/leftovers/cdkd/{self.name}/{REGION}.json"

    def _retained(self) -> str:
        return f"cdkd/{self.name}/{REGION}/retained.json"


def deploy(app: App, name: str, table: str = "OrdersA9B65338") -> Life:
    """As cdkd does, it takes over a bucket and log groups that exist. A table that exists needs another name."""
    client = app.emulator.client
    text = STATE.replace("Shop-1-OrdersA9B65338", f"Shop-1-{table}").replace("Shop-1", name).replace("shop-1", name.lower())
    first = Life(app, name, json.loads(text)["resources"])
    keys = {key: first.rows["OrdersA9B65338"]["properties"][key] for key in ("AttributeDefinitions", "KeySchema", "ProvisionedThroughput")}
    database = client("rds").create_db_instance(
        DBInstanceIdentifier=first.id("Db"), DBInstanceClass="db.m5.large", Engine="mysql", MasterUsername="admin",
        MasterUserPassword="hunter2-long", AllocatedStorage=100)["DBInstance"]
    orders = client("dynamodb").create_table(TableName=first.id("Orders"), **keys)["TableDescription"]
    generated = {
        first.id("Users"): client("cognito-idp").create_user_pool(PoolName=f"{name}-Users")["UserPool"]["Id"],
        first.id("Key"): client("kms").create_key()["KeyMetadata"]["KeyId"],
        first.rows["OrdersA9B65338"]["attributes"]["TableId"]: orders["TableId"],
        first.rows["Db5D02A0A9"]["attributes"]["DbiResourceId"]: database["DbiResourceId"],
    }
    # What only the state has is its own, too.
    with_ids = ("AWS::EC2::", "AWS::ApiGateway::", "AWS::Lambda::Event")
    others = [row["physicalId"] for row in first.rows.values() if row["resourceType"].startswith(with_ids)]
    mark = f"{sum(name.encode()) % 256:02x}"
    generated |= {old: old[:-2] + mark for old in others if "|" not in old and old != "prod"}
    for old, new in generated.items():
        text = text.replace(old, new)
    rows = json.loads(text)["resources"]
    life = Life(app, name, {logical: row for logical, row in rows.items() if not row["resourceType"].startswith(NOT_EMULATED)})
    client("s3").create_bucket(Bucket=life.id("Files"))
    client("s3").put_object(Bucket=life.id("Files"), Key=life.id("Key"), Body=b"a photo")
    trust = {"Statement": [{"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}]}
    role = client("iam").create_role(RoleName=f"role-{life.id('Key')}", AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]
    for function in ("Api", "Worker"):
        if life.id(f"{function}LogGroup") not in in_aws(app):
            client("logs").create_log_group(logGroupName=life.id(f"{function}LogGroup"))
        client("lambda").create_function(FunctionName=life.id(function), Runtime="python3.12", Handler="index.handler",
                                         Role=role, Code={"ZipFile": _code()})
    seed.put_state(app.emulator, STATE_BUCKET, "cdkd", name, REGION, life.rows, version=8)
    return life


def in_aws(app: App) -> set[str]:
    """The tables, buckets, pools, log groups, databases, snapshots and usable keys of the account, without Ebb's own."""
    client = app.emulator.client
    keys = (client("kms").describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in client("kms").list_keys()["Keys"])
    names = {
        *client("dynamodb").list_tables()["TableNames"],
        *(bucket["Name"] for bucket in client("s3").list_buckets()["Buckets"]),
        *(pool["Id"] for pool in client("cognito-idp").list_user_pools(MaxResults=60)["UserPools"]),
        *(group["logGroupName"] for group in client("logs").describe_log_groups()["logGroups"]),
        *(database["DBInstanceIdentifier"] for database in client("rds").describe_db_instances()["DBInstances"]),
        *(snapshot["DBSnapshotIdentifier"] for snapshot in client("rds").describe_db_snapshots()["DBSnapshots"]),
        *(key["KeyId"] for key in keys if key["KeyState"] != "PendingDeletion" and key.get("KeyManager") != "AWS"),
    }
    return {name for name in names if "ebb" not in name.replace("/", "-").split("-") and name != STATE_BUCKET}


def _code() -> bytes:
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w") as archive:
        archive.writestr("index.py", "def handler(event, context): pass")
    return file.getvalue()
