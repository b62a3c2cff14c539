"""Writes docs/reference/parameters.md from the descriptions in the two templates. `make templates` calls it."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "infra"))

from render import render  # noqa: E402

PAGE = ROOT / "docs/reference/parameters.md"
HEAD = """# Parameters

<!-- `make templates` writes this page. Do not edit it. -->

`infra/configure` prints the parameters of an installation, and `infra/configure Name=value` changes one. A new value replaces the old one.
"""


def cell(text: object) -> str:
    return " ".join(str(text).split()).replace("*", r"\*").replace("|", r"\|")


def default(parameter: dict[str, Any]) -> str:
    value = parameter.get("Default")
    return "required" if value is None else f"`{value}`" if value != "" else ""


def lines(title: str, template: dict[str, Any]) -> Iterator[str]:
    yield from ("", f"## {title}")
    for group in template["Metadata"]["AWS::CloudFormation::Interface"]["ParameterGroups"]:
        yield from ("", f"| {group['Label']['default']} | default | meaning |", "| --- | --- | --- |")
        for name in group["Parameters"]:
            parameter = template["Parameters"][name]
            yield f"| `{name}` | {default(parameter)} | {cell(parameter['Description'])} |"
    yield from ("", "| output | meaning |", "| --- | --- |")
    yield from (f"| `{name}` | {cell(output['Description'])} |" for name, output in template["Outputs"].items())


def page() -> str:
    return HEAD + "\n".join([*lines("The installation", render("template.yaml")), *lines("A target role", render("target-role.yaml")), ""])


if __name__ == "__main__":
    PAGE.write_text(page())
