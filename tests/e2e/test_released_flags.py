"""The commands and flags of each released `ebb`, and the inputs and outputs of each released Action, still exist. No emulator runs."""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pytest
import yaml

from app import ARTIFACTS, ROOT
from emulator.command import Command
from released_recordings import RELEASED, RELEASES

ACTION = ROOT / ".github/actions/teardown"
HELP = {
    (path.parts[-3], words): text
    for path in RELEASED.glob("*/command/help.txt")
    for words, text in re.findall(r"^\$ ebb (.*)--help\n((?:(?!\$ ).*\n)*)", path.read_text(), re.M)
}
ACTIONS = {release: offered["action"] for release, offered in RELEASES.items() if "action" in offered}
# What the help no longer offers, because it cannot apply to the command, and how a script still passes it.
HIDDEN = {
    "leftovers delete ": {
        "--only-leftovers": "--only-leftovers", "--only-leftovers: takes a value after =": "--only-leftovers=2026-11-30T18:00Z",
        "--goes-with VALUE": "--goes-with Api", "--skip-final-snapshot": "--skip-final-snapshot", "--purge-events": "--purge-events",
    },
    "history ": {
        "--role-name VALUE": "--role-name r", "--role-name: default ebb-target": "",
        "--external-id VALUE": "--external-id id", "--external-id: env EBB_EXTERNAL_ID": "",
    },
}
# Nothing listens there, and help needs no call.
NOWHERE = "http://127.0.0.1:1"


def offers(text):
    """What a script can rely on: subcommands, flags, whether they take a value, their variables, their choices and their literal defaults."""
    commands = re.search(r"^Commands:\n((?:  .*\n)*)|\Z", text, re.M)[1] or ""
    found = set(re.findall(r"^  ([a-z][a-z-]*)", commands, re.M))
    for entry in re.findall(r"^(?:  -\w, --|      --|  [<\[]).*\n(?: {8,}.*\n)*", text, re.M):
        short, name, value = re.match(r" *(?:(-\w), )?(\S+)( <)?", entry).groups()
        name, optional, _ = name.partition("[=") if name.startswith("--") else ("argument", "", "")
        found |= {f"{name}: takes a value after ="} if optional else set()
        notes = re.findall(r"\[(env|default|possible values): ([^\]]*)\]", " ".join(entry.split()))
        found |= {name + " VALUE" * bool(value), *([f"{name}: {short}"] if short else [])}
        found |= {f"{name}: {note} {one}" for note, values in notes for one in values.split(", ") if " " not in values.replace(", ", "")}
    return found


def usage(text):
    """The flags that are required, and for each argument whether it is required and whether it repeats."""
    line = re.search(r"^Usage: (.*)", text, re.M)[1].replace("[OPTIONS]", "")
    arguments = re.findall(r"([<\[])\w+[>\]](\.\.\.)?", re.sub(r"--\S+ <\S+>", "", line))
    return set(re.findall(r"--\S+", line)), [(bracket == "<", bool(dots)) for bracket, dots in arguments]


@pytest.mark.parametrize(("release", "words"), HELP)
def test_a_command_takes_what_it_took(release, words, tmp_path):
    ebb = Command(ARTIFACTS / "ebb", NOWHERE, tmp_path)
    ran = ebb(*words.split(), "--help")
    assert ran.code == 0
    hidden = HIDDEN.get(words, {})
    assert offers(HELP[release, words]) - offers(ran.out) - set(hidden) == set()
    # The help is printed only if every word before it is accepted.
    for typed in hidden.values():
        assert ebb(*words.split(), *typed.split(), "--help").code == 0, typed
    assert ebb(*words.split(), "--no-such-flag", "--help").code == 1
    (flags_then, then), (flags_now, now) = usage(HELP[release, words]), usage(ran.out)
    assert flags_now <= flags_then and len(now) >= len(then)
    for (was_required, repeated), (is_required, repeats) in zip(then + [(False, False)] * len(now), now, strict=False):
        assert is_required <= was_required and repeats >= repeated


def test_no_command_or_flag_of_the_help_is_overlooked():
    assert len([key for key in HELP if key[0] == "1f67e34"]) == 18
    assert len([key for key in HELP if key[0] == "2b5cde8"]) == 24 and "--only-leftovers" in offers(HELP["2b5cde8", "sweep "])
    assert len([key for key in HELP if key[0] == "dc5b215"]) == 24 and "--account VALUE" in offers(HELP["dc5b215", "plan "])
    for text in HELP.values():
        assert {one.split()[0].rstrip(":") for one in offers(text)} >= set(re.findall(r"^ {2,6}(?:-\w, )?(--[a-z-]+)", text, re.M))
    some = {"--exclude VALUE", "--replace", "--yes: -y", "--timezone: default UTC", "--app-name: env EBB_APP="}
    assert offers(HELP["1f67e34", "schedule add "]) >= some
    assert offers(HELP["1f67e34", "completions "]) >= {"argument: possible values zsh"}
    assert offers(HELP["1f67e34", ""]) >= {"destroy", "doctor"}


@pytest.mark.parametrize("release", ACTIONS)
def test_the_action_has_its_inputs_with_their_defaults_and_its_outputs(release):
    then, now = ACTIONS[release], yaml.safe_load((ACTION / "action.yml").read_text())
    assert set(then["inputs"]) - set(now["inputs"]) == set()
    assert {name: now["inputs"][name].get("default") for name in then["inputs"]} == {name: one.get("default") for name, one in then["inputs"].items()}
    assert [name for name, one in now["inputs"].items() if one.get("required") and not then["inputs"].get(name, {}).get("required")] == []
    for name in then["outputs"]:
        assert now["outputs"][name]["value"] == f"${{{{ steps.teardown.outputs.{name} }}}}"
    assert [step["env"]["EBB_INPUTS"] for step in now["runs"]["steps"] if step.get("id") == "teardown"] == ["${{ toJSON(inputs) }}"]


@pytest.mark.parametrize("release", ACTIONS)
def test_every_input_of_the_action_reaches_ebb(release, tmp_path):
    """A stand-in for `ebb` answers with what it was given."""
    stand_in = tmp_path / "ebb"
    stand_in.write_text('#!/bin/sh\necho "{\\"result\\": \\"$* $EBB_EXTERNAL_ID\\"}"\n')
    stand_in.chmod(0o755)
    inputs = {name: "true" if "default" in one else f"the-{name}" for name, one in ACTIONS[release]["inputs"].items()}
    files = {"GITHUB_OUTPUT": str(tmp_path / "outputs"), "GITHUB_STEP_SUMMARY": str(tmp_path / "summary")}
    environment = Command(stand_in, NOWHERE, tmp_path).having(EBB_INPUTS=json.dumps(inputs), **files).environment()
    subprocess.run([sys.executable, "-B", ACTION / "teardown.py"], env=environment, check=True)
    given = re.match(r"result=(.*)", (tmp_path / "outputs").read_text())[1].split()
    others = {"stack": "the-stack", "dry-run": "plan", "app-region": "--region=the-app-region", "external-id": "the-external-id"}
    assert {others.get(name, f"--{name}" if value == "true" else f"--{name}={value}") for name, value in inputs.items()} - set(given) == set()
