"""List, history and dashboard give one answer, and each printed command does what its sentence says. AWS's APIs judge that."""

from __future__ import annotations

import os
import re
import sys

import pytest

import stored_stacks as stacks
from app import ARTIFACTS, REGION, ROOT, App
from aws_cli import aws_cli
from emulator import Emulator, seed, until
from emulator.command import Command
from mails import Mailbox, heard_topic
from shell import on, refused
from stored_stacks import LONG_AGO

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

NEVER = ("--when", "cron(0 22 29 2 ? *)")


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, DenyStacks="Prod*", ResultTopicArn=heard_topic(emulator))


@pytest.fixture
def ebb(app, ebb):
    stacks.forget_stacks(app)
    return ebb


def needs_a_person(app, ebb, name):
    """The answer, which has to be the same everywhere."""
    (listed,) = ebb("list", name, "--json").json["stacks"]
    runs = ebb("history", name, "--failed", "--json").json["runs"]
    page = Dashboard(app.emulator, app.outputs["DashboardName"]).call({"action": "stacks", "show": "attention"}, {}, {}).text
    is_on_page = f"{name} {REGION}" in " ".join(page.split())
    assert runs and any(run["attention"]["is"] == "open" for run in runs) == listed["needsAttention"] == is_on_page
    return listed["needsAttention"]


def listed_commands(ebb, name):
    (listed,) = ebb("list", name, "--json").json["stacks"]
    return [one["command"] for one in listed["nextCommands"]]


def announcement(app, sweep):
    def sent():
        inputs = (app.emulator.describe(one["executionArn"])["input"] for one in app.emulator.executions(app.outputs["NotifyStateMachineArn"]))
        return next((one["notification"] for one in inputs if one.get("notification", {}).get("detail", {}).get("execution") == sweep), None)

    return until(sent)


def unlock(app, name):
    app.emulator.direct_client("s3").delete_object(Bucket=stacks.STATE_BUCKET, Key=f"cdkd/{name}/{REGION}/lock.json")


def test_a_held_lock_needs_a_person_and_the_commands_wait_for_it(app, ebb):
    stack = stacks.plain(app, "Locked")
    stacks.lock(app, stack.name)
    assert app.tear_down(stack.name)["error"] == "LockHeld"
    # The deployment that holds the lock ends after the refusal.
    stack.write()
    assert needs_a_person(app, ebb, stack.name)
    (command,) = listed_commands(ebb, stack.name)
    assert ebb("plan", stack.name).command("To delete the stack") + f" --stack-region {REGION}" == command
    execution = ebb.shell(f"{command} --yes --no-wait --json").json["execution"]
    until(lambda: app.call("query", {"question": "wait", "execution": execution})["answer"])
    unlock(app, stack.name)
    assert (app.emulator.wait(execution)["status"], stack.survivors()) == ("SUCCEEDED", [])


def test_the_history_does_not_advise_to_remove_a_lock_that_is_gone(app, ebb):
    stack = stacks.plain(app, "Unlocked")
    stacks.lock(app, stack.name)
    app.tear_down(stack.name)
    unlock(app, stack.name)
    shown = ebb("history", stack.name)
    assert "ebb unlock" not in shown.out and ebb.shell(shown.command("To start again") + " --yes").code == 0
    assert stack.survivors() == []


def test_a_guardrail_a_keep_and_a_new_deployment_need_no_one(app, ebb):
    denied, kept, full = stacks.plain(app, "ProdShop"), stacks.plain(app, "Kept"), stacks.guarded(app, "Guarded")
    assert ebb("keep", kept.name, "--for", "1d").code == 0
    assert [app.tear_down(stack.name)["error"] for stack in (denied, kept, full)] == ["Refused"] * 3
    assert [needs_a_person(app, ebb, stack.name) for stack in (denied, kept, full)] == [False, False, True]
    assert ebb("keep", full.name, "--for", "1d").code == 0 and not needs_a_person(app, ebb, full.name)
    assert ebb("release", full.name).code == 0 and needs_a_person(app, ebb, full.name)
    full.write()
    assert not needs_a_person(app, ebb, full.name)


def test_after_a_denied_delete_the_retry_comes_first_and_a_keep_is_released_before_it(app, ebb):
    stack = stacks.partial(app, "Repaired")
    failed = ebb("destroy", stack.name, "--yes", "--json").json
    assert failed["nextInputs"][0]["input"]["retainResources"] == ["Layer"]
    retry, retain = (one["command"] for one in failed["nextCommands"])
    assert "--retain-resource" in retain and listed_commands(ebb, stack.name) == [retry, retain]
    app.wait_for_keepers()
    assert ebb("keep", stack.name, "--for", "1d").code == 0 and needs_a_person(app, ebb, stack.name)
    app.emulator.remove_faults()
    release, retry, _ = listed_commands(ebb, stack.name)
    assert (ebb.shell(release).code, ebb.shell(f"{retry} --yes").code, stack.survivors()) == (0, 0, [])


@pytest.mark.parametrize("user", ["ProdUser", "KeptUser"])
def test_no_command_offers_to_tear_down_a_neighbour_that_is_kept_or_protected(app, ebb, user):
    used = stacks.plain(app, f"UsedBy{user}", outputs={"Url": "x"}, exportNames=["Url"])
    other = stacks.plain(app, user, imports=[{"sourceStack": used.name, "sourceRegion": REGION, "exportName": "Url"}])
    assert user == "ProdUser" or ebb("keep", user, "--for", "1d").code == 0
    (see,) = ebb("plan", used.name, "--json").json["nextCommands"]
    shown = ebb.shell(see["command"] + " --json").json
    assert (shown["stack"], shown["refusal"], other.survivors()) == (user, "DenyStacks" if user == "ProdUser" else "Kept", ["Setting"])
    if user == "KeptUser":
        assert ebb.shell(shown["nextCommands"][0]["command"]).code == 0
        assert ebb.shell(ebb("plan", used.name).command("To tear all of them down") + " --yes").code == 0
        assert (used.survivors(), other.survivors()) == ([], [])


