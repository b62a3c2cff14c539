"""`ebb keep` and `ebb release` take patterns. Rust tests the rule, and these its wiring, with only the policies that the manual names."""

from __future__ import annotations

import json
import time

import pytest

from app import ACCOUNT, REGION
from emulator import seed
from emulator.seed.builder import STATE_BUCKET
from objecting import Person, installed
from other_account import OTHER, STATE, TARGET, OtherStack, with_parameter

EUROPE = "eu-west-1"


@pytest.fixture(scope="module")
def app():
    with installed() as app:
        yield app


@pytest.fixture
def operator(app, tmp_path):
    return Person(app.emulator, f"ebb-{REGION}-pipeline", f"ebb-{REGION}-operator").terminal(tmp_path)


def deploy(app, name, region=REGION):
    return with_parameter(seed.StackBuilder(app.emulator, name, region))


def sweep(app, pattern, **fields):
    return app.sweep({"name": "previews", "confirm": "previews", "select": {"names": [pattern]}, **fields})


def results(ran):
    lines = [json.loads(line) for line in ran.out.splitlines()]
    return [(line.get("stack"), line.get("region"), line["result"]) for line in lines]


def keeps(app, start):
    return [key.removeprefix("ebb/kept/cdkd/").removesuffix(".json") for key in app.keys(f"ebb/kept/cdkd/{start}")]


def test_the_stacks_of_a_pattern_survive_a_sweep_in_every_region_until_their_release(app, operator):
    preview = [deploy(app, "Shop-pr-42-Api", EUROPE), deploy(app, "Shop-pr-42-Api"), deploy(app, "Shop-pr-42-Web")]
    other = deploy(app, "Shop-pr-420-Api")
    kept = operator("keep", "Shop-pr-42-*", "--for", "7d")
    assert kept.code == 0
    assert [line.partition(" is kept until ")[0] for line in kept.out.splitlines()] == [f"{one.name} in {one.region}" for one in preview]
    sweep(app, "Shop-pr-*")
    assert [one.survivors() for one in preview] == [["Setting"]] * 3 and other.survivors() == []

    narrowed = operator("release", "Shop-pr-42-*", "--stack-region", EUROPE, "--json")
    assert (narrowed.code, results(narrowed)) == (0, [("Shop-pr-42-Api", EUROPE, "Released")])
    released = operator("release", "Shop-pr-42-*", "--json")
    assert released.code == 0
    assert results(released) == [
        ("Shop-pr-42-Api", EUROPE, "NothingToDo"), ("Shop-pr-42-Api", REGION, "Released"), ("Shop-pr-42-Web", REGION, "Released")]
    sweep(app, "Shop-pr-*")
    assert [one.survivors() for one in preview] == [[]] * 3


def test_a_pattern_without_a_match_stops_no_other_word_but_a_wrong_name_does(app, operator):
    for name in ("Mix-Api", "Mix-Web", "Mixer"):
        deploy(app, name)
    wrong = operator("keep", "Mix-*", "Mixre", "--for", "1d")
    assert (wrong.code, keeps(app, "Mix")) == (1, []) and "name only 'Mix-*'" in wrong.err
    ran = operator("keep", "Mix-Web", "mix-*", "Mix-*", "Mixer", "Mix-A??", "--for", "1d", "--json")
    assert ran.code == 1 and "did you mean Mix-Api, Mix-Web?" in ran.err
    assert results(ran) == [("Mix-Web", REGION, "Kept"), ("Mix-Api", REGION, "Kept"), ("Mixer", REGION, "Kept"), (None, None, "StackNotFound")]
    assert keeps(app, "Mix") == [f"Mix-Api/{REGION}", f"Mix-Web/{REGION}", f"Mixer/{REGION}"]
    assert "Mix-Api" in operator.shell(ran.command("To see the names")).out


def test_a_pattern_takes_only_the_stacks_of_the_named_account(app, operator):
    theirs = with_parameter(OtherStack(app.emulator, "Far-42-Api"))
    ours = deploy(app, "Far-42-Api")
    kept = operator("keep", "Far-42-*", "--for", "1d", "--account", OTHER, "--json")
    assert (kept.code, kept.json["account"]) == (0, OTHER)
    sweep(app, "Far-42-*", accountIds=[ACCOUNT, OTHER])
    there = theirs.client("ssm").get_parameters(Names=[theirs.physical("Setting")])
    assert len(there["Parameters"]) == 1 and ours.survivors() == []
    assert operator("release", "Far-42-*", "--role-arn", TARGET["roleArn"], "--json").json["result"] == "Released"
    assert theirs.client("s3").list_objects_v2(Bucket=STATE, Prefix="ebb/kept/")["KeyCount"] == 0


def test_a_pattern_takes_only_the_stacks_of_the_named_prefix(app, operator):
    deploy(app, "Team-Api")
    seed.StackBuilder(app.emulator, "Team-Web").write(prefix="team")
    assert operator("keep", "Team-*", "--for", "1d", "--state-prefix", "team").code == 0
    assert (app.keys("ebb/kept/team/"), keeps(app, "Team")) == ([f"ebb/kept/team/Team-Web/{REGION}.json"], [])


