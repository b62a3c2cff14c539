"""Writes the files of `tests/histories`, for tests that have no cdkd."""

from __future__ import annotations

import json
from dataclasses import asdict
from pathlib import Path

from .preview import Preview

FOLDER = Path(__file__).resolve().parents[2] / "histories"


def write(preview: Preview) -> None:
    name, folder = preview.history.name, preview.cdkd.recordings(FOLDER)
    versions = "".join(f"{json.dumps(asdict(version))}\n" for version in preview.files.versions())
    (folder / f"{name}.jsonl").write_text(versions, encoding="utf-8")
    resources = ",\n".join(f"  {json.dumps(asdict(resource))}" for resource in sorted(preview.existing()))
    (folder / f"{name}.aws.json").write_text(f"[\n{resources}\n]\n", encoding="utf-8")
