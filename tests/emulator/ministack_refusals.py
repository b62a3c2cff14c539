"""Refusals of AWS that a rule of the proxy cannot express: one depends on a header, and the other is a part of a successful answer."""

from __future__ import annotations

import json
from typing import Any

from ministack.services import eventbridge, s3

from .aws_errors import REFUSALS


def apply() -> None:
    _check_the_expected_bucket_owner()
    _fail_malformed_events()


def _check_the_expected_bucket_owner() -> None:
    """MiniStack shows an account only its own buckets, so a bucket that it finds is the caller's."""
    handle = s3.handle_request
    error = REFUSALS["bucket-of-another-owner"]

    async def checked(method: str, path: str, headers: dict[str, str], *rest: Any, **more: Any) -> Any:
        expected, (bucket, _) = headers.get("x-amz-expected-bucket-owner"), s3._parse_bucket_key(path, headers)
        if expected and expected != s3.get_account_id() and s3._ensure_bucket(bucket) is not None:
            return s3._error(error.code, error.words, error.status)
        return await handle(method, path, headers, *rest, **more)

    s3.handle_request = checked


def _fail_malformed_events() -> None:
    put = eventbridge._put_events
    error = REFUSALS["event-malformed"]

    def checked(data: dict[str, Any], *rest: Any, **more: Any) -> Any:
        entries = data.get("Entries", [])
        status, headers, body = put({**data, "Entries": list(filter(_has_an_object, entries))}, *rest, **more)
        if status != 200:
            return status, headers, body
        accepted = iter(json.loads(body)["Entries"])
        malformed = {"ErrorCode": error.code, "ErrorMessage": error.words}
        results = [next(accepted) if _has_an_object(entry) else malformed for entry in entries]
        return eventbridge.json_response({"FailedEntryCount": sum("ErrorCode" in result for result in results), "Entries": results})

    eventbridge._put_events = checked


def _has_an_object(entry: dict[str, Any]) -> bool:
    try:
        return isinstance(json.loads(entry.get("Detail", "{}")), dict)
    except (TypeError, ValueError):
        return False
