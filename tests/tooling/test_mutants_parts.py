"""The parts of the weekly workflow together run each mutant once."""

import sys
import tomllib

import pytest
import yaml
from scripts import ROOT, run


def listed(part):
    return run(sys.executable, "-B", "tests/mutants", "--check", "--part", part)


def test_the_weekly_parts_have_each_mutant_once():
    parts = yaml.safe_load((ROOT / ".github/workflows/weekly.yml").read_text())["jobs"]["mutants"]["strategy"]["matrix"]["part"]
    names = [name for part in parts for name in listed(f"{part}/{len(parts)}").stdout.split()]
    assert sorted(names) == sorted(one["name"] for one in tomllib.loads((ROOT / "tests/mutants/mutants.toml").read_text())["mutant"])


@pytest.mark.parametrize("part", ["0/3", "4/3", "2"])
def test_a_part_that_does_not_exist_is_refused(part):
    done = listed(part)
    assert done.returncode == 2 and "such as 2/12" in done.stderr
