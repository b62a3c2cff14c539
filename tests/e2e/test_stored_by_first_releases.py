"""Today's functions use the lists, reports and marks that 0.1.0 and the release before it have stored. Judged by AWS's APIs."""

from __future__ import annotations

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed
from outcomes import DELETED
from stored_notes import retaining
from stored_objects import UNIQUE, load, put, stored, survivors_of_another_life
from stored_stacks import PARAMETERS

RELEASE = "1f67e34"


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded reports once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **PARAMETERS)


def put_unchanged(app, *patterns):
    for key, text in stored(*patterns, release=RELEASE).items():
        app.put(key, text.encode())


def test_a_stored_leftover_is_shown_with_all_its_fields(app, ebb):
    key = f"ebb/leftovers/cdkd/OldDatabase/{REGION}.json"
    put_unchanged(app, key)
    (entry,) = load(RELEASE, f"bucket/{key}")["entries"]
    (shown,) = ebb("leftovers", "OldDatabase", "--json").json["leftovers"]
    assert shown.items() >= entry.items()


def test_the_stored_report_of_a_teardown_is_shown(app, ebb):
    (page,) = stored("ebb/runs/cdkd/OldShop/*/*.html", release=RELEASE).values()
    put_unchanged(app, "ebb/runs/cdkd/OldShop/*/*")
    assert ebb("report", "OldShop", "--stack-region", REGION, "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page


def test_the_stored_report_of_a_sweep_is_shown(app, ebb):
    ((key, page),) = stored("ebb/sweeps/cdkd/*/*.html", release=RELEASE).items()
    put_unchanged(app, "ebb/sweeps/cdkd/*/*")
    assert ebb("report", "--sweep", UNIQUE.search(key)[0], "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_text() == page


def test_a_stored_mark_protects_its_resource_from_delete_retained(app):
    stack = retaining(app.emulator, "OldData", "Orders", "Cache")
    put_unchanged(app, "ebb/retained/*/*")
    assert survivors_of_another_life(app, stack) == ["Orders"]


@pytest.mark.parametrize("release", ["d5b45fc", RELEASE])
def test_a_key_that_a_release_marked_as_needed_stays(app, release):
    stack = seed.StackBuilder(app.emulator, f"Keys-{release}")
    needed, _ = seed.key(stack, "Needed"), seed.key(stack, "Other")
    stack.write()
    marks = load(release, "text-objects.json")
    put(app, marks, {UNIQUE.search(key)[0]: stack.physical(needed) for key in marks})
    assert (outcome(app.tear_down(stack.name)), stack.survivors()) == (DELETED, [needed])
