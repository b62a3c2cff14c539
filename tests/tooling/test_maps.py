"""The tables in the READMEs of the three main folders leave nothing out, and name only what exists."""

import re

import pytest
from scripts import ROOT, run


@pytest.mark.parametrize(("page", "cells", "folder", "wanted"), [
    ("tests/README.md", r"\| (`test_.*)", "tests/e2e", "test_*.py"),
    ("infra/README.md", r"^\|([^|]+)", "infra", ":!*__init__.py"),
    ("functions/README.md", r"^\|([^|]+)", "functions", "*/Cargo.toml"),
], ids=["tests", "infra", "functions"])
def test_every_file_has_a_row_and_every_name_a_file(page, cells, folder, wanted):
    text = (ROOT / page).read_text().partition("\n## The code\n")[0]
    named = {name: set((ROOT / folder).glob(name)) for cell in re.findall(cells, text, re.M) for name in re.findall(r"`(.+?)`", cell)}
    assert [name for name, paths in named.items() if not paths] == [], f"remove these from {page}"
    covered = {ROOT / page}.union(*named.values())
    listed = run("git", "-C", folder, "ls-files", "--cached", "--others", "--exclude-standard", wanted, ":!*.DS_Store").stdout.splitlines()
    files = [ROOT / folder / name for name in listed]
    assert files and [file.name for file in files if covered.isdisjoint([file, *file.parents])] == [], f"add these to a table in {page}"
