"""What stays keeps its parts and its record, and a name is not deleted where its own ARN says that it is elsewhere."""

from __future__ import annotations

import json
from collections.abc import Callable

from app import REGION, App, error, outcome
from emulator import seed
from outcomes import DELETED

Name = Callable[[str], str]
ROTATION = {"Password", "RotatorRole", "RotatorPolicy", "Rotator", "Invoke"}


def secret_with_policy(stack: seed.StackBuilder, logical: str, **fields: str) -> str:
    arn = stack.physical(seed.secret(stack, logical, **fields))
    statement = {"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "secretsmanager:PutSecretValue", "Resource": "*"}
    document = {"Version": "2012-10-17", "Statement": [statement]}
    stack.client("secretsmanager").put_resource_policy(SecretId=arn, ResourcePolicy=json.dumps(document))
    stack.add(f"{logical}Policy", "AWS::SecretsManager::ResourcePolicy", arn, {"SecretId": arn, "ResourcePolicy": document},
              needs=[logical], by="cc-api")
    return arn


def rotating_password(stack: seed.StackBuilder, **fields: str) -> str:
    """A secret with a policy and a rotation, as `addRotationSchedule` makes it."""
    arn = secret_with_policy(stack, "Password", **fields)
    seed.role(stack, "RotatorRole")
    seed.policy(stack, "RotatorPolicy", "RotatorRole", ["secretsmanager:PutSecretValue"], arn)
    function = stack.arn(seed.function(stack, "Rotator", "RotatorRole", needs=["RotatorPolicy"]))
    grant = {"FunctionName": function, "Action": "lambda:InvokeFunction", "Principal": "secretsmanager.amazonaws.com"}
    stack.client("lambda").add_permission(StatementId="Invoke", **grant)
    stack.add("Invoke", "AWS::Lambda::Permission", "Invoke", grant, needs=["Rotator"])
    rotation = {"SecretId": arn, "RotationLambdaARN": function, "RotationRules": {"AutomaticallyAfterDays": 30}}
    stack.client("secretsmanager").rotate_secret(**rotation, RotateImmediately=False)
    stack.add("Rotation", "AWS::SecretsManager::RotationSchedule", arn, rotation, needs=["Password", "Rotator", "Invoke"], by="cc-api")
    return arn


def survivors(stack: seed.StackBuilder) -> set[str]:
    """Without the parts of secrets and databases, which the tests read themselves."""
    others = ("AWS::SecretsManager::R", "AWS::RDS::")
    rows = {logical: row for logical, row in stack.rows.items() if not row["resourceType"].startswith(others)}
    return {logical for logical, row in rows.items() if seed.exists(stack.emulator, row)}


def assert_whole(stack: seed.StackBuilder, arn: str) -> None:
    secrets = stack.client("secretsmanager")
    assert secrets.describe_secret(SecretId=arn)["RotationEnabled"] and "Deny" in secrets.get_resource_policy(SecretId=arn)["ResourcePolicy"]


def test_a_retained_secret_keeps_its_policy_and_its_rotation(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Rotating"))
    arn = rotating_password(stack, deletionPolicy="Retain")
    secret_with_policy(stack, "Token")
    seed.role(stack, "ReaderRole")
    seed.policy(stack, "ReaderPolicy", "ReaderRole", ["secretsmanager:GetSecretValue"], arn)
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert survivors(stack) == ROTATION and app.state(stack.name) is None
    assert_whole(stack, arn)


def test_a_guarded_database_keeps_its_password_whole(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Guarded"))
    arn = rotating_password(stack)
    secret_with_policy(stack, "Token")
    what = {"DBInstanceIdentifier": stack.named("db").lower(), "Engine": "mysql", "DBInstanceClass": "db.t3.micro", "AllocatedStorage": 20,
            "DeletionProtection": True}
    stack.client("rds").create_db_instance(**what, MasterUsername="owner", MasterUserPassword="Not-a-secret-1")
    password = f"{{{{resolve:secretsmanager:{arn}:SecretString:password::}}}}"
    stack.add("Db", "AWS::RDS::DBInstance", what["DBInstanceIdentifier"], {**what, "MasterUserPassword": password}, needs=["Password"])
    stack.write()
    assert error(app.tear_down(stack.name, skipGuarded=True)) == ("FAILED", "Partial")
    assert survivors(stack) == ROTATION
    assert_whole(stack, arn)


def test_a_table_that_a_request_retains_is_not_emptied_by_a_handler(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Seeded"))
    seed.handler(stack)
    for table in ("Orders", "Carts"):
        seed.custom_resource(stack, f"{table}Seed", "Handler", needs=[seed.table(stack, table)], TableName=stack.named(table))
    stack.write()
    assert outcome(app.tear_down(stack.name, retainResources=["Orders"])) == DELETED
    assert stack.survivors() == ["Orders", "OrdersSeed"]


def test_a_legacy_state_stays_while_only_it_lists_a_resource(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Twice"))
    seed.queue(stack, "Jobs")
    seed.table(stack, "Ledger", deletionPolicy="Retain")
    stack.write()
    seed.queue(stack, "Old")
    rows = {**stack.rows, "Ledger": {**stack.rows["Ledger"], "deletionPolicy": "Delete"}}
    legacy = f"cdkd/{stack.name}/state.json"
    app.put(legacy, {"version": 1, "stackName": stack.name, "region": REGION, "resources": rows, "outputs": {}, "lastModified": 1})

    found = app.tear_down(stack.name)
    assert outcome(found) == DELETED and any("Old" in warning and legacy in warning for warning in found["output"]["warnings"])
    assert stack.survivors() == ["Ledger", "Old"] and list(json.loads(app.read(legacy) or "")["resources"]) == ["Old"]

    assert outcome(app.tear_down(stack.name)) == DELETED
    assert stack.survivors() == ["Ledger"] and app.read(legacy) is None


def test_a_name_is_not_deleted_if_its_own_arn_is_elsewhere(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Copied"))
    for table in ("OtherAccount", "OtherRegion", "Replica"):
        seed.table(stack, table)
    stack.rows["OtherAccount"]["attributes"]["Arn"] = stack.arn("OtherAccount").replace("000000000000", "210987654321")
    stack.rows["OtherRegion"]["observedProperties"] = {"TableArn": stack.rows["OtherRegion"].pop("attributes")["Arn"].replace(REGION, "eu-west-1")}
    stack.rows["Replica"]["attributes"]["SourceTableArn"] = stack.arn("Replica").replace(REGION, "eu-west-1")
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial") and [row["code"] for row in found["cause"]["left"]] == ["WrongAccount", "WrongRegion"]
    assert outcome(app.tear_down(stack.name, retainResources=["OtherAccount", "OtherRegion"])) == DELETED
    assert stack.survivors() == ["OtherAccount", "OtherRegion"]


def test_only_an_own_arn_shows_the_region_of_a_state_without_one(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Regionless"))
    arn = stack.arn(seed.table(stack, "Orders"))

    def write(attribute: str) -> None:
        rows = {"Orders": {**stack.rows["Orders"], "attributes": {attribute: arn}}}
        app.put(f"cdkd/{stack.name}/state.json", {"version": 1, "stackName": stack.name, "resources": rows, "outputs": {}})

    write("SourceTableArn")
    assert "trustRegion" in app.tear_down(stack.name)["cause"]["nextStep"] and stack.survivors() == ["Orders"]
    write("Arn")
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
