"""The command `ebb` and a stack of another account. The functions have only the rights of their roles."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

import pytest

from app import ACCOUNT, ARTIFACTS, REGION, App
from emulator import Emulator, seed
from emulator.command import Command
from mails import commands
from render import render
from several_runs import teardowns_in

OTHER = "210987654321"
ROLE = f"arn:aws:iam::{OTHER}:role/ebb-target"
STATE = f"cdkd-state-{OTHER}"
EXTERNAL_ID = "orders-team"


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        app = App.with_its_own_rights(emulator, AllowedTargetRoles=ROLE, EventAccounts=OTHER)
        s3 = emulator.client("s3", account=OTHER)
        s3.create_bucket(Bucket=STATE)
        s3.put_object(Bucket=STATE, Key="role.json", Body=json.dumps(render("target-role.yaml")).encode())
        parameters = {"AppAccount": ACCOUNT, "AppRegion": REGION, "ExternalId": EXTERNAL_ID}
        emulator.client("cloudformation", account=OTHER).create_stack(
            StackName="ebb-target", TemplateURL=f"{emulator.endpoint}/{STATE}/role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
            Parameters=[{"ParameterKey": key, "ParameterValue": value} for key, value in parameters.items()])
        yield app


class OtherStack(seed.StackBuilder):
    def client(self, service):
        return self.emulator.client(service, self.region, OTHER)

    def deploy(self):
        state = {"version": 11, "stackName": self.name, "region": REGION, "resources": self.rows, "outputs": {}, "lastModified": len(self.rows)}
        self.client("s3").put_object(Bucket=STATE, Key=f"cdkd/{self.name}/{REGION}/state.json", Body=json.dumps(state).encode())

    def parameters(self):
        return sorted(one["Name"].rpartition("/")[2] for one in self.client("ssm").describe_parameters()["Parameters"] if self.name in one["Name"])


def twins(app, title):
    """A stack in the other account, and one of the same name in the app's."""
    theirs, ours = OtherStack(app.emulator, title), seed.StackBuilder(app.emulator, title)
    seed.parameter(theirs, "Setting")
    seed.parameter(theirs, "Retained", deletionPolicy="Retain")
    theirs.deploy()
    seed.parameter(ours, "Home")
    ours.write()
    return theirs, ours


