"""Adds up the variables that a template gives each function. CloudFormation would notice too many only after minutes, and roll back."""

from __future__ import annotations

import json
import re
from typing import Any

from aws import AwsError, aws, stop

Json = dict[str, Any]
Settings = dict[str, str]

# Lambda measures them as JSON without spaces: https://github.com/github-aws-runners/terraform-aws-github-runner/issues/3594
MOST_BYTES = 4096
NO_VALUE = {"Ref": "AWS::NoValue"}
PARTITIONS = {"cn-": "aws-cn", "us-gov-": "aws-us-gov", "eusc-": "aws-eusc", "us-iso-": "aws-iso", "us-isob-": "aws-iso-b",
              "eu-isoe-": "aws-iso-e", "us-isof-": "aws-iso-f"}


def partition_of(region: str) -> str:
    return next((name for prefix, name in PARTITIONS.items() if region.startswith(prefix)), "aws")


class Values:
    """What the expressions of a template become in one stack."""

    def __init__(self, template: Json, settings: Settings, app: str, account: str, region: str) -> None:
        self.resources: Json = template["Resources"]
        self.conditions: Json = template.get("Conditions", {})
        self.names = {"AWS::StackName": app, "AWS::AccountId": account, "AWS::Region": region, "AWS::Partition": partition_of(region)}
        for name, rules in template["Parameters"].items():
            value = settings.get(name, str(rules.get("Default", "")))
            self.names[name] = ",".join(one.strip() for one in value.split(",")) if rules["Type"] == "CommaDelimitedList" else value
        # The parameters that a variable has needed.
        self.used: set[str] = set()

    def of(self, expression: Any) -> str:
        """An unknown expression counts as empty, so that it stops nothing that would work."""
        if not isinstance(expression, dict):
            return str(expression)
        ((function, argument),) = expression.items()
        if function == "Ref":
            return self.named(argument)
        if function == "Fn::Sub" and isinstance(argument, str):
            return re.sub(r"\$\{(.+?)\}", lambda found: self.named(found[1]), argument)
        if function == "Fn::Join" and argument[0] == "," and isinstance(argument[1], dict):
            return self.of(argument[1])
        if function == "Fn::If":
            return self.of(self.chosen(expression))
        return ""

    def chosen(self, expression: Any) -> Any:
        """The branch that Fn::If takes, or the shorter one if its condition is unknown. Any other expression stays as it is."""
        if not isinstance(expression, dict) or "Fn::If" not in expression:
            return expression
        condition, yes, no = expression["Fn::If"]
        holds = self.holds({"Condition": condition})
        if holds is None:
            return min(self.chosen(yes), self.chosen(no), key=lambda branch: len(self.of(branch)))
        return self.chosen(yes if holds else no)

    def holds(self, condition: Json) -> bool | None:
        """None unless the condition only compares parameters with texts."""
        ((function, argument),) = condition.items()
        if function == "Condition":
            return self.holds(self.conditions[argument]) if argument in self.conditions else None
        if function == "Fn::Equals":
            left, right = (self.known(side) for side in argument)
            return None if None in (left, right) else left == right
        if function not in ("Fn::Not", "Fn::Or", "Fn::And"):
            return None
        parts = [self.holds(part) for part in argument]
        return None if None in parts else {"Fn::Not": not parts[0], "Fn::Or": any(parts), "Fn::And": all(parts)}[function]

    def known(self, side: Any) -> str | None:
        """A text or a parameter, also a joined list. None for any other expression."""
        if not isinstance(side, dict):
            return str(side)
        joined = side.get("Fn::Join", ["", side])[1]
        return self.names.get(joined.get("Ref", "")) if isinstance(joined, dict) else None

    def named(self, name: str) -> str:
        if name in self.names:
            self.used.add(name)
            return self.names[name]
        properties = self.resources.get(name, {}).get("Properties", {})
        if machine := properties.get("StateMachineName"):
            return self.of({"Fn::Sub": "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:"}) + self.of(machine)
        if topic := properties.get("TopicName"):
            return self.of({"Fn::Sub": "arn:${AWS::Partition}:sns:${AWS::Region}:${AWS::AccountId}:"}) + self.of(topic)
        return self.of(properties.get("FunctionName", ""))

    def sizes(self) -> dict[str, int]:
        """The bytes of each function's variables, by its name."""
        sizes = {}
        for name, resource in self.resources.items():
            if resource["Type"] == "AWS::Lambda::Function":
                variables = resource["Properties"].get("Environment", {}).get("Variables", {})
                existing = {key: self.of(value) for key, value in variables.items() if self.chosen(value) != NO_VALUE}
                text = json.dumps(existing, separators=(",", ":"), ensure_ascii=False)
                sizes[self.named(name)] = len(text.encode())
        return sizes


def check_variables(template: Json, settings: Settings, app: str, account: str, region: str) -> None:
    """`settings` has the installed values, too."""
    values = Values(template, settings, app, account, region)
    function, size = max(values.sizes().items(), key=lambda one: one[1], default=("", 0))
    if size > MOST_BYTES:
        longest = max(sorted(values.used), key=lambda name: len(values.names[name]))
        example = ", such as AllowedTargetRoles=arn:aws:iam::*:role/ebb-target" if longest == "AllowedTargetRoles" else " with * and ?"
        stop(f"The parameters give the function {function} {size} bytes of variables, and Lambda allows {MOST_BYTES}. Nothing was changed.\n"
             f"The longest is {longest}, with {len(values.names[longest])} characters. Replace several entries of a list with one pattern{example}")


def check_installed_variables(installed: Settings, given: Settings, app: str, account: str, region: str) -> None:
    """The same for the installed template. If that cannot be read as JSON, CloudFormation has the last word."""
    if all(len(value) <= len(installed.get(name, "")) for name, value in given.items()):
        return
    try:
        template = aws("cloudformation", "get-template", "--stack-name", app)["TemplateBody"]
    except AwsError:
        return
    if isinstance(template, dict):
        check_variables(template, installed | given, app, account, region)
