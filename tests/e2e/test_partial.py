"""A resource that cannot be deleted: Ebb does not delete the resources on which it depends and deletes the others. A second run deletes the rest."""

from __future__ import annotations

from collections.abc import Callable

from emulator import seed

from app import App, error, message, outcome


def test_a_failed_delete_keeps_only_the_resources_that_it_needs(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Partial"))
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.function(stack, "Api", "Role", needs=["Policy"])
    seed.rule(stack, "Nightly", "Api")
    seed.queue(stack, "Jobs")
    seed.table(stack, "Carts")
    stack.write()
    key = f"cdkd/{stack.name}/us-east-1"
    app.put(f"{key}/create-tokens.json", {"ledgerVersion": 1, "nonce": "n", "sent": {}})
    app.emulator.add_faults({"service": "events", "action": "RemoveTargets", "match": stack.named("Nightly"), "forever": True,
                   "code": "ManagedRuleException", "message": "This rule is managed by an AWS service."})

    found = app.tear_down(stack.name)

    assert error(found) == ("FAILED", "Partial"), found
    assert "1 resource failed: Nightly (ManagedRuleException)" in message(found)
    assert found["cause"]["counts"] == {"deleted": 2, "retained": 0, "skipped": 0, "failed": 1, "blocked": 3}
    left = {"Nightly", "Api", "Role", "Policy"}
    record = app.record(stack.name, found["executionArn"])
    assert record
    rows = {id.partition("/")[2]: row for id, row in record["resources"].items()}
    assert {logical for logical, row in rows.items() if row["status"] == "failed"} == {"Nightly"}
    assert rows["Nightly"]["reason"] == {"aws": "ManagedRuleException"} and "managed by an AWS service" in rows["Nightly"]["message"]
    blocked = {logical: row["message"] for logical, row in rows.items() if row["status"] == "blocked"}
    assert set(blocked) == left - {"Nightly"}
    assert "Nightly" in blocked["Api"], "the report names the resource that could not be deleted"
    assert set(stack.survivors()) == left
    state = app.state(stack.name)
    assert state and set(state["resources"]) == left
    assert state["outputs"] == {} and state["exportNames"] == [] and "imports" not in state and "outputReads" not in state
    assert app.lock(stack.name) is None
    assert f"{key}/create-tokens.json" in app.keys(key), "create-tokens.json is kept with the state"
    assert {k: v for k, v in state["resources"].items()} == {k: v for k, v in stack.rows.items() if k in left}, "the records of the remaining resources are unchanged"

    app.emulator.remove_faults()
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == [] and app.keys(f"{key}/state.json") == []


def test_a_delete_is_retried_after_a_temporary_error(app: App, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    app.emulator.add_faults(
        {"service": "dynamodb", "action": "DeleteTable", "match": stack.named("Carts"), "times": 1, "code": "ThrottlingException"},
        {"service": "ssm", "action": "DeleteParameter", "match": f"/{stack.name}/Second", "times": 1, "status": 500, "code": "InternalServerError"},
        {"service": "sqs", "action": "DeleteQueue", "match": stack.named("Jobs"), "times": 1, "drop": True},
    )
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")
    assert len(app.emulator.fired()) >= 3
    assert stack.survivors() == []


def test_a_resource_that_does_not_exist_counts_as_deleted(app: App, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    app.emulator.direct_client("dynamodb").delete_table(TableName=stack.physical("Carts"))
    app.emulator.direct_client("ssm").delete_parameter(Name=stack.physical("First"))
    found = app.tear_down(stack.name)
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    record = app.record(stack.name, found["executionArn"])
    assert record
    assert {id.partition("/")[2] for id, row in record["resources"].items() if row.get("already")} == {"Carts", "First"}


def test_a_retained_resource_is_kept_and_the_state_is_deleted(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Retain"))
    seed.table(stack, "Ledger", deletionPolicy="Retain")
    seed.parameter(stack, "Old", deletionPolicy="RetainExceptOnCreate")
    seed.queue(stack, "Jobs")
    stack.write()
    before = app.emulator.mark()
    found = app.tear_down(stack.name)
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert found["output"]["counts"] == {"deleted": 1, "retained": 2, "skipped": 0, "failed": 0, "blocked": 0}
    assert stack.survivors() == ["Ledger", "Old"]
    assert app.state(stack.name) is None
    assert {e["service"] for e in app.changes(before)} <= {"sqs"}, "there is no call for a retained resource"


def test_a_skipped_custom_resource_keeps_its_handler(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Skip"))
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Stubborn", "Handler", mode="fail")
    seed.queue(stack, "Jobs")
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial"), found
    assert found["cause"]["counts"]["skipped"] == 1
    left = set(stack.survivors())
    assert {"Stubborn", "Handler", "HandlerRole", "HandlerPolicy"} <= left and "Jobs" not in left
    state = app.state(stack.name)
    assert state and set(state["resources"]) == left, "a person can fix the handler and start the teardown again"
