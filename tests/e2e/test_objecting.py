"""Whoever can start Ebb can also object. IAM is enforced, and each person has only the policy that the manual names."""

from __future__ import annotations

import json
import sys

import pytest
from botocore.exceptions import ClientError

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App
from emulator import Emulator, seed
from far_platform import add_other_account
from objecting import Night, Person, deleting_sweep, installed
from other_account import OTHER, STATE, TARGET, OtherStack, with_parameter
from reference_preview import days_ago, deploy_preview

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

OPERATOR, PIPELINE = f"ebb-{REGION}-operator", f"ebb-{REGION}-pipeline"


@pytest.fixture(scope="module")
def app():
    with installed() as app:
        yield app


@pytest.fixture
def sender(app, tmp_path):
    return Person(app.emulator, "ebb-target-sender", account=OTHER).terminal(tmp_path)


def dashboard_of(app):
    dashboard = Dashboard(app.emulator, app.outputs["DashboardName"])
    dashboard.emulator = Person(app.emulator, OPERATOR)
    return dashboard


def agree(dashboard, page, question):
    """Presses the one button whose question begins like this."""
    (action,) = [action for _, action, asked in page.buttons if (asked or "").startswith(question)]
    return dashboard.call(action, {}, {})


def test_a_person_with_only_the_dashboard(app):
    night, dashboard = Night(app, "Board"), dashboard_of(app)
    with night.notice():
        assert "6 stacks will be deleted tomorrow" in dashboard.show("Running").text
        stacks = dashboard.show("Stacks")
        kept = dashboard.press(dashboard.press(stacks, "Keep", "Board-1-Web"), "Keep", days="7", who="Ana", why="demo")
        assert f"(account {ACCOUNT})" in kept.text and "3 stacks will be deleted" in dashboard.show("Running").text
        saved = agree(dashboard, dashboard.press(stacks, "Board-2-Web"), "Save Sessions")
        assert "or ebb save --undo lets" in " ".join(saved.text.split())
        assert "Saved for good Sessions" in " ".join(dashboard.press(saved, "Back to the stack").text.split())
    with night.notice(tidy=True):
        assert "The leftovers of 3 stacks will be deleted tomorrow" in dashboard.show("Running").text
        agree(dashboard, dashboard.show("Leftovers"), f"Save {night.swept.contents.physical('Data/Orders')} ")
        left = dashboard.show("Leftovers", find="Board").text
        assert left.count("Is saved") == 2 and "ebb restore Board-2-Data " in left
    night.check()
    with deleting_sweep(app, "pressed"):
        assert "starts no more teardowns" in agree(dashboard, dashboard.show("Running"), "Stop the sweep pressed").text


def test_an_operator_in_ebbs_account(app, tmp_path):
    night = Night(app, "Home")
    ebb = Person(app.emulator, OPERATOR, PIPELINE).terminal(tmp_path)
    only_operator = Person(app.emulator, OPERATOR).terminal(tmp_path)
    with night.notice() as notice:
        assert ebb.shell(night.command(notice, "keep", "1-Api")).code == 0
        assert only_operator.shell(night.command(notice, "save", "2-Web")).out.startswith(f"Saved (account {ACCOUNT})")
        of_data = night.command(notice, "save", "1-Data")
        assert of_data.startswith("ebb save Home-1-Data Uploads Token --"), "the retained pool loses nothing"
        assert only_operator.shell(of_data).code == 0
    with night.notice(tidy=True) as notice:
        assert only_operator.shell(night.command(notice, "save", "2-Data", only="Orders")).code == 0
    night.check()
    with deleting_sweep(app, "typed"):
        assert ebb("stop", "typed", "--json").json["accounts"] == [ACCOUNT]


def test_a_sender_in_another_account_beside_a_namesake(app, sender, ebb):
    night = Night(app, "Far", OTHER)
    namesake = deploy_preview(app.emulator, "Far-2", days_ago(5))
    with night.notice() as notice:
        print(notice["text"])
        of_namesake = sender.having(EBB_APP_ACCOUNT=ACCOUNT).shell(night.command(notice, "keep", "2-Api"))
        assert of_namesake.code == 1 and "must be in your own account" in of_namesake.err
        short = sender("keep", "Far-1-Web", "--for", "1h", "--app-account", ACCOUNT)
        assert short.code == 0 and "keep expires before" in short.out + short.err
        kept = sender.shell(night.command(notice, "keep", "1-Api", OTHER) + " --json")
        assert [(one["result"], one["account"]) for one in map(json.loads, kept.out.splitlines())] == [("Kept", OTHER)] * 3
        save = night.command(notice, "save", "2-Web", OTHER)
        assert sender.shell(save).out.startswith(f"Saved (account {OTHER})")
        assert ebb.shell(f"{save} --json").json["account"] == OTHER, "the same command works in Ebb's account"
    with night.notice(tidy=True) as notice:
        assert notice["detail"]["onlyLeftovers"] is True
        assert sender.shell(night.command(notice, "save", "2-Data", OTHER, only="Orders")).code == 0
    night.check()
    assert namesake.contents.left() == set()


