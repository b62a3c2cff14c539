"""The wiring of docs/rules/saving.md: the commands, their words and Ebb's own rights. tests/tests/lives has the rules."""

from __future__ import annotations

import pytest

from app import App
from emulator import Emulator, seed, until
from examples import Example
from linked_stacks import imports, link
from several_runs import lines, lock

SAVE_NOW = "Anyone with Ebb's operator policy can save the data now"
STOP = "To stop the teardown, before you check the data in AWS"


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, DenyStacks="Prod*", AllowDeleteRetained="*")


@pytest.fixture
def stack(app, name):
    def make(title="Shop", policy="Delete", exact=False):
        made = seed.StackBuilder(app.emulator, title if exact else name(title))
        for table in ("Results", "Sessions"):
            seed.table(made, table, deletionPolicy=policy)
        seed.parameter(made, "Setting", needs=["Results"])
        made.write()
        return made

    return make


def survivors_of_all_deletes(app, stack):
    app.wait_for_keepers()
    for options in ({}, {"onlyLeftovers": True}):
        app.tear_down(stack.name, ifExists=True, deleteData=True, deleteRetained=True, **options)
    return stack.survivors()


def test_the_example_of_the_page(app, stack, tmp_path):
    trial = stack("Trial", exact=True)
    with Example("docs/rules/saving.md", app, tmp_path) as example:
        saved = example.run_next()
        assert saved.code == 0 and all(words in saved.out for words in ("table Results", "--confirm-resource", "Only Ebb"))
        assert example.run_next().code == 0 and trial.survivors() == ["Results"]
        assert "it is saved" in example.ebb("leftovers", "Trial").out
        deleted = example.run_next()
        assert "Someone has saved" in deleted.out.partition("Lost for good")[2].partition("To continue")[0]
        assert deleted.code == 0 and trial.survivors() == []


def test_the_overviews_name_the_saved_data_of_a_deployed_stack(ebb, stack):
    shop, blog = stack(), stack("Blog")
    assert ebb("save", shop.name, "Results", "--yes").code == 0
    line = f"{shop.name} in {shop.region} (table Results)"
    for command in (["list", shop.name], ["leftovers"]):
        assert line in " ".join(ebb(*command).out.split()), command
    assert "Saved data" not in ebb("list", blog.name).out


def test_a_wrong_name_exits_with_1_and_saves_nothing(app, ebb, stack):
    shop = stack()
    for words, said in [
        ((shop.name, "Results", "Sesions"), "Did you mean Sessions?"),
        ((shop.name, "Results,Setting"), "is not data"),
        ((shop.name.lower(), "Results"), f"Did you mean {shop.name}"),
    ]:
        ran = ebb("save", *words, "--json")
        assert (ran.code, ran.json["result"]) == (1, "NotSaved") and said in ran.json["saving"]["problems"][0]
    assert survivors_of_all_deletes(app, shop) == []


@pytest.mark.parametrize(("cause", "code", "result"), [
    ("lock", 1, "LockHeld"), ("keep", 1, "Refused"), ("gone", 0, "NothingToDo"),
])
def test_yes_saves_the_data_of_a_teardown_that_does_not_run(app, ebb, stack, cause, code, result):
    shop = stack(policy="Retain")
    if cause == "lock":
        release = lock(app, shop)
    elif cause == "keep":
        assert ebb("keep", shop.name, "--for", "1d").code == 0
    else:
        app.tear_down(shop.name)
    before = shop.survivors()
    ran = ebb("destroy", shop.name, "--yes", "--if-exists", "--retain-resource", "Results", "--json")
    assert (ran.code, ran.json["result"], shop.survivors()) == (code, result, before)
    assert [data["physicalId"] for data in ran.json["saving"]["chosen"]] == [shop.physical("Results")]
    assert [group["title"] for group in ran.json["view"]["saving"]] == ["Saved"]
    if cause == "lock":
        release()
    elif cause == "keep":
        ebb("release", shop.name)
    assert survivors_of_all_deletes(app, shop) == ["Results"]


def test_yes_saves_the_data_of_a_stack_that_waits_for_a_refused_one(app, ebb, stack):
    shop, web = stack(), stack("Web")
    seed.bucket(web, "Uploads", objects=1)
    imports(shop, web)
    ran = ebb("destroy", shop.name, web.name, "--yes", "--retain-resource", "Results", "--json")
    assert ran.code == 2 and [len(line["saving"]["chosen"]) for line in lines(ran)] == [1, 1]
    assert survivors_of_all_deletes(app, web) == survivors_of_all_deletes(app, shop) == ["Results"]


