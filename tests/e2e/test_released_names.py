"""A documented name of the last release still exists, or the changelog has an upgrade step that names it. No emulator runs."""

from __future__ import annotations

import pytest

from app import ARTIFACTS, ROOT
from documented_names import NOWHERE, Line, breaks, named_in_steps, of_command, recorded, todays
from emulator.command import Command

VERSION, THEN = recorded()


def lines(*texts):
    return {Line.parse(text) for text in texts}


def test_no_documented_name_is_gone_without_an_upgrade_step(tmp_path):
    named = named_in_steps((ROOT / "CHANGELOG.md").read_text(), VERSION)
    found = breaks(THEN, todays(THEN, tmp_path), named)
    assert not found, "Undo these changes, or name each in backticks under `### Upgrade steps` in CHANGELOG.md:\n" + "\n".join(found)


def test_the_recording_has_names_of_every_source():
    assert lines(
        "command ebb save (argument 1)", "command ebb schedule add --timezone (default UTC)", "command ebb destroy -y (switch)",
        "command ebb leftovers --kind=orphan", "command make deploy", "command infra/deploy --release", "variable EBB_APP", "make.variable PARAMS",
        "sweep.field select.olderThan", "teardown-output.field result=Deleted", "sweep-output.field stacks.result=Blocked", "ended.field exitCode",
        'template.parameter Prefix (default "cdkd")', "target-role.parameter AppAccount (required)", "construct EbbProps.release (required)",
        "template.output SweepStateMachineArn (of ebb-sweep)", 'action.input dry-run (default "false")', "action.output json",
    ) - THEN == set()


def test_a_name_that_the_help_hides_counts_only_if_the_command_takes_it(tmp_path):
    taken = lines("command ebb force-unlock", "command ebb destroy --force (switch)", "command ebb leftovers --kind=logGroup")
    refused = lines("command ebb demolish", "command ebb leftovers purge", "command ebb destroy --now (switch)", "command ebb leftovers --kind=lost")
    assert set(of_command(Command(ARTIFACTS / "ebb", NOWHERE, tmp_path), taken | refused)) & (taken | refused) == taken


@pytest.mark.parametrize(("line", "right", "wrong"), [
    ("command make policies", "make policies", "policies"),
    ("command ebb destroy --yes (switch)", "--yes", "yes"),
    ("command ebb destroy --yes (switch)", "ebb destroy --yes", "ebb sweep --yes"),
    ("sweep-output.field counts.held", "counts.held", "held"),
    ("sweep-output.field stacks.result=Held", "Held", "result"),
    ("template.parameter BusLogicalId (required)", "BusLogicalId", "BusLogical"),
    ("construct EbbProps.schedule (Schedule)", "schedule", "schedules"),
])
def test_a_gone_name_needs_a_step_that_names_it(line, right, wrong):
    assert breaks(lines(line), set(), set()) == breaks(lines(line), set(), {wrong}) == [f"gone: {line}"]
    assert breaks(lines(line), set(), {right}) == []


def test_a_step_for_a_name_covers_its_parts_only_if_that_name_is_gone():
    then = lines("out places", "out places.report", "out places.kind=Own", "out placesLeft")
    assert breaks(then, set(), {"places"}) == ["gone: out placesLeft"]
    assert breaks(then, lines("out places", "out placesLeft"), {"places"}) == ["gone: out places.kind=Own", "gone: out places.report"]


def test_another_default_needs_a_step():
    then, now = lines("parameter Rights (default true)"), lines("parameter Rights (default false)")
    assert (breaks(then, now, set()), breaks(then, now, {"Rights"})) == (["gone: parameter Rights (default true)"], [])


def test_an_added_name_needs_no_step_and_neither_does_one_that_becomes_optional():
    then = lines("in stack (required)", "in region", "command ebb list (required argument 1)")
    now = lines("in stack", "in region (default own)", "in context", "in context.caller (required)", "command ebb list", "command ebb new",
                "command ebb new (required argument 1)", "command ebb new --when (required)")
    assert breaks(then, now, set()) == []


@pytest.mark.parametrize("line", [
    "in owner (required)", "in select (required)", "in select.tags (required)", "command ebb list (required argument 1)",
    "command ebb list --all (required)"])
def test_what_an_old_program_would_now_have_to_give_needs_a_step(line):
    then = lines("in select", "command ebb list")
    assert breaks(then, then | lines(line), set()) == [f"new: {line}"]
    assert breaks(then, then | lines(line), {Line.parse(line).name}) == []


CHANGELOG = """# Changelog

`inTheIntroduction`

## 0.11.0

### Upgrade steps

- Read `nextStep` in place of `todo`.

  ```
  # a comment
  ebb inABlock
  ```

#### Builds

- Replace `make
  policies`.

### Other changes

- `inAnotherSubsection`

## 0.10.0

`inTheSummary`

### Upgrade steps

- Remove `CompatibleWith`.

## 0.9.0

### Upgrade steps

- `ofTheRecordedVersion`
"""


def test_only_the_upgrade_steps_of_newer_versions_count():
    assert named_in_steps(CHANGELOG, "0.9.0") == {"nextStep", "todo", "make policies", "CompatibleWith"}
    assert named_in_steps(CHANGELOG, "0.11.0") == set()
    with pytest.raises(AssertionError, match="no section for 0.8.0"):
        named_in_steps(CHANGELOG, "0.8.0")
