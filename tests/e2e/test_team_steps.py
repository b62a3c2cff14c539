"""What the installer refuses and prints for the repositories and Mail. No test needs an emulator; test_three_parameters.py has the wiring."""

from __future__ import annotations

import itertools
import json
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable
from typing import Any

import pytest
import yaml

from app import ROOT

sys.path.append(str(ROOT / "infra"))

import github_provider
import schedule
import target_roles
import team_steps
from aws import AwsError
from combinations import check_combinations
from make_params import split
from next_steps import print_next_steps
from repositories import overlap
from settings import read_settings
from team_steps import Installation, print_changes, print_team_steps

EXAMPLE = {"Previews": "Shop-pr-{number}-*", "Repository": "acme/shop", "Mail": "team@example.com"}
PATTERNS = json.loads((ROOT / "tests/preview-patterns.json").read_text())
BLOG = {"OtherRepositories": "acme/blog=Blog-pr-{number}-*"}
ACCOUNT, OTHER = "123456789012", "210987654321"
TOPIC = f"arn:aws:sns:us-east-1:{ACCOUNT}:own"
# The answers follow https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetOpenIDConnectProvider.html and
# https://docs.aws.amazon.com/sns/latest/api/API_GetTopicAttributes.html
NO_PROVIDER = AwsError("An error occurred (NoSuchEntity) when calling the GetOpenIDConnectProvider operation")
PROVIDER = {"ClientIDList": ["sts.amazonaws.com"]}
PENDING, CONFIRMED, EXPIRED, ONE_OF_EACH = (
    {"Attributes": {"SubscriptionsConfirmed": confirmed, "SubscriptionsPending": pending}} for confirmed, pending in ("01", "10", "00", "11"))
Printed = Callable[..., str]


