"""What the template makes of Previews, Repository and Mail. tests/rights.md has the rights of the role. No emulator runs."""

from __future__ import annotations

import itertools
import json
import re
from typing import Any

import pytest

import removal
from app import ROOT
from combinations import trust_size
from limits import OTHER_REPOSITORIES
from render import render
from repositories import repositories
from role_policies import APP, REGION, Installed
from variables import Values, check_variables

TEMPLATE = render("template.yaml")
PREVIEWS = {"Previews": "Shop-pr-{number} Shop-pr-{number}-*"}
REPOSITORY = PREVIEWS | {"Repository": "acme/shop:trunk"}
OTHERS = {"OtherRepositories": "acme/blog=Blog-{number}, acme/docs=Docs-{number}"}
MAIL = {"Mail": "team@example.com"}
TOPICS = f"arn:aws:sns:{REGION}:{APP}"
OWN_TOPICS = {"ResultTopicArn": f"{TOPICS}:our-results", "AlarmTopicArn": f"{TOPICS}:our-alarms"}


def installed(given: dict[str, str]) -> Any:
    return Installed(TEMPLATE, "ebb", APP, given)


def variables(given: dict[str, str]) -> dict[str, dict[str, str]]:
    """The variables of each function, by its name."""
    ebb = installed(given)
    return {ebb.name(key): ebb.properties(key)["Environment"]["Variables"] for key in ebb.of_type("AWS::Lambda::Function")}


def takes_previews(text: str) -> bool:
    """CloudFormation matches the whole value."""
    return bool(re.fullmatch(TEMPLATE["Parameters"]["Previews"]["AllowedPattern"], text))


def test_previews_takes_the_patterns_that_the_functions_take() -> None:
    cases = json.loads((ROOT / "tests/preview-patterns.json").read_text())
    assert [text for text in cases["valid"] + cases["wrong"] if takes_previews(text)] == cases["valid"]


def test_previews_takes_every_short_pattern_that_follows_the_rules_and_no_other() -> None:
    def follows_the_rules(parts: tuple[str, ...]) -> bool:
        neighbours = {other for pair in itertools.pairwise(parts) for one, other in (pair, pair[::-1]) if one == "{number}"}
        return parts[0] == "a" and "{number}" in parts and "_" not in parts and neighbours <= {"a", "-"}

    every = [parts for length in range(1, 7) for parts in itertools.product(["a", "1", "-", "*", "?", "_", "{number}"], repeat=length)]
    assert ["".join(parts) for parts in every if takes_previews("".join(parts)) != follows_the_rules(parts)] == []


@pytest.mark.parametrize(("given", "reason"), [
    ({"Repository": "acme/shop"}, "Repository needs Previews"),
    *((REPOSITORY | {"AllowStacks": stacks}, "only wildcards") for stacks in ("*", "Dev*, *", "**", "?*", "*?")),
    *((MAIL | {name: arn}, "Mail creates") for name, arn in OWN_TOPICS.items()),
])
def test_cloudformation_refuses_what_does_not_go_together(given: dict[str, str], reason: str) -> None:
    [refusal] = installed(given).refusals()
    assert reason in refusal


@pytest.mark.parametrize("given", [{}, PREVIEWS | {"AllowStacks": "*"}, REPOSITORY | MAIL | {"AllowStacks": "Dev*,*-test"}, REPOSITORY | OWN_TOPICS])
def test_cloudformation_takes_the_ways_out(given: dict[str, str]) -> None:
    assert installed(given).refusals() == []


@pytest.mark.parametrize(("given", "added"), [
    (PREVIEWS, set()),
    (OWN_TOPICS, set()),
    (REPOSITORY, {"GitHubRole"}),
    (MAIL, {"ResultTopic", "ResultSubscription", "AlarmTopic", "AlarmTopicPolicy", "AlarmSubscription"}),
])
def test_each_parameter_adds_only_its_own_resources(given: dict[str, str], added: set[str]) -> None:
    assert installed(given).existing.keys() ^ installed({}).existing.keys() == added


def test_a_variable_exists_only_while_its_parameter_is_set() -> None:
    assert [name for name, own in variables({}).items() if own.keys() & {"EBB_PREVIEWS", "EBB_REPOSITORY"}] == []
    found = variables(REPOSITORY)
    assert {own["EBB_PREVIEWS"] for own in found.values()} == {PREVIEWS["Previews"]}
    assert {name: own["EBB_REPOSITORY"] for name, own in found.items() if "EBB_REPOSITORY" in own} == {"ebb-query": "acme/shop:trunk"}


@pytest.mark.parametrize("given", [{}, PREVIEWS, REPOSITORY, MAIL, OWN_TOPICS, REPOSITORY | MAIL | OTHERS])
def test_the_installer_counts_each_byte_of_the_variables(given: dict[str, str]) -> None:
    sizes = {name: len(json.dumps(own, separators=(",", ":"))) for name, own in variables(given).items()}
    assert Values(TEMPLATE, given, "ebb", APP, REGION).sizes() == sizes