def test_a_pattern_keeps_a_first_deployment_that_has_only_its_lock(app, operator):
    now = int(time.time() * 1000)
    app.put(f"cdkd/New-Api/{REGION}/lock.json", {"owner": "runner@ci:1", "timestamp": now, "expiresAt": now + 3_600_000, "operation": "deploy"})
    assert operator("keep", "New-*", "--for", "1d").code == 0
    assert keeps(app, "New") == [f"New-Api/{REGION}"]


def test_a_release_finds_the_keep_of_a_stack_that_cdkd_has_destroyed(app, operator):
    state = seed.StackBuilder(app.emulator, "Gone-Api", EUROPE).write()
    deploy(app, "Gone-Web")
    assert operator("keep", "Gone-*", "--for", "1d").code == 0
    app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=state)
    released = operator("release", "Gone-*", "--json")
    assert results(released) == [("Gone-Web", REGION, "Released"), ("Gone-Api", EUROPE, "Released")]
    assert (released.code, keeps(app, "Gone")) == (0, [])


def test_nested_stacks_that_share_a_keep_are_both_told_of_its_release(app, operator):
    for name in ("Lost-Parent~Api", "Lost-Parent~Db"):
        deploy(app, name)
    assert operator("keep", "Lost-*", "--for", "1d").code == 0
    released = operator("release", "Lost-*", "--json")
    assert results(released) == [("Lost-Parent~Api", REGION, "Released"), ("Lost-Parent~Db", REGION, "Released")]


def test_only_a_name_keeps_leftovers_and_a_pattern_releases_them(app, operator):
    stack = seed.StackBuilder(app.emulator, "Left-Data")
    seed.parameter(stack, "Setting", deletionPolicy="Retain")
    stack.write()
    assert app.tear_down(stack.name)["status"] == "SUCCEEDED"
    ran = operator("keep", "Left-*", "--for", "1d")
    assert (ran.code, keeps(app, "Left")) == (1, []) and f"no deleted stack, such as Left-Data in {REGION}" in ran.out
    kept = operator("keep", "Left-Data", "--for", "1d")
    assert kept.code == 0 and f"Left-Data in {REGION} is already deleted, so only its leftovers are kept until" in kept.out
    assert "Wrote restore-" in operator.shell(kept.command("To restore the stack")).out
    assert results(operator("release", "Left-*", "--json")) == [("Left-Data", REGION, "Released")] and keeps(app, "Left") == []


def test_a_nested_stack_and_an_unreadable_state_are_kept_but_an_unknown_region_is_an_error(app, operator):
    for name in ("Odd-Tree", "Odd-Tree~Db"):
        deploy(app, name)
    broken = [f"cdkd/Odd-Broken/{REGION}/state.json", "cdkd/Odd-Legacy/state.json"]
    for key in broken:
        app.put(key, b"{")
    ran = operator("keep", "Odd-*", "--for", "1d", "--json")
    for key in broken:
        app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=key)
    assert results(ran) == [("Odd-Broken", REGION, "Kept"), ("Odd-Tree", REGION, "Kept"), (None, None, "Error")]
    assert ran.code == 1 and "Odd-Legacy matches, but nothing was changed for it" in ran.err


def test_a_failed_list_changes_nothing(app, operator):
    deploy(app, "Blind-Api")
    app.emulator.add_faults({"service": "s3", "action": "ListObjectsV2", "code": "AccessDenied", "status": 403, "forever": True})
    ran = operator("keep", "Blind-*", "--for", "1d")
    app.emulator.remove_faults()
    assert (ran.code, keeps(app, "Blind")) == (1, []) and "cannot list the stacks" in ran.err


def test_a_stack_that_cannot_be_kept_stops_no_other(app, operator):
    for name in ("Half-Api", "Half-Web"):
        deploy(app, name)
    app.emulator.add_faults({"service": "s3", "action": "PutObject", "match": "Half-Api", "code": "AccessDenied", "status": 403, "forever": True})
    ran = operator("keep", "Half-*", "--for", "1d", "--json")
    assert [(stack, result == "Kept") for stack, _, result in results(ran)] == [("Half-Api", False), ("Half-Web", True)]
    assert (ran.code, keeps(app, "Half")) == (1, [f"Half-Web/{REGION}"])


def test_a_sender_has_to_name_its_stacks(app, tmp_path):
    with_parameter(OtherStack(app.emulator, "Sent-Api"))
    sender = Person(app.emulator, "ebb-target-sender", account=OTHER).terminal(tmp_path)
    ran = sender("keep", "Sent-Api", "Sent-*", "--for", "1d", "--app-account", ACCOUNT)
    assert ran.code == 1 and "Sent-*: name each stack" in ran.err
    assert app.emulator.client("s3", account=OTHER).list_objects_v2(Bucket=STATE, Prefix="ebb/kept/cdkd/Sent")["KeyCount"] == 0


def test_plan_and_destroy_still_refuse_a_pattern(app, operator):
    stack = deploy(app, "Named-Api")
    for command in (["plan", "Named-*"], ["destroy", "Named-*", "--yes"]):
        ran = operator(*command)
        assert ran.code == 1 and "STACK is one name, not a pattern" in ran.err
    assert stack.survivors() == ["Setting"]
