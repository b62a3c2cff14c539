"""`delete-everything` overrides the template, but never a person, and calls one only if there is something to do."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from app import App
from emulator import Emulator, seed, until
from emulator.backdating import backdated
from mails import Mailbox
from preview_team import DeployedStack, exist, new_team
from recorded_history import replay
from reference_preview import days_ago

TODAY = "0.390.2"


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        yield App.deployed(emulator, AllowDeleteRetained="Shop*", Previews="Shop-stacked-pr-{number}-*", ResultTopicArn=topic, MaxStacks="2")


@pytest.fixture(scope="module")
def mailbox(app):
    return Mailbox(app.emulator, app.emulator.client("sns").create_topic(Name="results")["TopicArn"])


@pytest.fixture
def team(app, mailbox, tmp_path, name):
    app.wait_for_mails()
    mailbox.take_all()
    with new_team(app, tmp_path, name("Shop"), delete_data="false", delete_everything="true") as team:
        yield team
    app.wait_for_keepers()


def merged(team, number, *tables):
    """A merged preview of two days ago, whose parameter is deleted before its tables."""
    team.pull(number, closed_days_ago=0, is_merged=True)
    stack = DeployedStack(team.app.emulator, f"{team.name}-pr-{number}-Data")
    with backdated(stack.client("dynamodb"), days_ago(2)):
        for table in tables:
            seed.table(stack, table, deletionPolicy="Retain")
    seed.parameter(stack, "Setting", needs=tables)
    stack.write(lastModified=days_ago(2))
    return stack


def calls(team, mailbox):
    team.app.wait_for_mails()
    return [subject for subject, kind in mailbox.take_kinds() if kind != "routine"]


def tables_of(team):
    return [table for table in team.app.emulator.client("dynamodb").list_tables()["TableNames"] if table.lower().startswith(team.name.lower())]


def test_what_a_person_has_protected_or_shared_stays_with_one_mail_until_that_ends(team, mailbox):
    stack = merged(team, 42, "Protected", "Shared", "Plain")
    dynamodb = stack.client("dynamodb")
    dynamodb.update_table(TableName=stack.physical("Protected"), DeletionProtectionEnabled=True)
    statement = {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::111111111111:root"}, "Action": "dynamodb:GetItem",
                 "Resource": stack.arn("Shared")}
    dynamodb.put_resource_policy(ResourceArn=stack.arn("Shared"), Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    job = team.run("pull_request", 42)
    assert (job.code, stack.survivors(), len(calls(team, mailbox))) == (0, ["Protected", "Shared"], 1)
    assert "deletion protection that Ebb finds in no template" in job.annotations("warning")[0]
    assert team.ebb("leftovers", "delete", stack.name, "--delete-data", "--delete-retained", "--remove-protection", "--yes").code == 0
    calls(team, mailbox)
    assert (team.run("schedule").code, stack.survivors(), calls(team, mailbox)) == (0, ["Protected", "Shared"], [])
    dynamodb.delete_resource_policy(ResourceArn=stack.arn("Shared"))
    assert (team.run("schedule", remove_protection="true").outcomes, stack.survivors()) == ({42: "deleted"}, [])


def test_an_import_with_the_policy_delete_stays_and_what_a_cancelled_deployment_has_made_goes(team, mailbox):
    team.pull(42, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
    replay(team.app, "imported", f"{team.name}-pr-42-Legacy", cdkd=TODAY)
    key = f"cdkd/{team.name}-pr-42-Legacy/us-east-1/state.json"
    team.app.put(key, json.dumps(team.app.state(f"{team.name}-pr-42-Legacy")).replace('"Retain"', '"Delete"').encode())
    replay(team.app, "later-cancelled", f"{team.name}-pr-42-Jobs", cdkd=TODAY)
    assert team.ebb("unlock", f"{team.name}-pr-42-Jobs", "--yes").code == 0 and len(tables_of(team)) == 1
    dynamodb = team.app.emulator.client("dynamodb")
    assert (team.run("pull_request", 42).code, tables_of(team), len(calls(team, mailbox))) == (0, [], 1)
    dynamodb.delete_table(TableName="imported-legacyfa07bb5d-v1")
    until(lambda: "imported-legacyfa07bb5d-v1" not in dynamodb.list_tables()["TableNames"])
    assert (team.run("schedule").outcomes, team.run("schedule").outcomes, calls(team, mailbox)) == ({42: "gone"}, {}, [])


def test_a_keep_during_the_teardown_saves_the_table_whose_delete_has_not_begun(team, mailbox):
    stack = merged(team, 42, "Orders")
    with ThreadPoolExecutor() as pool, team.app.emulator.hold(service="ssm", action="DeleteParameter", match=stack.name) as delete:
        job = pool.submit(team.run, "pull_request", 42)
        delete.wait()
        team.ebb("keep", stack.name, "--for", "1d")
    assert (job.result().code, job.result().outcomes, stack.survivors(), calls(team, mailbox)) == (0, {42: "kept"}, ["Orders"], [])
    assert team.ebb("release", stack.name).code == 0
    assert (team.run("schedule").outcomes, stack.survivors()) == ({42: "deleted"}, [])


def test_after_a_stop_the_night_starts_nothing_names_the_data_and_fails(team):
    first, second, third = (merged(team, number, "Orders") for number in (1, 2, 3))
    with ThreadPoolExecutor() as pool, team.app.emulator.hold(service="ssm", action="DeleteParameter", match=second.name) as delete:
        job = pool.submit(team.run, "schedule")
        delete.wait()
        until(lambda: not team.app.state(first.name))
        assert team.ebb("stop", "pull-requests").code == 0
        job = job.result()
    assert (job.code, exist(first), third.survivors()) == (130, [False], ["Orders", "Setting"])
    assert f"Ebb has deleted {first.name}" in job.previews[1]["message"] and "may be lost: Orders" in job.previews[1]["message"]
    assert "is not deleted" in job.previews[3]["message"]


def test_a_night_deletes_a_table_once_its_last_user_is_gone_and_calls_no_one(app, mailbox, tmp_path):
    app.wait_for_mails()
    mailbox.take_all()
    with new_team(app, tmp_path, "Shop-stacked", delete_data="false", delete_everything="true") as team:
        base = merged(team, 42, "Orders")
        team.pull(43)
        stacked = seed.StackBuilder(app.emulator, f"{team.name}-pr-43-Api")
        seed.role(stacked, "Reader")
        seed.policy(stacked, "Grant", "Reader", ["dynamodb:GetItem"], base.arn("Orders"))
        stacked.write(lastModified=days_ago(2))
        assert (team.run("pull_request", 42).code, base.survivors()) == (0, ["Orders"])
        team.pull(43, closed_days_ago=0, is_merged=True)
        assert team.run("pull_request", 43).code == 0
        assert (team.run("schedule").outcomes, base.survivors(), calls(team, mailbox)) == ({42: "deleted"}, [], [])


def test_one_mail_names_all_previews_that_begin_to_need_attention(team, mailbox):
    for number in (1, 2, 3):
        team.pull(number, closed_days_ago=0, is_merged=True, opened_days_ago=1)
        team.deploy(f"{number}-Api", days=2)
    assert set(team.run("schedule").outcomes.values()) == {"doubtful"}
    assert calls(team, mailbox) == ["ebb: acme/shop: 3 previews need attention"]


def test_a_preview_from_which_another_imports_waits_in_silence_until_that_takes_long(team, mailbox):
    base, stacked = merged(team, 42, "Orders"), merged(team, 43)
    team.pull(43)
    stacked.write(lastModified=days_ago(2), imports=[{"sourceStack": base.name, "sourceRegion": "us-east-1", "exportName": base.name}])
    job = team.run("pull_request", 42)
    assert (job.code, job.outcomes, calls(team, mailbox)) == (0, {42: "waiting"}, [])
    base.write(lastModified=days_ago(16))
    team.pull(42, closed_days_ago=15, is_merged=True, opened_days_ago=30)
    assert (team.run("schedule").code, len(calls(team, mailbox)), base.survivors()) == (0, 1, ["Orders", "Setting"])


def test_the_log_group_of_a_function_stays_if_it_is_older_than_the_pull_request(team, mailbox):
    team.pull(42, closed_days_ago=0, is_merged=True)
    stack = DeployedStack(team.app.emulator, f"{team.name}-pr-42-Api")
    logs = stack.client("logs")
    seed.role(stack, "Role")
    for function, age in [("Old", 400), ("New", 1)]:
        seed.function(stack, function, "Role")
        with backdated(logs, days_ago(age)):
            logs.create_log_group(logGroupName=f"/aws/lambda/{stack.physical(function)}")
    stack.write(lastModified=days_ago(2))
    job = team.run("pull_request", 42)
    left = [group["logGroupName"] for group in logs.describe_log_groups(logGroupNamePrefix=f"/aws/lambda/{team.name}")["logGroups"]]
    assert (job.code, left, len(calls(team, mailbox))) == (0, [f"/aws/lambda/{stack.physical('Old')}"], 1)
