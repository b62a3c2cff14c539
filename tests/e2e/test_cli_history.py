"""The morning after: `ebb history`, and the IDs of a run. Functions and people have only the rights of their roles and policies."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import fleet
import stopped
from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App
from emulator import Emulator, seed, until
from emulator.command import Command
from render import render

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

OTHER = "210987654321"
ROLE = f"arn:aws:iam::{OTHER}:role/ebb-target"
EXTERNAL_ID = "orders-team"
# How many stacks each night deletes without trouble.
QUIET = 1
LOCK = {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"}


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowedTargetRoles=ROLE)


@pytest.fixture
def ebb(app: App, ebb: Command, tmp_path: Path) -> Command:
    iam, user = app.emulator.client("iam"), tmp_path.name[-60:]
    iam.create_user(UserName=user)
    for policy in ("pipeline", "operator"):
        iam.attach_user_policy(UserName=user, PolicyArn=f"arn:aws:iam::{ACCOUNT}:policy/ebb-{REGION}-{policy}")
    key = iam.create_access_key(UserName=user)["AccessKey"]
    return ebb.having(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"])


def deny_delete(app: App, stack: seed.StackBuilder) -> None:
    app.emulator.add_faults({"service": "ssm", "action": "DeleteParameter", "match": json.dumps(stack.physical("First")), "agent": "rust",
                             "code": "AccessDeniedException", "status": 400, "message": "not authorized", "forever": True})


def name_of(run: dict[str, Any]) -> str:
    return str(run.get("stack") or run["sweep"])


def command_of(run: dict[str, Any], verb: str) -> str:
    """The first of the run's commands with this verb. A later one may leave a resource in AWS."""
    return str([one["command"] for one in run["nextCommands"] if one["command"].startswith(f"ebb {verb} ")][0])


