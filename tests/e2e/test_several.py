"""`ebb plan A B` shows what `ebb destroy A B` does. The services' APIs judge."""

from __future__ import annotations

import json
from collections.abc import Callable

import pytest

from app import REGION, App
from emulator import seed
from emulator.command import Command
from emulator.until import until
from github_action import action
from linked_stacks import asked, encrypted_table, imports, is_whole, keys_and_store, link, write
from several_runs import executions, lines, stack_maker

Stacks = Callable[..., list[seed.StackBuilder]]


@pytest.fixture
def stacks(fast_app, name):
    return stack_maker(fast_app, name)


# Each of these ties two stacks, and returns the resources that outlast both.


def variable(data, api):
    seed.function(api, "Handler", seed.role(api, "Runs"))
    api.rows["Handler"]["properties"]["Environment"] = {"Variables": {"TABLE": data.arn(seed.table(data, "Orders"))}}
    write(data, api)
    return set()


def key(data, api):
    encrypted_table(api, data.arn(seed.key(data, "Key")), deletionPolicy="Retain")
    link(api, "Signs", data.arn(seed.key(data, "Signing")))
    write(data, api)
    return {"Key", "Orders"}


def shared(data, api):
    api.rows["Jobs"] = data.rows[seed.queue(data, "Jobs")]
    write(data, api)
    return set()


def contents(data, api):
    seed.bus_with_rule(data, "Bus", seed.queue(data, "Jobs"))
    api.rows["Bus"] = data.rows["Bus"]
    seed.rule(api, "Listens", seed.queue(api, "Mails"), bus="Bus")
    del api.rows["Bus"]
    api.rows["Listens"]["dependencies"].remove("Bus")
    write(data, api)
    return set()


def cycle(data, api):
    link(data, "Alerts", api.arn(seed.topic(api, "Alerts")))
    return key(data, api)


def table(text):
    return [line.split(maxsplit=1) for line in text.rpartition("RESULT\n")[2].partition("\n\n")[0].splitlines()]


@pytest.mark.parametrize(("tie", "way"), [
    (key, "command"), (imports, "command"), (shared, "command"), (shared, "action"), (contents, "command"), (contents, "action"),
    (cycle, "action"),
])
def test_the_plan_deletes_what_the_run_deletes(fast_app, ebb, stacks, tmp_path, tie, way):
    """The command names the stacks in one order, and the action in the other."""
    data, api = stacks("Data", "Api")
    staying = tie(data, api)

    def run(is_plan):
        if way == "action":
            code, outputs, _ = action(fast_app, tmp_path, stack=f"{api.name} {data.name}", dry_run=str(is_plan))
            ends = json.loads(outputs["json"])
        else:
            ran = ebb(*(["plan"] if is_plan else ["destroy", "--yes"]), data.name, api.name, "--json")
            code, ends = ran.code, lines(ran)
        assert code == 0
        return {end["stack"]: end for end in ends}

    plans = run(is_plan=True)
    assert is_whole(fast_app, data) and is_whole(fast_app, api)
    retained = [row for end in plans.values() for row in end["plan"]["retained"]]
    planned = [stack.physical(row) for stack in (data, api) for row in stack.rows if f"{stack.name}/{row}" not in retained]
    assert list(run(is_plan=False)) == list(plans)
    assert {*data.survivors(), *api.survivors()} == staying
    assert sorted(planned) == sorted({stack.physical(row) for stack in (data, api) for row in stack.rows if row not in staying})
    teardowns = [one for one in executions(fast_app, data, api) if not one.get("dryRun")]
    assert {("plan" in one, "goesWith" in one) for one in teardowns} == {(True, tie is cycle)}


