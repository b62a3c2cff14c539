"""The step of the GitHub Action: runs `ebb` with the inputs in EBB_INPUTS, then writes the job summary and the step's outputs."""

from __future__ import annotations

import html
import json
import os
import re
import secrets
import subprocess
import sys
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# Inputs that are flags of ebb with the same name.
SWITCHES = ("if-exists", "delete-data", "delete-retained", "delete-logs", "remove-protection")
VALUES = ("stack-region", "lock-wait", "state-bucket", "state-prefix", "app-name", "app-account", "role-arn")


class InputError(Exception):
    """An input of the action that is not valid."""


def main() -> int:
    inputs: dict[str, str] = {name: str(value or "").strip() for name, value in json.loads(os.environ["EBB_INPUTS"]).items()}
    try:
        ended = [run(command, inputs.get("external-id", "")) for command in commands(inputs)]
        code, outputs = next((code for code, _ in ended if code), 0), [output for _, found in ended for output in found]
        if inputs.get("dry-run", "").lower() == "true":
            outputs = in_given_order(outputs, inputs["stack"].split())
    except InputError as error:
        code, outputs = 1, [{"result": "InvalidRequest", "exitCode": 1, "message": str(error)}]
    outputs = outputs or [{"result": "Error", "exitCode": code, "message": "ebb ended without a result. The log of this step says why."}]
    worst = next((output for output in outputs if output.get("exitCode")), outputs[0])
    append("GITHUB_STEP_SUMMARY", "".join(map(summary, outputs)))
    append("GITHUB_OUTPUT", f"result={worst['result']}\nexit-code={code}\njson={json.dumps(outputs)}\n")
    if code:
        message = f"{worst['result']}: {worst.get('view', worst).get('message', '')}"
        print("::error::" + message.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"))
    return code


def commands(inputs: dict[str, str]) -> list[list[str]]:
    def is_on(name: str) -> bool:
        value = inputs.get(name, "").lower()
        if value not in ("", "true", "false"):
            raise InputError(f"The input {name} must be true or false.")
        return value == "true"

    stacks = inputs.get("stack", "").split()
    if not stacks:
        raise InputError("The input stack is empty. Set it to the name of a stack.")
    flags = [f"--{name}" for name in SWITCHES if is_on(name)]
    values = {name: inputs.get(name) for name in VALUES} | {"region": inputs.get("app-region")}
    # With = and after --, no value can be read as a flag.
    flags += ["--json", *(f"--{name}={value}" for name, value in values.items() if value), "--"]
    if is_on("dry-run"):
        if len(stacks) == 1 or can_plan_several():
            return [["ebb", "plan", *flags, *stacks]]
        print("::warning::The ebb on this runner plans each stack alone, so a teardown of all of them can delete more. Update it.")
        return [["ebb", "plan", *flags, stack] for stack in stacks]
    return [["ebb", "destroy", "--yes", *flags, *stacks]]


def can_plan_several() -> bool:
    """A runner can have an older ebb of its own, which refuses a second stack before it comes to --help."""
    return subprocess.run(["ebb", "plan", "A", "B", "--help"], capture_output=True, check=False).returncode == 0


def in_given_order(outputs: list[Json], stacks: list[str]) -> list[Json]:
    """Workflows find the plan of a stack by its position in the input. An error of the command has no stack, and comes last."""
    return sorted(outputs, key=lambda output: stacks.index(output["stack"]) if output.get("stack") in stacks else len(stacks))


def run(command: list[str], external_id: str) -> tuple[int, list[Json]]:
    """The exit code of ebb, and its output for each stack. Its progress goes to the log."""
    environment = dict(os.environ) | ({"EBB_EXTERNAL_ID": external_id} if external_id else {})
    # The log shows names from the state, which the runner must not read as its own commands.
    resume = secrets.token_hex(16)
    print(f"::stop-commands::{resume}", flush=True)
    try:
        done = subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=sys.stdout, text=True, check=False)
    finally:
        print(f"\n::{resume}::", flush=True)
    return done.returncode, [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]


def summary(output: Json) -> str:
    """HTML for one teardown. GitHub reads no Markdown inside of HTML that has no empty line."""
    view = output.get("view") or plain_view(output)
    title = ": ".join(filter(None, (output.get("stack"), view["headline"])))
    lines = [f"<h3>{text(title)}</h3>", f"<p>{text(view['message'])}</p>"]
    for group in view.get("problems", []) + view.get("saving", []):
        entries = ("<br>".join(map(text, [one["stacks"] + one["text"], *one["details"]])) for one in group["entries"])
        lines.append(f"<h4>{text(group['title'])}</h4><ul>{''.join(f'<li>{entry}</li>' for entry in entries)}</ul>")
    lines += [f"<p>Warning: {text(warning)}</p>" for warning in view.get("warnings", [])]
    if output.get("exitCode") and view.get("nextStep"):
        lines.append(f"<p>{text(view['nextStep'])}</p>")
    lines += [f"<p>{text(one['effect'])}<br><code>{text(one['command'])}</code></p>" for one in view["commands"]]
    if (url := (output.get("report") or {}).get("url", "")).startswith("https://"):
        lines.append(f'<p><a href="{text(url)}">Report</a></p>')
    return "\n".join(lines) + "\n\n"


def plain_view(output: Json) -> Json:
    """An ebb before 0.4.0 prints no view, and neither does an error before the first execution."""
    plan = output.get("plan") or {}
    left = [*output.get("left", []), *plan.get("guarded", []), *plan.get("left", [])]
    entries = [{"stacks": "", "text": f"{one.get('id', '')}: {one.get('code', '')}", "details": [one.get("reason", "")]} for one in left]
    return {
        "headline": output.get("result", "failed"),
        "message": output.get("message", ""),
        "problems": [{"title": "Not deleted", "entries": entries}] if entries else [],
        "warnings": output.get("warnings", []),
        "nextStep": output.get("nextStep"),
        "commands": output.get("nextCommands", []),
    }


def text(value: str) -> str:
    return html.escape(re.sub(r"\s+", " ", value))


def append(variable: str, content: str) -> None:
    with Path(os.environ[variable]).open("a", encoding="utf-8") as file:
        file.write(content)


if __name__ == "__main__":
    sys.exit(main())
