"""What Ebb relies on and MiniStack lacks. These changes are made in its process; the installed package stays as it is."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable, Iterator
from string import Template
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from ministack.services import alb, cloudformation, ec2, elasticache, eventbridge, scheduler, sqs, sts, tagging
from ministack.services.cloudformation import engine, provisioners

Provision = Callable[..., tuple[str, dict[str, str]]]


def apply() -> None:
    handlers = provisioners._RESOURCE_HANDLERS["AWS::Scheduler::Schedule"]
    handlers["create"] = _with_time_zone(handlers["create"], properties_at=1)
    handlers["update"] = _with_time_zone(handlers["update"], properties_at=2)
    buses = provisioners._RESOURCE_HANDLERS["AWS::Events::EventBus"]
    buses["create"] = _with_policy(buses["create"], properties_at=1)
    buses["update"] = _with_policy(buses["update"], properties_at=2)
    _split_texts_in_conditions()
    _give_iam_the_tags_of_stacks()
    _accept_final_snapshots()
    _name_the_session_of_a_key()
    _put_load_balancers_into_their_vpc()
    _accept_the_arn_of_a_bus()
    _give_queues_the_port_of_the_proxy()
    tagging._COLLECTORS["ec2"] = _tags_of_networks
    # Otherwise a test with a nightly schedule would fail if it ran at that time of the night.
    eventbridge._cron_next_fire = lambda *_: None


def _split_texts_in_conditions() -> None:
    """In a condition, MiniStack selects only from a parameter that is a list, and neither joins nor substitutes."""
    evaluate = engine._evaluate_conditions

    def text(node: Any, parameters: dict[str, Any]) -> Any:
        match node:
            case {"Ref": name}:
                return parameters[name]["Value"]
            case {"Fn::Split": [separator, whole]}:
                return text(whole, parameters).split(separator)
            case {"Fn::Join": [separator, {"Ref": name}]}:
                return separator.join(parameters[name]["Value"].split(","))
            case {"Fn::Join": [separator, parts]}:
                return separator.join(text(parts, parameters))
            case list():
                return [text(inner, parameters) for inner in node]
        return node

    def selected(node: Any, parameters: dict[str, Any]) -> Any:
        match node:
            case {"Fn::Select": [index, {"Fn::Split": _} as parts]}:
                return text(parts, parameters)[int(index)]
            case {"Fn::Join": [_, list() | {"Ref": _}]}:
                return text(node, parameters)
            case {"Fn::Sub": str(pattern)}:
                return Template(pattern).safe_substitute({name: parameter["Value"] for name, parameter in parameters.items()})
            case dict():
                return {key: selected(inner, parameters) for key, inner in node.items()}
            case list():
                return [selected(inner, parameters) for inner in node]
        return node

    def with_splits(template: dict[str, Any], parameters: dict[str, Any]) -> Any:
        return evaluate({"Conditions": selected(template.get("Conditions", {}), parameters)}, parameters)

    for name, module in list(sys.modules.items()):
        if name.startswith(cloudformation.__name__) and vars(module).get("_evaluate_conditions") is evaluate:
            vars(module)["_evaluate_conditions"] = with_splits


def _give_iam_the_tags_of_stacks() -> None:
    resource_tags = tagging.resource_tags

    def with_stacks(arn: str) -> dict[str, str] | None:
        if ":cloudformation:" not in arn:
            return resource_tags(arn)
        stacks = [stack for stack in cloudformation._stacks.values() if stack["StackName"] in arn.split("/")]
        return {tag["Key"]: tag["Value"] for stack in stacks for tag in stack.get("Tags", [])}

    tagging.resource_tags = with_stacks


def _accept_final_snapshots() -> None:
    """A serverless cache is deleted without its snapshot. The journal has the name that the call gave."""
    delete = elasticache._delete_serverless_cache
    elasticache._delete_serverless_cache = lambda given: delete({name: value for name, value in given.items() if name != "FinalSnapshotName"})


def _name_the_session_of_a_key() -> None:
    """`GetAccessKeyInfo` also answers with the ARN of a session, in a header. The proxy needs it for `trail`, and has no secret keys."""
    handle = sts.handle_request

    async def with_session(method: str, path: str, headers: dict[str, str], body: bytes, query: Any) -> Any:
        status, answer_headers, answer = await handle(method, path, headers, body, query)
        session = sts._sessions.get(dict(parse_qsl(body.decode(errors="replace"))).get("AccessKeyId", ""))
        return status, answer_headers | ({"x-emulator-session": session["Arn"]} if session else {}), answer

    sts.handle_request = with_session


def _put_load_balancers_into_their_vpc() -> None:
    """MiniStack gives every load balancer the default VPC, whatever its subnets are."""
    create = alb._ACTION_MAP["CreateLoadBalancer"]

    def in_vpc(given: dict[str, Any]) -> Any:
        subnets = [ec2._subnets.get(subnet) for subnet in alb._parse_member_list(given, "Subnets")]
        vpcs = [subnet["VpcId"] for subnet in subnets if subnet]
        return create(given | ({"VpcId": vpcs[-1:]} if vpcs else {}))

    alb._ACTION_MAP["CreateLoadBalancer"] = in_vpc


def _accept_the_arn_of_a_bus() -> None:
    """The calls for rules and targets take "the name or ARN of the event bus", as botocore's model says. MiniStack knows only the name."""
    handle = eventbridge.handle_request

    async def by_name(method: str, path: str, headers: dict[str, str], body: bytes, query: Any) -> Any:
        action = headers.get("x-amz-target", "").rpartition(".")[2]
        if ("Rule" in action or "Targets" in action) and b":event-bus/" in body:
            given = json.loads(body)
            name, error = eventbridge._event_bus_name_from_ref(given.get("EventBusName"))
            if name and not error:
                body = json.dumps(given | {"EventBusName": name}).encode()
        return await handle(method, path, headers, body, query)

    eventbridge.handle_request = by_name


