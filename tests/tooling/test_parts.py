"""The stages of `.ci/run` together are the whole, and GitHub's workflow runs them all."""

from __future__ import annotations

import os
import re
import tomllib
from pathlib import Path

import pytest
import yaml
from scripts import ROOT, run, script

WORKFLOWS = {path.stem: yaml.safe_load(path.read_text()) for path in (ROOT / ".github/workflows").glob("*.yml")}
BEFORE_THE_TESTS = ["lint", "compiled", "demo", "demo SCENARIO=stuck", "demo SCENARIO=held", "cdk machines workflows rights", "chaos ROUNDS=1 SEED=1"]


def ci_run(folder: Path, *stages: str, make_ends: int | str = 0) -> tuple[int, list[str]]:
    """The exit code, and the arguments of each call of make."""
    script(folder / "make", f'echo "make $*"; exit {make_ends}')
    script(folder / "venv/bin/python", "echo stuck held")
    done = run(".ci/run", *stages, PATH=f"{folder}:{os.environ['PATH']}", EBB_VENV=str(folder / "venv"))
    return done.returncode, re.findall(r"^make (.*)", done.stdout, re.M)


def test_without_arguments_all_stages_run(tmp_path: Path) -> None:
    assert ci_run(tmp_path) == (0, [*BEFORE_THE_TESTS, "test PART=", "test-slow PART="])


def test_all_stages_use_the_optimised_build(tmp_path: Path) -> None:
    assert ci_run(tmp_path, make_ends='$([ "$EBB_BUILD" = --config=.ci/optimised.toml ]; echo $?)')[0] == 0


def test_a_workflow_that_runs_one_tier_runs_the_other() -> None:
    jobs = [job for workflow in WORKFLOWS.values() for job in workflow["jobs"].values()]
    tiers = {tuple(tier for step in job["steps"] for tier in re.findall(r"make (test\S*)", step.get("run", ""))) for job in jobs}
    assert tiers == {(), ("test", "test-slow")}


def test_a_failed_stage_ends_the_run_and_a_misspelt_one_prevents_it(tmp_path: Path) -> None:
    assert ci_run(tmp_path, "lint", "build", make_ends=3) == (3, ["lint"])
    assert ci_run(tmp_path, "lint", "tests") == (2, [])


def test_the_jobs_of_the_workflow_run_all_stages_and_all_parts(tmp_path: Path) -> None:
    calls = []
    for job in WORKFLOWS["ci"]["jobs"].values():
        (command,) = (step["run"] for step in job["steps"] if step.get("run", "").startswith(".ci/run"))
        for part in job["strategy"]["matrix"]["part"] if "strategy" in job else [""]:
            calls += ci_run(tmp_path, *command.replace('"', "").replace("$PART", part).split()[1:])[1]
    count = (len(calls) - len(BEFORE_THE_TESTS)) // 2
    parts = [f"{tier} PART={number + 1}/{count}" for number in range(count) for tier in ("test", "test-slow")]
    assert count > 1 and calls == [*BEFORE_THE_TESTS, *parts]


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
    for kind, name in {"cargo": "Cargo.lock", "npm": "package.json", "uv": "requirements.in"}.items():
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
