"""The stages of `.ci/run` and the parts of `make test` together are the whole, and GitHub's workflow runs them all."""

from __future__ import annotations

import os
import re
import sys
import tomllib
from pathlib import Path

import pytest
import yaml
from scripts import ROOT, run, script

WORKFLOWS = {path.stem: yaml.safe_load(path.read_text()) for path in (ROOT / ".github/workflows").glob("*.yml")}
CARGO_TEST = "cargo test --workspace --no-fail-fast --quiet"
BEFORE_THE_TESTS = ["lint", "compiled", "demo NOT_OPTIMISED=", "demo NOT_OPTIMISED= SCENARIO=stuck",
                    "demo NOT_OPTIMISED= SCENARIO=held", "cdk machines workflows rights", "chaos ROUNDS=1 SEED=1"]


def make_test(folder: Path, *arguments: str, cargo_ends: int = 0, pytest_ends: int = 0) -> tuple[int, list[str]]:
    """The exit code, and what it runs: `cargo test`, and the files of Python tests."""
    cargo = script(folder / "cargo", f'echo "cargo $*"; exit {cargo_ends}')
    tests = script(folder / "pytest", f"for word; do echo \"$word\"; done; exit {pytest_ends}")
    done = run("make", "--old-file=compiled", "test", f"PYTEST={tests}", *arguments, CARGO=str(cargo), EBB_VENV=sys.prefix)
    paths = [ROOT / line for line in done.stdout.splitlines() if line.startswith("tests/")]
    files = [str(file.relative_to(ROOT)) for path in paths for file in (path.rglob("test_*.py") if path.is_dir() else [path])]
    return done.returncode, sorted([*re.findall(r"^cargo .*", done.stdout, re.M), *files])


def ci_run(folder: Path, *stages: str, make_ends: int | str = 0) -> tuple[int, list[str]]:
    """The exit code, and the arguments of each call of make."""
    script(folder / "make", f'echo "make $*"; exit {make_ends}')
    script(folder / "venv/bin/python", "echo stuck held")
    done = run(".ci/run", *stages, PATH=f"{folder}:{os.environ['PATH']}", EBB_VENV=str(folder / "venv"))
    return done.returncode, re.findall(r"^make (.*)", done.stdout, re.M)


@pytest.mark.parametrize("count", [0, 1, 2, 3, 7])
def test_the_parts_run_every_test_of_the_repository_once(tmp_path: Path, count: int) -> None:
    listed = run("git", "ls-files", "--cached", "--others", "--exclude-standard", "*/test_*.py", "*_test.py").stdout.split()
    arguments = [[f"PART={number + 1}/{count}"] for number in range(count)] or [[]]
    parts = [make_test(tmp_path, *one) for one in arguments]
    assert {code for code, _ in parts} == {0}
    assert sorted(test for _, tests in parts for test in tests) == sorted([CARGO_TEST, *listed])


@pytest.mark.parametrize("failure", [{"cargo_ends": 1}, {"pytest_ends": 1}])
def test_a_part_fails_with_its_tests(tmp_path: Path, failure: dict[str, int]) -> None:
    assert make_test(tmp_path, "PART=1/3", **failure)[0] != 0


@pytest.mark.parametrize("part", ["0/3", "4/3", "2", "1/0", "e2e", "999/999"])
def test_a_part_that_does_not_exist_is_refused(part: str) -> None:
    done = run(sys.executable, "-B", ".ci/test.py", part, "echo", CARGO="false")
    assert (done.returncode, done.stdout) == (1, "") and done.stderr.startswith(f"PART={part}")


def test_without_arguments_all_stages_run(tmp_path: Path) -> None:
    assert ci_run(tmp_path) == (0, [*BEFORE_THE_TESTS, "test PART="])


def test_a_failed_stage_ends_the_run_and_a_misspelt_one_prevents_it(tmp_path: Path) -> None:
    assert ci_run(tmp_path, "lint", "build", make_ends=3) == (3, ["lint"])
    assert ci_run(tmp_path, "lint", "tests") == (2, [])


def test_the_jobs_of_the_workflow_run_all_stages_and_all_parts(tmp_path: Path) -> None:
    calls = []
    for job in WORKFLOWS["ci"]["jobs"].values():
        (command,) = (step["run"] for step in job["steps"] if step.get("run", "").startswith(".ci/run"))
        for part in job["strategy"]["matrix"]["part"] if "strategy" in job else [""]:
            calls += ci_run(tmp_path, *command.replace('"', "").replace("$PART", part).split()[1:])[1]
    count = len(calls) - len(BEFORE_THE_TESTS)
    assert count > 1 and calls == [*BEFORE_THE_TESTS, *(f"test PART={number + 1}/{count}" for number in range(count))]


def test_only_the_weekly_workflow_takes_the_newest_rust_and_no_cache_outlives_a_rust() -> None:
    oldest = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["rust-version"]
    toolchains = {name: workflow["env"]["RUSTUP_TOOLCHAIN"] for name, workflow in WORKFLOWS.items()}
    assert toolchains.pop("weekly") == "stable"
    (pinned,) = set(toolchains.values())
    assert pinned.startswith(f"{oldest}.")
    steps = [step for workflow in WORKFLOWS.values() for job in workflow["jobs"].values() for step in job["steps"]]
    keys = {step["with"]["key"] for step in steps if step.get("uses", "").startswith("actions/cache")}
    assert len(keys) == 1 and "${{ env.RUSTUP_TOOLCHAIN }}" in keys.pop()


def test_dependabot_watches_every_list_of_packages() -> None:
    updates = yaml.safe_load((ROOT / ".github/dependabot.yml").read_text())["updates"]
    watched = {update["package-ecosystem"]: set(update["directories"]) for update in updates}
    for kind, name in {"cargo": "Cargo.lock", "npm": "package.json", "pip": "requirements.txt"}.items():
        assert watched[kind] == {str(Path("/", file).parent) for file in run("git", "ls-files", f"*{name}").stdout.split()}


@pytest.mark.parametrize(("cores", "processes"), [(1, 3), (2, 5), (4, 9), (64, 16)])
def test_the_number_of_processes_follows_the_cores(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, cores: int,
                                                   processes: int) -> None:
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(cores)), raising=False)
    assert request.config.hook.pytest_xdist_auto_num_workers(config=request.config) == processes


@pytest.mark.parametrize("word", ["stuck", "cdk", "chaos"])
@pytest.mark.parametrize("stages", [[], ["build", "demo", "node", "chaos"]])
def test_a_check_that_fails_beside_others_fails_the_run(tmp_path, stages, word):
    code, calls = ci_run(tmp_path, *stages, make_ends=f'$(echo "$*" | grep -c {word})')
    assert code == 1 and any(word in call for call in calls) and "test PART=" not in calls
