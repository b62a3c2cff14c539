"""CloudTrail's event history, for `LookupEvents`. MiniStack's own has neither errors nor the calls that the proxy answers.

It keeps the calls that changed something or failed. Like CloudTrail, it leaves out data events, and has those of IAM in us-east-1
(https://github.com/SummitRoute/aws_breaking_changes/issues/51). It knows the roles of functions only with `Emulator(iam=True)`.
"""

from __future__ import annotations

import contextlib
import json
import re
import time
from collections import deque
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from botocore.exceptions import ClientError

from .clients import make_client
from .journal import key_parameters
from .protocol import Call, Reply

# https://docs.amazonaws.cn/goto/WebAPI/cloudtrail-2013-11-01/LookupEvents
_PAGE = 50
_KEPT = 50_000
_DATA = re.compile(r"Object|Multipart|Upload|^Invoke|Message|Item$|^Publish|^PutEvents|^PutLogEvents")
_SOURCES = {"cloudwatch": "monitoring", "stepfunctions": "states", "cloudcontrol": "cloudcontrolapi"}
_MESSAGE = re.compile(rb'<Message>(.*?)</Message>|"[Mm]essage": ?("(?:[^"\\]|\\.)*")', re.DOTALL)


@dataclass(frozen=True)
class _Event:
    time: float
    access_key: str
    record: dict[str, Any]


class Trail:
    def __init__(self) -> None:
        self._events: deque[_Event] = deque(maxlen=_KEPT)
        self._identities: dict[str, dict[str, Any]] = {}

    def write(self, call: Call, reply: Reply) -> None:
        code = reply.error_code
        if not (code or call.mutates) or _DATA.search(call.action):
            return
        now = time.time()
        record = {
            "eventTime": datetime.fromtimestamp(now, UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "eventSource": f"{_SOURCES.get(call.service, call.service)}.amazonaws.com",
            "eventName": call.action,
            "awsRegion": "us-east-1" if call.service == "iam" else call.region,
            "requestParameters": key_parameters(call),
        }
        if code:
            record |= {"errorCode": code, "errorMessage": _message(reply)}
        self._events.append(_Event(now, call.access_key, record))

    def look_up(self, call: Call, ministack: str) -> dict[str, Any]:
        """The answer to `LookupEvents`, newest first. Of the attributes, it knows `EventName`."""
        asked = call.parameters
        names = [one["AttributeValue"] for one in asked.get("LookupAttributes", []) if one["AttributeKey"] == "EventName"]
        found = [
            event for event in list(self._events)
            if event.record["awsRegion"] == call.region and asked.get("StartTime", 0) <= event.time <= asked.get("EndTime", event.time)
            and all(event.record["eventName"] == name for name in names)
        ]
        # The token counts from the oldest event, so new events do not move the pages.
        end = int(asked.get("NextToken", len(found)))
        begin = max(end - asked.get("MaxResults", _PAGE), 0)
        events = [
            {"EventName": event.record["eventName"], "EventTime": event.time,
             "CloudTrailEvent": json.dumps(event.record | {"userIdentity": self._identity(event, ministack)})}
            for event in reversed(found[begin:end])
        ]
        return {"Events": events} | ({"NextToken": str(begin)} if begin else {})

    def _identity(self, event: _Event, ministack: str) -> dict[str, Any]:
        key = event.access_key
        if key not in self._identities:
            arn = None
            # Only the keys of sessions begin so.
            if key.startswith("ASIA"):
                with contextlib.suppress(ClientError):
                    answer = make_client("sts", ministack).get_access_key_info(AccessKeyId=key)
                    arn = answer["ResponseMetadata"]["HTTPHeaders"].get("x-emulator-session")
            self._identities[key] = {"type": "AssumedRole", "arn": arn} if arn else {"type": "Unknown"}
        return self._identities[key]


def _message(reply: Reply) -> str:
    found = _MESSAGE.search(reply.body)
    if not found:
        return ""
    return json.loads(found[2]) if found[2] else found[1].decode(errors="replace")
