"""Replays the errors in an `evidence.json` against the emulator's refusals, and names each difference.

`functions/providers/src/aws_errors/evidence.rs` does the same with Ebb's rules. The file does not say in which state a resource was. So
the emulator agrees if it can answer the operation with the code: for a resource that does not exist, for one that is in use, or by a rule.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from types import CodeType, FunctionType
from typing import Any

from botocore import xform_name
from botocore.exceptions import BotoCoreError, ClientError

from app import ACCOUNT, REGION
from emulator import Emulator, rules
from emulator.aws_errors import REFUSALS

# No state of a resource causes these. The emulator has them as injected faults, or from its policies.
_OF_ANY_CALL = re.compile(r"Throttl|TooManyRequests|RequestLimitExceeded|SlowDown|AccessDenied|Unauthorized|AuthorizationError|Internal|Unavailable")
_ARNS = {"executionArn": "execution:missing:missing", "stateMachineArn": "stateMachine:missing"}
_POLICY = json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sqs:ListQueues", "Resource": "*"}]})
_TRUST = json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": {"AWS": ACCOUNT}, "Action": "sts:AssumeRole"}]})


def differences(evidence: dict[str, Any], emulator: Emulator) -> list[str]:
    """`emulator` must be empty."""
    codes: dict[tuple[str, str], set[str]] = {}
    for error in evidence["errors"]:
        if not _OF_ANY_CALL.search(error["code"]):
            codes.setdefault((error["service"], error["operation"]), set()).add(error["code"])
    types = {(error["service"], error["operation"]): error["type"] for error in evidence["errors"] if error["type"]}
    found = []
    for (service, operation), recorded in sorted(codes.items()):
        answers = _answers(emulator, service, operation, types.get((service, operation), ""))
        for code in sorted(recorded - answers - _codes_of_rules(service, operation)):
            found.append(f"{service} {operation}: the evidence has {code}, the emulator only {', '.join(sorted(answers))}")
    return found


def _answers(emulator: Emulator, service: str, operation: str, kind: str) -> set[str]:
    try:
        client = emulator.client(service)
        call = getattr(client, xform_name(operation))
    except (BotoCoreError, AttributeError):
        return {"that it has no such operation"}
    shape = client.meta.service_model.operation_model(operation).input_shape
    request = _about_nothing(shape, service) | ({"TypeName": kind} if service == "cloudcontrol" and "TypeName" in shape.members else {})
    # Without a required member, one of the first two names the resource.
    optional = [name for name in shape.members if name != "DryRun"][:2] if shape and not request else []
    requests = [{name: _value(shape.members[name], name, service)} for name in optional] or [request]
    requests += _IN_USE.get(service, lambda *_: [])(client, operation)
    return {_answer(call, request) for request in requests}


def _answer(call: Callable[..., Any], request: dict[str, Any]) -> str:
    try:
        call(**request)
    except ClientError as error:
        return error.response["Error"]["Code"]
    except BotoCoreError:
        return "what the replay cannot ask"
    return "success"


def _about_nothing(shape: Any, service: str) -> dict[str, Any]:
    """A request for a resource that does not exist."""
    return {name: _value(shape.members[name], name, service) for name in shape.required_members} if shape else {}


def _value(shape: Any, name: str, service: str) -> Any:
    if shape.type_name == "structure":
        return _about_nothing(shape, service)
    if shape.type_name == "list":
        return [_value(shape.member, name, service)]
    if shape.type_name != "string":
        return {"boolean": False, "map": {}}.get(shape.type_name, 1)
    if name in _ARNS:
        return f"arn:aws:states:{REGION}:{ACCOUNT}:{_ARNS[name]}"
    if "arn" in name.lower():
        return f"arn:aws:{service}:{REGION}:{ACCOUNT}:missing"
    return shape.enum[0] if shape.enum else "missing".ljust(shape.metadata.get("min", 0), "0")


def _bucket(s3: Any, operation: str) -> Iterator[dict[str, Any]]:
    """A bucket with an object, but without tags, policy or other settings."""
    name = f"used-{operation.lower()}"
    s3.create_bucket(Bucket=name)
    s3.put_object(Bucket=name, Key="key", Body=b"")
    yield {"Bucket": name}


def _role(iam: Any, operation: str) -> Iterator[dict[str, Any]]:
    arn = iam.create_policy(PolicyName=operation, PolicyDocument=_POLICY)["Policy"]["Arn"]
    iam.create_role(RoleName=operation, AssumeRolePolicyDocument=_TRUST)
    iam.attach_role_policy(RoleName=operation, PolicyArn=arn)
    if request := {"DeleteRole": {"RoleName": operation}, "DeletePolicy": {"PolicyArn": arn}}.get(operation):
        yield request


def _table(dynamodb: Any, operation: str) -> Iterator[dict[str, Any]]:
    key = {"AttributeName": "id"}
    made = dynamodb.create_table(TableName=operation, KeySchema=[key | {"KeyType": "HASH"}], AttributeDefinitions=[key | {"AttributeType": "S"}],
                                 BillingMode="PAY_PER_REQUEST")
    yield {"ResourceArn": made["TableDescription"]["TableArn"]} if "Resource" in operation else {"TableName": operation}


# Requests about resources that exist, for the refusals that MiniStack has itself.
_IN_USE: dict[str, Callable[[Any, str], Iterator[dict[str, Any]]]] = {"dynamodb": _table, "s3": _bucket, "iam": _role}


def _codes_of_rules(service: str, operation: str) -> set[str]:
    """The codes of the refusals that the rules of an operation name, also in the functions that they call."""
    texts: set[str] = set()
    seen: set[CodeType] = set()

    def read(code: CodeType, names: dict[str, Any]) -> None:
        if code in seen:
            return
        seen.add(code)
        for constant in (*code.co_consts, *(names.get(name) for name in code.co_names)):
            if isinstance(constant, str):
                texts.add(constant)
            elif isinstance(constant, CodeType):
                read(constant, names)
            elif isinstance(constant, FunctionType) and constant.__module__.startswith(rules.__name__):
                read(constant.__code__, constant.__globals__)

    for table in (rules.RULES, rules.ANSWERERS):
        if rule := table.get((service, operation)):
            read(rule.__code__, rule.__globals__)
    return {REFUSALS[text].code for text in texts if text in REFUSALS}
