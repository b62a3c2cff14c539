"""The emulator's refusals, from the table against which Ebb's rules for errors are tested.

With errors of its own, the emulator could repeat a guess of those rules, and a test would seem to confirm it.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

TABLE = Path(__file__).resolve().parents[2] / "functions/providers/aws-errors.json"


@dataclass(frozen=True)
class AwsError:
    service: str
    code: str
    words: str
    status: int


def _read() -> dict[str, AwsError]:
    table = json.loads(TABLE.read_text(encoding="utf-8"))
    found: dict[str, AwsError] = {}
    for row in table["errors"] + table["others"]:
        name = row.get("refusal")
        if name in found:
            raise ValueError(f"two rows of {TABLE.name} have the refusal {name}")
        if name:
            found[name] = AwsError(row["service"], row["code"], row.get("words", ""), row["status"] or 400)
    return found


REFUSALS = _read()
