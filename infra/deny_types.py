"""Refuses a new pattern of the parameter DenyTypes that matches no resource type. This works before the app exists."""

from __future__ import annotations

import json
from fnmatch import fnmatchcase
from pathlib import Path

from aws import stop

ROOT = Path(__file__).resolve().parent.parent
# A release has the names in this file, for these scripts and for the CDK construct.
FILE = "resource-types.txt"


def known_types() -> list[str]:
    if (ROOT / FILE).exists():
        return (ROOT / FILE).read_text().split()
    return [*json.loads((ROOT / "functions/catalog/registry.json").read_text()), "Custom::*"]


def check_deny_types(settings: dict[str, str], installed: dict[str, str]) -> None:
    """A pattern that the installation has already passes, so that it cannot stop an update. The app warns about it."""
    old = patterns(installed)
    for pattern in patterns(settings):
        if pattern not in old and not names_a_type(pattern, known_types()):
            stop(f"DenyTypes: {pattern} matches no resource type, so it would protect nothing. {proposal(pattern, known_types())} "
                 "Nothing was changed.\nIf the type is newer than this version of Ebb, set the parameter in the CloudFormation console.")


def patterns(settings: dict[str, str]) -> list[str]:
    return [pattern.strip() for pattern in settings.get("DenyTypes", "").split(",") if pattern.strip()]


def names_a_type(pattern: str, known: list[str]) -> bool:
    """Whether it matches a known type, or has the form of a custom resource's or a third party's."""
    owner, *rest = pattern.lower().split("::")
    if owner == "custom" and len(rest) == 1:
        return bool(rest[0])
    if (len(rest) == 2 or rest == ["*"]) and owner != "aws" and owner not in services(known):
        return True
    return any(fnmatchcase(name.lower(), pattern.lower()) for name in known)


def services(known: list[str]) -> dict[str, str]:
    """The services of AWS, by their names in lower case."""
    return {name.split("::")[1].lower(): name.split("::")[1] for name in known if name.startswith("AWS::")}


def proposal(pattern: str, known: list[str]) -> str:
    named = [services(known).get(part.strip("*?")) for part in pattern.lower().split(":")]
    if service := next(filter(None, named), None):
        return f"All types of that service are AWS::{service}::*."
    return "Write it like AWS::RDS::*, AWS::SQS::Queue or Custom::*."
