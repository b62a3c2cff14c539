"""The wiring of advice on real screens. `tests/src/sim/lives/generator/advice.rs` follows it in random stories."""

import pytest

from app import ARTIFACTS, App
from emulator import Emulator, seed
from emulator.command import Terminal


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="*")


@pytest.mark.parametrize(("title", "policy", "may_be_tag"), [
    ("Tagged", "an identity-based policy", True),
    ("Ruled", "a service control policy", False),
])
def test_a_denied_delete_names_the_protect_tag_unless_aws_names_another_policy(app, ebb, title, policy, may_be_tag):
    stack = seed.StackBuilder(app.emulator, title)
    seed.table(stack, "Orders")
    stack.write()
    # https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html
    denial = f"User: worker is not authorized to perform: dynamodb:DeleteTable with an explicit deny in {policy}"
    app.emulator.add_faults({"action": "DeleteTable", "forever": True, "status": 400, "code": "AccessDeniedException", "message": denial})
    swept = ebb("sweep", title, "--yes", "--json")
    app.wait_for_keepers()
    screens = [swept.err, app.notification(swept.json["execution"])["text"], ebb("list", title).out, ebb("history", title).out]
    assert ["protect tag" in screen for screen in screens] == [may_be_tag] * 4


def test_seven_lives_fit_one_screen_and_the_command_below_a_plan_deletes_what_that_shows(app, ebb):
    lives = []
    for life in range(7):
        stack = seed.StackBuilder(app.emulator, "Preview-PR-1201")
        # A table's name comes from its logical ID, and has to differ in each life.
        for logical in ("Orders", "Users"):
            stack.rows[logical] = stack.rows.pop(seed.table(stack, f"{logical}{life}", deletionPolicy="Retain"))
            stack.rows[logical]["constructPath"] = f"{stack.name}/{logical}/Resource"
        seed.bucket(stack, "Uploads", deletionPolicy="Retain")
        seed.bucket(stack, "Reports", deletionPolicy="Retain")
        seed.key(stack, "Key", deletionPolicy="Retain")
        stack.write()
        assert app.tear_down(stack.name)["status"] == "SUCCEEDED"
        lives.append(stack)
    with Terminal(["sh", "-c", f"stty cols 80; {ARTIFACTS}/ebb leftovers Preview-PR-1201"], ebb.environment()) as terminal:
        shown = terminal.end().out
    assert "35 leftovers" in shown and "7 × Orders" in shown and "ebb restore Preview-PR-1201" in shown
    assert sum(max(-(-len(line) // 80), 1) for line in shown.splitlines()) <= 41, shown

    plan = ebb("leftovers", "delete", "Preview-PR-1201", "--dry-run", "--delete-retained", "--delete-data")
    assert ebb.shell(plan.command("To delete the leftovers") + " --yes").code == 0
    assert all(set(stack.survivors()) <= {"Key"} for stack in lives)


def test_a_repeated_teardown_does_not_doubt_the_name(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Twice")
    seed.queue(stack, "Jobs")
    stack.write()
    assert ebb("destroy", "Twice", "--yes").code == 0
    again, misspelt = ebb("destroy", "Twice", "--yes"), ebb("destroy", "Twcie", "--yes")
    assert (again.code, "needs no other teardown" in again.out, "Check stack" in again.out, "Check stack" in misspelt.out) == (1, True, False, True)
