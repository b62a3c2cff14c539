"""The command in an installation with `Previews`, `Repository` and `Mail`: its defaults, the doctor's checks, and schedules."""

from __future__ import annotations

import json

import pytest

from app import ACCOUNT, REGION, App
from emulator import Emulator, seed
from github_api import REPOSITORY
from preview_team import exist, new_team

PROVIDER = "https://token.actions.githubusercontent.com"


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Emulator(wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.deployed(emulator, AllowStacks="Dev", Previews="Shop-pr-{number}-*,Blog-pr-{number}", Repository=f"{REPOSITORY}:trunk",
                           Mail="team@example.com")
        with new_team(app, tmp_path_factory.mktemp("team"), "Shop") as team:
            yield team


def findings(team, *checks, flags=()):
    found = team.ebb("doctor", "--json", *flags).json["checks"]
    return [(one["status"], one["message"]) for one in found if one["check"] in checks]


def test_the_doctor_follows_a_team_from_its_installation_to_its_first_night(team):
    merged, still_open = team.deploy("1-Api"), team.deploy("2-Api")
    team.pull(1, closed_days_ago=0, is_merged=True)
    team.pull(2)
    blog, shop, workflow, uncovered, role, mails, alarms = findings(team, "previews", "workflow", "GitHub role", "mails", "alarms")
    assert (blog[0], shop) == ("warning", ("ok", "Shop-pr-{number}-* fits 2 stacks")) and blog[1].startswith("Blog-pr-{number} fits no")
    assert workflow[0] == "warning" and workflow[1].startswith("no night")
    assert uncovered[0] == "warning" and "Shop-pr-1-Api, Shop-pr-2-Api." in uncovered[1]
    assert role[0] == "failed" and f"aws iam create-open-id-connect-provider --url {PROVIDER}" in role[1]
    assert [(status, "Confirm the 1 subscription" in message) for status, message in (mails, alarms)] == [("warning", True)] * 2

    sns, topic = team.app.emulator.client("sns"), f"arn:aws:sns:{REGION}:{ACCOUNT}:ebb-mail-results"
    sns.subscribe(TopicArn=topic, Protocol="email", Endpoint="ana@example.com")
    for address, expected in (("ana@example.com", "warning"), ("team@example.com", "ok")):
        sns.confirm_subscription(TopicArn=topic, Token=address)
        assert [status for status, _ in findings(team, "mails")] == [expected]

    iam = team.app.emulator.client("iam")
    provider = iam.create_open_id_connect_provider(Url=PROVIDER, ClientIDList=["other"])["OpenIDConnectProviderArn"]
    assert [(status, provider in message) for status, message in findings(team, "GitHub role")] == [("failed", True)]
    iam.delete_open_id_connect_provider(OpenIDConnectProviderArn=provider)
    iam.create_open_id_connect_provider(Url=PROVIDER, ClientIDList=["sts.amazonaws.com"])

    refused = team.ebb("previews", "delete", "--yes", "--repository", "acme/other")
    assert (refused.code != 0, REPOSITORY in refused.err, exist(merged)) == (True, True, [True])
    night = team.ebb.having(GITHUB_REPOSITORY=None)("previews", "delete", "--yes")
    assert (night.code, exist(merged, still_open)) == (0, [False, True])
    checks = findings(team, "workflow", "GitHub role", "teardown", flags=["--teardown"])
    assert len(checks) >= 3 and {status for status, _ in checks} == {"ok"}


def test_a_schedule_that_can_delete_nothing_is_not_added_and_the_doctor_finds_one_that_exists(team):
    def add(name, pattern):
        tidy = ["--only-leftovers", "--older-than", "14d", "--delete-retained", "--delete-data"]
        return team.ebb("schedule", "add", name, pattern, *tidy, "--when", "rate(1 day)", "--yes")

    seed.StackBuilder(team.app.emulator, "Dev").write()
    refused = add("dev", "Dev*")
    assert refused.code != 0 and "AllowDeleteRetained" in refused.err
    assert add("tidy", "Shop-pr-*").code == 0
    assert [status for status, _ in findings(team, "schedules")] == ["ok"]

    scheduler = team.app.emulator.client("scheduler", REGION)
    stored = scheduler.get_schedule(Name="tidy", GroupName="ebb")
    target = stored["Target"] | {"Input": stored["Target"]["Input"].replace(json.dumps("Shop-pr-*"), json.dumps("Dev*"))}
    scheduler.update_schedule(Name="tidy", GroupName="ebb", Target=target, ScheduleExpression="rate(1 day)", FlexibleTimeWindow={"Mode": "OFF"})
    ((status, message),) = findings(team, "schedules")
    assert status == "failed" and "tidy will be refused: AllowDeleteRetained" in message
