"""Sweeps that choose by tags, lifetimes and dates, and the mails that reach the owners."""

from __future__ import annotations

import json
import time

import pytest

import fleet
from app import REGION, App, error, message
from emulator import Emulator, seed
from mails import Mailbox


@pytest.fixture(scope="module")
def topic_app():
    """The app with one mail for a sweep, and its topic."""
    with Emulator(wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        yield App.deployed(emulator, ResultTopicArn=topic, SweepMails="one"), topic


@pytest.fixture(scope="module")
def app(topic_app):
    return topic_app[0]


def asked(stacks, **select):
    return {"name": "night", "confirm": "night", "select": {"stacks": [one.name for one in stacks], **select}}


def causes(found):
    return {one["stack"]: one.get("cause", one["code"]) for one in found["output"]["excluded"] if one["code"] != "NotNamed"}


def notified(app):
    """Waits for the notification of each execution, and answers them."""
    machines = (app.outputs["TeardownStateMachineArn"], app.outputs["SweepStateMachineArn"])
    return [app.notification(one["executionArn"]) for machine in machines for one in app.emulator.executions(machine)]


def test_a_stack_goes_if_it_has_the_tags_and_its_lifetime_is_over(app):
    def stack(name, env="preview", ttl="3d", hours_old=100):
        return fleet.stack(app.emulator, name, tags={"env": env, "ttl": ttl, "note": "hunter2-value"}, hours_old=hours_old)

    stacks = [stack("Over"), stack("Words", ttl="2 Days"), stack("Alive", ttl="1w"), stack("Fresh", hours_old=70), stack("Prod", env="prod"),
              stack("ProdMonths", env="prod", ttl="3m"), stack("Months", ttl="3m"), partly := stack("Partly"), longest := stack("Longest")]
    seed.table(partly, "Carts")
    seed.queue(longest, "Archive")
    longest.rows["Archive"]["properties"]["Tags"] = [{"Key": "env", "Value": "preview"}, {"Key": "ttl", "Value": "2 weeks"}]
    for one in (partly, longest):
        one.write(lastModified=int(time.time() * 1000) - 100 * fleet.HOUR)

    found = app.sweep(asked(stacks, tags={"env": "preview"}, lifetimeTag="ttl"))
    assert fleet.deleted(stacks) == ["Over", "Words"]
    assert all(one.survivors() == list(one.rows) for one in stacks[2:])
    assert error(found) == ("FAILED", "Partial") and found["output"]["counts"]["problems"] == 2
    assert causes(found) == {"Alive": "NotDue", "Fresh": "NotDue", "Longest": "NotDue", "Prod": "OtherTags", "ProdMonths": "OtherTags",
                             "Months": "AmbiguousUnit", "Partly": "PartlyTagged"}
    stored = {key: app.read(key) for key in app.keys("ebb/")}
    assert b'"note"' in stored["ebb/index/cdkd/states.json"]
    assert [key for key, body in stored.items() if b"hunter2" in body] == []


def test_a_date_with_one_meaning_deletes_and_the_others_have_a_cause(app):
    dates = {"Dotted": "31.12.2020", "Named": "Dec 31 2020", "Future": "31.12.2999", "Swapped": "01/02/2020",
             "Local": "2020-12-31T18:00:00", "Span": "7d"}
    stacks = [fleet.stack(app.emulator, name, tags={"after": date}) for name, date in dates.items()]
    found = app.sweep(asked(stacks, dueTag="after"))
    assert fleet.deleted(stacks) == ["Dotted", "Named"]
    assert causes(found) == {"Future": "NotDue", "Swapped": "AmbiguousDate", "Local": "NoZone", "Span": "Duration"}
    assert "day and month could be swapped" in app.notification(found["executionArn"])["text"]


def test_an_age_takes_words_and_the_answers_repeat_it(app):
    stacks = [fleet.stack(app.emulator, "Aged", hours_old=73), fleet.stack(app.emulator, "Young", hours_old=71)]
    dry_run = app.sweep(asked(stacks, olderThan="3min") | {"dryRun": True})["output"]
    assert dry_run["olderThan"] == "3 minutes" and "3 minutes" in dry_run["message"]
    assert "could mean minutes or months" in message(app.sweep(asked(stacks, olderThan="3M")))
    assert fleet.deleted(stacks) == []
    found = app.sweep(asked(stacks, olderThan="3 days"))
    assert fleet.deleted(stacks) == ["Aged"]
    assert "only what is older than 3 days" in app.notification(found["executionArn"])["text"]


def test_a_sweep_sends_one_mail_and_each_mail_has_its_owners(app, topic_app):
    notified(app)
    everyone, maria = Mailbox(app.emulator, topic_app[1]), Mailbox(app.emulator, topic_app[1], "maria")
    owners = {"Hers": "maria", "His": "jo", "Single": "maria", "Locked": "jo", "Nobody": ""}
    stacks = [fleet.stack(app.emulator, name, tags={"Owner": owner}) for name, owner in owners.items()]
    app.put(f"cdkd/Locked/{REGION}/lock.json", {"owner": "ci@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    app.sweep(asked(stacks[:2]))
    for one in stacks[2:]:
        app.tear_down(one.name)
    assert fleet.deleted(stacks) == ["Hers", "His", "Single", "Nobody"]

    events = {sent["detail"].get("stack"): sent["detail"].get("owner") for sent in notified(app)}
    assert {name: events[name] for name in owners} == owners | {"Nobody": None}, "each teardown still has its event"
    mails = everyone.take()
    swept, single = "ebb: sweep night: deleted", f"ebb: Single in {REGION}: deleted"
    attributes = {subject: mail.get("MessageAttributes", {}).get("owner", {}).get("Value") for subject, mail in mails.items()}
    assert json.loads(attributes.pop(swept)) == ["jo", "maria"]
    assert attributes == {single: "maria", f"ebb: Locked in {REGION}: not deleted (LockHeld)": "jo", f"ebb: Nobody in {REGION}: deleted": None}
    assert "\n  Hers (maria)\n" in mails[swept]["Message"] and "\nOwner: maria\n" in mails[single]["Message"]
    assert set(maria.take()) == {swept, single}
