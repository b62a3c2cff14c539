"""The input `previews`: runs `ebb previews delete`, which has the rules, and reports a row for each preview."""

from __future__ import annotations

import json
import os
from pathlib import Path

from .command import Ended, Json, run
from .inputs import InputError, Inputs, with_input_names
from .report import annotate, command_html, report_html, report_teardowns, text, write_outputs, write_summary


def delete_previews(inputs: Inputs) -> int:
    """Returns the exit code of the step."""
    _check(inputs)
    ended = run(_command(inputs, _closed_number()), inputs, asks_github=True)
    output = _in_words_of_inputs(ended.outputs[0])
    if ended.code and not output.get("previews"):
        report_teardowns(Ended(ended.code, [output]))
        return ended.code
    previews = [_in_words_of_inputs(preview) for preview in output.get("previews", [])]
    for warning in output["warnings"]:
        annotate("warning", warning)
    for preview in previews:
        # Only an annotation escapes the details, which can have names from a lock or a keep.
        if level := preview.get("level"):
            annotate(level, f"{_title(preview)}. {preview.get('details', '')}".strip())
    sections = "".join(_section(preview, is_dry_run=inputs.is_on("dry-run")) for preview in previews)
    write_summary(_block(_warnings(output)) + _table(previews) + sections)
    write_outputs(output["result"], ended.code, [_entry(preview) for preview in previews])
    return ended.code


def _check(inputs: Inputs) -> None:
    if inputs.text("stack"):
        raise InputError("The inputs stack and previews are both set. Set only one of them.")
    if inputs.text("app-account"):
        raise InputError("The input previews does not work with app-account, because another account may not list or sweep stacks. "
                         "Name the stacks in the input stack.")


def _closed_number() -> int | None:
    """The pull request whose close or reopening has started the job. None if a schedule or a person has started it, for all previews.

    https://docs.github.com/en/actions/reference/workflows-and-actions/variables
    """
    name = os.environ.get("GITHUB_EVENT_NAME", "")
    if name in ("schedule", "workflow_dispatch"):
        return None
    if name in ("pull_request", "pull_request_target"):
        event = json.loads(Path(os.environ["GITHUB_EVENT_PATH"]).read_text(encoding="utf-8"))
        if event.get("action") in ("closed", "reopened"):
            return int(event["pull_request"]["number"])
        name += f" with the type {event.get('action')}"
    raise InputError(f"The input previews does not work with the event {name}. Start the job with pull_request or pull_request_target "
                     "and the type closed or reopened, with schedule, or with workflow_dispatch. "
                     "For other events, name the stacks in the input stack.")


def _command(inputs: Inputs, number: int | None) -> list[str]:
    flags = ["--dry-run" if inputs.is_on("dry-run") else "--yes", *inputs.flags()]
    if number is not None:
        flags.append(f"--number={number}")
    # After --, no pattern can be read as a flag.
    return ["previews", "delete", *flags, "--", *inputs.text("previews").split()]


def _in_words_of_inputs(output: Json) -> Json:
    """The texts of the command or of one preview name flags, but the reader has set inputs."""
    texts = {field: with_input_names(output[field]) for field in ("message", "details") if field in output}
    return output | texts | {"warnings": [with_input_names(warning) for warning in output.get("warnings", [])]}


def _title(preview: Json) -> str:
    return f"The preview of pull request {preview['number']} {preview['headline']}"


def _table(previews: list[Json]) -> str:
    if not previews:
        return ""
    lines = ["<table>", "<tr><th>Pull request</th><th>Stacks</th><th>Its preview</th></tr>"]
    for preview in previews:
        stacks = "<br>".join(text(f"{one['stack']} ({one['region'] or 'unknown region'})") for one in preview.get("stacks", []))
        words = "<br>".join(map(text, filter(None, [preview["headline"], preview.get("details")])))
        lines.append(f"<tr><td>{preview['number']}</td><td>{stacks}</td><td>{words}</td></tr>")
    return _block([*lines, "</table>"])


def _section(preview: Json, *, is_dry_run: bool) -> str:
    """What has no room in the preview's row."""
    lines = []
    if data := preview.get("deletedData"):
        title = "Data that would be deleted" if is_dry_run else "Deleted data"
        lines.append(f"<h4>{title}</h4><ul>{''.join(f'<li>{text(one)}</li>' for one in data)}</ul>")
    lines += _warnings(preview)
    lines += map(command_html, preview.get("commands", []))
    lines += filter(None, map(report_html, preview.get("reports", [])))
    return _block([f"<h3>{text(_title(preview))}</h3>", *lines]) if lines else ""


def _warnings(output: Json) -> list[str]:
    return [f"<p>Warning: {text(warning)}</p>" for warning in output["warnings"]]


def _block(lines: list[str]) -> str:
    """GitHub reads no Markdown inside of HTML that has no empty line."""
    return "\n".join(lines) + "\n\n" if lines else ""


def _entry(preview: Json) -> Json:
    """Only the fields that README.md names, because GitHub limits the outputs of a job to 1 MB."""
    entry = {field: preview[field] for field in ("number", "outcome", "result", "exitCode", "message")} | {"stacks": preview.get("stacks", [])}
    if "execution" in preview:
        entry["execution"] = preview["execution"]
    return entry
