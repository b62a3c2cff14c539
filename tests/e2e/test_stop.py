"""StopExecution during a wave: the keeper closes the lock, settles the run and releases the lock. A new execution deletes the rest."""

from __future__ import annotations

import pytest

from emulator import Emulator, until

import stopped
from app import App, outcome
from stopped import Stopped, seconds_until


def test_a_second_keeper_does_no_harm(fast_app: App) -> None:
    """The rule's keeper and the run's first keeper both settle the run: one result, one report, no lock left."""
    with fast_app.emulator.hold_wait(stopped.DRAIN, ":stop-TwoKeepers") as drain:
        seen = stopped.in_a_delete(fast_app, "TwoKeepers")
        stopped.stop(seen)
        drain.wait(2)
        seen.delete.release()
        fast_app.wait_for_segments(seen.execution)
    ended = [fast_app.emulator.wait(keeper) for keeper in stopped.keepers(seen)]
    assert len(ended) == 2 and {k["status"] for k in ended} == {"SUCCEEDED"}
    assert {k["output"]["error"] for k in ended} == {"Interrupted"}
    assert outcome(fast_app.tear_down("TwoKeepers")) == ("SUCCEEDED", "Deleted") and fast_app.lock("TwoKeepers") is None


@pytest.fixture(scope="module", params=["ByTheRule", "ByTheKeeper"])
def seen(request: pytest.FixtureRequest, app: App) -> Stopped:
    """A stopped run with the EventBridge rule for ABORTED, and one without. Then the first keeper notices the stop at its next renewal."""
    if request.param == "ByTheRule":
        return stopped.settled(app, request.param, renews=False)
    events = app.emulator.client("events")
    rules = [rule["Name"] for rule in events.list_rules()["Rules"] if rule["State"] == "ENABLED"]
    for rule in rules:
        events.disable_rule(Name=rule)
    try:
        return stopped.settled(app, request.param, renews=True)
    finally:
        for rule in rules:
            events.enable_rule(Name=rule)


def test_the_lock_is_closed_in_time(seen: Stopped) -> None:
    by_the_rule = seen.stack.name == "ByTheRule"
    assert seen.keeper.endswith(f":stop-{seen.stack.name}") != by_the_rule, "the first keeper has the name of its teardown"
    assert seconds_until(seen.app, seen.keeper, "Close") <= (0 if by_the_rule else 120)
    assert seen.lock["operation"] == "destroy-stopping"
    assert seen.lock["expiresAt"] / 1000 <= seen.closed_by + 300


def test_no_delete_starts_after_the_close(seen: Stopped) -> None:
    assert seen.deletes and set(seen.deletes) <= set(stopped.BEFORE_THE_STOP)


def test_the_lock_is_released_within_200_seconds_but_not_while_a_worker_can_run(seen: Stopped) -> None:
    closed, released = (seconds_until(seen.app, seen.keeper, state) for state in ("Close", "Finish"))
    assert released <= 200 and released - closed >= 75
    assert seen.lock_during_the_drain and seen.lock_during_the_drain["operation"] == "destroy-stopping"


def test_the_state_lists_exactly_the_resources_that_are_left(seen: Stopped) -> None:
    deleted = {id.partition("/")[2] for id, row in seen.record["resources"].items() if row["status"] == "deleted"}
    assert 0 < len(deleted) < len(seen.stack.rows)
    assert set(seen.state["resources"]) == set(seen.stack.rows) - deleted
    assert set(seen.left) == set(seen.state["resources"])
    assert seen.record["ended"]["result"] == "Interrupted"


def test_a_new_execution_deletes_the_rest(seen: Stopped) -> None:
    assert outcome(seen.second) == ("SUCCEEDED", "Deleted")
    assert seen.left_at_the_end == []


def test_the_rules_keeper_closes_the_lock_without_a_wait_on_ministacks_engine() -> None:
    with Emulator(strict=False) as emulator:
        seen = stopped.in_a_delete(App.deployed(emulator), "OwnEngine")
        stopped.stop(seen)
        (keeper,) = until(lambda: [one for one in stopped.keepers(seen) if not one.endswith(":stop-OwnEngine")])
        until(lambda: any(e.get("stateEnteredEventDetails", {}).get("name") == stopped.DRAIN for e in emulator.history(keeper)))
        assert seconds_until(seen.app, keeper, stopped.DRAIN) == 0
        assert stopped.closed(seen).lock["operation"] == "destroy-stopping"
