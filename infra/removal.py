"""What people have joined to Ebb's stack. CloudFormation would fail at it when it has deleted the rest, so infra/undeploy looks first."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any, NamedTuple

from aws import AwsError, aws, existing_resources, outputs, parameters, stop
from repositories import repositories

Json = dict[str, Any]
KINDS = ("Role", "User", "Group")
# The only rule that Ebb has on its bus.
OWN_RULE = "RequestedRule"
# Only IAM Identity Center may change the roles of permission sets: https://repost.aws/knowledge-center/identity-center-aws-reserved-sso
SSO_ROLE = "AWSReservedSSO_"
# An account can have millions of schedules.
MOST_SCHEDULES = 1000


class Attachment(NamedTuple):
    """One of the stack's policies on a role, user or group that is not the stack's."""

    policy: str
    kind: str
    name: str

    def change(self, verb: str) -> None:
        aws("iam", f"{verb}-{self.kind}-policy", f"--{self.kind}-name", self.name, "--policy-arn", self.policy)

    def __str__(self) -> str:
        return f"the policy {self.policy.rpartition('/')[2]} on the {self.kind} {self.name}"


def refuse_obstacles(stack: Json, region: str) -> list[Attachment]:
    """Ends the program at what only a person may remove. Returns what has to be detached. It changes nothing."""
    app = stack["StackName"]
    try:
        resources = existing_resources(app)
        roles = ids(resources, "AWS::IAM::Role")
        attached = attachments(ids(resources, "AWS::IAM::ManagedPolicy"), roles)
        boundaries = attachments(sorted({one.policy for one in attached}), roles, "--policy-usage-filter", "PermissionsBoundary")
        found = [*protection(stack, region), *foreign_rules(resources, region), *fixed_attachments(attached, boundaries)]
    except AwsError as error:
        stop(f"It is unknown whether {app} can be removed. Nothing was removed. Get permission for this call, or try again:\n{error}")
    if found:
        stop("\n".join([f"CloudFormation could not remove all of {app}, so nothing was removed. Do this first:", *found]))
    return attached


def ids(resources: list[Json], resource_type: str) -> list[str]:
    return [one["PhysicalResourceId"] for one in resources if one["ResourceType"] == resource_type]


def unless_gone(*call: str) -> Json:
    """The answer to a call about a resource, which somebody may have deleted by hand."""
    try:
        answer: Json = aws(*call)
    except AwsError as error:
        if not re.search(r"\((NoSuchEntity|ResourceNotFoundException)\)", str(error)):
            raise
        return {}
    return answer


def command(region: str, *words: str) -> str:
    return "    " + shlex.join(["aws", *words, "--region", region])


def protection(stack: Json, region: str) -> Iterator[str]:
    if stack.get("EnableTerminationProtection"):
        yield "- Switch the stack's termination protection off:"
        yield command(region, "cloudformation", "update-termination-protection", "--no-enable-termination-protection",
                      "--stack-name", stack["StackName"])


def foreign_rules(resources: list[Json], region: str) -> Iterator[str]:
    """EventBridge deletes no bus that has a rule: https://github.com/hashicorp/terraform-provider-aws/issues/22131"""
    # Its ID is bus|name: https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/1131
    own = {re.split(r"[|/]", one["PhysicalResourceId"])[-1] for one in resources if one["LogicalResourceId"] == OWN_RULE}
    for bus in ids(resources, "AWS::Events::EventBus"):
        for rule in unless_gone("events", "list-rules", "--event-bus-name", bus).get("Rules", []):
            name = rule["Name"]
            if service := rule.get("ManagedBy"):
                yield f"- {service} has made the rule {name} on the event bus {bus}. Delete what it belongs to, such as an archive."
            elif name not in own:
                yield f"- Delete your rule {name} on the event bus {bus}, in the stack that has made it or with:"
                which = ("--event-bus-name", bus, "--rule", name)
                if targets := unless_gone("events", "list-targets-by-rule", *which).get("Targets"):
                    yield command(region, "events", "remove-targets", *which, "--ids", *(one["Id"] for one in targets))
                yield command(region, "events", "delete-rule", "--event-bus-name", bus, "--name", name)


def attachments(policies: list[str], own_roles: list[str], *flags: str) -> list[Attachment]:
    def of(policy: str) -> list[Attachment]:
        found = unless_gone("iam", "list-entities-for-policy", "--policy-arn", policy, *flags)
        return [Attachment(policy, kind.lower(), one[f"{kind}Name"]) for kind in KINDS for one in found.get(f"Policy{kind}s") or []]

    # IAM throttles more calls at once.
    with ThreadPoolExecutor(4) as pool:
        return [one for found in pool.map(of, policies) for one in found if one.kind != "role" or one.name not in own_roles]


def fixed_attachments(attached: list[Attachment], boundaries: list[Attachment]) -> Iterator[str]:
    """Without its boundary, a role could do more than before. So a person has to decide that."""
    for one in boundaries:
        yield f"- Replace {one}, where it is the permissions boundary."
    for one in attached:
        if one.kind == "role" and one.name.startswith(SSO_ROLE):
            yield f"- In IAM Identity Center, take {one} out of its permission set."


@contextmanager
def detached(attached: list[Attachment]) -> Iterator[None]:
    """IAM deletes no attached policy. If AWS refuses a call, Ebb stays, so everybody gets their policy back."""
    done = []
    try:
        for one in attached:
            one.change("detach")
            done.append(one)
        yield
    except AwsError as error:
        lines = [f"Nothing was removed, because AWS refused a call:\n{error}"]
        for one in done:
            try:
                one.change("attach")
            except AwsError as refusal:
                lines.append(f"Attach {one} again. It is detached: {refusal}")
        stop("\n".join(lines))
    for one in done:
        print(f"Detached {one}", flush=True)


def what_stays(stack: Json) -> list[str]:
    """Sentences about what works with the app and is not a part of it. Ask before the stack is deleted."""
    values = parameters(stack)
    if "AppAccount" in values:
        return [f"In account {values['AppAccount']}, take the role out of Ebb's parameter AllowedTargetRoles."]
    lines = []
    if others := foreign_schedules(stack):
        lines.append(f"These schedules stay, and can start nothing any more: {', '.join(others)}.")
    if topics := sorted({values.get(name, "") for name in ("ResultTopicArn", "AlarmTopicArn")} - {""}):
        lines.append(f"Your topics stay, with their subscriptions: {', '.join(topics)}.")
    if repository := " and in ".join(one.name for one in repositories(values) if one.name):
        lines.append(f"The workflow in {repository} stays, and fails without its role. Remove it. The account's OIDC provider for GitHub stays, too.")
    if values.get("AllowedTargetRoles"):
        lines.append("Target roles stay. Remove each, signed in to its account and region:\n  infra/undeploy ebb-target")
    return lines


def foreign_schedules(stack: Json) -> list[str]:
    """The schedules that start the app, except the one in its parameters and those of its own group, which are deleted with it."""
    app = stack["StackName"]
    machines = {arn for name, arn in outputs(stack).items() if name in ("TeardownStateMachineArn", "SweepStateMachineArn")}
    try:
        found = aws("scheduler", "list-schedules", "--max-items", str(MOST_SCHEDULES))["Schedules"]
    except AwsError:
        return []
    names = {f"{one['GroupName']}/{one['Name']}" for one in found if one["Target"]["Arn"] in machines and one["GroupName"] != app}
    return sorted(names - {f"default/{app}-nightly"})