def signed_in(app, home, account, *policies):
    """The command of a user who has only these managed policies."""
    iam, user = app.emulator.client("iam", account="" if account == ACCOUNT else account), f"{home.name}-{len(policies)}"[-60:]
    iam.create_user(UserName=user)
    for policy in policies:
        iam.attach_user_policy(UserName=user, PolicyArn=f"arn:aws:iam::{account}:policy/{policy}")
    key = iam.create_access_key(UserName=user)["AccessKey"]
    command = Command(ARTIFACTS / "ebb", app.emulator.endpoint, home)
    return command.having(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"], EBB_EXTERNAL_ID=EXTERNAL_ID)


def test_every_command_reaches_another_account_through_the_target_role(app, tmp_path):
    theirs, ours = twins(app, "Reached")
    pipeline = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline")
    operator = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline", f"ebb-{REGION}-operator")
    there = ("--role-arn", ROLE)
    listed = pipeline("list", theirs.name, *there, "--json").json
    assert (listed["account"], listed["stacks"][0]["resources"]) == (OTHER, 2)
    assert f"attach the policy ebb-{REGION}-operator" in pipeline("keep", theirs.name, "--for", "1d", *there).err
    assert operator("keep", theirs.name, "--for", "1d", *there).code == 0 and app.keys("ebb/kept/") == []
    refused = pipeline("destroy", theirs.name, "--yes", *there)
    assert refused.code == 1 and EXTERNAL_ID not in refused.out and theirs.parameters() == ["Retained", "Setting"]
    assert operator.shell(refused.command("To release it")).code == 0
    deleted = pipeline("destroy", theirs.name, "--yes", *there)
    assert (deleted.code, theirs.parameters(), ours.survivors()) == (0, ["Retained"], ["Home"]) and "  deleted   Setting" in deleted.out
    assert "/Reached/Retained" in pipeline("leftovers", "--verbose", *there).out
    assert pipeline.shell(deleted.command("To save the report") + " --json").json["object"].startswith(f"s3://{STATE}/ebb/runs/")
    checks = pipeline("doctor", "--json").json["checks"]
    assert [check["status"] for check in checks if check["check"] in ("conditional writes", "target roles")] == ["ok", "ok"]


def test_an_account_that_refuses_hides_no_other_and_is_named(app, tmp_path):
    theirs, _ = twins(app, "Several")
    operator = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline", f"ebb-{REGION}-operator")
    closed = "333333333333"
    both = ("--account", f"{closed},{OTHER}")
    when = (datetime.now(UTC) + timedelta(days=30)).strftime("at(%Y-%m-%dT%H:%M:%S)")
    admin = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path).having(EBB_EXTERNAL_ID=EXTERNAL_ID)
    assert admin("schedule", "add", "far", theirs.name, "--account", OTHER, "--when", when, "--yes").code == 0
    listed = operator("list", theirs.name, *both)
    (row,) = [line for line in listed.out.splitlines() if line.startswith(theirs.name)]
    assert listed.code == 1 and f"account {OTHER}" in listed.out.splitlines()[0] and "(by the schedule far)" in row
    assert f"Account {closed} is missing here" in listed.out
    assert "Ebb cannot tell" not in listed.out, "the function may read what runs"
    (ours,) = operator("list", theirs.name, "--json").json["stacks"]
    assert ours["next"]["is"] == "stays", "the schedule means the other account's stack of this name"
    assert admin("schedule", "remove", "far").code == 0

    assert operator("destroy", theirs.name, "--yes", "--role-arn", ROLE).code == 0
    found, refused = map(json.loads, operator("leftovers", theirs.name, *both, "--json").out.splitlines())
    assert (found["account"], len(found["leftovers"]), refused["account"], refused["exitCode"]) == (OTHER, 1, closed, 1)
    young = operator("leftovers", theirs.name, "--account", OTHER, "--older-than", "1d")
    assert (young.code, young.out) == (0, "Not shown because of --older-than or --kind: 1 leftover.\n")
    unasked = operator.shell(operator("leftovers", theirs.name, *both).command("To see what can be deleted"))
    assert unasked.code == 0 and unasked.out.endswith("With your flags, nothing can be deleted.\n"), "it does not ask, and offers no start"
    planned = operator("leftovers", "delete", theirs.name, "--account", OTHER, "--dry-run")
    assert planned.code == 0 and planned.out.endswith("With your flags, nothing can be deleted.\n")
    assert operator("leftovers", "dismiss", theirs.name, "--account", OTHER, "--yes", "--json").json["dismissed"] == 1
    assert theirs.parameters() == ["Retained"] and operator("leftovers", theirs.name, "--account", OTHER, "--json").json["leftovers"] == []


def test_every_command_takes_the_id_of_an_account_and_ebbs_own_needs_no_role(app, tmp_path):
    theirs, ours = twins(app, "ById")
    ebb = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline", f"ebb-{REGION}-operator")
    there, here = ("--account", OTHER), ("--account", ACCOUNT)
    listed = ebb("list", "ById", "--account", f"{ACCOUNT},{OTHER}", "--json")
    found = [(place["account"], place["stacks"][0]["resources"]) for place in map(json.loads, listed.out.splitlines())]
    assert (listed.code, found) == (0, [(ACCOUNT, 1), (OTHER, 2)])
    assert [ebb("plan", "ById", *where, "--json").json["account"] for where in (there, here)] == [OTHER, ACCOUNT]
    assert "12 digits" in ebb("destroy", "ById", "--account", f"{ACCOUNT},{OTHER}", "--yes").err
    assert ebb("keep", "ById", "--for", "1d", *there).code == 0 and ebb("plan", "ById", *here).code == 0
    release = ebb("destroy", "ById", "--yes", *there).command("To release it")
    assert release.startswith(f"ebb release ById --account {OTHER} ") and ebb.shell(release).code == 0
    assert ebb("unlock", "ById", *there, "--json").json["result"] == "NothingToDo"
    assert (ebb("destroy", "ById", "--yes", *there).code, theirs.parameters(), ours.survivors()) == (0, ["Retained"], ["Home"])
    assert ebb("report", "ById", *there, "--json").json["object"].startswith(f"s3://{STATE}/")
    assert "Plan for the leftovers of ById" in ebb("leftovers", "delete", "ById", "--dry-run", *there).out

    sender = signed_in(app, tmp_path, OTHER, "ebb-target-sender").having(EBB_APP_ACCOUNT=ACCOUNT)
    theirs, ours = twins(app, "Both")
    assert "must be in your own account" in sender("destroy", "Both", "--yes", *here).err
    assert (theirs.parameters(), ours.survivors()) == (["Retained", "Setting"], ["Home"])
    swept = ebb("sweep", "Both", "--account", f"{ACCOUNT},{OTHER}", "--yes")
    assert (swept.code, theirs.parameters(), ours.survivors()) == (0, ["Retained"], [])
    several = ebb.shell(swept.command("To save the report"))
    for account in (ACCOUNT, OTHER):
        saved = ebb.shell(several.command(f"To save that of account {account}") + " --json")
        assert saved.json["object"].startswith(f"s3://cdkd-state-{account}/")


