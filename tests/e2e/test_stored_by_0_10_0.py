"""The marks, lists, trimmed state and reports that 0.10.0 has stored bind today's functions. AWS's APIs judge the result.

`functions/service/src/tests/sweep/released.rs` has the rules for its records of previews, its failures and its selections.
"""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

from app import REGION, STATE_BUCKET, App, outcome
from emulator import Emulator, seed
from emulator.backdating import backdated
from emulator.command import Command
from outcomes import DELETED
from stored_choices import SETTINGS
from stored_notes import retaining
from stored_objects import DATA, DAY, UNIQUE, left_by, load, put, put_leftovers, stored, survivors_of_a_delete, survivors_of_another_life
from stored_orphans import ORDERS
from stored_saving import with_encrypted_orders
from stored_stacks import LONG_AGO

RELEASE = "bf7169e"


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        # Otherwise Ebb deletes the recorded reports once they are a year old.
        yield App.deployed(emulator, HistoryDays="0", **SETTINGS)


def test_a_saved_table_stays_with_its_key_until_a_confirmation(app: App) -> None:
    # S3's date of a mark dates the saving, so the resources come first.
    stack = with_encrypted_orders(app.emulator, "OldSaved", "Delete")
    put(app, left_by(stack.name, RELEASE), {load(RELEASE, "keys.json")[stack.name]: stack.physical("Key")})
    assert survivors_of_a_delete(app, stack) == ["Key", ORDERS]
    # The new state does not say that the table needs the key.
    del stack.rows[ORDERS]["properties"]["SSESpecification"]
    assert survivors_of_another_life(app, stack) == ["Key", ORDERS]
    assert survivors_of_a_delete(app, stack, confirmResources=[ORDERS]) == []


def test_a_retained_table_is_deleted_only_for_a_pull_request_whose_dates_fit(app: App) -> None:
    stack = retaining(app.emulator, "OldShop-pr-4", "Carts")
    put_leftovers(app, stack, RELEASE)
    now = int(time.time() * 1000)
    assert survivors_of_a_delete(app, stack, madeWithin={"from": now - 2 * DAY, "until": now - DAY}) == ["Carts"]
    assert survivors_of_a_delete(app, stack, madeWithin={"from": now - DAY, "until": now + DAY}) == []


def test_a_sweep_finishes_the_half_deleted_stack_whose_reports_are_shown(app: App, ebb: Command) -> None:
    stack = seed.StackBuilder(app.emulator, "OldHalf")
    with backdated(stack.client("dynamodb"), LONG_AGO):
        seed.table(stack, "Stuck")
    ((key, state),) = stored("cdkd/*/*/state.json", release=RELEASE).items()
    metadata = load(RELEASE, "metadata.json")[key]
    app.emulator.direct_client("s3").put_object(Bucket=STATE_BUCKET, Key=key, Body=state.encode(), Metadata=metadata)
    put(app, stored("ebb/index/cdkd/failures.json", release=RELEASE))

    for pattern, words in (("runs/cdkd/*/*", [stack.name, "--stack-region", REGION, "--run"]), ("sweeps/cdkd/*", ["--sweep"])):
        ((key, page),) = stored(f"ebb/{pattern}/*.html", release=RELEASE).items()
        put(app, stored(key.replace("report.html", "*"), release=RELEASE))
        name = UNIQUE.search(key)[0]
        assert ebb("report", *words, name, "-o", f"{name}.html").code == 0
        assert (ebb.home / f"{name}.html").read_text() == page

    sweep = app.sweep(DATA | {"name": "rest", "confirm": "rest", "select": {"tags": {"env": "preview"}, "olderThan": "30d"}})
    assert (outcome(sweep), stack.survivors(), app.state(stack.name)) == (DELETED, [], None)