def test_after_two_nights_the_history_tells_what_needs_attention(app: App, ebb: Command) -> None:
    emulator = app.emulator
    first = {name: fleet.stack(emulator, f"Pr-{name}") for name in ("Flaky", "Broken", "ByHand", *(f"A{n}" for n in range(QUIET)))}
    admin = Command(ARTIFACTS / "ebb", emulator.endpoint, ebb.home)
    assert admin("schedule", "add", "nightly", "Pr-*", "--when", "cron(0 3 * * ? *)", "--yes").code == 0
    for name in ("Flaky", "Broken", "ByHand"):
        deny_delete(app, first[name])
    assert emulator.wait(emulator.fire_schedule("nightly", "ebb"))["status"] == "FAILED"

    emulator.remove_faults()
    deny_delete(app, first["Broken"])
    emulator.client("s3").delete_object(Bucket=f"cdkd-state-{ACCOUNT}", Key=f"cdkd/Pr-ByHand/{REGION}/state.json")
    kept, net = fleet.stack(emulator, "Pr-Kept"), fleet.stack(emulator, "Pr-Net")
    locked = fleet.stack(emulator, "Pr-Locked", imports=[net.name])
    quiet = [fleet.stack(emulator, f"Pr-B{n}") for n in range(QUIET)]
    app.put(f"cdkd/{locked.name}/{REGION}/lock.json", LOCK)
    assert ebb("keep", kept.name, "--for", "7d").code == 0
    ebb("sweep", "Pr-*", "--dry-run")
    assert emulator.wait(emulator.fire_schedule("nightly", "ebb"))["status"] == "FAILED"
    ebb("plan", "Pr-Broken")
    app.run({"stack": "Pr-Broken", "dryRun": True}, "just-looking")
    assert len(fleet.deleted([*first.values(), *quiet, kept, net, locked])) == 2 * QUIET + 1

    failed = ebb("history", "--since", "1d", "--failed", "--json").json
    fates = sorted((name_of(run), run["result"], run["attention"]["is"]) for run in failed["runs"])
    assert failed["isComplete"] and fates == [
        ("Pr-Broken", "Partial", "open"), ("Pr-Broken", "Partial", "triedAgain"), ("Pr-ByHand", "Partial", "gone"),
        ("Pr-Flaky", "Partial", "mended"), ("Pr-Locked", "LockHeld", "open"),
        ("nightly", "Partial", "open"), ("nightly", "Partial", "triedAgain"),
    ]
    still = {name_of(run): run for run in failed["runs"] if run["attention"]["is"] == "open"}
    assert still["nightly"]["startedBy"] == {"is": "schedule", "name": "nightly"}
    assert still["Pr-Broken"]["startedBy"] == {"is": "sweep", "sweepId": still["nightly"]["runId"], "name": "nightly"}
    assert [one["id"] for one in still["Pr-Broken"]["left"]] == ["Pr-Broken/First"]

    said = ebb("history", "--since", "1d", "--failed").out
    assert "3 runs need attention." in said and "Left by the sweep nightly\n  Pr-Net\n" in said and "Pr-Kept" not in said
    assert "ebb destroy" not in said and "  ebb destroy Pr-Broken " in ebb("history", "Pr-Broken").out
    verbose = ebb("history", "--since", "1d", "--failed", "--verbose").out
    assert all(run["runId"] in verbose and run["runId"] not in said for run in still.values())
    with ebb.on_terminal("history", "--since", "1d", "--failed") as terminal:
        assert "3 runs need attention." in terminal.end().out

    every = ebb("history", "--since", "1d", "--json").json["runs"]
    assert len(every) == 2 * QUIET + 8 and not any(run["dryRun"] for run in every)
    assert [run["executionName"] for run in ebb("history", "Pr-Broken", "--plans", "--json").json["runs"]][0] == "just-looking"
    assert [name_of(run) for run in ebb("history", "Pr-Net", "--json").json["runs"]] == ["nightly"]
    latest = ebb("history", "--json").json["runs"]
    for dashboard in (f"ebb-{REGION}", app.outputs["DashboardName"]):
        shown = " ".join(Dashboard(emulator, dashboard).show("Ended").text.split())
        assert re.findall(rf"(Pr-\w+) {REGION} ·", shown) == [run["stack"] for run in latest if run["kind"] == "teardown"]
        assert "Dry run" not in shown and "Started by schedule nightly" in shown

    emulator.remove_faults()
    assert ebb.shell(command_of(still["Pr-Locked"], "unlock") + " --yes").code == 0
    again = ebb.shell(command_of(still["nightly"], "sweep") + " --dry-run --json").json
    assert (again["name"], sorted(one["stack"] for one in again["stacks"])) == ("nightly", ["Pr-Broken", "Pr-Locked", "Pr-Net"])
    for name in ("Pr-Broken", "Pr-Locked", "nightly"):
        assert ebb.shell(command_of(still[name], "destroy") + " --yes").code == 0
    assert fleet.deleted([first["Broken"], locked, net, kept]) == ["Pr-Broken", "Pr-Locked", "Pr-Net"]
    assert "None of these needs attention." in ebb("history", "--since", "1d", "--failed").out


def test_every_command_takes_either_id_and_no_plan_hides_a_teardown(app: App, ebb: Command) -> None:
    stack = fleet.stack(app.emulator, "Mailer")
    deny_delete(app, stack)
    swept = ebb("sweep", stack.name, "--name", "manual", "--yes", "--json").json
    ended = ebb("destroy", stack.name, "--yes", "--json").json
    plan = app.run({"stack": stack.name, "dryRun": True}, "Mailer")["output"]
    # More than a search reads at once. A dry run that finds no stack is the quickest.
    for execution in [app.start({"stack": stack.name, "region": "eu-west-1", "dryRun": True}) for _ in range(9)]:
        app.emulator.wait(execution)

    def saved(*words: str) -> str:
        return str(ebb("report", *words, "--json").json["object"])

    for id in (stack.name, ended["runId"], ended["execution"], ended["execution"].rpartition(":")[2]):
        assert ebb("watch", id, "--json").json["runId"] == ended["runId"]
        assert saved(id) == ended["report"]["html"]
        assert ebb("history", id, "--json").json["runs"][0]["runId"] == ended["runId"]
    assert saved(stack.name, "--run", ended["execution"].rpartition(":")[2]) == ended["report"]["html"]
    assert saved(plan["runId"]) == plan["report"]["html"]
    assert [run["dryRun"] for run in ebb("history", plan["runId"], "--json").json["runs"]] == [True]
    for id in ("manual", swept["sweepId"], swept["execution"].rpartition(":")[2]):
        assert saved("--sweep", id) == swept["locations"][0]["report"]["html"]
    assert saved(swept["sweepId"]) == swept["locations"][0]["report"]["html"]
    assert [name_of(run) for run in ebb("history", swept["sweepId"], "--json").json["runs"]] == ["manual", stack.name]

    assert "that run is the teardown of Mailer" in ebb("report", "Other", "--run", ended["runId"]).err
    for verb in ("watch", "report", "history"):
        unknown = ebb(verb, "20260815T093012123Z-1a2b3c4d")
        assert unknown.code == 1 and "20260815T093012123Z-1a2b3c4d" in unknown.err


