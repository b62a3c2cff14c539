"""GitHub's OIDC provider in the account. An account has only one, which other roles need too, so Ebb's stack cannot own it."""

from __future__ import annotations

from aws import AwsError, aws
from printed import command
from variables import partition_of

PROVIDER, AUDIENCE = "token.actions.githubusercontent.com", "sts.amazonaws.com"
CREATE = ("iam", "create-open-id-connect-provider", "--url", f"https://{PROVIDER}", "--client-id-list", AUDIENCE)


def flags(account: str, region: str) -> tuple[str, str]:
    return "--open-id-connect-provider-arn", f"arn:{partition_of(region)}:iam::{account}:oidc-provider/{PROVIDER}"


def create_provider(given: dict[str, str], account: str, region: str) -> None:
    """Creates it for a command that names a repository. A plain update does not bring back one that someone has removed to lock GitHub out."""
    if not (given.get("Repository") or given.get("OtherRepositories")):
        return
    try:
        aws("iam", "get-open-id-connect-provider", *flags(account, region))
        return
    except AwsError as error:
        if "(NoSuchEntity)" not in str(error):
            return
    try:
        aws(*CREATE)
    except AwsError as error:
        print(f"This account has no OIDC provider for GitHub, and the installer could not create it:\n{error}\n"
              f"Ask an administrator to run:{command('ebb', 'aws', *CREATE)}", flush=True)
        return
    print(f"Created GitHub's OIDC provider in account {account}. It is no part of Ebb's stack, and stays if you remove Ebb.", flush=True)


def provider_steps(account: str, region: str) -> list[str]:
    """What a person still has to do about it."""
    create = command("ebb", "aws", *CREATE)
    try:
        audiences = aws("iam", "get-open-id-connect-provider", *flags(account, region)).get("ClientIDList", [])
    except AwsError as error:
        if "(NoSuchEntity)" in str(error):
            return [f"Let GitHub sign in to this account, which has no OIDC provider for it:{create}"]
        why = "You may not call iam:GetOpenIDConnectProvider" if "(AccessDenied" in str(error) else "IAM did not answer"
        return [f"{why}, so Ebb cannot tell whether this account has an OIDC provider for GitHub.\nIf it has none, create it:{create}"]
    if AUDIENCE in audiences:
        return []
    return [f"Add the audience {AUDIENCE} to this account's OIDC provider for GitHub:"
            + command("ebb", "aws", "iam", "add-client-id-to-open-id-connect-provider", *flags(account, region), "--client-id", AUDIENCE)]
