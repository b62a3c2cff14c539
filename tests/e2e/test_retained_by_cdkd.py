"""What `cdkd destroy` has retained is listed, and `delete-everything` deletes it a week after one mail."""

from __future__ import annotations

import json
import shlex

import pytest

from app import App
from emulator import Emulator
from mails import Mailbox, kind
from preview_team import new_team
from recorded_history import replay
from reference_preview import days_ago


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        yield App.deployed(emulator, AllowDeleteRetained="Shop*", ResultTopicArn=topic)


def notices(app, mailbox):
    app.wait_for_mails()
    return [mail for mail in mailbox.take_all() if kind(mail) != "routine"]


def test_a_first_life_is_listed_announced_once_and_deleted_a_week_later_unless_someone_saves_it(app, tmp_path, name):
    with new_team(app, tmp_path, name("Shop"), delete_data="false", delete_everything="true") as team:
        def tables():
            return [table for table in app.emulator.client("dynamodb").list_tables()["TableNames"] if table.startswith(team.name)]

        stacks = [f"{team.name}-pr-{number}-Data" for number in (1, 2)]
        for number, stack in enumerate(stacks, 1):
            team.pull(number, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
            replay(app, "second-life", stack, cdkd="0.390.2")
        first, second = tables()
        assert "cdkd has retained it" in " ".join(team.ebb("leftovers", stacks[0], "--verbose").out.split())

        close = team.run("pull_request", 1)
        assert (close.code, tables()) == (0, [first, second]) and "something stays in AWS" in close.previews[1]["message"]
        assert any("no one would get the mail" in warning for warning in close.annotations("warning"))

        mailbox = Mailbox(app.emulator, app.emulator.client("sns").create_topic(Name="results")["TopicArn"])
        assert team.run("schedule").code == 0
        [mail] = notices(app, mailbox)
        assert first in mail["Message"] and second in mail["Message"]
        assert (team.run("schedule").outcomes, notices(app, mailbox), tables()) == ({1: "waiting", 2: "waiting"}, [], [first, second])

        save = next(line for line in mail["Message"].splitlines() if f"ebb save {stacks[1]}" in line)
        assert team.ebb(*shlex.split(save)[1:]).code == 0
        for stack in stacks:
            key = f"ebb/leftovers/cdkd/{stack}/us-east-1.json"
            stored = json.loads(app.read(key))
            for entry in stored["entries"]:
                if "announcedAt" in entry:
                    entry["announcedAt"] = days_ago(7)
            app.put(key, stored)
        night = team.run("schedule")
        assert (night.code, night.outcomes[1], tables(), notices(app, mailbox)) == (0, "deleted", [second], [])
    app.wait_for_keepers()