@pytest.fixture
def printed(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Printed:
    """Returns a function that returns what the installer prints for these parameters. `answers` are those of AWS."""

    def run(values: dict[str, str], *, app: str = "ebb", region: str = "us-east-1",
            before: dict[str, str] | None = None, prints: Callable[[Installation], None] = print_team_steps, **answers: Any) -> str:
        def aws(service: str, *arguments: str) -> Any:
            about = "provider" if service == "iam" else arguments[-1].rpartition("-")[2]
            answer = ({"provider": NO_PROVIDER, "results": PENDING, "alarms": PENDING} | answers)[about]
            if isinstance(answer, AwsError):
                raise answer
            return answer

        monkeypatch.setattr(team_steps, "aws", aws)
        monkeypatch.setattr(github_provider, "aws", aws)
        prints(Installation(app, ACCOUNT, region, values if before is None else before, values))
        return capsys.readouterr().out

    return run


def workflow_in(text: str) -> str:
    return re.findall(r"^on:\n(?:[^\n`].*\n)+", text, re.MULTILINE)[0]


def steps_of_job(text: str) -> list[dict[str, Any]]:
    steps: list[dict[str, Any]] = yaml.safe_load(workflow_in(text))["jobs"]["teardown"]["steps"]
    return steps


def steps_in(text: str) -> list[str]:
    """The first three words of each numbered step."""
    found = re.findall(r"^(\d+)\. (\S+ \S+ \S+)", text, re.MULTILINE)
    assert [int(number) for number, _ in found] == list(range(1, len(found) + 1))
    return [words for _, words in found]


def command_in(text: str) -> list[str]:
    """The arguments of `ebb previews delete` on its first line."""
    return shlex.split(steps_of_job(text)[1]["run"].partition(" previews delete ")[2].partition("\\\n")[0])


ON_GITHUB = ["Save the workflow", "Give the workflow", "Run the new", "If that is"]


def test_the_guide_shows_the_workflow_that_the_installer_prints(printed: Printed) -> None:
    shown = re.findall(r"^```yaml\n(.*?)^```", (ROOT / "docs/guide/pipelines.md").read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)[0]
    assert shown == workflow_in(printed(EXAMPLE))


def test_the_example_leaves_nothing_to_fill_in(printed: Printed) -> None:
    text = printed(EXAMPLE, provider=PROVIDER)
    assert steps_in(text) == ["Open the link", *ON_GITHUB] and text.index("--dry-run") < text.index("\n1. ")
    assert "secret" not in text and "branch main of acme/shop" in text


def test_another_installation_has_its_name_region_and_branch(printed: Printed) -> None:
    text = printed(EXAMPLE | {"Repository": "Other-Org/web:release/next"}, app="null", region="eu-west-1")
    sign_in, delete = steps_of_job(text)
    assert (sign_in["with"]["role-to-assume"], sign_in["with"]["aws-region"]) == (f"arn:aws:iam::{ACCOUNT}:role/null-eu-west-1-github", "eu-west-1")
    assert command_in(text)[1:] == ["--app-name", "null"] and " null-query " in delete["run"] and "branch release/next of Other-Org/web" in text


def test_a_second_repository_gets_a_workflow_with_only_its_patterns(printed: Printed) -> None:
    added = printed(EXAMPLE | BLOG, before=EXAMPLE, prints=print_changes, provider=PROVIDER, results=CONFIRMED, alarms=CONFIRMED)
    assert (command_in(added), steps_in(added)) == (["Blog-pr-{number}-*"], ON_GITHUB) and "acme/blog" in added and "Shop" not in added
    assert printed(EXAMPLE | BLOG).count("\non:\n") == 2
    assert "OtherRepositories=" in printed(EXAMPLE) and "OtherRepositories=" not in added


def test_a_repository_that_a_new_value_has_replaced_is_named(printed: Printed) -> None:
    replaced = printed(EXAMPLE | {"Repository": "acme/blog", "Previews": "Blog-{number}"}, before=EXAMPLE, prints=print_changes)
    assert "acme/shop can no longer assume" in replaced and "'OtherRepositories=acme/shop=Shop-pr-{number}-*'" in replaced


@pytest.mark.parametrize(("roles", "flags"), [
    ([OTHER], ["--account", f"{ACCOUNT},{OTHER}"]), ([ACCOUNT, OTHER, "*"], ["--account", f"{ACCOUNT},{OTHER}"]), ([ACCOUNT], []), (["*"], []),
])
def test_the_workflow_names_the_accounts_that_the_parameters_name(printed: Printed, roles: list[str], flags: list[str]) -> None:
    text = printed(EXAMPLE | {"AllowedTargetRoles": ",".join(f"arn:aws:iam::{account}:role/ebb-target" for account in roles)})
    assert command_in(text)[1:] == flags and ("has a wildcard" in text) == ("*" in roles)


@pytest.mark.parametrize("patterns", PATTERNS["valid"])
def test_patterns_get_from_make_into_the_workflow(printed: Printed, patterns: str) -> None:
    params = f"PARAMS=Previews={patterns} Repository=acme/shop Mail=team@example.com"
    line = subprocess.check_output(["make", "--dry-run", "deploy", params], cwd=ROOT, env={"PATH": os.environ["PATH"]}, text=True)
    settings = read_settings(split(shlex.split(line)[-1]), "template")
    assert settings == EXAMPLE | {"Previews": patterns}
    assert command_in(printed(settings)) == patterns.replace(",", " ").split()


@pytest.mark.parametrize("setting", [
    *(f"Previews={one}" for one in PATTERNS["wrong"]), *(f"OtherRepositories=acme/blog={one}" for one in PATTERNS["wrong"]), "Mail=a@b.de,c@d.de",
    *(f"{name}={one}{patterns}" for name, patterns in (("Repository", ""), ("OtherRepositories", "=Blog-{number}"))
      for one in ("shop", "acme/*", "acme/shop.git", "acme/shop.git:main", "acme/..", "acme/shop:refs/heads/main", "acme/shop:a..b", "acme/shop:a/")),
    "Repository=acme/shop,acme/blog", "OtherRepositories=acme/blog", "OtherRepositories=acme/blog=A-{number},A-{number}-*",
])
def test_a_wrong_value_is_refused_with_an_example(setting: str) -> None:
    with pytest.raises(SystemExit, match=f"{re.escape(setting)} is not allowed.* such as "):
        read_settings([setting], "template")


@pytest.mark.parametrize("name", ["acme/shop.js", "acme/.github", "acme/git", "acme/shop.github.io:release/1.x", "acme/shop:references"])
def test_unusual_names_of_repositories_pass(name: str) -> None:
    settings = {"Repository": name, "OtherRepositories": f"{name}=A-{{number}} A-{{number}}-*, acme/blog=B-{{number}}"}
    assert read_settings(split(" ".join(f"{key}={value}" for key, value in settings.items())), "template") == settings


def test_a_team_with_its_own_role_learns_what_to_fill_in(printed: Printed) -> None:
    text = printed({"Previews": EXAMPLE["Previews"]})
    sign_in = steps_of_job(text)[0]["with"]
    assert (sign_in["role-to-assume"], sign_in["role-duration-seconds"]) == ("${{ secrets.PIPELINE_ROLE }}", 3600)
    assert steps_in(text) == ["Put the ARN", *ON_GITHUB] and f"arn:aws:iam::{ACCOUNT}:policy/ebb-us-east-1-pipeline" in text


def test_only_the_steps_that_apply_are_printed(printed: Printed) -> None:
    assert steps_in(printed(EXAMPLE, provider=PROVIDER, results=CONFIRMED, alarms=CONFIRMED)) == ON_GITHUB
    assert printed({}) == printed({"Mail": "team@example.com"}, results=CONFIRMED, alarms=CONFIRMED) == ""
    only_mail = printed({"Mail": "team@example.com"}, results=CONFIRMED)
    assert steps_in(only_mail) == ["Open the link"] and "in the mail that" in only_mail and "workflow" not in only_mail
    for unconfirmed in (EXPIRED, ONE_OF_EACH, AwsError("An error occurred (AuthorizationError)")):
        assert "both mails" in printed(EXAMPLE, results=unconfirmed)
    assert "both mails" in printed(EXAMPLE, before=EXAMPLE | {"Mail": "old@example.com"}, results=CONFIRMED, alarms=CONFIRMED)


@pytest.mark.parametrize(("answer", "words", "command"), [
    (NO_PROVIDER, "has no OIDC provider", "create-open-id-connect-provider"),
    (AwsError("An error occurred (AccessDenied) when calling"), "You may not call iam:GetOpenIDConnectProvider", "create-open-id-connect-provider"),
    (AwsError("An error occurred (Throttling) when calling"), "cannot tell", "create-open-id-connect-provider"),
    ({"ClientIDList": ["https://github.com/acme"]}, "Add the audience", "add-client-id-to-open-id-connect-provider"),
])
def test_the_step_for_the_provider_says_what_iam_has_answered(printed: Printed, answer: Any, words: str, command: str) -> None:
    step = printed(EXAMPLE, provider=answer).partition("\n1. ")[2].partition("\n2. ")[0]
    assert words in step and f"aws iam {command} " in step and step.endswith(" sts.amazonaws.com")


DENIED = AwsError("An error occurred (AccessDenied) when calling")


@pytest.mark.parametrize(("given", "answers", "words"), [
    (EXAMPLE, [NO_PROVIDER, {}], "Created GitHub's OIDC provider"),
    (BLOG, [NO_PROVIDER, DENIED], "Ask an administrator to run:\n"),
    (EXAMPLE, [PROVIDER], ""), (EXAMPLE, [DENIED], ""), ({"MaxStacks": "9"}, [], ""), ({"Repository": ""}, [], ""),
])
def test_only_a_command_that_names_a_repository_creates_a_missing_provider(
        monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], given: dict[str, str], answers: list[Any], words: str) -> None:
    left = list(answers)

    def aws(*_: str) -> Any:
        if isinstance(answer := left.pop(0), AwsError):
            raise answer
        return answer

    monkeypatch.setattr(github_provider, "aws", aws)
    github_provider.create_provider(given, ACCOUNT, "us-east-1")
    text = capsys.readouterr().out
    assert (left, bool(text)) == ([], bool(words)) and words in text