def test_a_sender_gets_the_truth_and_causes_no_alarm(app, sender, ebb):
    sender = sender.having(EBB_APP_ACCOUNT=ACCOUNT)
    with_parameter(OtherStack(app.emulator, "Truth"))
    machine = app.outputs["TeardownStateMachineArn"]
    before = {one["executionArn"] for one in app.emulator.executions(machine)}
    wrong = sender("keep", "Truth", "Truht", "--for", "9d", "--json").json
    assert (wrong["result"], wrong["exitCode"]) == ("StackNotFound", 1) and "nothing was changed" in wrong["message"]
    assert [sender("keep", "Truth", "--for", time, "--json").json["result"] for time in ("3d", "1d")] == ["Kept", "KeptLonger"]
    assert sender("save", "Truth", "Orders", "--json").json["result"] == "NotSaved"
    for command in (["release", "Truth"], ["save", "--undo", "Truth", "Orders", "--yes"]):
        assert "rom another account than Ebb's" in sender(*command).err
    sent = {one["executionArn"]: one["status"] for one in app.emulator.executions(machine) if one["executionArn"] not in before}
    assert list(sent.values()) == ["SUCCEEDED"] * 4
    assert {(one["detailType"], one["skipsMail"]) for one in map(app.notification, sent)} == {("Ebb Objection Answered", True)}
    assert not sent.keys() & {run["execution"] for run in ebb("history", "--json").json["runs"]}
    with pytest.raises(ClientError, match="AccessDenied"):
        Person(app.emulator, "ebb-target-sender", account=OTHER).client("s3").put_object(Bucket=STATE, Key=f"ebb/kept/cdkd/Truth/{REGION}.json")


def test_a_sender_learns_that_the_stack_is_already_deleted(app, sender):
    sender = sender.having(EBB_APP_ACCOUNT=ACCOUNT)
    stack = OtherStack(app.emulator, "Swept")
    seed.parameter(stack, "Setting", deletionPolicy="Retain")
    stack.write()
    assert sender("destroy", "Swept", "--yes").code == 0
    kept = sender("keep", "Swept", "--for", "1d")
    said = " ".join((kept.out + kept.err).split())
    assert kept.code == 0 and "is already deleted, so only its leftovers are kept until" in said and "ask an operator" in said
    assert "is kept until" not in said and "To restore the stack" not in said


def test_a_late_sender_gets_the_stop_for_that_very_teardown(app, sender, ebb):
    sender = sender.having(EBB_APP_ACCOUNT=ACCOUNT)
    stack = OtherStack(app.emulator, "Late")
    seed.table(stack, "Orders")
    seed.parameter(stack, "Setting", needs=["Orders"])
    stack.write()
    key = {"Bucket": STATE, "Key": f"cdkd/Late/{REGION}/state.json"}
    state = json.loads(stack.client("s3").get_object(**key)["Body"].read())
    stack.client("s3").put_object(**key, Body=json.dumps(state | {"lastModified": days_ago(0)}))
    with app.hold_delete(stack, "Setting") as delete:
        teardown = app.start({"stack": "Late", "confirm": "Late", "target": TARGET})
        delete.wait()
        late, at_risk = sender("keep", "Late", "--for", "1d"), sender("save", "Late", "Orders")
        stop = late.command(f"To stop the teardown in account {ACCOUNT}")
        assert (late.code, at_risk.code) == (1, 1) and stop in at_risk.out and "not safe yet" in at_risk.out
        assert ebb.shell(f"{stop} --json").json["execution"] == teardown


def test_an_installation_for_other_accounts_needs_no_state_bucket(tmp_path):
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        hub = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", {"AllowedTargetRoles": TARGET["roleArn"]}, ARTIFACTS))
        add_other_account(emulator)
        ebb = Person(emulator, PIPELINE).terminal(tmp_path)
        assert [ebb(command).code for command in ("doctor", "list", "leftovers", "history")] == [0] * 4
        assert "needs a state bucket in this account" in ebb("doctor", "--teardown", "--json").json["checks"][-1]["message"]
        assert "with --account" in ebb("keep", "Platform", "--for", "1d").err
        assert emulator.invoke("ebb-planner", {"action": "protected"})["stacks"] == []
        dashboard = dashboard_of(hub)
        assert [one["title"] for one in dashboard.widgets if 'class="card bad"' in dashboard.show(one["title"]).html] == []
