"""A stack that another one needs waits for it, in a sweep and in `ebb destroy A B`. The services' APIs judge."""

from __future__ import annotations

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from app import REGION, App, error, outcome
from emulator import Emulator, seed, until
from linked_stacks import asked, is_whole, keys_and_store, link, write


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator)


@pytest.fixture
def stacks(app, name):
    return lambda *titles: [seed.StackBuilder(app.emulator, name(title)) for title in titles]


@pytest.fixture
def goes(app, ebb):
    """Tears the stacks down in one of the two ways. Returns whether that was green."""

    def run(way, *chosen):
        if way == "sweep":
            return app.sweep(asked(*chosen))["status"] == "SUCCEEDED"
        return ebb("destroy", *(stack.name for stack in chosen), "--yes").code == 0

    return run


def with_the_table_last(app, keys, store, tear_down):
    """The table's delete lasts until the first teardown of the key's stack has ended."""
    with ThreadPoolExecutor() as thread, app.emulator.hold(service="dynamodb", action="DeleteTable", match=store.name):
        ended = thread.submit(tear_down)
        until(lambda: ended.done() or ("Alerts" not in keys.survivors() and not app.lock(keys.name)), every=0.5)
        assert keys.survivors() == ["Key"]
    return ended.result()


@pytest.mark.parametrize("is_cycle", [False, True])
def test_the_key_of_retained_data_stays(app, stacks, goes, is_cycle):
    keys, store = keys_and_store(stacks, is_cycle=is_cycle, deletionPolicy="Retain")
    assert goes("sweep", keys, store)
    assert (keys.survivors(), store.survivors()) == (["Key"], ["Orders"])
    assert app.state(keys.name) is None and app.state(store.name) is None


@pytest.mark.parametrize("fails", [False, True])
def test_the_key_of_a_cycle_goes_only_after_its_data(app, stacks, goes, fails):
    keys, store = keys_and_store(stacks, is_cycle=True)
    if fails:
        denied = {"code": "AccessDeniedException", "status": 400}
        app.emulator.add_faults({"service": "dynamodb", "action": "DeleteTable", "match": store.name, "forever": True, **denied})
        assert not goes("destroy", keys, store)
    else:
        assert with_the_table_last(app, keys, store, lambda: goes("destroy", keys, store))
    assert (keys.survivors(), store.survivors()) == ((["Key"], ["Orders"]) if fails else ([], []))
    assert list((app.state(keys.name) or {"resources": []})["resources"]) == keys.survivors()


@pytest.mark.parametrize(("tie", "way"), [("property", "sweep"), ("policy", "destroy")])
def test_a_keep_keeps_what_the_stack_uses(app, ebb, stacks, goes, way, tie):
    data, api = stacks("Data", "Api")
    seed.queue(data, "Jobs")
    seed.table(data, "Orders")
    if tie == "property":
        link(api, "Jobs", data.arn("Jobs"))
    else:
        seed.policy(api, "Grant", seed.role(api, "Runs"), ["dynamodb:GetItem"], data.arn("Orders"))
    write(data, api)
    assert ebb("keep", api.name, "--for", "3d").code == 0
    assert goes(way, data, api) == (way == "sweep")
    assert is_whole(app, data) and is_whole(app, api)

    assert ebb("release", api.name).code == 0
    assert goes(way, data, api) and data.survivors() == api.survivors() == []


def data_and_api(stacks):
    data, api = stacks("Data", "Api")
    link(api, "Orders", data.arn(seed.table(data, "Orders")))
    write(data, api)
    return data, api


def test_a_stack_waits_for_a_younger_one_and_the_mail_says_so(app, stacks):
    data, api = data_and_api(stacks)
    write(api, hours_old=1)
    found = app.sweep(asked(data, api, olderThan="72h"))
    assert outcome(found) == ("SUCCEEDED", "NothingToDo") and is_whole(app, data)
    assert f"{api.name} in {REGION} uses Orders in Orders" in " ".join(app.notification(found["executionArn"])["text"].split())

    found = app.sweep(asked(data))
    assert error(found) == ("FAILED", "Partial") and found["output"]["excluded"][0]["problem"] == "StillNeeded"
    assert is_whole(app, data)

    write(api)
    assert outcome(app.sweep(asked(data, api, olderThan="72h"))) == ("SUCCEEDED", "Deleted")
    assert data.survivors() == api.survivors() == []


def test_a_refusal_names_flags_and_goes_with_is_a_way_out(app, ebb, stacks):
    data, api = stacks("Data", "Api")
    link(api, "Jobs", data.arn(seed.queue(data, "Jobs")))
    write(data, api)
    ran = ebb("destroy", data.name, "--yes")
    assert ran.code == 2 and is_whole(app, data)
    assert all(flag in ran.out for flag in ("--retain-resource", "--confirm-resource"))
    assert "--goes-with" in ebb("destroy", data.name, "--yes", "--verbose").out
    assert ebb("destroy", data.name, "--yes", "--goes-with", api.name).code == 0 and data.survivors() == []


