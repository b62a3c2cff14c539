"""Versions and aliases of functions, REST APIs, and activities of Step Functions."""

from __future__ import annotations

from typing import Any

from emulator import seed
from emulator.seed.builder import StackBuilder

from .case import Case, made, read


def _version(stack: StackBuilder) -> str:
    seed.role(stack, "Role")
    name = stack.physical(seed.function(stack, "Api", "Role"))
    number = stack.client("lambda").publish_version(FunctionName=name)["Version"]
    return made(stack, "AWS::Lambda::Version", f"{stack.arn('Api')}:{number}", {"FunctionName": name})


def _version_exists(client: Any, ident: str, properties: dict[str, Any]) -> bool:
    name = properties["FunctionName"]
    assert name in [one["FunctionName"] for one in client.get_paginator("list_functions").paginate().search("Functions")], "the function must stay"
    return ident.rpartition(":")[2] in [one["Version"] for one in client.list_versions_by_function(FunctionName=name)["Versions"]]


def _alias(stack: StackBuilder) -> str:
    number = stack.physical(_version(stack)).rpartition(":")[2]
    properties = {"FunctionName": stack.physical("Api"), "Name": "live", "FunctionVersion": number}
    return made(stack, "AWS::Lambda::Alias", stack.client("lambda").create_alias(**properties)["AliasArn"], properties)


def _alias_exists(client: Any, _: str, properties: dict[str, Any]) -> Any:
    return client.get_alias(FunctionName=properties["FunctionName"], Name=properties["Name"])


def _rest_api(stack: StackBuilder) -> str:
    name = stack.named("Api")
    return made(stack, "AWS::ApiGateway::RestApi", stack.client("apigateway").create_rest_api(name=name)["id"], {"Name": name})


def _activity(stack: StackBuilder) -> str:
    name = stack.named("Approval")
    arn = stack.client("stepfunctions").create_activity(name=name)["activityArn"]
    return made(stack, "AWS::StepFunctions::Activity", arn, {"Name": name})


CASES = [
    Case("AWS::ApiGateway::RestApi", _rest_api, "apigateway", read("get_rest_api", "restApiId")),
    Case("AWS::Lambda::Alias", _alias, "lambda", _alias_exists),
    Case("AWS::Lambda::Version", _version, "lambda", _version_exists),
    Case("AWS::StepFunctions::Activity", _activity, "stepfunctions", read("describe_activity", "activityArn")),
]
