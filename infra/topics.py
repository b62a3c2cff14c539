"""Refuses an SNS topic that can never get Ebb's messages.

The template's AllowedPattern refuses a FIFO topic and a malformed ARN. A template cannot compare the ARN with its own region, so this
module does. The CDK construct and `ebb doctor` have the same rule, and tests/topic-arns.json tests all three.
"""

from __future__ import annotations

from aws import stop
from variables import partition_of

Settings = dict[str, str]
PARAMETERS = ("ResultTopicArn", "AlarmTopicArn")


def check_topics(given: Settings, installed: Settings, region: str) -> None:
    """An installed topic that the command leaves as it is only gets a warning, so that it cannot stop a change such as Paused=true."""
    for name in PARAMETERS:
        arn = (installed | given).get(name, "")
        if not (why := problem(arn, region)):
            continue
        if name in given:
            stop(f"{name}={arn} is not allowed. {why} Nothing was changed.")
        print(f"Warning: {name} is {arn}, which can never get a message. {why}", flush=True)


def problem(arn: str, region: str) -> str:
    """A sentence that says what is wrong with the topic, or nothing."""
    start = f"arn:{partition_of(region)}:sns:{region}:"
    if arn and not arn.startswith(start):
        return f"Ebb runs in {region}, so it needs a standard SNS topic in that region, such as {start}123456789012:ebb."
    return ""