def test_unrelated_stacks_are_planned_once_and_run_together(fast_app, ebb, stacks):
    three = stacks("One", "Two", "Three")
    deletes = [fast_app.hold_delete(stack, "Setting") for stack in three]
    with ebb.on_terminal("destroy", *(stack.name for stack in three), "--yes", "--json") as terminal:
        for stack, delete in reversed(list(zip(three, deletes, strict=True))):
            delete.release()
            terminal.shows(f"Deleted {stack.name} ")
        ran = terminal.end()
    assert ran.code == 0 and not any(stack.survivors() for stack in three) and len(executions(fast_app, *three)) == 9
    in_json = [json.loads(line[line.index('{"'):])["stack"] for line in ran.out.splitlines() if '{"' in line]
    assert in_json == [stack.name for stack in three] and "RESULT" not in ran.out and "Still in AWS" not in ran.out


def test_the_plan_offers_one_command_for_all_stacks(ebb, stacks):
    data, api = stacks("Data", "Api")
    imports(data, api)
    plan = ebb("plan", data.name, api.name, "--delete-data")
    rows = [line.split() for line in plan.out.partition("CONSTRUCTS\n")[2].partition("\n\n")[0].splitlines()]
    assert rows == [[api.name, "1", "0", "Setting"], [data.name, "1", "0", "Setting"]] and plan.out.count("ebb destroy") == 1
    assert plan.command("To tear all of them down") == f"ebb destroy {api.name} {data.name} --delete-data"


@pytest.mark.parametrize("by_names", [False, True])
def test_one_answer_or_all_names_delete_the_stacks_and_the_end_says_what_stays(ebb: Command, stacks: Stacks, by_names: bool) -> None:
    data, api = stacks("Shop-Data", "Shop-Api")
    for stack in (data, api):
        seed.table(stack, "Orders", deletionPolicy="Retain")
    write(data, api)
    with ebb.on_terminal("destroy", data.name, api.name) as terminal:
        terminal.shows("To tear down 2 stacks, type 2 stacks: ")
        terminal.type(f"{data.name}\n{api.name}\n" if by_names else "2 stacks\n")
        ran = terminal.end()
    assert ran.code == 0 and data.survivors() == api.survivors() == ["Orders"]
    assert " ".join(ran.out.split()).count("next deployment") == 1
    listed = ebb.shell(ran.command("Still in AWS: 2 tables.") + " --json").json["leftovers"]
    assert {data.physical("Orders"), api.physical("Orders")} <= {one["physicalId"] for one in listed}


def test_a_wrong_answer_to_the_last_question_deletes_nothing(fast_app, ebb, stacks):
    data, api = stacks("Data", "Api")
    variable(data, api)
    with ebb.on_terminal("destroy", data.name, api.name) as terminal:
        terminal.shows("type 2 stacks:")
        assert f"Lost for good\n  {data.name}  Orders  DynamoDB::Table" in terminal.text
        terminal.type(f"{api.name}\n")
        terminal.shows(f"type {data.name}:")
        terminal.type("yes\n")
        ran = terminal.end()
    assert ran.code == 1 and "nothing was changed" in ran.out and is_whole(fast_app, data) and is_whole(fast_app, api)
    assert all(one.get("dryRun") for one in executions(fast_app, data, api))


def test_after_ctrl_c_it_says_what_runs_and_what_was_never_started(fast_app, ebb, stacks):
    data, api, docs = stacks("Data", "Api", "Docs")
    imports(data, api)
    with fast_app.hold_delete(api, "Setting") as delete, ebb.on_terminal("destroy", data.name, api.name, docs.name, "--yes") as terminal:
        terminal.shows(f"Deleted {docs.name} ")
        delete.wait()
        terminal.type("\x03")
        ran = terminal.end()
    assert ran.code == 130 and table(ran.out) == [[api.name, "started"], [data.name, "not started"], [docs.name, "deleted"]]
    assert f"The teardown of {api.name} continues in AWS." in ran.out and f"No teardown was started for {data.name}." in ran.out
    assert ebb.shell(ran.command("To follow it")).code == 0 and is_whole(fast_app, data)


