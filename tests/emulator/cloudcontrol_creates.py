"""The resource types that the emulated Cloud Control can create: those for which cdkd uses it in `tests/interop`."""

from __future__ import annotations

import json
import uuid
from collections.abc import Callable
from typing import Any

Properties = dict[str, Any]


def _given(properties: Properties, *names: str) -> Properties:
    return {name: properties[name] for name in names if name in properties}


def _version(client: Any, properties: Properties) -> str:
    made = client.publish_version(**_given(properties, "FunctionName", "Description"))
    return f"{made['FunctionArn'].removesuffix(':' + made['Version'])}:{made['Version']}"


def _alias(client: Any, properties: Properties) -> str:
    return client.create_alias(**_given(properties, "FunctionName", "FunctionVersion", "Name", "Description"))["AliasArn"]


def _database(rds: Any, properties: Properties) -> str:
    name = properties.get("DBInstanceIdentifier") or f"db-{uuid.uuid4().hex[:12]}"
    same = _given(properties, "CopyTagsToSnapshot", "DBInstanceClass", "DBSubnetGroupName", "Engine", "MasterUsername", "MasterUserPassword",
                  "StorageType", "Tags")
    rds.create_db_instance(DBInstanceIdentifier=name, AllocatedStorage=int(properties["AllocatedStorage"]),
                           VpcSecurityGroupIds=properties.get("VPCSecurityGroups", []), **same)
    return name.lower()


def _attachment(client: Any, properties: Properties) -> str:
    secret = client.get_secret_value(SecretId=properties["SecretId"])
    value = json.loads(secret["SecretString"]) | {"dbInstanceIdentifier": properties["TargetId"]}
    client.put_secret_value(SecretId=secret["ARN"], SecretString=json.dumps(value))
    return secret["ARN"]


def _rest_api(client: Any, properties: Properties) -> str:
    return client.create_rest_api(name=properties["Name"])["id"]


def _dashboard(client: Any, properties: Properties) -> str:
    client.put_dashboard(**_given(properties, "DashboardName", "DashboardBody"))
    return properties["DashboardName"]


def _schedule_group(client: Any, properties: Properties) -> str:
    client.create_schedule_group(**_given(properties, "Name", "Tags"))
    return properties["Name"]


def _pool_group(client: Any, properties: Properties) -> str:
    client.create_group(**_given(properties, "UserPoolId", "GroupName", "Description", "Precedence", "RoleArn"))
    return f"{properties['UserPoolId']}|{properties['GroupName']}"


# By type: creates a resource with the client of its service, and returns its identifier.
CREATES: dict[str, Callable[[Any, Properties], str]] = {
    "AWS::ApiGateway::RestApi": _rest_api,
    "AWS::CloudWatch::Dashboard": _dashboard,
    "AWS::Cognito::UserPoolGroup": _pool_group,
    "AWS::Lambda::Alias": _alias,
    "AWS::Lambda::Version": _version,
    "AWS::RDS::DBInstance": _database,
    "AWS::Scheduler::ScheduleGroup": _schedule_group,
    "AWS::SecretsManager::SecretTargetAttachment": _attachment,
}
