"""What people type and save reaches Ebb with the meaning that they gave it."""

from __future__ import annotations

import json

import pytest

import fleet


def test_a_fraction_of_a_day_chooses_by_that_age(ebb, fast_app, name):
    old, young = (fleet.stack(fast_app.emulator, name("Aged"), hours_old=hours) for hours in (37, 35))
    ended = ebb("sweep", old.name, young.name, "--older-than", "1.5D", "--lock-wait", "0.5h", "--resource-timeout", "45 minutes", "--yes")
    assert ended.code == 0 and fleet.deleted([old, young]) == [old.name]


def test_a_file_of_windows_powershell_is_read(ebb, fast_app, name):
    stack = fleet.stack(fast_app.emulator, name("Saved"))
    request = json.dumps({"name": "saved", "confirm": "saved", "select": {"stacks": [stack.name]}}, indent=2)
    (ebb.home / "sweep.json").write_text(request, encoding="utf-16", newline="\r\n")
    assert ebb("sweep", "--input", "sweep.json", "--yes").code == 0 and stack.survivors() == []


@pytest.mark.parametrize("words", [("sweep",), ("schedule", "add", "night", "--when", "rate(1 day)")])
def test_a_syntax_error_has_its_file_and_line(fast_app, ebb, words):
    (ebb.home / "a.json").write_text('{\n  "name": "old",\n  "dryRun": true,\n}', encoding="utf-8-sig")
    ended = ebb(*words, "--input", "a.json")
    assert ended.code == 1 and "a.json" in ended.err and "trailing comma at line 4" in ended.err


def test_an_error_in_the_file_of_a_teardown_names_its_field(fast_app, ebb):
    (ebb.home / "a.json").write_text('{"stack": "S", "confirm": "S", "lockWait": "60"}')
    ended = ebb("schedule", "add", "night", "--when", "rate(1 day)", "--input", "a.json")
    assert ended.code == 1 and "`lockWait`" in ended.err and "--lock-wait" not in ended.err


def test_a_list_of_tags_in_one_flag_is_refused(fast_app, ebb):
    ended = ebb("sweep", "--tag", "a=1,b=2", "--dry-run")
    assert ended.code == 1 and "--tag a=1 --tag b=2" in ended.err
