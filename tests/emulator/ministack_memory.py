"""An account's limit for the memory of a function. It is in MiniStack, because CloudFormation's calls of Lambda do not pass the proxy.

Lambda's code and words: https://github.com/ubc-cirrus-lab/parrotfish/issues/38
How CloudFormation quotes them: https://github.com/awslabs/genai-bedrock-agent-chatbot/issues/4
Both reports are about a limit of 3008 MB.
"""

from __future__ import annotations

import uuid
from collections.abc import Callable
from typing import Any

from ministack import app
from ministack.services import lambda_svc
from ministack.services.cloudformation import provisioners

_USUAL_LIMIT = 10240
_limit = _USUAL_LIMIT


def apply() -> None:
    _add_page()
    lambda_svc._create_function = _checked(lambda_svc._create_function, 0, _refuse_call)
    lambda_svc._update_config = _checked(lambda_svc._update_config, 1, _refuse_call)
    handlers = provisioners._RESOURCE_HANDLERS["AWS::Lambda::Function"]
    handlers["create"] = _checked(handlers["create"], 1, _fail_resource)
    handlers["update"] = _checked(handlers["update"], 2, _fail_resource)


def _add_page() -> None:
    """`/_emulator/function-memory?limit=512` sets the limit. The same page without a limit lifts it, and so does a reset."""
    other_page = app._handle_admin_reset

    async def page(path: str, method: str, query: dict[str, list[str]]) -> Any:
        global _limit
        if path == "/_emulator/function-memory":
            _limit = int(query["limit"][0]) if "limit" in query else _USUAL_LIMIT
            return 200, {"Content-Type": "application/json"}, b"{}"
        if path == "/_emulator/reset":
            _limit = _USUAL_LIMIT
        return await other_page(path, method, query)

    app._handle_admin_reset = page


def _checked(change: Callable[..., Any], position: int, refuse: Callable[[str], Any]) -> Callable[..., Any]:
    """`position` says which argument of `change` has the function's new properties."""

    def checked(*arguments: Any, **more: Any) -> Any:
        if int(arguments[position].get("MemorySize", 0)) > _limit:
            return refuse(f"'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to {_limit}")
        return change(*arguments, **more)

    return checked


def _refuse_call(words: str) -> Any:
    return lambda_svc.error_response_json("ValidationException", words, 400)


def _fail_resource(words: str) -> None:
    raise ValueError(f'Resource handler returned message: "{words} (Service: Lambda, Status Code: 400, Request ID: {uuid.uuid4()})" '
                     f"(RequestToken: {uuid.uuid4()}, HandlerErrorCode: InvalidRequest)")
