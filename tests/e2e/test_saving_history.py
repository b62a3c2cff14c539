"""`ebb save` takes data that only a stack's history names, and the merge spares it. functions/service has the rule, for every history."""

from __future__ import annotations

import pytest

from app import App
from emulator import Emulator
from mails import Mailbox
from preview_team import new_team
from recorded_history import replay


@pytest.fixture(scope="module")
def emulator():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield emulator


def test_the_merge_spares_a_renamed_and_a_rolled_back_table_with_their_keys_and_asks_for_no_one(emulator, tmp_path):
    topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
    mailbox = Mailbox(emulator, topic)
    app = App.with_its_own_rights(emulator, AllowDeleteRetained="Shop*", ResultTopicArn=topic)
    with new_team(app, tmp_path, "Shop", delete_data="false", delete_everything="true") as team:
        # The recorded states have the date of their recording.
        team.pull(42, closed_days_ago=0, is_merged=True, opened_days_ago=20 * 365)
        data, jobs, control = (f"Shop-pr-42-{part}" for part in ("Data", "Jobs", "Control"))
        keys = replay(app, "renamed", data) + replay(app, "rolled-back", jobs) + replay(app, "renamed", control)
        # Only an old version of the state names the key.
        saved = team.ebb("save", data, "OrdersA9B65338")
        assert saved.code == 0 and f"table Orders ({data}-OrdersA9B65338)" in saved.out and keys[0] in saved.out
        assert team.ebb("save", jobs, f"{jobs}-OrdersA9B65338").code == 0

        merge, night = team.run("pull_request", 42), team.run("schedule")
    app.wait_for_keepers()
    assert emulator.client("dynamodb").list_tables()["TableNames"] == [f"{data}-OrdersA9B65338", f"{jobs}-OrdersA9B65338"]
    assert [emulator.client("kms").describe_key(KeyId=key)["KeyMetadata"]["KeyState"] for key in keys] == ["Enabled", "Enabled", "PendingDeletion"]
    assert (merge.code, merge.outcomes, merge.annotations("warning"), night.code, night.outcomes) == (0, {42: "deleted"}, [], 0, {42: "gone"})
    assert mailbox.take_kinds() == []