def test_a_dry_run_counts_the_contents_of_earlier_stacks_as_gone(app, stacks, goes):
    platform, preview = stacks("Platform", "Preview")
    seed.bus_with_rule(platform, "Bus", seed.queue(platform, "Jobs"))
    preview.rows["Bus"] = platform.rows["Bus"]
    seed.rule(preview, "Listens", seed.queue(preview, "Jobs"), bus="Bus")
    del preview.rows["Bus"]
    preview.rows["Listens"]["dependencies"].remove("Bus")
    write(platform, preview)
    assert app.tear_down(platform.name, dryRun=True)["output"]["plan"]["left"], "by itself, the bus would stay"

    request = {"name": "night", "dryRun": True, "select": asked(platform, preview)["select"]}
    output = app.sweep(request)["output"]
    assert (output["counts"]["planned"], output["partly"], output["guarded"]) == (2, 0, 0)
    assert goes("sweep", platform, preview) and platform.survivors() == preview.survivors() == []


def base_and_app(stacks):
    """The stacks of tests/states/team/cycle, with resources that exist. AWS deletes the VPC only after the other stack's group."""
    base, user = stacks("Base", "App")
    ec2 = base.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
    group = ec2.create_security_group(GroupName="Group", Description="app", VpcId=vpc)["GroupId"]
    seed.function(base, "Fn", seed.role(base, "Role"))
    seed.log_group(base, "Logs", f"/aws/lambda/{base.physical('Fn')}")
    seed.queue(user, "Jobs")
    made = {
        "http://localhost:60087/000000000000/app-jobs": user.physical("Jobs"), "app-jobs": user.named("Jobs"),
        "vpc-efb49ce5bd550d724": vpc, "sg-8e59f24ee16662ac2": group, '"Base"': f'"{base.name}"', '"App"': f'"{user.name}"',
        "Base-FnServiceRoleB9001A96": base.physical("Role"), "Base-Fn9270CBC0": base.physical("Fn"),
        "AROAF1A55B51CC6B4F209": base.client("iam").get_role(RoleName=base.physical("Role"))["Role"]["RoleId"],
        "000000000000": base.arn("Fn").split(":")[4],
    }
    for stack, file in ((base, "Base.json"), (user, "App.json")):
        text = (Path(__file__).parents[1] / "states/team/cycle" / file).read_text()
        for recorded, real in made.items():
            text = text.replace(recorded, real)
        state = json.loads(text)
        stack.rows = state.pop("resources")
        del state["region"]
        stack.write(**state)
    return base, user


def test_the_command_in_the_refusal_of_a_cycle_ends_it(app, ebb, stacks):
    cycle = base_and_app(stacks)
    refused = ebb("destroy", cycle[1].name, "--yes")
    assert refused.code == 2 and "none can be deleted first" in refused.out + refused.err
    assert "To tear down first" not in refused.out + refused.err
    command = refused.command("To tear all of them down")
    assert command.split()[2:4] == [cycle[0].name, cycle[1].name]
    ran = ebb.shell(f"{command} --yes --json")
    assert (ran.code, [json.loads(line)["result"] for line in ran.out.splitlines()]) == (0, ["Deleted"] * 2), ran.err
    assert [stack.survivors() for stack in cycle] == [["FnLogGroup27CC2AC8"], []]
    assert [app.state(stack.name) for stack in cycle] == [None, None]


def test_a_cycle_stays_whole_if_one_stack_is_deployed_while_the_command_asks(app, ebb, stacks):
    data, api = stacks("Data", "Api")
    link(api, "Orders", data.arn(seed.table(data, "Orders")))
    link(data, "Jobs", api.arn(seed.queue(api, "Jobs")))
    write(data, api)
    with ebb.on_terminal("destroy", data.name, api.name, "--verbose") as terminal:
        terminal.shows("type 2 stacks:")
        terminal.type(f"{data.name}\n")
        terminal.shows(f"type {api.name}:")
        write(api, hours_old=0)
        terminal.type(f"{api.name}\n")
        ran = terminal.end()
    assert ran.code != 0 and "Started the teardown" not in ran.out
    assert is_whole(app, data) and is_whole(app, api)


def test_a_cycle_waits_if_what_one_stack_retains_needs_the_other_and_the_advice_ends_it(app, ebb, stacks, goes):
    auth, data, prod = stacks("Auth", "Data", "Prod")
    seed.function(auth, "Trigger", seed.role(auth, "Runs"))
    auth.rows["Trigger"]["deletionPolicy"] = "Retain"
    auth.rows["Trigger"]["properties"]["Environment"] = {"Variables": {"TABLE": data.arn(seed.table(data, "Orders"))}}
    link(data, "Jobs", auth.arn(seed.queue(auth, "Jobs")))
    link(prod, "Trigger", auth.arn("Trigger"))
    write(auth, data, prod)
    ran = ebb("destroy", data.name, auth.name, "--yes")
    assert ran.code != 0 and is_whole(app, auth) and is_whole(app, data)
    assert f"Tear down {auth.name} alone, with {data.name} in" in ran.out + ran.err

    assert ebb("destroy", auth.name, "--goes-with", data.name, "--yes").code == 0 and goes("destroy", data)
    assert (sorted(auth.survivors()), data.survivors()) == (["Runs", "Trigger"], ["Orders"])


def test_a_sweep_says_nothing_bad_of_what_its_second_teardown_has_deleted(app, ebb, stacks):
    keys, store = keys_and_store(stacks, is_cycle=True)
    ran = with_the_table_last(app, keys, store, lambda: ebb("sweep", keys.name, store.name, "--yes"))
    assert ran.code == 0 and keys.survivors() == store.survivors() == []
    assert f"waits   {keys.name}" in ran.out and "failed" not in ran.out and "Key stays" not in ran.out, ran.out
