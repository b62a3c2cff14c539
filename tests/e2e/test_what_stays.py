"""The wiring of docs/guide/what-gets-deleted.md: the command, the dates of S3 and AWS, and locks. tests/tests/lives has the rules."""

from __future__ import annotations

import time

import pytest

from emulator import seed
from linked_stacks import imports, is_whole, write
from recorded_history import create_table
from several_runs import executions, lines, lock


@pytest.fixture
def stack(fast_app, name):
    def make(title):
        made = seed.StackBuilder(fast_app.emulator, name(title))
        seed.parameter(made, "Setting")
        return made

    return make


@pytest.mark.parametrize(("choice", "words"), [("named", "--retain-resource"), ("dismissed", "dismissed")])
def test_the_plan_names_an_earlier_choice_and_the_command_that_ends_it(ebb, stack, choice, words):
    shop = stack("Shop")
    seed.bucket(shop, "Uploads", objects=2, deletionPolicy="Delete" if choice == "named" else "Retain")
    shop.write()
    if choice == "named":
        assert ebb("destroy", shop.name, "--yes", "--retain-resource", "Uploads").code == 0
    else:
        assert ebb("destroy", shop.name, "--yes").code == ebb("leftovers", "dismiss", shop.name, "--yes").code == 0
    shop.rows["Uploads"]["deletionPolicy"] = "Delete"
    shop.write()
    assert ebb("destroy", shop.name, "--yes", "--delete-data").code == 0
    assert shop.client("s3").list_objects_v2(Bucket=shop.physical("Uploads"))["KeyCount"] == 2

    shop.write()
    plan = ebb("plan", shop.name)
    assert plan.code == 0 and words in plan.out
    assert ebb.shell(plan.command("To also delete the saved data") + " --yes").code == 0
    assert shop.survivors() == []


def test_a_table_that_aws_dates_after_its_dismissal_is_deleted(fast_app, ebb, stack):
    shop = stack("Shop")
    for table in ("Orders", "Saved"):
        seed.table(shop, table, deletionPolicy="Retain")
        shop.rows[table]["attributes"].pop("TableId", None)
    shop.write()
    assert ebb("destroy", shop.name, "--yes").code == 0
    shop.client("dynamodb").delete_table(TableName=shop.physical("Orders"))
    assert ebb("leftovers", "dismiss", shop.name, "--yes").code == 0
    # S3 dates the dismissal in whole seconds, and the emulator does the same with a table.
    time.sleep(2.1)
    create_table(fast_app, shop.physical("Orders"))
    for table in ("Orders", "Saved"):
        shop.rows[table]["deletionPolicy"] = "Delete"
    shop.write()
    assert ebb("destroy", shop.name, "--yes").code == 0 and shop.survivors() == ["Saved"]


@pytest.mark.parametrize("tie", ["none", "grant"])
def test_one_command_deletes_a_table_and_the_stack_that_has_access_to_it(ebb, stack, tie):
    data, api = stack("Data"), stack("Api")
    seed.policy(api, "Reads", seed.role(api, "Reader"), ["dynamodb:GetItem"], data.arn(seed.table(data, "Orders")))
    if tie == "grant":
        seed.policy(data, "Reads", seed.role(data, "Reader"), ["dynamodb:GetItem"], api.arn(seed.table(api, "Sessions")))
    write(data, api)
    assert ebb("plan", data.name, "--json").json["plan"]["retained"] == [f"{data.name}/Orders"]
    assert ebb("destroy", data.name, api.name, "--yes").code == 0
    assert data.survivors() == api.survivors() == []


@pytest.mark.parametrize("flags", [[], ["--lock-wait", "1"]])
@pytest.mark.parametrize(("objects", "code", "survivors"), [(1, 1, ["Orders"]), (0, 0, [])])
def test_the_grant_of_a_producer_counts_if_its_plan_is_refused(ebb, stack, flags, objects, code, survivors):
    core, web = stack("Core"), stack("Web")
    seed.policy(core, "Reads", seed.role(core, "Reader"), ["dynamodb:GetItem"], web.arn(seed.table(web, "Orders")))
    seed.bucket(core, "Uploads", objects=objects)
    imports(core, web)
    assert ebb("destroy", core.name, web.name, "--yes", *flags).code == code
    assert web.survivors() == survivors


@pytest.mark.parametrize("flags", [["--if-exists"], []])
def test_without_a_wait_a_lock_spares_the_stacks_with_data(fast_app, ebb, stack, flags):
    data, api, docs = stack("Data"), stack("Api"), stack("Docs")
    seed.key(data, "Key")
    write(data, docs)
    release = lock(fast_app, api)
    ran = ebb("destroy", api.name, data.name, docs.name, "--yes", "--json", *flags)
    results = {line["stack"]: line["result"] for line in lines(ran)}
    assert (ran.code, results) == (1, {api.name: "LockHeld", data.name: "LockHeld", docs.name: "Deleted"})
    assert is_whole(fast_app, data) and docs.survivors() == []
    # A teardown that only records a refusal is bound to a plan of 1970, which does not exist.
    teardowns = [one for one in executions(fast_app, api, data, docs) if not one.get("dryRun")]
    only_records = sorted((one["stack"], one["plan"].startswith("1970")) for one in teardowns)
    assert only_records == [(api.name, True), (data.name, True), (docs.name, False)]
    assert "LockHeld" in ebb("history", api.name, "--json").out

    write(api)
    release()
    assert ebb("destroy", api.name, data.name, "--yes").code == 0 and data.survivors() == api.survivors() == []


def test_the_command_beside_a_lock_also_names_a_stack_that_the_deployment_makes_again(fast_app, ebb, stack):
    data, web = stack("Data"), stack("Web")
    seed.table(data, "Orders")
    write(data, web)
    release = lock(fast_app, data)
    command = ebb("destroy", data.name, web.name, "--yes").command("To tear them down together when the lock is free")
    assert web.survivors() == []
    seed.parameter(web, "Again")
    write(web)
    release()
    assert ebb.shell(f"{command} --yes").code == 0 and data.survivors() == web.survivors() == []


def test_plan_and_refusal_print_one_command_that_waits_for_the_lock(fast_app, ebb, stack):
    data, api = stack("Data"), stack("Api")
    seed.table(data, "Orders")
    write(data, api)
    release = lock(fast_app, api)
    plan = ebb("plan", data.name, api.name)
    assert "also refuses" in plan.out + plan.err
    command = ebb("destroy", data.name, api.name, "--yes").command("To tear them down together when the lock is free")
    # The refusal stays in the history for days, in which someone may delete one of the stacks.
    assert command == plan.command("To tear all of them down") + " --if-exists" and "--lock-wait" in command
    assert "--lock-wait 7200" in ebb("plan", data.name, api.name, "--lock-wait", "2h").command("To tear all of them down")
    release()
    assert ebb.shell(f"{command} --yes").code == 0 and data.survivors() == api.survivors() == []
