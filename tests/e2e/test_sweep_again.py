"""A sweep that leaves a stack: the same input deletes the rest later, unless the stack was deployed again."""

from __future__ import annotations

import time

import fleet
from app import REGION, error, outcome
from emulator import seed

DUE = {"teardown-after": "2020-01-01"}
CONDITIONS = {"TooYoung": {"olderThan": "72h"}, "NotDue": {"dueTag": "teardown-after"}}


def asked(names, **select):
    return {"name": "night", "confirm": "night", "select": {"stacks": names, **select}}


def chain(app, title):
    """An old, due stack. Its only tagged resource is deleted first, then `First`, then `Last`."""
    stack = seed.StackBuilder(app.emulator, title)
    seed.parameter(stack, "Last")
    seed.parameter(stack, "First", needs=["Last"])
    seed.queue(stack, "Jobs", needs=["First"])
    stack.rows["Jobs"]["properties"]["Tags"] = [{"Key": key, "Value": value} for key, value in DUE.items()]
    stack.write(lastModified=int(time.time() * 1000) - 100 * fleet.HOUR)
    return stack


def deny(app, stack, logical_ids):
    app.emulator.remove_faults()
    rule = {"service": "ssm", "action": "DeleteParameter", "agent": "rust", "forever": True, "code": "AccessDeniedException", "status": 400}
    app.emulator.add_faults(*(rule | {"match": f"/{stack.name}/{logical}"} for logical in logical_ids))


def test_the_same_input_deletes_what_two_sweeps_have_left(fast_app, name):
    stack = chain(fast_app, name("Left"))
    request = asked([stack.name], **CONDITIONS["NotDue"])
    for left in (["Last", "First"], ["Last"]):
        deny(fast_app, stack, left)
        found = fast_app.sweep(request)
        assert (error(found), fleet.results(found)) == (("FAILED", "Partial"), {stack.name: "Partial"})
        assert stack.survivors() == left

    fast_app.emulator.remove_faults()
    assert outcome(fast_app.sweep(request)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == [] and fast_app.state(stack.name) is None


def test_a_new_deployment_ends_the_old_age_and_date(fast_app, name):
    stack = chain(fast_app, name("Again"))
    before = fast_app.state(stack.name)
    deny(fast_app, stack, ["Last", "First"])
    assert error(fast_app.tear_down(stack.name)) == ("FAILED", "Partial")
    fast_app.emulator.remove_faults()
    stale = fast_app.tear_down(stack.name, expectedLastModified=before["lastModified"])
    assert error(stale) == ("FAILED", "Refused"), "the state counts as changed"

    # cdkd keeps the members of a state that it does not know, and writes no metadata. A failed `cdkd destroy` brings nothing back.
    key, state = f"cdkd/{stack.name}/{REGION}/state.json", fast_app.state(stack.name) | {"lastModified": int(time.time() * 1000)}
    fast_app.put(key, state)
    found = fast_app.sweep(asked([stack.name], **CONDITIONS["NotDue"]))
    assert error(found) == ("FAILED", "Partial")
    assert [one["problem"] for one in found["output"]["excluded"] if one["stack"] == stack.name] == ["NeedsTeardown"]

    # A deployment brings the third resource back, now without the tag.
    seed.queue(stack, "NewJobs", needs=["First"])
    fast_app.put(key, state | {"resources": state["resources"] | {"NewJobs": stack.rows["NewJobs"]}})
    for reason, condition in CONDITIONS.items():
        found = fast_app.sweep(asked([stack.name], **condition))
        assert (outcome(found), fleet.left(found)) == (("SUCCEEDED", "NothingToDo"), {stack.name: reason})
    assert stack.survivors() == ["Last", "First", "NewJobs"]
