"""The pages with which the strict engine is controlled:

    GET /_emulator/end?execution=ARN     POST /_emulator/stop     POST /_emulator/reset?wait-scale=1
"""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import parse_qsl

from .reuse.in_strict import reset, stop_executions
from .status.in_strict import wait_for_end
from .wait_scale import Scale


def with_pages(app: Any, scale: Scale) -> Any:
    """Wraps moto's WSGI application."""

    def answer(request: dict[str, Any], respond: Any) -> Any:
        query = dict(parse_qsl(request["QUERY_STRING"]))
        match request["PATH_INFO"]:
            case "/_emulator/end":
                body = wait_for_end(query["execution"], seconds=30)
            case "/_emulator/stop":
                body = stop_executions()
            case "/_emulator/reset":
                body = reset(scale, float(query["wait-scale"]))
            case _:
                return app(request, respond)
        respond("200 OK", [("Content-Type", "application/json")])
        return [json.dumps(body).encode()]

    return answer