def _give_queues_the_port_of_the_proxy() -> None:
    """The SDK for JavaScript sends a call to the URL of its queue (`useQueueUrlAsEndpoint`), so cdkd's calls would miss the proxy."""
    sqs.DEFAULT_PORT = str(urlsplit(os.environ["AWS_ENDPOINT_URL"]).port)


def _with_policy(provision: Provision, properties_at: int) -> Provision:
    """MiniStack's CloudFormation drops the policy of an event bus."""

    def provisioned(*arguments: Any) -> tuple[str, dict[str, str]]:
        name, attributes = provision(*arguments)
        eventbridge._event_bus_policies.pop(name, None)
        if policy := arguments[properties_at].get("Policy"):
            eventbridge._event_bus_policies[name] = policy
        return name, attributes

    return provisioned


def _with_time_zone(provision: Provision, properties_at: int) -> Provision:
    """MiniStack's CloudFormation drops the time zone of a schedule."""

    def provisioned(*arguments: Any) -> tuple[str, dict[str, str]]:
        name, attributes = provision(*arguments)
        properties = arguments[properties_at]
        schedule = scheduler._schedules[f"{properties.get('GroupName', 'default')}/{name}"]
        schedule["ScheduleExpressionTimezone"] = properties.get("ScheduleExpressionTimezone", "UTC")
        return name, attributes

    return provisioned


def _tags_of_networks() -> Iterator[tuple[str, list[dict[str, str]]]]:
    """MiniStack's tagging API knows nothing of EC2."""
    kinds = {"vpc": "vpc", "subnet": "subnet", "sg": "security-group"}
    for resource_id, tags in ec2._tags.items():
        if kind := kinds.get(resource_id.partition("-")[0]):
            yield f"arn:aws:ec2:{ec2.get_region()}:{ec2.get_account_id()}:{kind}/{resource_id}", list(tags)
