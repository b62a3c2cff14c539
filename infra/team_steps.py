"""What a team still has to do after it has set its repositories or Mail: the workflows, and the steps that apply."""

from __future__ import annotations

import json
import textwrap
from dataclasses import dataclass

from aws import AwsError, aws
from github_provider import provider_steps
from printed import command, configure
from repositories import Repository, entries, repositories
from target_roles import named_roles, role_patterns
from variables import partition_of
from workflow import ROLE_SECRET, workflow

# The filter of the subscription in team.yaml. SNS refuses to subscribe an address again with another one.
FILTER = {"kind": ["attention", "notice", "swept"]}
GUIDE = "docs/guide/pipelines.md"


@dataclass(frozen=True)
class Installation:
    app: str
    account: str
    region: str
    # Its parameters before the command, which are empty at a first installation, and its parameters now.
    before: dict[str, str]
    values: dict[str, str]

    def arn(self, service: str, region: str, resource: str) -> str:
        return f"arn:{partition_of(self.region)}:{service}:{region}:{self.account}:{resource}"

    def workflows(self, values: dict[str, str]) -> dict[Repository, str]:
        """The workflow that these parameters give each repository."""
        accounts = list(dict.fromkeys([self.account, *(role.split(":")[4] for role in named_roles(values))]))
        role = self.arn("iam", "", f"role/{self.app}-{self.region}-github") if values.get("Repository") else None
        return {one: workflow(self.app, self.region, one.patterns, role=role, accounts=accounts) for one in repositories(values)}


def print_changes(ebb: Installation) -> None:
    """Prints only the workflows that have changed, which would otherwise bury what an ordinary update has to say."""
    before, after = ebb.workflows(ebb.before), ebb.workflows(ebb.values)
    if lost := [one for one in before if one.name and one.name not in {other.name for other in after}]:
        print(f"\nA new value replaces the old one, so {' and '.join(one.name for one in lost)} can no longer assume Ebb's role.", end=" ")
        both = ",".join([*entries(ebb.values), *(one.entry for one in lost)])
        print(f"If that is a slip, run:{configure(ebb.app, {'OtherRepositories': both})}\n" if ebb.values.get("Repository") else "", end="")
        print("Remove the workflow of a repository that you no longer name.")
    changed = {repository: text for repository, text in after.items() if before.get(repository) != text}
    if changed or ebb.before.get("Mail", "") != ebb.values.get("Mail", ""):
        print_steps(ebb, changed)


def print_team_steps(ebb: Installation) -> None:
    print_steps(ebb, ebb.workflows(ebb.values))


def print_steps(ebb: Installation, workflows: dict[Repository, str]) -> None:
    """The parameters are set by now, so a question that AWS does not answer does not fail the command."""
    has_role = bool(ebb.values.get("Repository"))
    steps = [*(provider_steps(ebb.account, ebb.region) if has_role else []), *mail_steps(ebb)]
    for repository, text in workflows.items():
        whose = f" of {repository.name}" if repository.name else ""
        print(f"\nThis GitHub workflow deletes the preview of each closed pull request{whose}. It begins as a dry run:\n\n{text}", end="")
    if workflows:
        print_reach(ebb)
        steps += [*([] if has_role else [own_role_step(ebb)]), *workflow_steps(list(workflows))]
    if steps:
        print("\nThese steps remain. Skip those that you have done:\n")
    for number, step in enumerate(steps, 1):
        print(f"{number}. {textwrap.indent(step, '   ').lstrip()}")


def print_reach(ebb: Installation) -> None:
    """Says what the workflows leave out, and what they must not take in."""
    if ebb.values.get("Repository") and not entries(ebb.values):
        print("\nThat repository's pull requests decide about all stacks of Previews. Give another repository its own patterns instead:"
              + configure(ebb.app, {"OtherRepositories": "acme/blog=Blog-pr-{number}-*"}))
    if role_patterns(ebb.values):
        print("\nA workflow deletes only in the accounts that it names, and AllowedTargetRoles has a wildcard. If previews run in such an\n"
              f"account, add it to the command, as in `--account {ebb.account},210987654321`.")
    if named_roles(ebb.values) or role_patterns(ebb.values):
        print("\nIf the target roles ask for an external ID, give the workflow's last step the variable EBB_EXTERNAL_ID.")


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


def workflow_steps(found: list[Repository]) -> list[str]:
    places = [f"on the branch {one.branch} of {one.name}. That must be its default branch" if one.name else "on your repository's default branch"
              for one in found]
    return [
        *(f"Save the workflow as .github/workflows/previews.yml {place}." for place in places),
        ("Give the workflow that deploys previews the line `concurrency: preview-${{ github.event.number }}`, and do not run it\n"
         f"for `closed`. Let it deploy all stacks of a preview each time. {GUIDE} says why."),
        "Run the new workflow by hand, in GitHub's tab Actions. Its summary says what would happen to each preview.",
        "If that is right, remove the line `--dry-run`. The job then deletes closed previews with all their data. You cannot undo that.",
    ]
