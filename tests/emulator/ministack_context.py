"""MiniStack's own engine lacks `$$.Execution.RedriveCount`, which AWS always sets (tests/recorded/facts.tsv). It redrives nothing."""

from __future__ import annotations

from typing import Any

from ministack.services import stepfunctions


def apply() -> None:
    resolve = stepfunctions._resolve_ctx_path

    def with_redrive_count(path: str, context: dict[str, Any]) -> Any:
        return 0 if path == "$$.Execution.RedriveCount" else resolve(path, context)

    stepfunctions._resolve_ctx_path = with_redrive_count
