"""What the step tells GitHub: its summary, its outputs and its annotations."""

from __future__ import annotations

import html
import json
import os
import re
from pathlib import Path
from typing import Literal

from .command import Ended, Json, message_of

Level = Literal["notice", "warning", "error"]


def report_teardowns(ended: Ended) -> None:
    worst = next((output for output in ended.outputs if output.get("exitCode")), ended.outputs[0])
    write_summary("".join(map(summary, ended.outputs)))
    write_outputs(worst["result"], ended.code, ended.outputs)
    if ended.code:
        annotate("error", f"{worst['result']}: {message_of(worst)}")


def annotate(level: Level, message: str) -> None:
    print(f"::{level}::" + message.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"), flush=True)


def write_summary(content: str) -> None:
    _append("GITHUB_STEP_SUMMARY", content)


def write_outputs(result: str, code: int, entries: list[Json]) -> None:
    _append("GITHUB_OUTPUT", f"result={result}\nexit-code={code}\njson={json.dumps(entries)}\n")


def summary(output: Json) -> str:
    """HTML for one teardown. GitHub reads no Markdown inside of HTML that has no empty line."""
    view = output.get("view") or _plain_view(output)
    title = ": ".join(filter(None, (output.get("stack"), view["headline"])))
    lines = [f"<h3>{text(title)}</h3>"]
    if view["message"]:
        lines.append(f"<p>{text(view['message'])}</p>")
    for group in view.get("problems", []) + view.get("saving", []):
        entries = ("<br>".join(map(text, [one["stacks"] + one["text"], *one["details"]])) for one in group["entries"])
        lines.append(f"<h4>{text(group['title'])}</h4><ul>{''.join(f'<li>{entry}</li>' for entry in entries)}</ul>")
        for way in group.get("ways", []):
            commands = "".join(f"<br><code>{text(command)}</code>" for command in way["commands"])
            lines.append(f"<p>{text(way['effect'])}{commands}</p>")
    lines += [f"<p>Warning: {text(warning)}</p>" for warning in view.get("warnings", [])]
    if output.get("exitCode") and view.get("nextStep"):
        lines.append(f"<p>{text(view['nextStep'])}</p>")
    lines += map(command_html, view["commands"])
    if link := report_html((output.get("report") or {}).get("url", "")):
        lines.append(link)
    return "\n".join(lines) + "\n\n"


def command_html(command: Json) -> str:
    return f"<p>{text(command['effect'])}<br><code>{text(command['command'])}</code></p>"


def report_html(url: str) -> str:
    """Empty unless a browser can open the report."""
    return f'<p><a href="{text(url)}">Report</a></p>' if url.startswith("https://") else ""


def _plain_view(output: Json) -> Json:
    """An error before the first execution has no view."""
    return {
        "headline": output.get("result", "failed"),
        "message": output.get("message", ""),
        "warnings": output.get("warnings", []),
        "nextStep": output.get("nextStep"),
        "commands": output.get("nextCommands", []),
    }


def text(value: str) -> str:
    return html.escape(re.sub(r"\s+", " ", value))


def _append(variable: str, content: str) -> None:
    with Path(os.environ[variable]).open("a", encoding="utf-8") as file:
        file.write(content)
