"""Resources that AWS does not delete while something names them as its parent: executions, mappings, versions, instances, tables."""

from __future__ import annotations

from typing import Any

from ..protocol import Reply, json_reply
from . import Aws, answers, refusal, refuses


def _has_executions(aws: Aws, machine: str) -> bool:
    return bool(aws("stepfunctions").list_executions(stateMachineArn=machine, statusFilter="RUNNING")["executions"])


@answers("stepfunctions", "DeleteStateMachine")
def _delete_machine(aws: Aws, p: dict[str, Any]) -> Reply | None:
    """A machine is deleted only when all its executions have ended (API reference, DeleteStateMachine)."""
    machine = p["stateMachineArn"]
    known = [one["stateMachineArn"] for one in aws("stepfunctions").list_state_machines()["stateMachines"]]
    if machine not in known or not _has_executions(aws, machine):
        return None
    aws.memory.setdefault("deleting_machines", set()).add(machine)
    return json_reply({})


@answers("stepfunctions", "DescribeStateMachine")
def _describe_machine(aws: Aws, p: dict[str, Any]) -> Reply | None:
    machine, deleting = p["stateMachineArn"], aws.memory.get("deleting_machines", set())
    if machine not in deleting:
        return None
    if not _has_executions(aws, machine):
        deleting.discard(machine)
        aws("stepfunctions").delete_state_machine(stateMachineArn=machine)
        return None
    found = aws("stepfunctions").describe_state_machine(stateMachineArn=machine)
    return json_reply({**found, "status": "DELETING", "creationDate": found["creationDate"].timestamp()})


def _domains(aws: Aws, api: str, stage: str | None) -> str:
    """The domains with a mapping to the API, or to this stage of it. MiniStack has the mappings of both versions of the API in one list."""
    gateway = aws("apigateway")

    def is_mapped(domain: str) -> bool:
        mappings = gateway.get_base_path_mappings(domainName=domain).get("items", [])
        return any(one["restApiId"] == api and stage in (None, one.get("stage")) for one in mappings)

    return ", ".join(one["domainName"] for one in gateway.get_domain_names(limit=500).get("items", []) if is_mapped(one["domainName"]))


@refuses("apigateway", "DeleteRestApi")
def _rest_api(aws: Aws, p: dict[str, Any]) -> None:
    api = p["restapi_id"]
    if domains := _domains(aws, api, None):
        raise refusal("rest-api-mapped", api, domains)


@refuses("apigatewayv2", "DeleteApi")
def _http_api(aws: Aws, p: dict[str, Any]) -> None:
    if _domains(aws, p["apiId"], None):
        raise refusal("http-api-mapped", p["apiId"])


@refuses("apigateway", "DeleteDeployment")
def _deployment(aws: Aws, p: dict[str, Any]) -> None:
    stages = aws("apigateway").get_stages(restApiId=p["restapi_id"])["item"]
    if p["deployment_id"] in [stage.get("deploymentId") for stage in stages]:
        raise refusal("deployment-has-stages")


@refuses("apigateway", "DeleteStage")
def _rest_stage(aws: Aws, p: dict[str, Any]) -> None:
    if domains := _domains(aws, p["restapi_id"], p["stage_name"]):
        raise refusal("rest-stage-mapped", p["stage_name"], domains)


@refuses("apigatewayv2", "DeleteStage")
def _http_stage(aws: Aws, p: dict[str, Any]) -> None:
    if domains := _domains(aws, p["apiId"], p["stageName"]):
        raise refusal("http-stage-mapped", p["stageName"], domains)


@answers("appconfig", "GetAccountSettings")
def _app_config_settings(_aws: Aws, _: dict[str, Any]) -> Reply:
    """MiniStack has no settings, and no deletion protection."""
    return json_reply({"DeletionProtection": {"Enabled": False}}, content_type="application/json")


@refuses("appconfig", "DeleteConfigurationProfile")
def _profile(aws: Aws, p: dict[str, Any]) -> None:
    profile = p["ConfigurationProfileId"]
    if aws("appconfig").list_hosted_configuration_versions(ApplicationId=p["ApplicationId"], ConfigurationProfileId=profile)["Items"]:
        raise refusal("profile-has-versions", profile)


@refuses("servicediscovery", "DeleteService")
def _discovery_service(aws: Aws, p: dict[str, Any]) -> None:
    if aws("servicediscovery").list_instances(ServiceId=p["Id"])["Instances"]:
        raise refusal("service-has-instances")


@refuses("s3tables", "DeleteNamespace")
def _table_namespace(aws: Aws, p: dict[str, Any]) -> None:
    if aws("s3tables").list_tables(tableBucketARN=p["tableBucketARN"], namespace=p["namespace"])["tables"]:
        raise refusal("namespace-has-tables")
