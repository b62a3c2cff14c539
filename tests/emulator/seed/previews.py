"""Previews of pull requests: each has an HTTP API, a function, a table, and a record in a zone that all previews share."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .builder import Row, StackBuilder
from .compute import function, permission, policy, role
from .exists import CHECKS, read
from .storage import table

if TYPE_CHECKING:
    from ..emulator import Emulator

ZONE = "previews.example.com."


def shared_zone(emulator: Emulator) -> str:
    """Makes the hosted zone for the records of the previews, and returns its ID."""
    return emulator.client("route53").create_hosted_zone(Name=ZONE, CallerReference=ZONE)["HostedZone"]["Id"].rpartition("/")[2]


def custom_domains(emulator: Emulator, count: int) -> list[str]:
    """Makes regional custom domains that belong to no stack, and returns their names."""
    names = [f"api{number:03}.example.com" for number in range(count)]
    for name in names:
        emulator.client("apigateway").create_domain_name(domainName=name, endpointConfiguration={"types": ["REGIONAL"]})
    return names


def preview(emulator: Emulator, name: str, zone: str) -> StackBuilder:
    """The ten resources that CDK makes of an `HttpApi` with one route to a `Function`, a `Table` with a grant, and a `CnameRecord`."""
    stack = StackBuilder(emulator, name)
    table(stack, "Table")
    role(stack, "Role")
    policy(stack, "Policy", "Role", ["dynamodb:GetItem"], stack.arn("Table"))
    stack.rows["Policy"]["dependencies"].append("Table")
    function(stack, "Function", "Role", needs=["Policy", "Table"])
    api = _http_api(stack)
    permission(stack, "Permission", "Function", "apigateway.amazonaws.com", needs=["Api"])
    target = f"{api}.execute-api.{stack.region}.amazonaws.com"
    point_record(stack, zone, target)
    properties = {"HostedZoneId": zone, "Name": _record_name(stack), "Type": "CNAME", "TTL": "1800", "ResourceRecords": [target]}
    stack.add("Record", "AWS::Route53::RecordSet", f"{zone}|{_record_name(stack)}|CNAME", properties, needs=["Api"])
    return stack


def map_by_hand(stack: StackBuilder, domain: str) -> None:
    """Maps the preview's API into a custom domain. No state records that mapping."""
    stack.client("apigatewayv2").create_api_mapping(DomainName=domain, ApiId=stack.physical("Api"), Stage="$default", ApiMappingKey=stack.name)


def point_record(stack: StackBuilder, zone: str, target: str) -> None:
    """Creates or changes the preview's record in AWS."""
    record = {"Name": _record_name(stack), "Type": "CNAME", "TTL": 1800, "ResourceRecords": [{"Value": target}]}
    changes = [{"Action": "UPSERT", "ResourceRecordSet": record}]
    stack.client("route53").change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": changes})


def _record_name(stack: StackBuilder) -> str:
    return f"{stack.name.lower()}.{ZONE}"


def _http_api(stack: StackBuilder) -> str:
    gateway = stack.client("apigatewayv2")
    properties = {"Name": stack.named("Api"), "ProtocolType": "HTTP"}
    api = gateway.create_api(**properties)["ApiId"]
    stack.add("Api", "AWS::ApiGatewayV2::Api", api, properties, attributes={"ApiId": api})
    stage = {"ApiId": api, "StageName": "$default", "AutoDeploy": True}
    stack.add("Stage", "AWS::ApiGatewayV2::Stage", gateway.create_stage(**stage)["StageName"], stage, needs=["Api"])
    integration = {"ApiId": api, "IntegrationType": "AWS_PROXY", "IntegrationUri": stack.arn("Function"), "PayloadFormatVersion": "2.0"}
    integration_id = gateway.create_integration(**integration)["IntegrationId"]
    stack.add("Integration", "AWS::ApiGatewayV2::Integration", integration_id, integration, needs=["Api", "Function"])
    route = {"ApiId": api, "RouteKey": "$default", "AuthorizationType": "NONE", "Target": f"integrations/{integration_id}"}
    stack.add("Route", "AWS::ApiGatewayV2::Route", gateway.create_route(**route)["RouteId"], route, needs=["Api", "Integration"])
    return api


def _part(operation: str, parameter: str) -> Any:
    return lambda gateway, ident, properties: getattr(gateway, operation)(ApiId=properties["ApiId"], **{parameter: ident})


def _record(route53: Any, ident: str, _: Row) -> bool:
    zone, name, kind = ident.split("|")
    return (name, kind) in [(one["Name"], one["Type"]) for one in route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]]


CHECKS.setdefault("AWS::ApiGatewayV2::Api", ("apigatewayv2", read("get_api", "ApiId")))
CHECKS.setdefault("AWS::ApiGatewayV2::Integration", ("apigatewayv2", _part("get_integration", "IntegrationId")))
CHECKS.setdefault("AWS::ApiGatewayV2::Route", ("apigatewayv2", _part("get_route", "RouteId")))
CHECKS.setdefault("AWS::ApiGatewayV2::Stage", ("apigatewayv2", _part("get_stage", "StageName")))
CHECKS.setdefault("AWS::Route53::RecordSet", ("route53", _record))
