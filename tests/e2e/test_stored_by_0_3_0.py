"""Today's functions use the lists, saved rows and marks that 0.3.0 has stored. Judged by AWS's APIs."""

from __future__ import annotations

import re
import time

import pytest

from app import REGION, App, outcome
from emulator import Emulator
from outcomes import DELETED
from stored_lives import Lives, owned
from stored_objects import ALL, DATA, RELEASED, UNIQUE, delete_leftovers, load

RELEASE = "dc5b215"
BUCKET = RELEASED / RELEASE / "bucket"


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="Old*")


@pytest.fixture(scope="module")
def made(app):
    """The resources, and the stored objects with the unique IDs and the times that these resources have now."""
    made = Lives(app.emulator)
    texts = load(RELEASE, "text-objects.json")
    renamed = {UNIQUE.search(key)[0]: made.keys.physical("Key") for key in texts}
    for stack in (made.service, made.data):
        for entry in load(RELEASE, f"bucket/ebb/leftovers/cdkd/{stack.name}/{REGION}.json")["entries"]:
            if unique := entry["identifier"].get("uniqueId"):
                renamed[unique["value"]] = stack.rows[entry["id"].partition("/")[2]]["attributes"][unique["attribute"]]

    def todays(text):
        for old, new in renamed.items():
            text = text.replace(old, new)
        return re.sub(r'("(?:createdBefore|leftAt)": ?)\d+', rf"\g<1>{now}", text)

    now = int(time.time() * 1000)
    patterns = ("ebb/leftovers/cdkd/Old*/*", "ebb/rows/cdkd/Old*/*/*", "ebb/retained/*/*", "ebb/index/*/*")
    texts |= {path.relative_to(BUCKET).as_posix(): path.read_text() for pattern in patterns for path in BUCKET.glob(pattern)}
    for key, text in texts.items():
        app.put(todays(key), todays(text).encode())
    return made


def test_the_list_and_the_marks_say_which_tables_stay_and_how_long_their_key_does(app, made, ebb):
    assert [one["id"] for one in ebb("leftovers", "OldLife", "--json").json["leftovers"]] == ["OldLife/Archive", "OldLife/Named", "OldLife/Rolled"]
    owned(made.keys)
    assert (outcome(app.tear_down("OldKeys")), made.keys.survivors()) == (DELETED, ["Key"])

    sweep = app.sweep({"name": "tidy", "confirm": "tidy", "select": {"stacks": ["OldLife"]}, "onlyLeftovers": True, **ALL})
    assert (sweep["status"], made.life.survivors(), made.rolled.survivors()) == ("SUCCEEDED", ["Dismissed", "Named"], ["Rolled"])
    delete_leftovers(app, made.keys, DATA)
    assert made.keys.survivors() == []

    # Another stack imports both tables. It has no list, so only the marks of the dismissal and of the request protect them.
    made.life.name = "OldImporter"
    del made.life.rows["Archive"]
    owned(made.life)
    assert (outcome(app.tear_down("OldImporter", **ALL)), made.life.survivors()) == (DELETED, ["Dismissed", "Named"])


def test_what_a_leftover_needs_stays_until_that_leftover_is_deleted(app, made):
    owned(made.platform)
    assert (app.tear_down("OldPlatform")["error"], made.platform.survivors()) == ("Partial", ["Bus", "Carts"])
    # Nothing proves that a rule is still the same one, so it has to be confirmed.
    plan = app.tear_down("OldService", onlyLeftovers=True, dryRun=True, **ALL)["output"]["plan"]
    (rule,) = (one.partition("/")[2] for one in plan["retained"] if one.startswith("OldService/Rule@"))
    delete_leftovers(app, made.service, ALL | {"confirmResources": [rule]})
    assert set(made.service.survivors()) & {"Api", "Rule"} == {"Api"}
    assert (outcome(app.tear_down("OldPlatform")), made.platform.survivors()) == (DELETED, ["Carts"])


def test_the_saved_rows_say_which_database_gets_a_final_snapshot(app, made):
    delete_leftovers(app, made.data, DATA)
    rds = made.data.client("rds")
    snapshots = rds.describe_db_snapshots(SnapshotType="manual")["DBSnapshots"]
    assert (rds.describe_db_instances()["DBInstances"], [one["DBInstanceIdentifier"] for one in snapshots]) == ([], ["olddata-db"])


def test_a_stored_report_is_saved_as_it_is(app, ebb):
    (page,) = BUCKET.rglob("*.html")
    for path in page.parent.iterdir():
        app.put(path.relative_to(BUCKET).as_posix(), path.read_bytes())
    assert ebb("report", "OldLife", "--stack-region", REGION, "--run", UNIQUE.search(page.name)[0], "-o", "page.html").code == 0
    assert (ebb.home / "page.html").read_bytes() == page.read_bytes()
