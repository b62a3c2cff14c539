"""Prints which of today's stacks the installed app protects, and which it no longer does. The app's planner decides that."""

from __future__ import annotations

import textwrap

from aws import AwsError, stop
from invoke import Json, invoke

# How many stacks a line of protected stacks names. Those that have lost their protection are all named.
MOST = 30
# These parameters only allow stacks. No one has chosen to protect a stack that they leave out.
ONLY_ALLOW = ("AllowStacks", "AllowedRegions")


def print_protection(app: str, before: dict[str, str]) -> None:
    """`before` has the parameters from before the change. The change is made by now, so an error here does not fail the command."""
    try:
        print(f"\n{described(ask(app, {'before': before or None}))}", flush=True)
    except AwsError as error:
        print(f"\nEbb cannot tell which stacks are protected: {error}", flush=True)


def refuse_near_misses(app: str, installed: dict[str, str], settings: dict[str, str]) -> None:
    """Refuses a new pattern of DenyStacks that just misses a stack. Without an answer, the list after the change still warns of it."""
    if "DenyStacks" not in settings or settings.get("Paused") == "true":
        return
    try:
        misses = ask(app, {"proposed": installed | settings})["nearMisses"]
    except AwsError:
        return
    if misses:
        stop("\n".join(f"{miss}." for miss in misses) + "\nA pattern must match the whole name, and * stands for any characters. "
             "Nothing was changed.\n"
             "If you mean stacks that do not exist yet, set the parameter in the CloudFormation console.")


def ask(app: str, fields: Json) -> Json:
    answered = invoke(f"{app}-planner", {"action": "protected"} | fields)
    if "stacks" not in answered:
        raise AwsError(str(answered.get("errorMessage")))
    return answered


def described(answer: Json) -> str:
    stacks = answer["stacks"]
    protected = [one for one in stacks if one["protectedBy"] not in (None, *ONLY_ALLOW)]
    not_allowed = [one for one in stacks if one["protectedBy"] in ONLY_ALLOW]
    place = f"s3://{answer['bucket']}/{answer['prefix']}/"
    lines = [f"Protected: {len(protected)} of today's {len(stacks)} stacks in {place}" if stacks else f"There are no stacks in {place} yet."]
    lines += listed(protected, "protectedBy", MOST)
    if not_allowed:
        lines += [f"Not allowed: {len(not_allowed)}", *listed(not_allowed, "protectedBy", MOST)]
    if allowed := listed([one for one in stacks if one["noLongerProtectedBy"] in ONLY_ALLOW], "noLongerProtectedBy", len(stacks)):
        lines += ["NOW ALLOWED, so Ebb may delete them:", *allowed]
    if lost := listed([one for one in stacks if one["noLongerProtectedBy"] not in ONLY_ALLOW], "noLongerProtectedBy", len(stacks)):
        lines += ["NO LONGER PROTECTED, because a new value replaces the old one:", *lost]
    if answer["paused"]:
        lines.append("Ebb is paused, so it deletes no stack now.")
    return "\n".join([*lines, *(f"Warning: {warning}." for warning in answer["warnings"])])


def listed(stacks: list[Json], field: str, most: int) -> list[str]:
    """A line for each cause in `field`, with its stacks."""
    names: dict[str, list[str]] = {}
    for one in stacks:
        if one[field]:
            names.setdefault(one[field], []).append(f"{one['stack']} ({one['region']})" if one["region"] else one["stack"])
    lines = []
    for cause, found in sorted(names.items()):
        more = f" and {len(found) - most} more" if len(found) > most else ""
        lines.append(textwrap.fill(f"by {cause}: {', '.join(found[:most])}{more}", 120, initial_indent="  ", subsequent_indent="    ",
                                   break_long_words=False, break_on_hyphens=False))
    return lines
