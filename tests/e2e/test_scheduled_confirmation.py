"""What the command says of saved data that a schedule confirms. The tests of functions/console have the rule."""

from __future__ import annotations

import json

import pytest

from app import App
from emulator import Emulator, seed


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator)


def test_the_list_does_not_say_never_of_what_the_schedule_deletes(app, ebb, tmp_path):
    stack = seed.StackBuilder(app.emulator, "Shop")
    seed.table(stack, "Orders")
    stack.write()
    assert ebb("destroy", "Shop", "--retain-resource", "Orders", "--yes").code == 0
    app.wait_for_keepers()
    assert "never: it is saved" in ebb("leftovers", "Shop").out

    request = tmp_path / "request.json"
    request.write_text(json.dumps({"stack": "Shop", "confirm": "Shop", "onlyLeftovers": True, "deleteData": True, "confirmResources": ["Orders"]}))
    assert ebb("schedule", "add", "orders", "--input", str(request), "--when", "rate(1 day)", "--yes").code == 0
    for shown in (ebb("leftovers", "Shop"), ebb("leftovers")):
        assert "not known" in shown.out and "never: it is saved" not in shown.out, shown
        assert "schedule orders confirms" in shown.out + shown.err, shown

    app.emulator.wait(app.emulator.fire_schedule("orders", "ebb"))
    assert stack.survivors() == []
