"""The planner's folders are its steps, and imports between them point the way that functions/README.md lists. No emulator runs."""

import re

from rust_imports import code, first_names
from scripts import ROOT

PLANNER = ROOT / "functions/planner/src"


def steps():
    section = (ROOT / "functions/README.md").read_text().split("### The steps of the planner")[1].split("\n#")[0]
    return re.findall(r"^\| `(\w+)` \|", section, re.MULTILINE)


def steps_used_by(file):
    depth = len(file.relative_to(PLANNER).parts) - (file.stem == "mod")
    return set(first_names(code(file.read_text()), depth)) & set(steps())


def test_each_folder_is_a_step():
    assert sorted(path.name for path in PLANNER.iterdir() if path.is_dir()) == sorted([*steps(), "tests"])


def test_a_step_imports_only_from_the_steps_below_it():
    assert "survey" in steps_used_by(PLANNER / "waves/mod.rs")
    for position, step in enumerate(steps()):
        for file in (PLANNER / step).rglob("*.rs"):
            assert steps_used_by(file) <= set(steps()[position:]), file


def test_no_file_beside_the_folders_leads_back_into_one():
    assert [file.name for file in PLANNER.glob("*.rs") if file.name != "lib.rs" and steps_used_by(file)] == []
