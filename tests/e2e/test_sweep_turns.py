"""Previews that import from one base enter one wave of a sweep, and take turns in its five places."""

from __future__ import annotations

import json
import shutil

import fleet
from app import ARTIFACTS, REGION, ROOT, App, outcome
from emulator import Emulator, seed, until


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


def test_a_sweep_with_the_definition_and_the_records_of_0_3_0_finishes(tmp_path):
    infra = shutil.copytree(ROOT / "infra", tmp_path / "infra", ignore=shutil.ignore_patterns("cdk"))
    shutil.copy(ROOT / "tests/released/sweep-0.3.0.asl.json", infra / "sweep.asl.json")
    with Emulator() as emulator:
        seed.state_bucket(emulator)
        app = App(emulator, emulator.deploy(infra / "template.yaml", {}, ARTIFACTS))
        base, previews = base_with_previews(app, "Old", 6)
        with emulator.hold(service="lambda", action="Invoke", match="readResult") as first_wave:
            sweep = start_night(app, base, previews)
            first_wave.wait()
            group_key, selection_key = app.keys("ebb/sweeps/")
            group = json.loads(app.read(group_key))
            assert [row["status"] for row in group["stacks"]] == ["running"] * 5 + ["waiting"] * 2
            rows = [{field: row[field] for field in ("n", "stack", "region", "after", "written", "status")} for row in group["stacks"]]
            app.put(group_key, {"recordVersion": 4, "execution": sweep, "step": 1, "stacks": rows})
            app.put(selection_key, json.loads(app.read(selection_key)) | {"recordVersion": 4})
        assert outcome(emulator.wait(sweep)) == ("SUCCEEDED", "Deleted")
        assert [one.survivors() for one in (base, *previews)] == [[]] * 7
