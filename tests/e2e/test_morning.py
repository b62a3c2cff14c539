"""The morning after two nights of sweeps. `make nights` does the same with 50 stacks in each."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest

from app import ARTIFACTS, REGION, App
from emulator import Emulator
from emulator.command import Command
from nights import DENIED, FULL, HALF, KEPT, MISDATED, STOPPED, Nights


@pytest.fixture(scope="module")
def nights(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nights]:
    with Emulator(wait_scale=0.1) as emulator:
        nights = Nights(App.deployed(emulator), Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path_factory.mktemp("home")), 4)
        for part in nights.parts():
            part()
        yield nights


def test_the_list_takes_patterns_and_says_which_match_nothing(nights: Nights) -> None:
    ran = nights.ebb("list", "Preview-*-?oad-*", "stagi", "Preveiw-*", "--json")
    assert (ran.code, [one["stack"] for one in ran.json["stacks"]]) == (0, [KEPT, "Staging"])
    assert "No stack matches Preveiw-*." in ran.err and "stagi" not in ran.err
    assert "No stack under cdkd/ in bucket cdkd-state-000000000000 matches." in nights.ebb("list", "review-*").out
    assert KEPT in nights.ebb("list", "preview-*").out
    row = next(line for line in nights.ebb("list", KEPT).out.splitlines() if line.startswith(KEPT))
    assert "is kept until" in row and "; teardown starts " in row and "(by Ana: load test; by the schedule " in row
    (kept,) = nights.ebb("list", KEPT, "--json").json["stacks"]
    assert kept["next"]["at"] > kept["status"][0]["kept"]["until"] - 60_000


def test_stacks_are_kept_together_or_not_at_all(nights: Nights) -> None:
    app, ebb, names = nights.app, nights.ebb, ["Staging", *nights.tonight]
    before, day = app.keys("ebb/kept/"), datetime.now(UTC).replace(hour=0, minute=0, second=0, microsecond=0) + timedelta(days=20)
    for words, fix in (
        (["Stagin", "Dmeo", "--for", "1d"], "there is no stack Stagin: `ebb list` shows the stacks (account 000000000000); there is no stack Dmeo"),
        (["--until", "2020-01-01"], "write a date in the future"),
        (["--until", f"{day:%Y-%m-%d}", "--for", "1d"], "cannot be used with"),
        ([], "add --for 7d, or --until"),
    ):
        ran = ebb("keep", *names, *words)
        assert (ran.code, app.keys("ebb/kept/")) == (1, before) and fix in ran.err
    kept = ebb("keep", *names, "--until", f"{day:%Y-%m-%d}")
    assert kept.code == 0 and kept.out.count(" at 23:59 UTC (account 000000000000).\n") == len(names)
    end = (day + timedelta(days=1)).timestamp() * 1000
    assert [one["status"][0]["kept"]["until"] for one in ebb("list", *names, "--json").json["stacks"]] == [end] * len(names)
    assert ebb("release", *names, "Dmeo").code == 1 and len(app.keys("ebb/kept/")) == len(before) + len(names)
    assert ebb("release", *names).code == 0 and app.keys("ebb/kept/") == before


def test_history_and_list_name_all_that_needs_a_person_and_their_commands_end_it(nights: Nights) -> None:
    nights.check()
    nights.app.emulator.remove_faults()
    shown = nights.ebb("list").out
    commands = {one["stack"]: [command["command"] for command in one["nextCommands"]] for one in nights.ebb("list", "--json").json["stacks"]}
    for name in (HALF, DENIED, STOPPED, FULL):
        command = next(one for one in commands[name] if "--retain-resource" not in one and "--skip-guarded" not in one)
        # The terminal leaves out the region, because the stack has no namesake.
        brief = command.removesuffix(f" --stack-region {REGION}")
        assert brief != command and f"\n  {brief}\n" in shown
        assert (nights.ebb.shell(f"{brief} --yes").code, nights.stacks[name].survivors()) == (0, [])
    assert nights.tab("attention") == {MISDATED}
