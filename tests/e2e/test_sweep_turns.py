"""Previews that import from one base enter one wave of a sweep, and take turns in its five places."""

from __future__ import annotations

import fleet
from app import REGION
from emulator import until


def start_night(app, base, previews):
    request = {"name": "night", "confirm": "night", "select": {"stacks": [one.name for one in (base, *previews)]}}
    return app.emulator.start(app.outputs["SweepStateMachineArn"], request)


def base_with_previews(app, prefix, count):
    base = fleet.stack(app.emulator, f"{prefix}Base")
    return base, [fleet.stack(app.emulator, f"{prefix}Web{n}", hours_old=100 - n, imports=[base.name]) for n in range(count)]


def test_a_slow_preview_holds_up_no_other_and_a_queued_one_is_checked_at_its_turn(app, name):
    base, previews = base_with_previews(app, name("Turns"), 7)
    slow, again = previews[0], previews[5]
    others = [one for one in previews if one not in (slow, again)]
    with app.emulator.hold(action="DeleteParameter", match=slow.name) as delete:
        with app.emulator.hold(service="lambda", action="Invoke", match='"turn"') as turn:
            sweep = start_night(app, base, previews)
            turn.wait()
            app.put(f"cdkd/{again.name}/{REGION}/state.json", app.state(again.name) | {"lastModified": 5})
        delete.wait()
        until(lambda: not any(one.survivors() for one in others), every=1)
        assert "First" in slow.survivors()
    found = app.emulator.wait(sweep)
    assert fleet.results(found) == {one.name: "Deleted" for one in (slow, *others)} | {again.name: "Refused", base.name: "Blocked"}
    assert (slow.survivors(), again.survivors(), base.survivors()) == ([], list(again.rows), list(base.rows))
