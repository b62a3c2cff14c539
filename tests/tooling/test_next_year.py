"""The README's commands do not depend on what the registries or an unstable option of cargo give on the day."""

import re
import sys
from importlib.metadata import requires, version

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from scripts import ROOT, run, script

PINS = ROOT / ".ci/pins"


def packages(file):
    return [Requirement(line) for line in file.read_text().splitlines() if re.match(r"\w", line)]


PINNED = {canonicalize_name(pin.name): pin.specifier for pin in packages(PINS / "requirements.txt") if not pin.marker or pin.marker.evaluate()}


def test_each_list_of_packages_is_pinned():
    lists = {ROOT / file for file in run("git", "ls-files", "*requirements.txt", "*cross-compiler.txt").stdout.split()} - {PINS / "requirements.txt"}
    assert lists == {(PINS / file).resolve() for file in re.findall(r"-r (.*)", (PINS / "requirements.in").read_text())}
    assert {canonicalize_name(package.name) for file in lists for package in packages(file)} <= PINNED.keys()


def test_all_that_the_demo_and_the_tests_need_has_its_pinned_version():
    wanted, seen = packages(ROOT / "tests/emulator/requirements.txt") + packages(ROOT / "tests/requirements.txt"), set()
    for package in wanted:
        if (name := canonicalize_name(package.name)) not in seen:
            seen.add(name)
            assert version(name) in PINNED[name], name
            needs = map(Requirement, requires(name) or [])
            wanted += [need for need in needs if not need.marker or any(need.marker.evaluate({"extra": extra}) for extra in {"", *package.extras})]
    assert "cryptography" in seen


@pytest.mark.parametrize("graph", ["exit 1", "echo {}", "echo units"])
@pytest.mark.parametrize("code", [0, 101])
def test_a_cargo_without_a_unit_graph_still_builds(tmp_path, graph, code):
    cargo = script(tmp_path / "cargo", f'case "$*" in *--unit-graph*) {graph} ;; build*) echo "$*"; exit {code} ;; esac')
    done = run(sys.executable, "-B", ".ci/compile.py", "--bins", CARGO=str(cargo), CARGO_TARGET_DIR=str(tmp_path / "target"))
    assert (done.returncode, done.stdout) == (code, "build --locked --bins\n"), done.stderr