def test_a_stopped_teardown_is_in_the_history_and_watch_shows_it_and_not_the_refusal_after_it(app: App, ebb: Command) -> None:
    with app.emulator.hold_wait(stopped.DRAIN, ":stop-Slow") as drain:
        seen = stopped.in_a_delete(app, "Slow")
        (running,) = ebb("history", "Slow", "--json").json["runs"]
        assert (running["execution"], running.get("result")) == (seen.execution, None)
        assert ebb("destroy", "Slow", "--yes", "--json").json["result"] == "LockHeld"
        assert ebb("stop", running["runId"]).code == 0
        drain.wait()
        assert ebb("destroy", "Slow", "--yes", "--json").json["result"] == "LockHeld"
        watched = ebb("watch", "Slow", "--json").json
        assert (watched["execution"], watched["result"]) == (seen.execution, "Interrupted")
        seen.delete.release()
        app.wait_for_segments(seen.execution)
    until(lambda: app.lock("Slow") is None)
    after, run, during = ebb("history", "Slow", "--failed", "--json").json["runs"]
    assert (after["result"], during["attention"]["is"]) == ("LockHeld", "triedAgain") and run["attention"] == {"is": "open"}
    assert run["summary"] == f"stopped, {len(seen.stack.survivors())} resources left"
    assert ebb.shell(command_of(run, "report")).code == 0
    assert ebb.shell(command_of(run, "destroy") + " --yes").code == 0 and seen.stack.survivors() == []


def test_a_run_in_another_account_is_found_there_and_keeps_its_external_id(app: App, ebb: Command) -> None:
    bucket, key = f"cdkd-state-{OTHER}", f"cdkd/Far/{REGION}/"
    s3 = app.emulator.client("s3", account=OTHER)
    s3.create_bucket(Bucket=bucket)
    s3.put_object(Bucket=bucket, Key="role.json", Body=json.dumps(render("target-role.yaml")).encode())
    parameters = {"AppAccount": ACCOUNT, "AppRegion": REGION, "ExternalId": EXTERNAL_ID}
    app.emulator.client("cloudformation", account=OTHER).create_stack(
        StackName="ebb-target", TemplateURL=f"{app.emulator.endpoint}/{bucket}/role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": name, "ParameterValue": value} for name, value in parameters.items()])
    state = {"version": 11, "stackName": "Far", "region": REGION, "resources": {}, "outputs": {}, "lastModified": 1}
    s3.put_object(Bucket=bucket, Key=f"{key}state.json", Body=json.dumps(state).encode())
    s3.put_object(Bucket=bucket, Key=f"{key}lock.json", Body=json.dumps(LOCK).encode())
    app.tear_down("Far", target={"roleArn": ROLE, "externalId": EXTERNAL_ID})
    app.tear_down("Far")

    listed = ebb("history", "--account", OTHER, "--json")
    (run,) = listed.json["runs"]
    assert (run["account"], run["result"], run["attention"]) == (OTHER, "LockHeld", {"is": "open"}) and EXTERNAL_ID not in listed.out
    assert [one["result"] for one in ebb("history", "Far", "--account", ACCOUNT, "--json").json["runs"]] == ["StackNotFound"]
    assert OTHER in ebb("history", "Far").out.splitlines()[3]
    theirs = ebb.having(EBB_EXTERNAL_ID=EXTERNAL_ID)
    assert theirs.shell(command_of(run, "unlock") + " --yes").code == 0
    deleted = theirs.shell(command_of(run, "destroy") + " --yes --json").json
    assert ebb("report", deleted["runId"], "--json").json["object"].startswith(f"s3://{bucket}/ebb/runs/cdkd/Far/")
