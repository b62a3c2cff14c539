"""What has become of one preview."""

from __future__ import annotations

from dataclasses import dataclass

from ..command import Json
from ..report import Level


@dataclass(frozen=True)
class Verdict:
    # One word for programs. README.md lists them.
    outcome: str
    # A few words for the table of the summary.
    headline: str
    message: str = ""
    # The annotation that the job gets, if any.
    level: Level | None = None
    # A result of docs/reference/results.md. As in a sweep, a preview that stays on purpose is NothingToDo.
    result: str = "NothingToDo"
    code: int = 0
    # The output of its sweep, if one was started.
    sweep: Json | None = None


def failed(result: str, message: str, code: int = 1) -> Verdict:
    return Verdict("failed", "stays, and needs attention", message, "error", result, code)
