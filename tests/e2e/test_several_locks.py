"""While one of its stacks is locked, `ebb destroy A B` deletes no key and no data, and nothing advises a teardown that would.

The tables in `functions/cli/src/tests` have the advice for each set of locks and ties. These tests have what needs the emulator.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest

from app import STATE_BUCKET, App
from emulator import seed
from emulator.command import Command
from emulator.until import until
from linked_stacks import encrypted_table, imports, is_whole, keys_and_store, link, write
from several_runs import executions, lines, lock, stack_maker, teardowns_in

Stacks = Callable[..., list[seed.StackBuilder]]


@pytest.fixture
def stacks(fast_app, name):
    return stack_maker(fast_app, name)


def reports(app, stack, suffix=".html"):
    """The text of each report of the stack, the oldest first."""
    s3 = app.emulator.direct_client("s3")
    keys = [key for key in app.keys(f"ebb/runs/cdkd/{stack.name}/") if key.endswith(suffix)]
    return [re.sub("<.*?>", "", s3.get_object(Bucket=STATE_BUCKET, Key=key)["Body"].read().decode()) for key in sorted(keys)]


def test_order_and_existence_are_found_when_the_locks_are_free(fast_app: App, ebb: Command, stacks: Stacks, name: Callable[[str], str]) -> None:
    data, api = stacks("Data", "Api")
    seed.key(data, "Key")
    write(data)
    web = seed.StackBuilder(fast_app.emulator, name("Web"))
    release = lock(fast_app, api)
    with ebb.on_terminal("destroy", web.name, api.name, data.name, "--yes", "--if-exists", "--lock-wait", "30min") as terminal:
        terminal.shows(f"Waiting for the lock of {api.name}")
        encrypted_table(api, data.arn("Key"), deletionPolicy="Retain")
        seed.parameter(web, "Setting")
        write(api, web, hours_old=0)
        release()
        assert terminal.end().code == 0
    assert (data.survivors(), api.survivors(), web.survivors()) == (["Key"], ["Orders"], [])


def test_when_the_wait_runs_out_only_a_stack_without_a_store_goes(fast_app: App, ebb: Command, stacks: Stacks) -> None:
    data, api, docs = stacks("Data", "Api", "Docs")
    seed.key(data, "Key")
    write(data)
    release = lock(fast_app, api)
    command = ["destroy", data.name, api.name, docs.name, "--yes", "--if-exists", "--lock-wait", "1"]
    ran = ebb(*command, "--json")
    of_data, of_api, of_docs = lines(ran)
    assert (ran.code, of_data["result"], of_api["result"], of_docs["result"]) == (1, "LockHeld", "LockHeld", "Deleted")
    assert is_whole(fast_app, data) and is_whole(fast_app, api) and api.name in of_docs["warnings"][-1]
    assert "nextCommands" not in of_data, "alone, it would not wait for the other stack"
    release()
    ran = ebb(*command)
    assert ran.code == 0 and data.survivors() == api.survivors() == []


def test_no_printed_command_tears_down_one_of_two_locked_stacks_alone(fast_app, ebb, stacks):
    data, api = stacks("Data", "Api")
    seed.key(data, "Key")
    write(data, api)
    release_data, release_api = [lock(fast_app, stack) for stack in (data, api)]
    planned = ebb("plan", api.name, data.name, "--json")
    assert not teardowns_in(planned.out) and all("one of these stacks is locked" in line["warnings"][-1] for line in lines(planned))
    assert not any("nextInputs" in line for line in lines(planned))
    assert all(line["nextStep"].startswith("when the lock is free") for line in lines(planned))
    ran = ebb("destroy", api.name, data.name, "--yes")
    in_json = ebb("destroy", api.name, data.name, "--yes", "--json")
    mail = fast_app.notification(lines(in_json)[0]["execution"])["text"]
    release_data()
    listed = ebb("list", data.name)
    for text in (ran.out + ran.err, in_json.out, mail, listed.out, ebb("history", data.name).out, ebb("watch", data.name).out):
        advised = teardowns_in(text)
        assert advised and all(names == {api.name, data.name} for names in advised), text
    assert len(teardowns_in(ebb("list", api.name, data.name).out)) == 1
    command = listed.command("To start again, and wait for the locks of all these stacks")
    assert ebb.shell(f"{command.replace('1800', '1')} --yes").code == 1 and is_whole(fast_app, data)
    release_api()
    assert all(line["nextInputs"] for line in lines(ebb("plan", api.name, data.name, "--json")))
    assert ebb.shell(f"{command} --yes").code == 0 and data.survivors() == api.survivors() == []


def test_a_refusal_beside_a_locked_stack_has_its_command_only_when_the_lock_is_free(fast_app, ebb, stacks):
    data, api = stacks("Data", "Api")
    seed.bucket(data, "Uploads", objects=1)
    data.write(terminationProtection=True)
    release = lock(fast_app, api)
    ran = ebb("plan", api.name, data.name)
    assert {data.name} not in teardowns_in(ran.out + ran.err) and "--remove-protection" in ran.out + ran.err, ran.out + ran.err
    ran = ebb("destroy", api.name, data.name, "--yes")
    for text in (ran.out + ran.err, ebb("history", data.name).out, ebb("list", data.name).out):
        assert data.name in text and {data.name} not in teardowns_in(text), text
    release()
    ran = ebb("plan", api.name, data.name)
    assert {data.name} in teardowns_in(ran.out + ran.err)


@pytest.mark.parametrize("wait", [[], ["--lock-wait", "1"]])
def test_a_stack_that_stays_for_the_first_deployment_of_another_needs_attention(fast_app, ebb, stacks, name, wait):
    (data,) = stacks("Data")
    api = seed.StackBuilder(fast_app.emulator, name("Api"))
    seed.key(data, "Key")
    write(data)
    release = lock(fast_app, api)
    ran = ebb("destroy", api.name, data.name, "--yes", "--json", *wait)
    assert [line["result"] for line in lines(ran)] == ["LockHeld", "LockHeld"] and is_whole(fast_app, data)
    assert lines(ran)[0]["refusal"] == "FirstDeployment"
    for stack, result in ((data, "Refused"), (api, "LockHeld")):
        runs = ebb("history", stack.name, "--json").json["runs"]
        assert [(run["result"], run["attention"]["is"]) for run in runs] == [(result, "open")]
    mail = fast_app.notification(ebb("history", data.name, "--json").json["runs"][0]["execution"])["text"]
    assert f"Tear it down in one command with {api.name}." in " ".join(mail.split()), mail
    listed = ebb("list", data.name)
    assert "1 stack needs attention" in listed.out and teardowns_in(listed.out) == [{api.name, data.name}], listed.out
    release()
    command = listed.command("To start again, and wait for the locks of all these stacks")
    assert ebb.shell(f"{command} --yes").code == 0 and data.survivors() == []


def test_a_refusal_that_cannot_be_recorded_is_told_and_stops_no_other_stack(fast_app, ebb, stacks):
    data, api, docs = stacks("Data", "Api", "Docs")
    seed.key(data, "Key")
    write(data)
    lock(fast_app, api)
    # The first such start is that of the locked stack itself.
    fast_app.emulator.add_faults({"action": "StartExecution", "match": "otherLocks", "skip": 1, "code": "AccessDeniedException"})
    ran = ebb("destroy", api.name, data.name, docs.name, "--yes", "--json")
    assert [line["result"] for line in lines(ran)] == ["LockHeld", "LockHeld", "Deleted"] and is_whole(fast_app, data)
    assert f"records the refusal of {data.name} has failed" in " ".join(ran.err.split())


def test_the_report_of_a_dry_run_advises_its_stack_only_if_the_command_has_no_other(fast_app, ebb, stacks):
    data, api = stacks("Data", "Api")
    seed.key(data, "Key")
    write(data)
    release = lock(fast_app, api)
    assert ebb("destroy", api.name, data.name, "--yes").code == 1
    assert reports(fast_app, data) and all("one of several stacks" in page and not teardowns_in(page) for page in reports(fast_app, data))
    assert not any("nextInputs" in report for report in reports(fast_app, data, ".report.json"))
    release()
    assert ebb("plan", data.name).code == 0
    assert teardowns_in(reports(fast_app, data)[-1]) == [{data.name}] and "nextInputs" in reports(fast_app, data, ".report.json")[-1]


def test_for_a_refused_plan_of_several_stacks_the_history_advises_a_plan(ebb, stacks):
    data, api, docs = stacks("Data", "Api", "Docs")
    imports(data, api)
    assert ebb("destroy", docs.name, data.name, "--yes").code == 2 and docs.survivors() == []
    history = ebb("history", data.name)
    assert not teardowns_in(history.out) and "one of several stacks" in " ".join(history.out.split())
    planned = ebb.shell(history.command("To see what stops it"))
    assert {api.name, data.name} in teardowns_in(planned.out + planned.err)


@pytest.mark.parametrize("late_has", ["no key", "key", "key and lock", "key and protection"])
def test_beside_a_lock_a_stack_that_is_created_after_its_dry_run_stays_if_it_has_a_key(fast_app, ebb, stacks, name, late_has):
    api, docs = stacks("Api", "Docs")
    late = seed.StackBuilder(fast_app.emulator, name("Late"))
    lock(fast_app, api)
    with ThreadPoolExecutor() as pool:
        # A missing stack comes last.
        with fast_app.hold_delete(docs, "Setting") as held:
            running = pool.submit(ebb, "destroy", api.name, late.name, docs.name, "--yes", "--json", "--if-exists", "--lock-wait", "1")
            until(held.calls)
            made = seed.parameter(late, "Setting") if late_has == "no key" else seed.key(late, "Key")
            late.write(terminationProtection="protection" in late_has)
            if "lock" in late_has:
                lock(fast_app, late)
        ran = running.result()
    assert docs.survivors() == [] and late.survivors() == ([] if late_has == "no key" else [made])
    (run,) = ebb("history", late.name, "--json").json["runs"]
    mail = " ".join(fast_app.notification(run["execution"])["text"].split())
    assert (f"in one command with {api.name}" in mail) == (late_has != "no key"), mail
    listed = ebb("list").out
    for text in (ran.out, mail, ebb("history", late.name).out, listed):
        assert {late.name} not in teardowns_in(text), text
    assert ({api.name, late.name} in teardowns_in(listed)) == (late_has in ("key", "key and lock")), listed


def test_beside_a_lock_a_stack_that_gets_a_key_after_its_plan_is_not_advised_alone(fast_app, ebb, stacks):
    api, web, docs, base = stacks("Api", "Web", "Docs", "Base")
    link(web, "Reads", docs.arn(seed.role(docs, "Role")))
    link(docs, "Reads", base.arn(seed.role(base, "Role")))
    write(web, docs, base)
    release = lock(fast_app, api)
    with ThreadPoolExecutor() as pool:
        with fast_app.hold_delete(web, "Setting") as held:
            running = pool.submit(ebb, "destroy", api.name, web.name, docs.name, base.name, "--yes")
            until(held.calls)
            seed.key(docs, "Key")
            write(docs)
        ran = running.result()
    assert web.survivors() == [] and is_whole(fast_app, docs) and is_whole(fast_app, base)
    for text in (ran.out + ran.err, ebb("history", docs.name).out, ebb("history", base.name).out, *reports(fast_app, docs)):
        assert all(api.name in names for names in teardowns_in(text)), text
    assert teardowns_in(ebb("list", docs.name).out) == [{api.name, web.name, docs.name}]
    assert teardowns_in(ebb("list", base.name).out) == [{api.name, web.name, docs.name, base.name}]
    release()
    assert ebb.shell(ran.command("To tear them down together when the lock is free") + " --yes").code == 0
    assert docs.survivors() == base.survivors() == []


def test_beside_a_lock_a_missing_stack_gets_no_teardown_and_a_guarded_one_keeps_its_commands(fast_app, ebb, stacks, name):
    api, docs = stacks("Api", "Docs")
    gone = seed.StackBuilder(fast_app.emulator, name("Gone"))
    docs.rows["Odd"] = {**docs.rows["Setting"], "resourceType": "Example::Unknown::Type", "physicalId": "odd"}
    write(docs)
    lock(fast_app, api)
    ran = ebb("destroy", api.name, gone.name, docs.name, "--yes", "--json")
    assert {line["stack"]: line["result"] for line in lines(ran)} == {api.name: "LockHeld", gone.name: "StackNotFound", docs.name: "Refused"}
    assert all(request["dryRun"] for request in executions(fast_app, gone))
    assert f"ebb destroy {docs.name} --skip-guarded" in ebb("list", docs.name).out


def test_beside_a_lock_the_plan_of_a_cycle_still_names_the_flag_that_it_needs(fast_app, ebb, stacks):
    keys, store = keys_and_store(stacks, is_cycle=True)
    seed.bucket(keys, "Uploads", objects=1)
    write(keys)
    lock(fast_app, store)
    (of_keys,) = [line for line in lines(ebb("plan", keys.name, store.name, "--json")) if line["stack"] == keys.name]
    assert "set deleteData" in of_keys["nextStep"] and "nextInputs" not in of_keys


@pytest.mark.parametrize("wait", [[], ["--lock-wait", "1"]])
def test_a_lock_that_is_released_too_late_lets_no_key_be_deleted_beside_a_locked_stack(fast_app, ebb, stacks, wait):
    data, api = stacks("Data", "Api")
    seed.key(data, "Key")
    for stack in (data, api):
        seed.table(stack, "Orders")
    write(data, api)
    release = lock(fast_app, data)
    lock(fast_app, api)
    # A teardown saves its data before it looks at the lock, and a dry run saves nothing. So the first mark comes between the two.
    command = ["destroy", api.name, data.name, "--yes", "--retain-resource", "Orders", "--json", *wait]
    with ThreadPoolExecutor() as pool:
        with fast_app.emulator.hold(service="s3", action="PutObject", match="ebb/retained/") as held:
            running = pool.submit(ebb, *command)
            until(held.calls)
            release()
        ran = running.result()
    assert ran.code == 1 and [line["result"] for line in lines(ran)] == ["LockHeld", "LockHeld"]
    assert is_whole(fast_app, data) and is_whole(fast_app, api)
    history = " ".join(ebb("history", data.name, "--failed").out.split())
    assert "ebb destroy had already refused this stack" in history, history
    assert teardowns_in(history) == [{api.name, data.name}] and "new plan" not in history, history
