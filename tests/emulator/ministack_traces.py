"""Lets the proxy choose the trace ID of an invocation, so that `round_trips` knows whose calls it sees."""

from __future__ import annotations

from contextvars import ContextVar
from typing import Any

from ministack.services import lambda_svc

from .round_trips import TRACE_HEADER

_chosen: ContextVar[str | None] = ContextVar("trace", default=None)


def apply() -> None:
    handle, trace_id = lambda_svc.handle_request, lambda_svc._xray_trace_id_for_invocation

    async def traced(method: str, path: str, headers: dict[str, str], *rest: Any, **more: Any) -> Any:
        _chosen.set(headers.get(TRACE_HEADER))
        return await handle(method, path, headers, *rest, **more)

    lambda_svc.handle_request = traced
    lambda_svc._xray_trace_id_for_invocation = lambda config: trace_id(config, _chosen.get())
