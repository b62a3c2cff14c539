"""Deletion protection and data guards. Ebb finds all of them before the first delete. The first stack has two of them, the second one of
each kind that the emulator supports."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import pytest

from emulator import seed

from app import App, error, message, outcome
from type_cases import containers, databases, edge, network, s3


@pytest.fixture
def guarded(app: App, name: Callable[[str], str]) -> seed.StackBuilder:
    """A stack with a bucket that has objects, a protected table, and resources without guards. The bucket's policy depends on the bucket."""
    stack = seed.StackBuilder(app.emulator, name("Guarded"))
    seed.bucket(stack, "Photos", objects=2, versioned=True)
    seed.bucket_policy(stack, "PhotosPolicy", "Photos")
    seed.bucket(stack, "Scratch", objects=1, auto_delete=True)
    seed.table(stack, "Accounts", protected=True)
    seed.queue(stack, "Jobs")
    stack.write()
    return stack


def test_with_skip_guarded_the_other_resources_are_deleted(app: App, guarded: seed.StackBuilder) -> None:
    found = app.tear_down(guarded.name, skipGuarded=True)
    assert error(found) == ("FAILED", "Partial"), found
    assert found["cause"]["counts"]["skipped"] == 2
    assert set(guarded.survivors()) == {"Photos", "PhotosPolicy", "Accounts"}, "a guarded bucket keeps its policy"
    assert app.emulator.direct_client("s3").list_objects_v2(Bucket=guarded.physical("Photos")).get("KeyCount") == 0, "only delete markers are current"
    versions = app.emulator.direct_client("s3").list_object_versions(Bucket=guarded.physical("Photos"))
    assert len(versions.get("Versions", [])) == 4, "all versions in the guarded bucket exist"
    state = app.state(guarded.name)
    assert state and set(state["resources"]) == {"Photos", "PhotosPolicy", "Accounts"}


def test_one_option_allows_one_kind_of_guard(app: App, guarded: seed.StackBuilder) -> None:
    found = app.tear_down(guarded.name, deleteData=True)
    assert error(found) == ("FAILED", "Refused"), found
    assert "Accounts" in message(found) and "Photos" not in message(found)
    assert guarded.survivors() == list(guarded.rows)


def test_deletion_protection_is_restored_after_a_failed_delete(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Restore"))
    seed.table(stack, "Accounts", protected=True)
    stack.write()
    app.emulator.add_faults({"service": "dynamodb", "action": "DeleteTable", "match": stack.named("Accounts"), "forever": True,
                   "code": "ValidationException", "message": "Injected: this table cannot be deleted."})
    found = app.tear_down(stack.name, removeProtection=True)
    assert error(found) == ("FAILED", "Partial"), found
    table = app.emulator.direct_client("dynamodb").describe_table(TableName=stack.physical("Accounts"))["Table"]
    assert table["DeletionProtectionEnabled"] is True


@dataclass
class GuardedStack:
    """A stack, and the logical ids of its protected resources and of its resources with data."""

    stack: seed.StackBuilder
    protections: set[str]
    data: set[str]

    @property
    def guarded(self) -> set[str]:
        return self.protections | self.data

    def refusals(self, app: App, found: dict[str, Any]) -> dict[str, str]:
        """The reason of each failed preflight check in the run record, by logical id."""
        record = app.record(self.stack.name, found["executionArn"])
        assert record
        checks = {id.partition("/")[2]: row.get("preflightResult") for id, row in record["resources"].items()}
        return {logical: one["refuses"]["reason"] for logical, one in checks.items() if isinstance(one, dict)}


@pytest.fixture
def guarded_stack(app: App, name: Callable[[str], str]) -> GuardedStack:
    """A stack with one resource for each kind of deletion protection and data guard, and resources without guards."""
    stack = seed.StackBuilder(app.emulator, name("Fort"))
    seed.table(stack, "Accounts", protected=True)
    seed.log_group(stack, "Audit")
    app.emulator.client("logs").put_log_group_deletion_protection(
        logGroupIdentifier=stack.physical("Audit"), deletionProtectionEnabled=True)
    protections = {
        "Accounts", "Audit",
        network.instance(stack, protected=True),
        containers.balancer(stack, protected=True),
        edge.user_pool(stack, protected=True),
        databases.instance(stack, protected=True),
        *(databases.cluster(stack, family, protected=True) for family in ("RDS", "DocDB", "Neptune")),
        containers.emr_cluster(stack, protected=True),
    }
    seed.bucket(stack, "Photos", objects=2)
    data = {"Photos", containers.repository(stack, image=True), s3.directory_bucket(stack)}
    edge.zone(stack, validation=True)  # a record that validates a certificate is no data
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "Config")
    stack.write()
    return GuardedStack(stack, protections, data)


def test_every_kind_of_guard_is_found_before_the_first_delete(app: App, guarded_stack: GuardedStack) -> None:
    mark = app.emulator.mark()
    found = app.tear_down(guarded_stack.stack.name)
    assert error(found) == ("FAILED", "Refused"), found
    assert guarded_stack.refusals(app, found) == {
        **dict.fromkeys(guarded_stack.protections, "Protected"), **dict.fromkeys(guarded_stack.data, "DataGuard")}
    assert f"and {len(guarded_stack.guarded) - 8} more" in message(found)
    assert app.changes(mark) == [], "nothing was deleted and no protection was switched off"
    assert guarded_stack.stack.survivors() == list(guarded_stack.stack.rows)


def test_each_option_allows_only_its_kind_of_guard(app: App, guarded_stack: GuardedStack) -> None:
    mark = app.emulator.mark()
    # Behind its protection, the pool has a domain that the stack does not record.
    for option, still in (("removeProtection", guarded_stack.data | {"UserPool"}), ("deleteData", guarded_stack.protections)):
        found = app.tear_down(guarded_stack.stack.name, **{option: True})
        assert error(found) == ("FAILED", "Refused"), found
        assert set(guarded_stack.refusals(app, found)) == still
    assert app.changes(mark) == []


def test_with_both_options_every_kind_of_guarded_resource_is_deleted(app: App, guarded_stack: GuardedStack) -> None:
    found = app.tear_down(guarded_stack.stack.name, deleteData=True, removeProtection=True)
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert guarded_stack.stack.survivors() == [], "each database was deleted with a final snapshot"


def test_a_glue_database_with_tables_outside_the_stack_is_not_deleted(app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(app.emulator, name("Lake"))
    database = databases.glue_database(stack)
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused"), found
    assert f"{database}: it contains tables that do not belong to the stack: orders (DataGuard)" in message(found)
    assert app.emulator.direct_client("glue").get_table(DatabaseName=stack.physical(database), Name="orders")
    assert outcome(app.tear_down(stack.name, deleteData=True)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []
