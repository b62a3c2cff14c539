"""MiniStack's engine sets the status of an execution first, then its output or error, and its `stopDate` last."""

from __future__ import annotations

from typing import Any

from ministack.services import stepfunctions

_RUNNING = {"status": "RUNNING", "stopDate": None, "output": None}


def apply() -> None:
    respond = stepfunctions.json_response

    def whole(answer: dict[str, Any], *rest: Any, **more: Any) -> Any:
        for execution in [answer, *answer.get("executions", [])]:
            _hide_half_an_end(execution)
        return respond(answer, *rest, **more)

    stepfunctions.json_response = whole


def _hide_half_an_end(shown: dict[str, Any]) -> None:
    """An answer reads `stopDate` before the result. So if it has that date, it has the result, too."""
    if {"executionArn", "name", "status"} <= shown.keys() and not shown.get("stopDate"):
        shown.update({field: value for field, value in _RUNNING.items() if field in shown})
        shown.pop("error", None)
        shown.pop("cause", None)
