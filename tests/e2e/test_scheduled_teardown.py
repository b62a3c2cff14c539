"""What the command says of things that a scheduled teardown deletes, although a sweep would not. The tests of functions/dashboard have the rule."""

from __future__ import annotations

import json

import pytest

from app import REGION, App
from emulator import Emulator, seed


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator)


def add(ebb, folder, name, stack, **fields):
    request = folder / "request.json"
    request.write_text(json.dumps({"stack": stack, "confirm": stack, **fields}))
    added = ebb("schedule", "add", name, "--input", str(request), "--when", "rate(1 day)", "--yes")
    assert added.code == 0, added
    return added.out + added.err


def test_a_schedule_cannot_confirm_saved_data_away(app, ebb, tmp_path):
    stack = seed.StackBuilder(app.emulator, "Shop")
    seed.table(stack, "Orders")
    stack.write()
    assert ebb("destroy", "Shop", "--retain-resource", "Orders", "--yes").code == 0
    app.wait_for_keepers()
    assert "never: it is saved" in ebb("leftovers", "Shop").out

    request = {"stack": "Shop", "confirm": "Shop", "onlyLeftovers": True, "deleteData": True, "confirmResources": ["Orders"]}
    (tmp_path / "orders.json").write_text(json.dumps(request))
    added = ebb("schedule", "add", "orders", "--input", str(tmp_path / "orders.json"), "--when", "rate(1 day)", "--yes")
    assert added.code == 1 and "not possible in a schedule" in " ".join(added.err.split())

    target = {"Arn": app.outputs["TeardownStateMachineArn"], "RoleArn": app.outputs["PlannerRoleArn"], "Input": json.dumps(request)}
    scheduler = app.emulator.client("scheduler")
    scheduler.create_schedule(Name="by-hand", ScheduleExpression="rate(1 day)", FlexibleTimeWindow={"Mode": "OFF"}, Target=target)
    assert "not possible in a schedule" in app.emulator.wait(app.emulator.fire_schedule("by-hand", "default"))["cause"]["message"]
    assert "never: it is saved" in ebb("leftovers", "Shop").out and stack.survivors() == ["Orders"]
    scheduler.delete_schedule(Name="by-hand")
    assert app.run(request)["status"] == "SUCCEEDED" and stack.survivors() == []


def test_a_schedule_tears_down_a_nested_stack_only_if_no_one_has_saved_it(app, ebb, tmp_path):
    parent, children = seed.StackBuilder(app.emulator, "Outer"), {}
    for name in ("Saved", "Other"):
        child = children[name] = seed.StackBuilder(app.emulator, f"Outer-{name}")
        seed.table(child, "Orders")
        child.name = f"Outer~{name}"  # The name of its table cannot have a tilde.
        child.write(parentStack=parent.name, parentLogicalId=name, parentRegion=REGION)
        parent.add(name, "AWS::CloudFormation::Stack", child.name, {})
    parent.write()
    assert ebb("save", "Outer", "Saved").code == 0
    ended = {}
    for name, child in children.items():
        add(ebb, tmp_path, name, child.name, allowNestedChild=True)
        ended[name] = app.emulator.wait(app.emulator.fire_schedule(name, "ebb"))
        assert ebb("schedule", "remove", name).code == 0
    assert [child.survivors() for child in children.values()] == [["Orders"], []]
    assert "a schedule confirms nothing" in ended["Saved"]["cause"]["message"]
    assert ebb("destroy", "Outer~Saved", "--allow-nested-child", "--yes").code == 0 and children["Saved"].survivors() == []


def test_the_list_gives_no_later_date_for_a_stack_whose_table_a_kept_neighbour_may_read(app, ebb, tmp_path):
    data, reader = seed.StackBuilder(app.emulator, "Data"), seed.StackBuilder(app.emulator, "Reader")
    seed.table(data, "Orders")
    seed.table(data, "Carts")
    data.write()
    seed.role(reader, "Role")
    seed.policy(reader, "Policy", "Role", ["dynamodb:GetItem"], data.arn("Orders"))
    reader.write()
    assert ebb("keep", "Reader", "--for", "30d").code == 0

    assert "only a dry run of its input" in add(ebb, tmp_path, "data", stack="Data")
    shown = ebb("list", "Data")
    assert "is not known" in shown.out and "teardown starts" not in shown.out, shown
    app.emulator.wait(app.emulator.fire_schedule("data", "ebb"))
    assert data.survivors() == ["Orders"]


def test_a_schedule_spares_a_saved_nested_stack_also_after_it_has_moved(app, ebb, tmp_path):
    parent, child = seed.StackBuilder(app.emulator, "Site"), seed.StackBuilder(app.emulator, "Site-Store")
    seed.table(child, "Orders")
    seed.table(child, "Carts")
    child.name = "Site~Store"
    child.write(parentStack="Site", parentLogicalId="Store", parentRegion=REGION)
    parent.add("Store", "AWS::CloudFormation::Stack", f"arn:cdkd-local:{REGION}:000000000000:nested-stack/Site/Store", {})
    parent.write()
    add(ebb, tmp_path, "before", stack=child.name, allowNestedChild=True)
    assert "schedule before may delete more" in ebb("list", "Site*").out
    assert ebb("destroy", "Site", "--retain-resource", "Store", "--yes").code == 0
    app.wait_for_keepers()
    (moved,) = (key.split("/")[1] for key in app.keys("cdkd/Site-Store-retained-") if key.endswith("/state.json"))
    add(ebb, tmp_path, "store", stack=moved, allowNestedChild=True)

    shown = ebb("list", "Site*")
    assert "by the schedule store" in shown.out and "deleted in part" not in shown.out, shown
    assert "never: it is saved" in ebb("leftovers", "Site").out
    app.emulator.wait(app.emulator.fire_schedule("store", "ebb"))
    assert sorted(child.survivors()) == ["Carts", "Orders"]