def test_the_advice_for_a_pattern_of_leftovers_deletes_only_leftovers(app, ebb):
    gone, live = seed.StackBuilder(app.emulator, "Pr-1"), stacks.plain(app, "Pr-2")
    seed.function(gone, "Api", seed.role(gone, "Role"))
    gone.write()
    logs = app.emulator.client("logs")
    logs.create_log_group(logGroupName="/aws/lambda/Pr-1-Api")
    assert app.tear_down(gone.name)["status"] == "SUCCEEDED"
    advice = re.search(r"\n +(ebb sweep .*)", ebb("leftovers", "delete", "Pr-*").err)[1]
    assert ebb.shell(advice).code == 0 and logs.describe_log_groups(logGroupNamePrefix="/aws/lambda/Pr-1")["logGroups"]
    assert ebb.shell(advice.replace("--dry-run", "--yes")).code == 0
    assert (live.survivors(), logs.describe_log_groups(logGroupNamePrefix="/aws/lambda/Pr-1")["logGroups"]) == (["Setting"], [])


def test_a_preview_shows_the_last_refusal_and_the_dry_run_that_asks_aws(app, ebb):
    full, plain = stacks.guarded(app, "Night-full"), stacks.plain(app, "Night-plain")
    for stack in (full, plain):
        stack.write(lastModified=LONG_AGO)
    app.tear_down(full.name)
    shown = ebb("schedule", "add", "night", "Night-*", *NEVER, "--notice-hours", "24", "--dry-run")
    assert "it chooses 2 stacks" in shown.out
    assert [line.split()[0] for line in shown.out.splitlines() if "its last teardown was refused" in line] == [full.name]
    checked = ebb.shell(shown.command("To check those") + " --json").json
    assert {one["stack"]: one["plan"]["outlook"] for one in checked["stacks"]} == {full.name: "Refused", plain.name: "Goes"}
    assert plain.survivors() == ["Setting"]


def test_a_sweep_deletes_nothing_while_its_schedule_is_disabled_or_no_one_gets_its_notice(tmp_path):
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        app, ebb = App.with_its_own_rights(emulator, ResultTopicArn=topic), Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
        old = stacks.plain(app, "Pr-old", lastModified=LONG_AGO)
        assert ebb("schedule", "add", "previews", "Pr-*", *NEVER, "--notice-hours", "24", "--yes").code == 0
        assert emulator.wait(emulator.fire_schedule("previews", "ebb"))["cause"]["refusal"] == "NoticeUnheard"
        Mailbox(emulator, topic)
        for change, survivors in (("disable", ["Setting"]), ("enable", [])):
            assert ebb("schedule", "enable", "previews").code == 0
            with emulator.hold_wait("Wait for the end of the notice") as notice:
                sweep = emulator.fire_schedule("previews", "ebb")
                notice.wait()
                assert ebb("schedule", change, "previews").code == 0
                (listed,) = ebb("list", old.name, "--json").json["stacks"]
                assert ("announced" in str(listed["next"]).lower()) == (not survivors), listed
            assert (emulator.wait(sweep)["status"], old.survivors()) == ("SUCCEEDED", survivors)


def test_an_announced_sweep_is_named_with_its_time_until_the_printed_command_stops_it(tmp_path, monkeypatch):
    with Emulator(iam=True) as emulator, aws_cli() as folder:
        monkeypatch.setenv("PATH", folder, prepend=os.pathsep)
        app, ebb = App.with_its_own_rights(emulator, ResultTopicArn=heard_topic(emulator)), Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
        old = stacks.plain(app, "Pr-old", lastModified=LONG_AGO)
        assert ebb("schedule", "add", "previews", "Pr-*", *NEVER, "--notice-hours", "24", "--yes").code == 0
        first = emulator.fire_schedule("previews", "ebb")
        deadline = announcement(app, first)["detail"]["until"]
        new = stacks.plain(app, "Pr-new", lastModified=LONG_AGO)
        second = emulator.fire_schedule("previews", "ebb")
        told = announcement(app, second)
        assert {one["stack"]: one.get("until") for one in told["detail"]["stacks"]} == {old.name: deadline, new.name: None}
        assert told["text"].split("\n\n")[1].startswith("Another sweep has announced 1 stack of this list already")

        assert {one["execution"] for one in ebb("schedule", "disable", "previews", "--json").json["sweeps"]} == {first, second}
        assert "but nothing while its schedule is disabled" in " ".join(ebb("schedule", "list").out.split())
        stops = re.findall(r"ebb stop .*", refused(on(emulator)("infra/undeploy")))
        assert len(stops) == 2 and ebb.shell(stops[0]).code == 0
        assert ebb.shell(ebb("schedule", "remove", "previews").command("To stop it")).code == 0
        assert [emulator.wait(sweep)["status"] for sweep in (first, second)] == ["ABORTED"] * 2
        runs = ebb("history", "--failed", "--json").json["runs"]
        again = [one["command"] for run in runs for one in run["nextCommands"] if one["effect"] == "To start the same sweep again"]
        assert again and all("--notice-hours 24" in command for command in again)
        assert (old.survivors(), new.survivors()) == (["Setting"], ["Setting"])