def test_yes_saves_the_data_of_each_member_of_a_refused_cycle(app, ebb, stack):
    ping, pong = stack("Ping"), stack("Pong")
    link(ping, "Other", pong.arn(seed.queue(pong, "Jobs")))
    link(pong, "Other", ping.arn(seed.queue(ping, "Jobs")))
    seed.bucket(pong, "Uploads", objects=1)
    ping.write()
    pong.write()
    ran = ebb("destroy", ping.name, pong.name, "--yes", "--retain-resource", "Results", "--json")
    assert ran.code != 0 and [len(line["saving"]["chosen"]) for line in lines(ran)] == [1, 1]
    app.wait_for_keepers()
    assert ebb("destroy", ping.name, pong.name, "--yes", "--delete-data").code == 0
    assert ping.survivors() == pong.survivors() == ["Results"]


@pytest.mark.parametrize(("words", "code"), [
    ("plan {} --retain-resource Results", 0),
    ("destroy {} --retain-resource Results", 1),
    ("leftovers dismiss {} --name Results --yes", 1),
    ("leftovers dismiss {}/Results --yes", 0),
])
def test_a_command_that_saves_nothing_prints_the_one_that_does(app, ebb, stack, words, code):
    shop = stack()
    marks = app.keys("ebb/retained/")
    ran = ebb.shell(f"ebb {words.format(shop.name)} 2>&1")
    assert ran.code == code and "Nothing was saved" in ran.out and app.keys("ebb/retained/") == marks
    assert ebb.shell(ran.command(SAVE_NOW)).code == 0
    assert survivors_of_all_deletes(app, shop) == ["Results"]


def test_a_guardrail_and_a_mistyped_dismissal_say_that_nothing_is_saved(app, ebb, stack):
    prod = stack("ProdShop", exact=True)
    marks = app.keys("ebb/retained/")
    refused = ebb("destroy", prod.name, "--yes", "--retain-resource", "Results")
    mistyped = ebb("leftovers", "dismiss", "prodshop", "--yes")
    deployed = ebb("leftovers", "dismiss", prod.name, "--yes")
    assert (refused.code, mistyped.code, deployed.code, app.keys("ebb/retained/")) == (1, 0, 0, marks)
    assert "Nothing was saved" in mistyped.out and "Did you mean ProdShop?" in " ".join(mistyped.out.split())
    assert deployed.command(SAVE_NOW) == "ebb save ProdShop Results Sessions"
    assert ebb.shell(refused.command(SAVE_NOW)).code == 0


def test_during_a_teardown_the_printed_stop_saves_the_table(app, ebb, stack):
    shop = stack()
    with app.hold_delete(shop, "Setting") as delete:
        execution = app.start({"stack": shop.name, "confirm": shop.name})
        delete.wait()
        late = ebb("save", shop.name, "Results")
        assert late.code == 1 and "Saved" not in late.out
        # The command must not wait for the lock before it tells.
        with ebb.on_terminal("destroy", shop.name, "--yes", "--lock-wait", "1h", "--retain-resource", "Results") as waiting:
            waiting.shows("not safe yet")
            assert ebb.shell(late.command(STOP)).code == 0
            assert app.emulator.wait(execution)["status"] == "ABORTED"
            # Only the keeper's close of the lock ends the deletes.
            until(lambda: not (held := app.lock(shop.name)) or held["operation"] != "destroy" or execution.split(":")[-1] not in held["owner"])
            delete.release()
            waiting.shows("if it still runs")
            assert waiting.end().code == 0
    assert survivors_of_all_deletes(app, shop) == ["Results"]


def test_an_early_error_and_an_unconfirmed_dismissal_say_that_nothing_is_saved(app, ebb, stack):
    shop = stack()
    lost = ebb("destroy", shop.name, "--yes", "--retain-resource", "Results", "--app-name", "nope")
    assert lost.code == 1 and f"ebb save {shop.name} Results" in lost.err
    shop.rows["Results"]["deletionPolicy"] = "Retain"
    shop.write()
    app.tear_down(shop.name)
    unasked = ebb("leftovers", "dismiss", shop.name)
    assert unasked.code == 1 and ebb.shell(unasked.err.splitlines()[-1]).code == 0
    assert survivors_of_all_deletes(app, shop) == ["Results"]


def test_no_one_is_told_to_save_what_they_have_not_meant(ebb, stack):
    shop = stack()
    filtered = ebb("leftovers", "dismiss", shop.name, "--kind", "log-group", "--yes")
    assert "Nothing was saved" in filtered.out and "Results" not in filtered.out
    assert "saved" not in ebb("plan", shop.name, "--retain-resource", "Setting").out