@pytest.mark.parametrize("others", [0, 1, OTHER_REPOSITORIES])
def test_the_trust_policy_has_each_repository_and_the_installer_knows_its_size(others: int) -> None:
    given = REPOSITORY | {"OtherRepositories": ",".join(f"acme/r{n}:release/{n}=R{n}-{{number}}" for n in range(others))}
    trust = installed(given).properties("GitHubRole")["AssumeRolePolicyDocument"]
    branches = trust["Statement"][1]["Condition"]["StringLike"]["token.actions.githubusercontent.com:sub"][::2]
    assert branches == ["repo:acme/shop:ref:refs/heads/trunk", *(f"repo:acme/r{n}:ref:refs/heads/release/{n}" for n in range(others))]
    in_longest_partition = json.dumps(trust, separators=(",", ":")).replace("arn:aws:", "arn:aws-us-gov:")
    assert len(in_longest_partition) == trust_size(repositories(given))


def test_only_a_template_for_a_folder_with_the_command_serves_it() -> None:
    code = {"ArtifactBucket": "code", "ArtifactPrefix": "ebb/1a/"}
    serving = Installed(render("template.yaml", "2b" * 32), "ebb", APP, code).properties("QueryFunction")["Environment"]["Variables"]
    assert serving["EBB_COMMAND"] == f"s3://code/ebb/1a/ebb-linux-x86_64 {'2b' * 32}" and "EBB_COMMAND" not in variables(code)["ebb-query"]


def test_the_installer_names_previews_if_it_is_too_long() -> None:
    with pytest.raises(SystemExit, match="The longest is Previews"):
        check_variables(TEMPLATE, {"Previews": ",".join(f"Shop{n}-pr-{{number}}" for n in range(200))}, "ebb", APP, REGION)


def test_the_role_has_the_boundary_and_lasts_for_the_workflow_of_the_guide() -> None:
    boundary = f"arn:aws:iam::{APP}:policy/boundary"
    ebb = installed(REPOSITORY | {"PermissionsBoundaryArn": boundary})
    role = ebb.properties("GitHubRole")
    asked = re.findall(r"role-duration-seconds: (\d+)", (ROOT / "docs/guide/pipelines.md").read_text())
    assert role["PermissionsBoundary"] == boundary and role["MaxSessionDuration"] >= max(map(int, asked))
    assert ebb.outputs()["GitHubRoleArn"] == f"arn:aws:iam::{APP}:role/ebb-{REGION}-github"
    assert "GitHubRoleArn" not in installed(PREVIEWS).outputs()


@pytest.mark.parametrize(("given", "results", "alarms", "mails"), [
    (MAIL | {"SweepMails": "each"}, f"{TOPICS}:ebb-mail-results", f"{TOPICS}:ebb-mail-alarms", "one"),
    (OWN_TOPICS, *OWN_TOPICS.values(), "each"),
    ({}, "", "", "each"),
])
def test_every_part_uses_the_same_topics(given: dict[str, str], results: str, alarms: str, mails: str) -> None:
    ebb = installed(given)
    assert {(own["EBB_RESULT_TOPIC_ARN"], own["EBB_ALARM_TOPIC_ARN"]) for own in variables(given).values()} == {(results, alarms)}
    query = variables(given)["ebb-query"]
    assert query["EBB_HAS_RESULT_TOPIC"] == ("1" if given else "0")
    assert json.loads(ebb.properties("EndedRule")["Targets"][0]["InputTransformer"]["InputTemplate"])["topic"] == results
    assert ebb.properties("SweepStateMachine")["DefinitionSubstitutions"]["ResultTopicArn"] == results
    assert ebb.properties("NotifyStateMachine")["DefinitionSubstitutions"]["SweepMails"] == mails
    assert {",".join(ebb.properties(key)["AlarmActions"]) for key in ebb.of_type("AWS::CloudWatch::Alarm")} == {alarms}


def test_no_part_reads_a_parameter_of_a_topic_without_asking_for_mail() -> None:
    text = json.dumps([TEMPLATE["Resources"], TEMPLATE["Outputs"]])
    for topic in ("ResultTopic", "AlarmTopic"):
        rest = text.replace(json.dumps({"Fn::If": ["HasMail", {"Ref": topic}, {"Ref": f"{topic}Arn"}]}), "")
        assert rest != text and f'"Ref": "{topic}Arn"' not in rest and f"${{{topic}Arn}}" not in rest


def test_only_the_results_are_filtered() -> None:
    ebb, email = installed(MAIL), {"Protocol": "email", "Endpoint": MAIL["Mail"]}
    kinds = {"kind": ["attention", "notice", "swept"]}
    assert ebb.properties("ResultSubscription") == email | {"TopicArn": f"{TOPICS}:ebb-mail-results", "FilterPolicy": kinds}
    assert ebb.properties("AlarmSubscription") == email | {"TopicArn": f"{TOPICS}:ebb-mail-alarms"}


def test_a_removal_says_that_only_the_teams_own_topics_and_its_workflow_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    def staying(given: dict[str, str]) -> list[str]:
        values = [{"ParameterKey": name, "ParameterValue": value} for name, value in given.items()]
        return removal.what_stays({"StackName": "ebb", "Parameters": values, "Outputs": []})

    monkeypatch.setattr(removal, "aws", lambda *_: {"Schedules": []})
    assert staying(PREVIEWS | MAIL) == []
    [topics], [workflow] = staying(OWN_TOPICS), staying(REPOSITORY)
    assert topics.startswith("Your topics stay") and workflow.startswith("The workflow in acme/shop stays")
