"""The key and the password of retained data stay with it, and the teardown is complete."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from app import App, error, outcome
from emulator import seed

Name = Callable[[str], str]


def encrypted_logs(stack: seed.StackBuilder, key_arn: str, policy: str, needs: list[str]) -> None:
    seed.log_group(stack, "Logs")
    stack.rows["Logs"]["properties"]["KmsKeyId"] = key_arn
    stack.rows["Logs"] |= {"dependencies": needs, "deletionPolicy": policy}


@pytest.mark.parametrize(("policy", "left"), [("Retain", ["Key", "Logs"]), ("Delete", [])])
def test_a_log_group_keeps_its_key_only_if_it_is_retained(app: App, name: Name, policy: str, left: list[str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Logs"))
    seed.key(stack, "Key", deletionPolicy="Delete")
    seed.key_alias(stack, "Alias", "Key")
    seed.key(stack, "OtherKey", deletionPolicy="Delete")
    encrypted_logs(stack, stack.arn("Key"), policy, ["Key"])
    stack.write()
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == left and app.state(stack.name) is None


@pytest.mark.parametrize(("policy", "left"), [("Retain", ["Key", "Password"]), ("Delete", [])])
def test_a_database_of_a_nested_stack_keeps_its_password_only_if_it_is_retained(app: App, name: Name, policy: str, left: list[str]) -> None:
    parent = seed.StackBuilder(app.emulator, name("Login"))
    seed.key(parent, "Key")
    seed.secret(parent, "Password", needs=["Key"])
    parent.rows["Password"]["properties"]["KmsKeyId"] = parent.arn("Key")
    seed.secret(parent, "ApiToken")
    child, rds, database = seed.StackBuilder(app.emulator, f"{parent.name}~Data"), parent.client("rds"), parent.named("db").lower()
    what = {"DBInstanceIdentifier": database, "Engine": "mysql", "DBInstanceClass": "db.t3.micro", "AllocatedStorage": 20}
    rds.create_db_instance(**what, MasterUsername="owner", MasterUserPassword="Not-a-secret-1")
    password = f"{{{{resolve:secretsmanager:{parent.arn('Password')}:SecretString:password::}}}}"
    child.add("Db", "AWS::RDS::DBInstance", database, {**what, "MasterUserPassword": password}, deletionPolicy=policy)
    child.write(parentStack=parent.name, parentLogicalId="Data", parentRegion=parent.region)
    own = dict(parent.rows)
    parent.add("Data", "AWS::CloudFormation::Stack", child.name, {}, needs=["Password"])
    parent.write()

    assert outcome(app.tear_down(parent.name)) == ("SUCCEEDED", "Deleted")
    assert [logical for logical, row in own.items() if seed.exists(app.emulator, row)] == left
    assert (database in [one["DBInstanceIdentifier"] for one in rds.describe_db_instances()["DBInstances"]]) == (policy == "Retain")
    assert app.state(parent.name) is None and app.state(child.name) is None


def test_a_later_run_keeps_the_key_when_no_state_shows_the_data_any_more(app: App, name: Name) -> None:
    parent = seed.StackBuilder(app.emulator, name("Later"))
    seed.secret(parent, "Password")
    seed.key(parent, "Key")
    seed.parameter(parent, "Stuck")
    child = seed.StackBuilder(app.emulator, f"{parent.name}~Data")
    seed.parameter(child, "Login", deletionPolicy="Retain")
    child.rows["Login"]["properties"] |= {"Value": f"{parent.arn('Password')},{parent.arn('Key')}"}
    child.write(parentStack=parent.name, parentLogicalId="Data", parentRegion=parent.region)
    own = dict(parent.rows)
    parent.add("Data", "AWS::CloudFormation::Stack", child.name, {}, needs=["Password", "Key"])
    parent.write()
    app.emulator.add_faults(
        {"service": "ssm", "action": "DeleteParameter", "match": parent.physical("Stuck"), "forever": True, "code": "AccessDeniedException"}
    )
    assert error(app.tear_down(parent.name)) == ("FAILED", "Partial")
    assert app.state(child.name) is None

    app.emulator.remove_faults()
    assert outcome(app.tear_down(parent.name)) == ("SUCCEEDED", "Deleted")
    assert [logical for logical, row in own.items() if seed.exists(app.emulator, row)] == ["Password", "Key"]
