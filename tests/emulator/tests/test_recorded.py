"""The emulator answers as AWS did in public recordings. `recorded/facts.tsv` has the facts, their sources, and the known differences."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

import pytest
from botocore.exceptions import ClientError
from recorded import PROBES, Fact, facts, network, one_call, s3, services, states  # noqa: F401  (the modules register their probes)

from emulator import Emulator, seed
from emulator.clients import make_client

FACTS = facts()
_numbers = itertools.count()


@pytest.fixture(scope="module")
def account() -> Iterator[Emulator]:
    with Emulator() as emulator:
        yield emulator


@pytest.fixture(scope="module")
def without_rights() -> Iterator[seed.StackBuilder]:
    """A stack whose clients belong to a user without any policy."""
    with Emulator(strict=False, iam=True) as emulator:
        emulator.client("s3").create_bucket(Bucket=one_call.BUCKET)
        emulator.client("iam").create_user(UserName="nobody")
        key = emulator.client("iam").create_access_key(UserName="nobody")["AccessKey"]
        stack = seed.StackBuilder(emulator, "Denied")
        stack.client = lambda service: make_client(service, emulator.endpoint, key=key["AccessKeyId"], secret=key["SecretAccessKey"])
        yield stack


def observed(fact: Fact, stack: seed.StackBuilder) -> tuple[str, str]:
    """The emulator's error code and HTTP status in the fact's situation."""
    try:
        answer: Any = PROBES[fact.key](stack) or {}
    except ClientError as error:
        if error.operation_name != fact.operation:
            raise
        answer = error.response
    if not fact.status:
        return answer.get("error", ""), ""
    status, code = str(answer["ResponseMetadata"]["HTTPStatusCode"]), answer.get("Error", {}).get("Code", "")
    # For an answer without a body, botocore takes the status for the code.
    return "" if code == status else code, status


@pytest.mark.parametrize("fact", [fact for fact in FACTS if not fact.difference], ids=lambda fact: " ".join(fact.key))
def test_the_emulator_agrees(fact: Fact, account: Emulator, request: pytest.FixtureRequest) -> None:
    is_denied = fact.situation == one_call.DENIED
    stack = request.getfixturevalue("without_rights") if is_denied else seed.StackBuilder(account, f"Fact{next(_numbers)}")
    assert observed(fact, stack) == (fact.code, fact.status), f"AWS's answer is recorded in {fact.source}"


def test_each_fact_has_a_probe_or_a_reason() -> None:
    assert set(PROBES) == {fact.key for fact in FACTS if not fact.difference}


PASS = {"Type": "Pass", "End": True}
RETRY_ALL = [{"ErrorEquals": ["States.ALL"], "IntervalSeconds": 1, "MaxAttempts": 1}]


def _map(item: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {"Type": "Map", "ItemsPath": "$.items", "ItemProcessor": {"StartAt": "Item", "States": {"Item": item}}, "End": True, **more}


WRONG_PATHS = {
    "Parameters": lambda stack: states.task(stack, {"a.$": "$.none"}),
    "the context": lambda stack: states.task(stack, {"a.$": "$$.None"}),
    "an intrinsic function": lambda stack: states.task(stack, {"a.$": "States.Format('{}', $.none)"}),
    "ResultSelector": lambda stack: states.task(stack, {}, ResultSelector={"a.$": "$.none"}),
    "a service's Parameters": lambda _: {"Type": "Task", "Resource": states.START, "Parameters": {"StateMachineArn.$": "$.none"}, "End": True},
    "ItemsPath": lambda _: _map(PASS, ItemsPath="$.none"),
    "ItemSelector": lambda _: _map(PASS, ItemSelector={"a.$": "$.none"}),
    "an item": lambda _: _map({**PASS, "Parameters": {"a.$": "$.none"}}),
}


@pytest.mark.parametrize("where", WRONG_PATHS)
def test_a_missing_path_is_neither_retried_nor_caught(where: str, account: Emulator) -> None:
    """The recordings show this for `OutputPath` and a Pass state. The language has the same rule for every path."""
    stack = seed.StackBuilder(account, f"Path{next(_numbers)}")
    account.take_runtime_errors()
    state = {**WRONG_PATHS[where](stack), "Retry": RETRY_ALL, "Catch": states.CATCH_ALL}
    ended = states.run(stack, state, {"items": [{}]}, Caught={"Type": "Succeed"})
    assert (ended["status"], ended.get("error")) == ("FAILED", "States.Runtime")
    started = [event for event in account.history(ended["executionArn"]) if event["type"] in ("LambdaFunctionScheduled", "MapStateStarted")]
    assert len(started) <= 1, "it was retried"
    assert [error["execution"] for error in account.take_runtime_errors()] == [ended["executionArn"]]


@pytest.mark.parametrize(("rule", "error"), [
    ({"Variable": "$.none", "StringEquals": "a"}, "States.Runtime"),
    ({"Variable": "$.none", "IsNull": False}, "States.Runtime"),
    ({"Variable": "$.none", "IsPresent": True}, "Default"),
    ({"And": [{"Variable": "$.none", "IsPresent": True}, {"Variable": "$.none", "BooleanEquals": True}]}, "Default"),
    ({"Variable": "$.null", "StringEquals": "a"}, "Default"),
])
def test_a_choice_needs_its_variable_unless_it_asks_whether_it_is_present(rule: dict[str, Any], error: str, account: Emulator) -> None:
    stack = seed.StackBuilder(account, f"Choice{next(_numbers)}")
    choice = {"Type": "Choice", "Choices": [{**rule, "Next": "Chosen"}], "Default": "Other"}
    ended = states.run(stack, choice, {"null": None}, Chosen={"Type": "Succeed"}, Other={"Type": "Fail", "Error": "Default"})
    assert ended["error"] == error
