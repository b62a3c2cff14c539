"""Refuses an SNS topic that can never get Ebb's messages.

The template's AllowedPattern refuses a FIFO topic and a malformed ARN. A template cannot compare the ARN with its own region, so this
module does. The CDK construct and `ebb doctor` have the same rule, and tests/topic-arns.json tests all three.
"""

from __future__ import annotations

from aws import stop
from settings import describe, is_allowed, read_parameters
from variables import partition_of

Settings = dict[str, str]
PARAMETERS = ("ResultTopicArn", "AlarmTopicArn")


def check_topics(given: Settings, installed: Settings, region: str) -> None:
    """An installed topic that the command leaves as it is only gets a warning, so that it cannot stop a change such as Paused=true."""
    for name in PARAMETERS:
        arn = (installed | given).get(name, "")
        if not (why := problem(name, arn, region)):
            continue
        if name in given:
            stop(f"{name}={arn} is not allowed. {why} Nothing was changed.")
        print(f"Warning: {name} is {arn}, which can never get a message. {why}", flush=True)


def refuse_installed_topics(given: Settings, installed: Settings) -> None:
    """Before an update. CloudFormation would refuse the installed value only after the build, and would not name the way out."""
    for name in PARAMETERS:
        if name not in given and (why := wrong_form(name, installed.get(name, ""))):
            stop(f"The installed {name} is {installed[name]}, which can never get a message. {why} Nothing was changed.\n"
                 f"Add {name}=<ARN> to this command, or {name}= for no topic.")


def problem(name: str, arn: str, region: str) -> str:
    """A sentence that says what is wrong with the topic, or nothing."""
    if why := wrong_form(name, arn):
        return why
    start = f"arn:{partition_of(region)}:sns:{region}:"
    if arn and not arn.startswith(start):
        return f"Ebb runs in {region}, so it needs a standard SNS topic in that region, such as {start}123456789012:ebb."
    return ""


def wrong_form(name: str, arn: str) -> str:
    rules = read_parameters("template")[name]
    return "" if is_allowed(arn, rules) else f"It must be {describe(rules)}."