def test_a_refused_stack_blocks_what_it_needs_and_not_what_it_shares(fast_app, ebb, stacks):
    data, api, twin = stacks("Data", "Api", "Twin")
    seed.bucket(api, "Uploads", objects=1)
    shared(api, twin)
    variable(data, api)
    names = [api.name, twin.name, data.name]
    plan, ran = ebb("plan", *names, "--json"), ebb("destroy", *names, "--yes", "--json")
    for one in (plan, ran):
        assert (one.code, [(end["stack"], end["exitCode"]) for end in lines(one)]) == (2, [(api.name, 1), (data.name, 2), (twin.name, 0)])
    assert is_whole(fast_app, data) and is_whole(fast_app, api) and twin.survivors() == ["Jobs"]
    assert ran.err.count("the bucket is not empty") == 1 and f"Started the teardown of {api.name}" not in ran.err
    assert "Refused" in json.dumps(fast_app.notification(lines(ran)[0]["execution"]))
    assert table(plan.err) == [[api.name, "would be refused"], [twin.name, "would be deleted"], [data.name, "would be refused"]]
    assert plan.err.count(" first.") == 1
    for effect in ("To delete it too", "To tear it down after that"):
        assert ebb.shell(f"{plan.command(effect)} --yes").code == 0
    assert data.survivors() == api.survivors() == []


def test_without_plans_a_stack_whose_dry_run_fails_comes_last(fast_app, ebb, stacks):
    data, api = stacks("Data", "Api")
    variable(data, api)
    assert ebb("keep", data.name, "--for", "1d").code == 0
    with fast_app.hold_delete(api, "Setting") as delete, \
            ebb.on_terminal("destroy", data.name, api.name, "--yes", "--lock-wait", "60", "--verbose") as terminal:
        terminal.shows(f"Started the teardown of {api.name}")
        assert ebb("release", data.name).code == 0
        delete.release()
        assert terminal.end().code == 0
    assert data.survivors() == api.survivors() == []


@pytest.mark.parametrize("tie", [key, imports])
def test_a_planned_sweep_makes_the_same_assumption(fast_app, stacks, tie):
    data, api = stacks("Data", "Api")
    staying = tie(data, api)
    plan = fast_app.sweep(asked(data, api) | {"dryRun": True})["output"]
    (run_id,) = (one["runId"] for one in plan["stacks"] if one["stack"] == data.name)
    record = json.loads(fast_app.read(f"ebb/runs/cdkd/{data.name}/{REGION}/{run_id}.json"))
    retained = [row for row in data.rows if record["resources"][f"{data.name}/{row}"]["status"].lower() == "retained"]
    assert fast_app.sweep(asked(data, api) | {"plan": plan["sweepId"]})["status"] == "SUCCEEDED"
    assert {*data.survivors(), *api.survivors()} == staying and data.survivors() == retained
    assert fast_app.state(data.name) is None and fast_app.state(api.name) is None


def test_the_second_teardown_in_a_cycle_spares_a_new_deployment(fast_app: App, ebb: Command, stacks: Stacks) -> None:
    """`test_the_key_of_a_cycle_goes_only_after_its_data` is the same without the deployment."""
    keys, store = keys_and_store(stacks, is_cycle=True)
    with fast_app.emulator.hold(service="dynamodb", action="DeleteTable", match=store.name) as delete, \
            ebb.on_terminal("destroy", keys.name, store.name, "--yes", "--verbose") as terminal:
        terminal.shows(f"Started the teardown of {keys.name}")
        until(lambda: keys.survivors() == ["Key"] and not fast_app.lock(keys.name))
        del keys.rows["Setting"], keys.rows["Alerts"]
        write(keys, hours_old=0)
        delete.release()
        ran = terminal.end()
    assert ran.code == 1 and is_whole(fast_app, keys) and store.survivors() == []
    assert ebb.shell(ran.command("To tear it down as it is now") + " --yes").code == 0 and keys.survivors() == []