def test_a_viewer_gains_nothing(app, tmp_path):
    viewer = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-viewer")
    assert "you may not call lambda:InvokeFunction on ebb-query" in viewer("list", "--role-arn", ROLE).err
    place = {"target": {"roleArn": ROLE, "externalId": EXTERNAL_ID}}
    assert "only shows" in app.call("console", {"question": "stacks", "place": place})["error"]["message"]


def test_another_account_asks_by_event_and_gets_the_answer(app, tmp_path):
    theirs, ours = twins(app, "Sent")
    sender = signed_in(app, tmp_path, OTHER, "ebb-target-sender").having(EBB_APP_ACCOUNT=ACCOUNT)
    with sender.on_terminal("destroy", theirs.name) as terminal:
        terminal.shows("type Sent: ")
        seed.parameter(theirs, "Later")
        theirs.deploy()
        terminal.type("Sent\n")
        assert terminal.end().code == 1 and "Stays in AWS\n  Retained  " in terminal.text
    assert theirs.parameters() == ["Later", "Retained", "Setting"]
    first = sender("destroy", theirs.name, "--yes", "--if-exists", "--json")
    assert (first.code, first.json["result"], theirs.parameters(), ours.survivors()) == (0, "Deleted", ["Retained"], ["Home"])
    assert sender("destroy", theirs.name, "--yes", "--if-exists", "--json").json["result"] == "NothingToDo"
    assert "only plan, destroy, keep, save" in " ".join(sender("list").err.split())


def test_no_mail_advises_one_of_the_senders_stacks_while_the_other_is_locked(app, tmp_path):
    data, api = OtherStack(app.emulator, "BesideData"), OtherStack(app.emulator, "BesideApi")
    seed.table(data, "Orders")
    for stack in (data, api):
        seed.parameter(stack, "Setting")
        stack.deploy()
    place = {"Bucket": STATE, "Key": f"cdkd/{api.name}/{REGION}/lock.json"}
    held = {"owner": "maria@build-7:1", "operation": "deploy", "timestamp": 1, "expiresAt": 32503680000000}
    api.client("s3").put_object(**place, Body=json.dumps(held).encode())
    sender = signed_in(app, tmp_path, OTHER, "ebb-target-sender").having(EBB_APP_ACCOUNT=ACCOUNT)
    sender("plan", data.name, api.name)
    refused = sender("destroy", data.name, api.name, "--yes")
    assert refused.code == 1 and data.parameters() == api.parameters() == ["Setting"]
    plans = []
    for execution in app.emulator.executions(app.outputs["TeardownStateMachineArn"]):
        request = app.emulator.describe(execution["executionArn"])["input"].get("request", {})
        if request.get("stack") == data.name and request.get("dryRun"):
            plans.append(app.notification(execution["executionArn"])["text"])
    assert plans and all("one of several stacks" in mail and not teardowns_in(mail) for mail in plans), plans
    api.client("s3").delete_object(**place)
    alone = sender("plan", data.name, "--json").json["execution"]
    assert teardowns_in(app.notification(alone)["text"]) == [{data.name}]
    assert sender.shell(refused.command("To tear them down together when the lock is free") + " --yes").code == 0
    assert data.parameters() == api.parameters() == []


def test_without_an_answer_the_sender_gets_the_likely_causes(app, tmp_path):
    theirs, _ = twins(app, "Unanswered")
    sender = signed_in(app, tmp_path, OTHER, "ebb-target-sender").having(EBB_APP_ACCOUNT=ACCOUNT, EBB_EXTERNAL_ID="wrong")
    ran = sender("destroy", theirs.name, "--yes", "--answer-timeout", "3s")
    assert ran.code == 1 and "has not answered within" in ran.err and "asks for another --external-id" in ran.err
    assert theirs.parameters() == ["Retained", "Setting"]


