"""The keep, marks, lists and the selection that 0.8.0 has stored bind today's functions.

AWS's APIs judge the result. S3's date of a mark dates the choice, so each test makes its resources first.
Later releases were recorded with the same sender and the same indexed lists, so those two tests take their objects, too.
"""

from __future__ import annotations

import json
import re
import time

import pytest

from app import REGION, App, outcome
from emulator import Emulator
from other_account import OTHER, STATE, TARGET
from outcomes import DELETED
from stored_choices import SETTINGS
from stored_objections import RELEASE, back, id_of_now, push_unchanged, undone, write_old_preview, write_sent
from stored_objects import (
    ALL,
    DAY,
    RELEASED,
    UNIQUE,
    left_by,
    load,
    put,
    put_leftovers,
    releases_with,
    stored,
    survivors_of_a_delete,
    survivors_of_another_life,
)
from stored_orphans import ORDERS
from stored_stacks import LONG_AGO


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded reports once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **SETTINGS)


@pytest.mark.parametrize("release", releases_with("senders-bucket"))
def test_a_senders_keep_lasts_until_its_release_and_its_saved_table_until_a_confirmation(app, ebb, release):
    stack, bucket = write_sent(app), RELEASED / release / "senders-bucket"
    for path in bucket.rglob("*.json"):
        text = re.sub(r'"until":\d+', f'"until":{int(time.time() * 1000) + DAY}', path.read_text())
        stack.client("s3").put_object(Bucket=STATE, Key=path.relative_to(bucket).as_posix(), Body=text.encode())

    def tables_after(**options):
        assert app.tear_down(stack.name, target=TARGET, **ALL, **options)["status"] == "SUCCEEDED"
        return stack.client("dynamodb").list_tables()["TableNames"]

    assert app.tear_down(stack.name, target=TARGET, **ALL)["cause"]["refusal"] == "Kept"
    assert ebb("release", stack.name, "--account", OTHER).code == 0
    assert tables_after() == [stack.physical(ORDERS)]
    assert tables_after(onlyLeftovers=True, confirmResources=[ORDERS]) == []


def test_an_undone_table_is_deleted_and_the_other_stays_with_the_key_until_its_own_undo(app, ebb):
    stack = undone(app.emulator)
    put(app, left_by(stack.name, RELEASE), {load(RELEASE, "keys.json")[stack.name]: stack.physical("Key")})
    # Now only the key's mark says that the tables need it.
    for table in (ORDERS, "Carts"):
        del stack.rows[table]["properties"]["SSESpecification"]
    assert survivors_of_another_life(app, stack) == ["Key", "Carts"]
    # An undo needs a deployment that has succeeded with the table.
    del stack.rows[ORDERS]
    stack.write()
    push_unchanged(app, stack)
    assert ebb("save", "--undo", stack.name, "Carts", "--yes").code == 0
    assert survivors_of_another_life(app, stack) == []


def test_an_undone_leftover_needs_delete_retained_and_a_saved_one_a_confirmation(app):
    stack = back(app.emulator)
    put_leftovers(app, stack, RELEASE)
    assert survivors_of_a_delete(app, stack, deleteRetained=False) == [ORDERS, "Carts", "Logs"]
    assert survivors_of_a_delete(app, stack) == ["Carts"]
    assert survivors_of_a_delete(app, stack, confirmResources=["Carts"]) == []


def test_the_selection_spares_a_stack_that_was_pushed_after_the_sweep_chose_it(app):
    _, web = write_old_preview(app.emulator)
    recorded_id = load(RELEASE, "executions/sweep-by-pushes.json")["output"]["sweepId"]
    selection = load(RELEASE, f"bucket/ebb/sweeps/cdkd/{recorded_id}.0/selection.json")
    sweep_id = id_of_now(recorded_id)
    push_unchanged(app, web)

    def teardown_of_the_sweep(number):
        app.put(f"ebb/sweeps/cdkd/{sweep_id}.0/selection.json", selection)
        request = {"stack": web.name, "region": REGION, "confirm": web.name, "expectedLastModified": LONG_AGO}
        return app.run(request, f"{sweep_id}-0.{number}-{web.name}")

    assert (teardown_of_the_sweep(0)["cause"]["refusal"], web.survivors()) == ("DeployedAgain", ["Setting"])
    # The state is unchanged, so only this field has stopped the teardown.
    del selection["byPushes"]
    assert (outcome(teardown_of_the_sweep(1)), web.survivors()) == (DELETED, [])


@pytest.mark.parametrize("release", releases_with("bucket/ebb/index/cdkd/leftovers.json"))
def test_a_copy_in_the_index_counts_only_while_its_list_is_unchanged(app, ebb, release):
    lists = stored("ebb/leftovers/cdkd/*/*", release=release)
    changed = f"ebb/leftovers/cdkd/OldIndexed1/{REGION}.json"
    lists[changed] = lists[changed].replace('"cause":"deletionPolicy"', '"cause":"retainResources"')
    # The other lists keep their bytes, and so the ETags that the index has.
    for key, text in (lists | stored("ebb/index/cdkd/leftovers.json", release=release)).items():
        app.put(key, text.encode())
    causes = {entry["id"]: entry["cause"] for text in lists.values() for entry in json.loads(text)["entries"]}
    shown = {one["id"]: one.get("cause") for one in ebb("leftovers", "--json").json["leftovers"]}
    assert causes["OldIndexed1/Archive"] == "retainResources" and shown.items() >= causes.items()


@pytest.mark.parametrize(("pattern", "words"), [
    ("ebb/runs/cdkd/*/*/*.html", ["OldKeys", "--stack-region", REGION, "--run"]), ("ebb/sweeps/cdkd/*/*.html", ["--sweep"])])
def test_a_stored_report_is_shown(app, ebb, pattern, words):
    ((key, page),) = stored(pattern, release=RELEASE).items()
    put(app, stored(key.replace("report.html", "*"), release=RELEASE))
    assert ebb("report", *words, UNIQUE.search(key)[0], "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page
