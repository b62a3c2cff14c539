"""Step Functions: limits of its API that the strict engine's server does not check."""

from __future__ import annotations

from typing import Any

from . import Aws, refusal, refuses


@refuses("stepfunctions", "ListExecutions")
def _page(_: Aws, p: dict[str, Any]) -> None:
    if p.get("maxResults", 0) > 1000:
        raise refusal("page-too-large", p["maxResults"])
