"""`make test` and `make test-slow` together run each test once, also in parts, and say how it went."""

import os
import re
import shutil
import subprocess
import sys

import pytest
from scripts import ROOT, run, script

PYTEST = [sys.executable, "-B", "-m", "pytest", "-p", "no:cacheprovider", "--rootdir", "."]
PYTHON_TESTS = """
import pytest
@pytest.mark.parametrize("word", ["a", "b c"])
def test_passes(word): pass
def test_fails(): assert "seen" == "wanted"
def test_skips(): pytest.skip()
def test_skips_too(): pytest.skip()
"""
RUST_TESTS = """
#[test] fn passes() {}
#[test] #[ignore = "slow"] fn fails() { panic!("the reason") }
"""


def make(folder, *arguments, cargo_ends=0, pytest_ends=0):
    """The exit code, the calls of cargo, and the arguments that choose Python tests."""
    cargo = script(folder / "cargo", f'echo "cargo $*"; exit {cargo_ends}')
    tests = script(folder / "pytest", f'for word; do echo "got $word"; done; exit {pytest_ends}')
    done = run("make", "COMPILE_ALL=true", "OPTIMISED=", f"PYTEST={tests}", *arguments, CARGO=str(cargo), EBB_VENV=sys.prefix)
    return done.returncode, re.findall(r"^cargo .*", done.stdout, re.M), re.findall(r"^got (.*tests/.*)", done.stdout, re.M)


def collected(arguments):
    done = run(*PYTEST, "--collect-only", "--quiet", "--assert=plain", *arguments)
    assert done.returncode == 0, done.stdout
    return re.findall(r"^tests/\S+::.*", done.stdout, re.M)


def test_each_test_of_the_repository_is_in_one_tier(tmp_path):
    files = run("git", "ls-files", "--cached", "--others", "--exclude-standard", "*/test_*.py", "*_test.py").stdout.split()
    _, quick_rust, quick = make(tmp_path, "test")
    _, slow_rust, slow = make(tmp_path, "test-slow")
    assert sorted(collected(quick) + collected(slow)) == sorted(collected(files))
    assert quick_rust + slow_rust == ["cargo test --workspace --no-fail-fast", "cargo test --workspace --no-fail-fast --tests -- --ignored"]


@pytest.mark.parametrize("tier", ["test", "test-slow"])
@pytest.mark.parametrize("count", [1, 3, 7])
def test_the_parts_run_every_test_of_their_tier_once(tmp_path, tier, count):
    _, rust, python = make(tmp_path, tier)
    codes, rust_parts, python_parts = zip(*(make(tmp_path, tier, f"PART={number + 1}/{count}") for number in range(count)), strict=True)
    assert (set(codes), sum(rust_parts, []), sorted(sum(python_parts, []))) == ({0}, rust, sorted(python))


@pytest.mark.parametrize("tier", ["test", "test-slow"])
@pytest.mark.parametrize("failure", [{"cargo_ends": 1}, {"pytest_ends": 1}])
def test_a_tier_fails_if_a_runner_fails_without_naming_a_test(tmp_path, tier, failure):
    assert make(tmp_path, tier, "PART=1/3", **failure)[0] != 0


@pytest.mark.parametrize("part", ["0/3", "4/3", "2", "1/0", "e2e", "999/999"])
def test_a_part_that_does_not_exist_is_refused(part):
    done = run(sys.executable, "-B", ".ci/suite", "quick", part, "", "echo", CARGO="false")
    assert (done.returncode, done.stdout) == (1, "") and done.stderr.startswith(f"PART={part}")


@pytest.fixture
def small(tmp_path):
    """Runs a tier of a small project with the real rustc and pytest."""
    shutil.copytree(ROOT / ".ci/suite", tmp_path / ".ci/suite")
    (tmp_path / "tests/e2e").mkdir(parents=True)
    (tmp_path / "tests/e2e/test_old.py").write_text(PYTHON_TESTS)
    (tmp_path / "tests/e2e/test_new.py").write_text("def test_new(): pass")
    (tmp_path / "lib.rs").write_text(RUST_TESTS)
    # Cargo only passes on what the program of the tests prints.
    cargo = script(tmp_path / "cargo", 'rustc --test lib.rs && case "$*" in *--ignored) ./lib --ignored ;; *) ./lib ;; esac')
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")} | {"CARGO": str(cargo)}

    def tier(name, *listed):
        (tmp_path / "tests/quick.txt").write_text("# A comment\n\n" + "".join(f"tests/e2e/{line}\n" for line in listed))
        command = [sys.executable, "-B", ".ci/suite", name, "", "", *PYTEST, "-n", "1"]
        return subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True, check=False)

    return tier


def test_make_test_ends_with_its_counts_its_time_and_the_other_command(small):
    done = small("quick", "test_old.py::test_passes")
    *_, counts, ending = done.stdout.splitlines()
    assert (done.returncode, counts) == (0, "3 passed, 0 failed, 0 skipped")
    assert re.fullmatch(r"make test passed after \d+ min \d+ s of tests\. .*make test-slow", ending)


def test_a_new_test_is_slow_and_a_failure_is_shown_with_its_reason(small):
    done = small("slow", "test_old.py::test_passes")
    *_, counts, ending = done.stdout.splitlines()
    assert (done.returncode, counts) == (1, "1 passed, 2 failed, 2 skipped") and "FAILED in Python and Rust" in ending
    assert "the reason" in done.stdout and "'seen' == 'wanted'" in done.stdout


@pytest.mark.parametrize(("listed", "said"), [
    (["test_gone.py"], "is not a file of tests"),
    (["test_old.py::test_gone"], "has no function test_gone"),
    (["test_old.py::test_skips"], "Rename one of them"),
    (["test_old.py", "test_old.py::test_passes"], "repeats an earlier line"),
    (["test_old.py::test_passes", "test_old.py"], "repeats an earlier line"),
])
def test_a_wrong_line_in_the_list_is_named(small, listed, said):
    done = small("quick", *listed)
    assert (done.returncode, done.stdout) == (1, "") and said in done.stderr
