"""How many calls the search for the mappings of an API takes. The tests count calls, and measure no time."""

from __future__ import annotations

import json
from collections import Counter

import pytest

from app import App, error, message, outcome
from emulator import Emulator
from emulator.seed import previews
from outcomes import DELETED

DOMAINS = 4
THROTTLE = {"service": "apigatewayv2", "action": "GetApiMappings", "code": "TooManyRequestsException", "status": 429}


@pytest.fixture(scope="module")
def app():
    """On an emulator of its own, because the domains of other tests would count, too."""
    with Emulator() as emulator:
        yield App.deployed(emulator)


@pytest.fixture(scope="module")
def domains(app):
    return previews.custom_domains(app.emulator, DOMAINS)


@pytest.fixture(scope="module")
def zone(app):
    return previews.shared_zone(app.emulator)


@pytest.fixture
def stack(app, domains, zone, name):
    made = previews.preview(app.emulator, name("Preview"), zone)
    made.write()
    return made


def counted(app, run, *faults):
    """The result of `run`, and how often it read the mappings of each domain."""
    before = len(app.emulator.fired())
    app.emulator.add_faults(*faults, {"action": "GetApiMappings", "agent": "rust", "forever": True})
    found = run()
    app.emulator.remove_faults()
    return found, Counter(call["path"].split("/")[3] for call in app.emulator.fired()[before:] if call["action"] == "GetApiMappings")


def test_the_checks_of_an_api_and_its_stage_read_each_domain_once(app, stack, domains):
    found, reads = counted(app, lambda: app.tear_down(stack.name, dryRun=True))
    assert (outcome(found), reads) == (("SUCCEEDED", "DryRun"), dict.fromkeys(domains, 1))
    found, reads = counted(app, lambda: app.tear_down(stack.name))
    assert (outcome(found), reads, stack.survivors()) == (DELETED, dict.fromkeys(domains, 1), [])


def test_a_throttled_check_continues_where_it_was_and_still_refuses(app, stack, domains):
    previews.map_by_hand(stack, domains[0])
    found, reads = counted(app, lambda: app.tear_down(stack.name), THROTTLE | {"skip": DOMAINS - 1})
    assert error(found) == ("FAILED", "Refused") and f"the mapping of {domains[0]}/{stack.name}" in message(found)
    assert stack.survivors() == list(stack.rows)
    # The throttled read is repeated, and at most one more: that of the domain with the mapping.
    assert set(reads) == set(domains) and DOMAINS + 1 <= reads.total() <= DOMAINS + 2


def test_a_delete_finds_a_mapping_that_was_made_after_the_check(app, stack, domains):
    with app.emulator.hold(action="DeleteStage", match=stack.physical("Api")) as delete:
        run = app.start({"stack": stack.name, "region": stack.region, "confirm": stack.name, "deleteData": True})
        delete.wait()
        previews.map_by_hand(stack, domains[1])
    assert outcome(app.emulator.wait(run)) == DELETED and stack.survivors() == []
    assert stack.client("apigatewayv2").get_api_mappings(DomainName=domains[1]).get("Items", []) == []


def test_the_checks_are_made_one_by_one_if_their_common_call_fails(app, stack, domains):
    previews.map_by_hand(stack, domains[2])
    crash = {"service": "lambda", "action": "Invoke", "match": "checkAll", "code": "InvalidRequestContentException"}
    found, reads = counted(app, lambda: app.tear_down(stack.name), crash)
    assert (error(found), reads, stack.survivors()) == (("FAILED", "Refused"), dict.fromkeys(domains, 2), list(stack.rows))


def test_the_checks_of_a_sweep_share_a_hint_that_is_deleted_at_its_end(app, zone, domains, name):
    """How many reads it saves depends on the time, so unit tests count them."""
    mapped, plain = (previews.preview(app.emulator, name(title), zone) for title in ("Mapped", "Plain"))
    previews.map_by_hand(mapped, domains[3])
    for one in (mapped, plain):
        one.write()
    night = {"name": "night", "confirm": "night", "select": {"stacks": [mapped.name, plain.name]}}
    for request in (night | {"dryRun": True}, night):
        with app.emulator.hold(service="lambda", action="Invoke", match="summarize") as end:
            sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], request)
            end.wait()
            (key,) = app.keys("ebb/results/cdkd/_sweeps/")
            assert json.loads(app.read(key))["domains"][f"{domains[3]}+"]["apis"] == [mapped.physical("Api")]
        app.emulator.wait(sweep)
        assert app.versions("ebb/results/cdkd/_sweeps/") == []
    assert (mapped.survivors(), plain.survivors()) == (list(mapped.rows), [])
