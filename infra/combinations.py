"""Refuses parameters that do not go together. The template's rules would notice most of them, but only after the build and the upload."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from aws import stop
from limits import OTHER_REPOSITORIES, TRUST_POLICY
from printed import configure
from repositories import Repository, entries, overlap, patterns, repositories
from topics import PARAMETERS as TOPICS

Settings = dict[str, str]
# The parameters of a wrong combination, and the reason with the way out.
Conflict = tuple[tuple[str, ...], str]


def check_combinations(app: str, given: Settings, installed: Settings) -> None:
    """One that the command leaves as it is only gets a warning, so that it cannot stop a change such as Paused=true."""
    values, refusals = installed | given, []
    for names, why in conflicts(values, installed):
        if any(values.get(name, "") != installed.get(name, "") for name in names):
            refusals.append(why)
        else:
            print(f"Warning: {why}", flush=True)
    if refusals:
        is_pausing = installed and given.get("Paused") == "true"
        pause = f" To pause Ebb at once, run:{configure(app, {'Paused': 'true'})}" if is_pausing else ""
        stop("\n\n".join(refusals) + f"\nNothing was changed.{pause}")


def conflicts(values: Settings, installed: Settings) -> Iterator[Conflict]:
    repository, address = values.get("Repository"), values.get("Mail")
    if repository and not patterns(values.get("Previews", "")):
        yield ("Repository", "Previews"), (
            f"Repository={repository} needs Previews, because its role is only for deleting the stacks of pull requests.\n"
            "Name these stacks, as in Previews=Shop-pr-{number}-*. To have no role, add Repository= with no value.")
    allowed = patterns(values.get("AllowStacks", ""))
    if repository and (everything := [one for one in allowed if not one.strip("*?")]):
        named = ",".join(one for one in allowed if one not in everything)
        fix = f"Add AllowStacks={named}" if named else "Add AllowStacks= with no value, or name your other stacks, as in AllowStacks=Dev-*"
        old = " An installation that was updated from 0.9.0 has that value." if allowed == ["*"] == [installed.get("AllowStacks")] else ""
        yield ("Repository", "AllowStacks"), (
            f"Repository={repository} does not go with {everything[0]} in AllowStacks.{old}\n"
            "IAM cannot limit which stacks the repository's role names, so whoever can push a branch could delete every stack.\n"
            f"{fix}. Ebb may still delete the stacks of Previews.\n"
            "To have no role instead, add Repository= with no value.")
    if entries(values):
        yield from conflicts_of_repositories(values)
    if address and (own := [name for name in TOPICS if values.get(name)]):
        yield ("Mail", *own), (
            f"Mail={address} does not go with {' and '.join(own)}. Mail creates Ebb's own topics, so yours would get no message.\n"
            f"To use Ebb's topics, add {' '.join(f'{name}=' for name in own)} with no value.\n"
            "To use yours, add Mail= with no value, and subscribe the address to them.")


def conflicts_of_repositories(values: Settings) -> Iterator[Conflict]:
    names, found = ("OtherRepositories", "Repository", "Previews"), repositories(values)
    if not values.get("Repository"):
        yield names, ("OtherRepositories needs Repository, which creates the role. Name the first repository in Repository, and its stacks in\n"
                      "Previews. To have no role, add OtherRepositories= with no value.")
        return
    for one, other in itertools.combinations(found, 2):
        pairs = [pair for pair in itertools.product(one.patterns, other.patterns) if overlap(*pair)]
        if one.name.lower() == other.name.lower():
            yield names, f"{one.name} is named twice. Give it all its patterns in one place, separated by spaces."
        elif pairs:
            rest = " ".join(pattern for pattern in one.patterns if pattern not in other.patterns)
            is_move = one == found[0] and rest and pairs[0][0] == pairs[0][1]
            yield names, (
                f"A stack can fit both {pairs[0][0]} of {one.name} and {pairs[0][1]} of {other.name}.\n"
                "Every repository has a pull request 42, so a close in one would delete the other's open preview.\n"
                "Give each pattern to one repository, and begin the names of its stacks with its own word. Previews has only those of Repository."
                + (f"\nIf it is the pattern of {other.name}, add 'Previews={rest}' to this command." if is_move else ""))
    if len(entries(values)) > OTHER_REPOSITORIES or trust_size(found) > TRUST_POLICY:
        yield names, (
            f"The trust policy of the role has no room for these {len(found)} repositories: IAM allows it {TRUST_POLICY} characters.\n"
            "Give the others a role of your own, as docs/reference/pipelines.md says, or a second installation with APP=<name>.")


def trust_size(found: list[Repository]) -> int:
    """The characters of the trust policy in team.yaml, in the partition with the longest name. Each repository has four subjects."""
    return 881 + sum(4 * len(one.name) + 2 * len(one.branch) + 98 for one in found)