@pytest.mark.parametrize(("before", "has_workflow"), [
    ({}, True), (EXAMPLE | {"Previews": "Old-{number}"}, True), (EXAMPLE | {"Repository": ""}, True),
    (EXAMPLE | {"AllowedTargetRoles": f"arn:aws:iam::{OTHER}:role/ebb-target"}, True),
    (EXAMPLE | {"Mail": ""}, False), (EXAMPLE, False), (EXAMPLE | {"MaxStacks": "9"}, False),
])
def test_a_change_prints_the_workflow_only_if_that_is_another_one(printed: Printed, before: dict[str, str], has_workflow: bool) -> None:
    assert ("--dry-run" in printed(EXAMPLE, before=before, prints=print_changes)) == has_workflow


def test_an_update_names_the_target_roles_that_need_theirs(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    replies = {"old": {"answer": "the role old is older"}, "new": {"answer": None}, "closed": {"error": {"message": "it needs an ID"}}}
    monkeypatch.setattr(target_roles, "query", lambda _app, question: replies[question["place"]["target"]["roleArn"]])
    for roles, is_new_version, expected in (("new,any-*", False, []), ("old,new,closed,any-*", True, ["role old", "whether closed", "any-*"])):
        target_roles.print_roles_to_update("ebb", {"AllowedTargetRoles": roles}, is_new_version=is_new_version)
        lines = capsys.readouterr().out.splitlines()[2:]
        assert all(words in line for words, line in zip(expected, lines, strict=True))


def test_patterns_overlap_as_they_do_for_the_functions() -> None:
    for kind in ("overlapping", "apart"):
        for one, other in PATTERNS[kind]:
            found = [any(overlap(*pair[::order]) for pair in itertools.product(one.split(), other.split())) for order in (1, -1)]
            assert found == [kind == "overlapping"] * 2, (one, other)


@pytest.mark.parametrize(("given", "reason"), [
    ({"Previews": "Shop-pr-{number}-* Blog-pr-{number}-*"}, "(?s)can fit both Blog.*add 'Previews=Shop-pr-{number}-\\*' to"),
    ({"OtherRepositories": "acme/blog=B-{number}-*,acme/docs=B-{number}-Docs"}, "of acme/blog and B-{number}-Docs of acme/docs"),
    ({"OtherRepositories": "Acme/Shop=Admin-{number}"}, "named twice"),
    ({"Repository": ""}, "OtherRepositories needs Repository"),
    ({"OtherRepositories": ",".join(f"a/{name}={name}-{{number}}" for name in "bcdefghi")}, "no room"),
    ({"OtherRepositories": ",".join(f"acme/{name * 90}={name}-{{number}}" for name in "bcd")}, "no room"),
])
def test_repositories_that_do_not_go_together_are_refused(given: dict[str, str], reason: str) -> None:
    check_combinations("ebb", BLOG, EXAMPLE)
    with pytest.raises(SystemExit, match=reason):
        check_combinations("ebb", given, EXAMPLE | BLOG)


WITH_ROLE = {"Previews": EXAMPLE["Previews"], "Repository": "acme/shop"}
# Two sets of parameters that do not go together, the reason, and the ways out.
CONFLICTS = [
    ({"Repository": "acme/shop"}, {"Previews": ""}, "needs Previews", ["Previews=Shop-pr-{number}-*", "Repository="]),
    (WITH_ROLE, {"AllowStacks": "*"}, "could delete every stack", ["AllowStacks=", "AllowStacks=Dev-*", "Repository="]),
    (WITH_ROLE, {"AllowStacks": "Dev*, ?**,Test-*"}, "could delete every stack", ["AllowStacks=Dev*,Test-*", "Repository="]),
    ({"Mail": "team@example.com"}, {"ResultTopicArn": TOPIC}, "would get no message", ["ResultTopicArn=", "Mail="]),
    ({"Mail": "team@example.com"}, {"AlarmTopicArn": TOPIC}, "would get no message", ["AlarmTopicArn=", "Mail="]),
]


@pytest.mark.parametrize(("one", "other", "reason", "ways_out"), CONFLICTS)
def test_a_wrong_combination_is_refused_whichever_part_is_new(one: dict[str, str], other: dict[str, str], reason: str, ways_out: list[str]) -> None:
    for given, installed in ((one | other, {}), (one, other), (other, {"Previews": "Old-{number}"} | one)):
        with pytest.raises(SystemExit, match=rf"(?s){reason}.*Nothing was changed\.$") as refusal:
            check_combinations("ebb", given, installed)
        for way in ways_out:
            assert re.search(rf" {re.escape(way)}[ .]", str(refusal.value))
            check_combinations("ebb", given | read_settings([way], "template"), installed)


def test_only_an_installed_star_is_explained_by_an_update() -> None:
    for given, installed in ((WITH_ROLE, {"AllowStacks": "*"}), ({"AllowStacks": "*"}, WITH_ROLE)):
        with pytest.raises(SystemExit) as refusal:
            check_combinations("ebb", given, installed)
        assert ("updated from 0.9.0 has that value" in str(refusal.value)) == ("AllowStacks" in installed)


@pytest.mark.parametrize(("one", "other", "reason"), [conflict[:3] for conflict in CONFLICTS])
def test_no_combination_stops_a_pause(one: dict[str, str], other: dict[str, str], reason: str, capsys: pytest.CaptureFixture[str]) -> None:
    for repeated in ({}, one | other):
        check_combinations("ebb", {"Paused": "true"} | repeated, one | other)
        assert reason in capsys.readouterr().out.partition("Warning: ")[2]
    with pytest.raises(SystemExit, match=r"To pause Ebb at once, run:\n.* infra/configure Paused=true$"):
        check_combinations("ebb", {"Paused": "true"} | one, other)


@pytest.mark.parametrize("values", [EXAMPLE, EXAMPLE | {"AllowStacks": "*-test,Dev*"}, {"Previews": "A-{number}", "AllowStacks": "*"},
                                    {"ResultTopicArn": TOPIC, "AlarmTopicArn": TOPIC, "Mail": ""}])
def test_other_combinations_pass(values: dict[str, str], capsys: pytest.CaptureFixture[str]) -> None:
    check_combinations("ebb", values, {})
    assert capsys.readouterr().out == ""


@pytest.mark.parametrize(("values", "may_delete"), [({"AllowStacks": ",", "Previews": ""}, False), (EXAMPLE, True), ({"AllowStacks": "Dev*"}, True)])
def test_with_previews_ebb_may_delete_something(values: dict[str, str], may_delete: bool, capsys: pytest.CaptureFixture[str]) -> None:
    print_next_steps("ebb", "us-east-1", None, values)
    assert ("may delete nothing yet" not in capsys.readouterr().out) == may_delete


def test_a_change_of_mail_previews_a_schedule_with_a_notice(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(schedule, "query", lambda _app, question: {"answer": {"lines": [question["question"]]}})
    for hours, expected in (("24", "previewSchedule"), ("0", "")):
        schedule.print_preview("ebb", {"ScheduleExpression": "rate(1 day)", "ScheduleNoticeHours": hours}, {"Mail": ""})
        assert capsys.readouterr().out.strip() == expected
