"""The wiring of `ebb save --undo` and of the plans around it, with only the rights of Ebb's roles. tests/tests/lives has the rules."""

from __future__ import annotations

import pytest

from app import ACCOUNT, App
from emulator import Emulator
from far_platform import add_other_account
from other_account import OTHER, TARGET
from pages import sh_commands
from reference_preview import days_ago, deploy_platform, deploy_preview


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.with_its_own_rights(emulator, AllowedTargetRoles=TARGET["roleArn"], AllowDeleteRetained="*")
        deploy_platform(emulator, days_ago(30))
        add_other_account(emulator)
        yield app


@pytest.mark.parametrize("account", [ACCOUNT, OTHER])
def test_an_undo_frees_the_bucket_and_the_printed_confirmation_deletes_the_rest(app, ebb, name, account):
    preview = deploy_preview(app.emulator, name("Undo"), days_ago(5), account)
    there = ["--account", account] if account == OTHER else []
    data, bucket = f"{preview.name}-Data", preview.contents.physical("Data/Uploads")
    saved = ebb("save", data, bucket, "Orders", "Key", *there)
    assert saved.code == 0 and "rollback" in saved.out
    plan = ebb("plan", *preview.stacks, "--delete-data", *there)
    assert plan.out.lstrip().startswith("Plan for 3 stacks") and "`ebb save` saves" in plan.out

    unasked = ebb("save", "--undo", data, bucket, *there)
    assert unasked.code == 1 and "deletes it for good" in unasked.out and "--yes" in unasked.err
    wrong = ebb("save", "--undo", data, bucket, "Users", "--yes", "--json", *there)
    assert (wrong.code, wrong.json["result"]) == (1, "NotUndone")
    (of_guide,) = sh_commands("docs/guide/protect.md")
    with ebb.on_terminal(*of_guide.replace("OrdersApi Orders", f"{data} {bucket}").split()[1:], *there) as terminal:
        terminal.shows(f"type {data}:")
        terminal.type(f"{data}\n")
        assert terminal.end().code == 0
    assert preview.contents.lost() == set()

    assert ebb("destroy", *preview.stacks, "--delete-data", "--delete-retained", "--yes", *there).code == 0
    assert "Data/Uploads" in preview.contents.lost() and {"Data/Key", "Data/Orders: item"} <= preview.contents.left()
    printed = ebb("leftovers", "delete", data, "--dry-run", *there).command("To also delete the saved data")
    assert ebb.shell(f"{printed} --yes").code == 0
    assert "Data/Orders" in preview.contents.lost() and "Data/Key" in preview.contents.left(), "no printed command confirms a key"
