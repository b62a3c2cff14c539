"""What a subscriber of the result topic gets, and the commands in mails and reports."""

from __future__ import annotations

import html
import itertools
import json
import re
from typing import Any

from emulator import Emulator


class Mailbox:
    """A queue that subscribes to a topic, with SNS's own filter if `owner` or a whole filter `policy` is given."""

    def __init__(self, emulator: Emulator, topic: str, owner: str = "", *, name: str = "", policy: dict[str, Any] | None = None) -> None:
        self.sqs = emulator.client("sqs")
        self.url = self.sqs.create_queue(QueueName=f"mails-{name or owner or 'all'}")["QueueUrl"]
        arn = self.sqs.get_queue_attributes(QueueUrl=self.url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
        policy = (policy or {}) | ({"owner": [owner]} if owner else {})
        attributes = {"FilterPolicy": json.dumps(policy)} if policy else {}
        emulator.client("sns").subscribe(TopicArn=topic, Protocol="sqs", Endpoint=arn, Attributes=attributes)

    def take(self) -> dict[str, dict[str, Any]]:
        """The messages since the last call, by subject."""
        return {mail["Subject"]: mail for mail in self.take_all()}

    def take_kinds(self) -> list[tuple[str, str | None]]:
        """The subject and the kind of each message since the last call, sorted by subject."""
        return sorted(((mail["Subject"], kind(mail)) for mail in self.take_all()), key=str)

    def take_all(self) -> list[dict[str, Any]]:
        """The messages since the last call, also those that have the same subject."""
        mails = []
        while messages := self.sqs.receive_message(QueueUrl=self.url, MaxNumberOfMessages=10).get("Messages"):
            for message in messages:
                mails.append(json.loads(message["Body"]))
                self.sqs.delete_message(QueueUrl=self.url, ReceiptHandle=message["ReceiptHandle"])
        return mails


def heard_topic(emulator: Emulator) -> str:
    """A topic with a subscription, which a sweep with a notice needs in `ResultTopicArn`."""
    topic = emulator.client("sns").create_topic(Name="notices")["TopicArn"]
    Mailbox(emulator, topic, name="notices")
    return topic


def kind(mail: dict[str, Any]) -> str | None:
    """The attribute `kind` of a message."""
    return mail.get("MessageAttributes", {}).get("kind", {}).get("Value")


def commands(text: str) -> dict[str, str]:
    """The commands in a mail or on a terminal, by the line above each."""
    lines = [line.strip() for line in text.splitlines()]
    return {above.removesuffix(":"): line for above, line in itertools.pairwise(lines) if line.startswith("ebb ")}


def commands_on_page(page: bytes | None) -> dict[str, str]:
    """The commands in a report, by the paragraph above each."""
    found = re.findall(r"<p>([^<]*):</p><pre>(ebb [^<]*)</pre>", (page or b"").decode())
    return {html.unescape(effect): html.unescape(command) for effect, command in found}
