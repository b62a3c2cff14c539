"""Writes the subjects of GitHub's tokens into the trust policy of the role for GitHub. A template has no loops, so each entry that
OtherRepositories can have gets a condition."""

from __future__ import annotations

from typing import Any

from limits import OTHER_REPOSITORIES

Json = dict[str, Any]
SUBJECT = "token.actions.githubusercontent.com:sub"


def part(text: Any, separator: str, index: int, default: str = "") -> Json:
    """The padding gives the list that item, also while the text is empty."""
    padded = {"Fn::Join": ["", [text, (separator + default) * index]]} if index else text
    return {"Fn::Select": [index, {"Fn::Split": [separator, padded]}]}


def entry(index: int) -> Json:
    """An entry of OtherRepositories, or the empty text."""
    return part({"Fn::Join": [",", {"Ref": "OtherRepositories"}]}, ",", index)


def subjects(repository: Json, ending: str) -> list[Json]:
    """The subject with names, and the one with names and any IDs."""
    name = part(repository, ":", 0)
    variables = {"Owner": part(name, "/", 0), "Name": part(name, "/", 1)}
    if "${Branch}" in ending:
        variables["Branch"] = part(repository, ":", 1, default="main")
    return [{"Fn::Sub": [f"repo:{form}:{ending}", variables]} for form in ("${Owner}/${Name}", "${Owner}@*/${Name}@*")]


def fill_in(template: Json) -> None:
    """In team.yaml, each statement has only the ending of its subjects."""
    conditions = [f"HasOtherRepository{index + 1}" for index in range(OTHER_REPOSITORIES)]
    for index, condition in enumerate(conditions):
        template["Conditions"][condition] = {"Fn::Not": [{"Fn::Equals": [entry(index), ""]}]}
    for statement in template["Resources"]["GitHubRole"]["Properties"]["AssumeRolePolicyDocument"]["Statement"]:
        like = statement["Condition"]["StringLike"]
        ending = like[SUBJECT]
        like[SUBJECT] = subjects({"Ref": "Repository"}, ending)
        for index, condition in enumerate(conditions):
            repository = part(entry(index), "=", 0)
            like[SUBJECT] += [{"Fn::If": [condition, one, {"Ref": "AWS::NoValue"}]} for one in subjects(repository, ending)]