def test_the_doctor_of_another_account_tears_down_by_event(app, tmp_path):
    sender = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path).having(AWS_ACCESS_KEY_ID=OTHER, EBB_EXTERNAL_ID=EXTERNAL_ID)
    checks = sender("doctor", "--teardown", "--app-account", ACCOUNT, "--json").json["checks"]
    assert [(check["check"], check["status"]) for check in checks] == [("requests by event", "ok"), ("teardown", "ok")]
    assert not app.emulator.client("sqs", account=OTHER).list_queues().get("QueueUrls")


def test_the_doctor_fails_if_a_target_role_refuses_ebb(app, tmp_path):
    pipeline = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline")
    ran = pipeline("doctor", "--external-id", "another-one", "--json")
    assert (ran.code, [check["check"] for check in ran.json["checks"] if check["status"] == "failed"]) == (1, ["target roles"]), ran
    assert pipeline("doctor", "--role-arn", ROLE, "--external-id", EXTERNAL_ID).code == 0


def test_the_plan_and_the_doctor_say_to_deploy_an_older_role_again_and_a_teardown_still_works(app, tmp_path):
    theirs, _ = twins(app, "OldRole")
    iam, tag = app.emulator.client("iam", account=OTHER), "ebb:rights-version"
    current = [one for one in iam.list_role_tags(RoleName="ebb-target")["Tags"] if one["Key"] == tag]
    pipeline = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline")
    sender = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path).having(AWS_ACCESS_KEY_ID=OTHER, EBB_EXTERNAL_ID=EXTERNAL_ID)

    def advised():
        ran = [pipeline("plan", theirs.name, "--account", OTHER, "--json"), pipeline("doctor", "--json"),
               pipeline("doctor", "--account", OTHER, "--json"), sender("doctor", "--app-account", ACCOUNT, "--json")]
        assert [one.code for one in ran] == [0] * 4, ran
        return ["infra/deploy --target-role" in one.out for one in ran]

    assert advised() == [False] * 4
    try:
        iam.tag_role(RoleName="ebb-target", Tags=[{"Key": tag, "Value": "0"}])
        assert advised() == [True] * 4
        iam.untag_role(RoleName="ebb-target", TagKeys=[tag])
        assert advised() == [True] * 4
        assert (pipeline("destroy", theirs.name, "--account", OTHER, "--yes").code, theirs.parameters()) == (0, ["Retained"])
    finally:
        iam.tag_role(RoleName="ebb-target", Tags=current)


def test_the_doctor_passes_when_each_call_takes_200_ms(app, tmp_path):
    app.emulator.client("s3", account=OTHER).put_bucket_versioning(Bucket=STATE, VersioningConfiguration={"Status": "Enabled"})
    app.emulator.add_faults({"agent": "rust", "delay_ms": 200, "forever": True})
    ran = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline")("doctor", "--json")
    assert [check["status"] for check in ran.json["checks"] if check["check"] in ("conditional writes", "target roles")] == ["ok", "ok"]
    left = app.emulator.client("s3", account=OTHER).list_object_versions(Bucket=STATE, Prefix="ebb/selftest/")
    assert (ran.code, left.get("Versions", []), left.get("DeleteMarkers", [])) == (0, [], [])


def test_the_policy_for_pipelines_stops_a_teardown_while_no_function_can_start(app, tmp_path):
    stack = seed.StackBuilder(app.emulator, "Runaway")
    seed.parameter(stack, "Setting")
    stack.write()
    with app.hold_delete(stack, "Setting") as delete:
        execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})
        delete.wait()
        with app.emulator.concurrent_functions(10, taken=10):
            assert signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline")("stop", stack.name).code == 0
        assert app.emulator.wait(execution)["status"] == "ABORTED"


def test_the_command_in_a_mail_has_the_role_and_takes_the_external_id_from_the_shell(app, tmp_path):
    theirs, ours = twins(app, "Mailed")
    lock = {"owner": "ci@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"}
    theirs.client("s3").put_object(Bucket=STATE, Key=f"cdkd/Mailed/{REGION}/lock.json", Body=json.dumps(lock))
    found = app.tear_down(theirs.name, target={"roleArn": ROLE, "externalId": EXTERNAL_ID})
    mail = app.notification(found["executionArn"])["text"]
    assert EXTERNAL_ID not in mail and "--state-bucket" not in mail
    operator = signed_in(app, tmp_path, ACCOUNT, f"ebb-{REGION}-pipeline", f"ebb-{REGION}-operator")
    wait, unlock = commands(mail).values()
    assert [operator.shell(command + " --yes").code for command in (unlock, wait)] == [0, 0]
    assert (theirs.parameters(), ours.survivors()) == (["Retained"], ["Home"])
