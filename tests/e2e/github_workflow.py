"""Runs the printed workflow or the Action as GitHub's runner would, against the emulator and a stand-in for GitHub."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from app import ARTIFACTS, ROOT, App
from emulator.command import Command
from github_api import GitHub

ACTION = ROOT / ".github/actions/teardown"


@dataclass(frozen=True)
class Job:
    code: int
    outputs: dict[str, str]
    summary: str
    log: str

    @property
    def previews(self) -> dict[int, dict[str, Any]]:
        return {entry["number"]: entry for entry in json.loads(self.outputs["json"]) if "number" in entry}

    @property
    def outcomes(self) -> dict[int, str]:
        return {number: entry["outcome"] for number, entry in self.previews.items()}

    def annotations(self, level: str) -> list[str]:
        read = re.sub(r"^::stop-commands::(\w+)$.*?^::\1::$", "", self.log, flags=re.MULTILINE | re.DOTALL)
        return re.findall(rf"^::{level}::(.*)", read, re.MULTILINE)


def examples_in(page: Path) -> list[Any]:
    """All their values are texts, as they are for an action."""
    return [yaml.load(one, yaml.BaseLoader) for one in re.findall(r"^```yaml\n(.*?)^```", page.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)]


def guide_workflow() -> dict[str, Any]:
    return examples_in(ROOT / "docs/guide/pipelines.md")[0]


def action_inputs() -> dict[str, str]:
    """The inputs in the Action's README, once the reader has removed the dry run. They are the flags of the guide's workflow."""
    [[step]] = examples_in(ACTION / "README.md")
    return {name: value for name, value in step["with"].items() if name != "dry-run"}


def runner_variables(home: Path, github: GitHub, event: str, number: int | None) -> dict[str, str]:
    """https://docs.github.com/en/actions/reference/workflows-and-actions/variables"""
    # https://docs.github.com/en/webhooks/webhook-events-and-payloads?actionType=closed#pull_request
    payload = {} if number is None else {"action": "closed", "number": number, "pull_request": {"number": number, "state": "closed"}}
    files = {"GITHUB_EVENT_PATH": json.dumps(payload), "GITHUB_STEP_SUMMARY": "", "GITHUB_OUTPUT": ""}
    for name, content in files.items():
        (home / name).write_text(content)
    return {name: str(home / name) for name in files} | {
        "GITHUB_EVENT_NAME": event, "GITHUB_REPOSITORY": github.repository, "GITHUB_API_URL": github.url}


def run_printed(command: Command, workflow: dict[str, Any], github: GitHub, event: str, number: int | None = None) -> Job:
    """Runs the last step of a printed workflow with the runner's default shell. `command` has the keys of the first step."""
    step = workflow["jobs"]["teardown"]["steps"][-1]
    context = {"${{ github.token }}": github.token(workflow["permissions"])}
    environment = runner_variables(command.home, github, event, number) | {name: context[value] for name, value in step["env"].items()}
    # The runner sets these for a job with `id-token: write`.
    environment |= {"ACTIONS_ID_TOKEN_REQUEST_URL": "http://127.0.0.1:9", "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "token"}
    (command.home / "step.sh").write_text(step["run"])
    done = subprocess.run(["bash", "-e", "step.sh"], env=environment | command.environment(), cwd=command.home, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=3600, check=False)
    return Job(done.returncode, {}, (command.home / "GITHUB_STEP_SUMMARY").read_text(), done.stdout)


def run_job(app: App, folder: Path, github: GitHub, event: str, number: int | None = None, variables: dict[str, str] | None = None,
            permissions: dict[str, str] | None = None, **inputs: str) -> Job:
    """`inputs` and `permissions` replace those of the examples, and `variables` those of the runner. `number` is the closed pull request."""
    command = Command(ARTIFACTS / "ebb", app.emulator.endpoint, folder).having(**(variables or {}))
    return run_as_typed(command, github, event, number, _typed(inputs), permissions)


def run_step(command: Command, github: GitHub, event: str, number: int | None = None, **inputs: str) -> Job:
    return run_as_typed(command, github, event, number, _typed(inputs))


def _typed(inputs: dict[str, str]) -> dict[str, str]:
    """A test asks for `delete_everything` itself. The others play a team that wants time to undo, and so only has `delete-data`."""
    usual = {name: value for name, value in action_inputs().items() if name != "delete-everything"} | {"delete-data": "true"}
    return usual | {name.replace("_", "-"): value for name, value in inputs.items()}


def run_as_typed(command: Command, github: GitHub, event: str, number: int | None, typed: dict[str, str],
                 permissions: dict[str, str] | None = None) -> Job:
    """The runner passes on each name as it was typed, and adds the default of an input that is missing in every letter case.

    https://github.com/actions/runner/blob/main/src/Runner.Worker/ActionRunner.cs
    """
    action = yaml.safe_load((ACTION / "action.yml").read_text(encoding="utf-8"))
    given = typed | {name: one.get("default", "") for name, one in action["inputs"].items() if name not in map(str.lower, typed)}
    context = {"${{ toJSON(inputs) }}": json.dumps(given), "${{ github.token }}": github.token(permissions or guide_workflow()["permissions"])}
    context["${{ steps.release.outputs.served }}"] = ""
    [step] = [step for step in action["runs"]["steps"] if step.get("id") == "teardown"]
    environment = {name: context[value] for name, value in step["env"].items()} | runner_variables(command.home, github, event, number)
    done = subprocess.run([sys.executable, "-B", ACTION / "teardown.py"], env=environment | command.environment(), cwd=command.home,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=3600, check=False)
    outputs = dict(line.split("=", 1) for line in (command.home / "GITHUB_OUTPUT").read_text().splitlines())
    assert outputs, f"the action has crashed:\n{done.stdout}"
    return Job(done.returncode, outputs, (command.home / "GITHUB_STEP_SUMMARY").read_text(), done.stdout)
