"""Limits of AWS that a template cannot check itself. CloudFormation would notice them only after minutes, and roll back."""

from __future__ import annotations

from aws import stop

# IAM allows 64 characters for the name of a role.
ROLE_NAME = 64
# More never fit into the variables of a function, which is known before the build. variables.py counts exactly, and needs the template.
TARGET_ROLES = 3350
# IAM limits the trust policy of the role for GitHub to so many characters, which have room for about so many other repositories.
TRUST_POLICY, OTHER_REPOSITORIES = 2048, 7
# Step Functions runs at most so many items of an inline Map at the same time.
MAP_CONCURRENCY = 40


def check_name(app: str, region: str) -> None:
    room = ROLE_NAME - len(f"-{region}-teardown-machine")
    if len(app) > room:
        stop(f"The name {app} has {len(app)} characters. Ebb's role names begin with it, so in {region} it can have at most {room}.\n"
             "Choose a shorter one: APP=<name>")


def check_settings(settings: dict[str, str]) -> None:
    if (length := len(settings.get("AllowedTargetRoles", "").replace(" ", ""))) > TARGET_ROLES:
        stop(f"AllowedTargetRoles has {length} characters, which do not fit into the variables of a Lambda function. Nothing was changed.\n"
             "Name many roles with one pattern, such as AllowedTargetRoles=arn:aws:iam::*:role/ebb-target")
    if int(settings.get("MaxConcurrency", "0")) > MAP_CONCURRENCY:
        print(f"Warning: Step Functions deletes at most {MAP_CONCURRENCY} resources of a stack at once, whatever MaxConcurrency says.", flush=True)
