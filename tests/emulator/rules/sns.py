"""SNS: topics of other regions, and messages with empty or missing parts."""

from __future__ import annotations

import re
from typing import Any

from . import Aws, refusal, refuses


@refuses("sns", "GetTopicAttributes", "SetTopicAttributes", "Subscribe", "ListSubscriptionsByTopic", "DeleteTopic")
def _other_region(aws: Aws, p: dict[str, Any]) -> None:
    if "TopicArn" in p and p["TopicArn"].split(":")[3] != aws.region:
        raise refusal("topic-of-another-region")


@refuses("sns", "Publish")
def _message(aws: Aws, p: dict[str, Any]) -> None:
    _other_region(aws, p)
    if p.get("TopicArn", "").endswith(".fifo") and not p.get("MessageGroupId"):
        raise refusal("message-without-group")
    if p.get("Subject") == "":
        raise refusal("subject-empty")
    for field, name in p.items():
        attribute = re.fullmatch(r"(MessageAttributes\.entry\.\d+)\.Name", field)
        if attribute and not any(p.get(f"{attribute[1]}.Value.{kind}") for kind in ("StringValue", "BinaryValue")):
            raise refusal("attribute-empty", name)
