"""`Inbox`: all mails that the people of the team get."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from app import App
from emulator import until
from mails import Mailbox

from ..deployment import require

_STATUS_BY_METRIC = {"ExecutionsFailed": "FAILED", "ExecutionsTimedOut": "TIMED_OUT"}


@dataclass(frozen=True)
class Mail:
    kind: str
    subject: str
    text: str
    sent: datetime


class Inbox:
    def __init__(self, app: App, mailboxes: list[Mailbox]) -> None:
        self._app, self._mailboxes = app, mailboxes
        self._received: list[Mail] = []
        alarms = app.emulator.client("cloudwatch").describe_alarms()["MetricAlarms"]
        self._alarms = [alarm for alarm in alarms if alarm["AlarmActions"] and alarm["MetricName"] in _STATUS_BY_METRIC]
        require(self._alarms, "the manual must give the alarms a topic", [alarm["AlarmName"] for alarm in alarms])

    def mails(self) -> list[Mail]:
        """Waits for those that Ebb is sending. Call it daily, because a queue keeps a message for only four days."""
        emulator = self._app.emulator
        until(lambda: all(one["status"] != "RUNNING" for one in emulator.executions(self._app.outputs["NotifyStateMachineArn"])))
        self._received += [_mail(message) for mailbox in self._mailboxes for message in _empty(mailbox)]
        return [*self._received, *self._of_alarms()]

    def _of_alarms(self) -> Iterator[Mail]:
        """The emulator has no metrics of Step Functions. So each execution that an alarm would count is a mail."""
        for alarm in self._alarms:
            [machine] = alarm["Dimensions"]
            yield from (Mail("alarm", alarm["AlarmName"], one["executionArn"], one["stopDate"])
                        for one in self._app.emulator.executions(machine["Value"]) if one["status"] == _STATUS_BY_METRIC[alarm["MetricName"]])


def _empty(mailbox: Mailbox) -> Iterator[dict[str, Any]]:
    """`Mailbox.take` would count two mails with the same subject as one."""
    while messages := mailbox.sqs.receive_message(QueueUrl=mailbox.url, MaxNumberOfMessages=10).get("Messages"):
        for message in messages:
            mailbox.sqs.delete_message(QueueUrl=mailbox.url, ReceiptHandle=message["ReceiptHandle"])
            yield json.loads(message["Body"])


def _mail(message: dict[str, Any]) -> Mail:
    kind = message.get("MessageAttributes", {}).get("kind", {}).get("Value", "without a kind")
    return Mail(kind, message["Subject"], message["Message"], datetime.fromisoformat(message["Timestamp"]))
