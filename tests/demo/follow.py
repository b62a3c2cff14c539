"""Runs `ebb destroy`, and finds the teardown that it has started for the checks."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from progress import count_by_status
from stage import Stage

COUNTED = ("deleted", "retained", "skipped", "failed", "blocked")


@dataclass
class Teardown:
    """`code` is the command's exit code. The rest is from Step Functions and the state bucket."""

    code: int
    execution: dict[str, Any]
    output: dict[str, Any]
    record: dict[str, Any]

    @property
    def end(self) -> tuple[int, str]:
        return self.code, str(self.output.get("result"))


def destroy(stage: Stage) -> Teardown:
    """Tear the stack down with the command, which prints its progress itself."""
    code = stage.ebb("destroy", stage.stack.name, "--yes")
    found = stage.emulator.describe(stage.latest())
    output = found.get("output") or found.get("cause") or {}
    if not isinstance(output, dict):
        output = {"result": found.get("error"), "message": str(output)}
    record, counts = stage.files.record(found["executionArn"]) or {}, output.get("counts") or {}
    seconds = (found["stopDate"] - found["startDate"]).total_seconds()
    stage.runs.append((found["name"], str(output.get("result")), *(str(counts.get(name, 0)) for name in COUNTED),
                       f"{seconds:.1f}", str(record.get("wave", 0))))
    return Teardown(code, found, output, record)


def interrupted_row(name: str, record: dict[str, Any]) -> tuple[str, ...]:
    """The table row of a stopped run. A stopped execution has no output, so the values are from the run record."""
    counts = count_by_status(record)
    worked = (record.get("ended", {}).get("at", 0) - record.get("startedAt", 0)) / 1000
    # As in the report, the other resources count as blocked.
    settled = [counts.get(status, 0) for status in COUNTED[:-1]]
    left = len(record.get("resources", {})) - sum(settled)
    return (name, record.get("ended", {}).get("result", "?"), *map(str, settled), str(left), f"{worked:.1f}", str(record.get("wave", 0)))
