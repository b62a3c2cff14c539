"""What a team still has to do after it has set Previews, Repository or Mail: the workflow, and the steps that apply."""

from __future__ import annotations

import json
import textwrap
from dataclasses import dataclass

from aws import AwsError, aws
from printed import command, configure
from source_commit import source_commit
from variables import partition_of
from workflow import COMMIT, OWNER, ROLE_SECRET, patterns, workflow

PARAMETERS = ("Previews", "Repository", "Mail")
PROVIDER, AUDIENCE = "token.actions.githubusercontent.com", "sts.amazonaws.com"
# The filter of the subscription in team.yaml. SNS refuses to subscribe an address again with another one.
FILTER = {"kind": ["attention", "notice", "swept"]}
GUIDE = "docs/guide/pipelines.md"


@dataclass(frozen=True)
class Installation:
    app: str
    account: str
    region: str
    # Its parameters before the command, which are empty at a first installation, and its parameters and outputs now.
    before: dict[str, str]
    values: dict[str, str]
    outputs: dict[str, str]

    def arn(self, service: str, region: str, resource: str) -> str:
        return f"arn:{partition_of(self.region)}:{service}:{region}:{self.account}:{resource}"


def has_changed(before: dict[str, str], after: dict[str, str]) -> bool:
    return any(before.get(name, "") != after.get(name, "") for name in PARAMETERS)


def print_after_deployment(ebb: Installation) -> None:
    """The workflow would bury what an ordinary update has to say."""
    if has_changed(ebb.before, ebb.values):
        print_team_steps(ebb)
    elif ebb.values.get("Previews"):
        print(f"Print the GitHub workflow, with this version of its action:{configure(ebb.app, {})}")


def print_team_steps(ebb: Installation, *, has_this_protocol: bool = True) -> None:
    """The parameters are set by now, so a question that AWS does not answer does not fail the command."""
    steps = [*provider_steps(ebb), *mail_steps(ebb)]
    if previews := " ".join(patterns(ebb.values.get("Previews", ""))):
        repository, _, branch = ebb.values.get("Repository", "").partition(":")
        owner, commit = repository.partition("/")[0] or None, source_commit() if has_this_protocol else None
        text = workflow(ebb.app, ebb.region, previews, role=ebb.outputs.get("GitHubRoleArn"), owner=owner, commit=commit)
        print(f"\nThis GitHub workflow deletes the preview of each closed pull request. It begins as a dry run:\n\n{text}", end="")
        steps += [*([] if repository else [own_role_step(ebb)]), copy_step(owner, commit), *workflow_steps(repository, branch or "main")]
    if steps:
        print("\nThese steps remain. Skip those that you have done:\n")
    for number, step in enumerate(steps, 1):
        print(f"{number}. {textwrap.indent(step, '   ').lstrip()}")


def provider_steps(ebb: Installation) -> list[str]:
    """An account has one provider for all its roles, so Ebb's stack cannot own it."""
    if not ebb.values.get("Repository"):
        return []
    provider = ("--open-id-connect-provider-arn", ebb.arn("iam", "", f"oidc-provider/{PROVIDER}"))
    create = command("ebb", "aws", "iam", "create-open-id-connect-provider", "--url", f"https://{PROVIDER}", "--client-id-list", AUDIENCE)
    try:
        audiences = aws("iam", "get-open-id-connect-provider", *provider).get("ClientIDList", [])
    except AwsError as error:
        if "(NoSuchEntity)" in str(error):
            return [f"Let GitHub sign in to this account, which has no OIDC provider for it:{create}"]
        why = "You may not call iam:GetOpenIDConnectProvider" if "(AccessDenied" in str(error) else "IAM did not answer"
        return [f"{why}, so Ebb cannot tell whether this account has an OIDC provider for GitHub.\nIf it has none, create it:{create}"]
    if AUDIENCE in audiences:
        return []
    return [f"Add the audience {AUDIENCE} to this account's OIDC provider for GitHub:"
            + command("ebb", "aws", "iam", "add-client-id-to-open-id-connect-provider", *provider, "--client-id", AUDIENCE)]


def mail_steps(ebb: Installation) -> list[str]:
    """SNS deletes a subscription that nobody confirms: https://docs.aws.amazon.com/sns/latest/dg/sns-delete-subscription-topic.html"""
    if not (address := ebb.values.get("Mail")):
        return []
    # SNS only counts subscriptions, so those of an earlier address could pass for the new one's.
    is_new = address != ebb.before.get("Mail")
    commands = []
    for name, flags in (("results", ["--attributes", json.dumps({"FilterPolicy": json.dumps(FILTER)})]), ("alarms", [])):
        topic = ebb.arn("sns", ebb.region, f"{ebb.app}-mail-{name}")
        if is_new or not is_confirmed(topic):
            words = ("aws", "sns", "subscribe", "--topic-arn", topic, "--protocol", "email", "--notification-endpoint", address, *flags)
            commands.append(command("ebb", *words))
    if not commands:
        return []
    mails = "the mail" if len(commands) == 1 else "both mails"
    return [f"Open the link in {mails} that AWS has sent to {address}, within two days. That address gets Ebb's mails only after that.\n"
            f"If that is too late, ask for {mails} again:{''.join(commands)}"]


def is_confirmed(topic: str) -> bool:
    try:
        counts = aws("sns", "get-topic-attributes", "--topic-arn", topic)["Attributes"]
    except AwsError:
        return False
    return bool(counts["SubscriptionsConfirmed"] != "0" and counts["SubscriptionsPending"] == "0")


def own_role_step(ebb: Installation) -> str:
    policy = ebb.arn("iam", "", f"policy/{ebb.app}-{ebb.region}-pipeline")
    return (f"Put the ARN of a role that GitHub can assume into the repository's secret {ROLE_SECRET}, and attach this policy to it:\n"
            f"  {policy}\n"
            "Or let Ebb create the role, by setting the parameter Repository=<owner>/<name>.")


def copy_step(owner: str | None, commit: str | None) -> str:
    """GitHub runs an action only from a repository. A built version is none."""
    copy = f"{owner or OWNER}/ebb"
    unknown = [*([] if owner else [f"{OWNER} with the copy's owner"]), *([] if commit else [f"{COMMIT} with the commit of the installed version"])]
    return (f"Put a copy of Ebb on GitHub, from which the workflow takes its action. Create the empty repository {copy},\n"
            "and run this in a clone of Ebb:\n"
            f"  git push https://github.com/{copy}.git {commit or COMMIT}:refs/heads/main\n"
            + (f"Here and in the workflow, replace {', and '.join(unknown)}.\n" if unknown else "")
            + "If the copy is private, let your other repositories use it: Settings > Actions > General > Access.")


def workflow_steps(repository: str, branch: str) -> list[str]:
    place = f"on the branch {branch} of {repository}. That must be its default branch" if repository else "on your repository's default branch"
    return [
        f"Save the workflow as .github/workflows/previews.yml {place}.",
        ("Give the workflow that deploys previews the line `concurrency: preview-${{ github.event.number }}`, and do not run it\n"
         f"for `closed`. Let it deploy all stacks of a preview each time. {GUIDE} says why."),
        "Run the new workflow by hand, in GitHub's tab Actions. Its summary says what would happen to each preview.",
        "If that is right, remove the line `dry-run`. The job then deletes closed previews with all their data. You cannot undo that.",
    ]
