"""MiniStack's side of `backdating`, for S3, DynamoDB, KMS and CloudWatch Logs."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextvars import ContextVar
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

from ministack.services import cloudwatch_logs, dynamodb, kms, s3

from .backdating import DATE_HEADER

_chosen: ContextVar[str | None] = ContextVar("date", default=None)


def apply() -> None:
    for service in (cloudwatch_logs, dynamodb, kms, s3):
        service.handle_request = _dated(service.handle_request)
        service.time = SimpleNamespace(**vars(time) | {"time": _now})
    s3.now_iso = lambda: datetime.fromtimestamp(_now(), UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _now() -> float:
    chosen = _chosen.get()
    return int(chosen) / 1000 if chosen else time.time()


def _dated(handle: Callable[..., Any]) -> Callable[..., Any]:
    async def dated(method: str, path: str, headers: dict[str, str], *rest: Any, **more: Any) -> Any:
        before = _chosen.set(headers.get(DATE_HEADER))
        try:
            return await handle(method, path, headers, *rest, **more)
        finally:
            _chosen.reset(before)

    return dated
