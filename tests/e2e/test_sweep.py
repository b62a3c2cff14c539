"""Sweeps: which stacks are selected, their order, stacks that are kept, and the results."""

from __future__ import annotations

import json
import time
from typing import Any
from collections.abc import Callable, Iterator

import pytest

from emulator import Emulator, seed, until

import fleet
from app import ACCOUNT, REGION, STATE_BUCKET, App, error, message, outcome

PAST, FUTURE = "2020-01-01", "2999-01-01T00:00:00Z"


@pytest.fixture(scope="module")
def guardrails_app() -> Iterator[App]:
    """The app with guardrails."""
    with Emulator() as emulator:
        yield App.deployed(emulator, DenyStacks="*-live", MaxStacks="8", DenyTypes="AWS::RDS::*")


def asked(name: str, **select: Any) -> dict[str, Any]:
    return {"name": name, "confirm": name, "select": select}


def started(app: App, name: str) -> float:
    """When the first delete of a stack started."""
    keys = [key for key in app.keys(f"ebb/runs/cdkd/{name}/") if not key.endswith((".report.json", ".html"))]
    return min(row["startedAt"] for key in keys for row in json.loads(app.read(key) or b"")["resources"].values())


def ended(app: App, name: str) -> float:
    keys = [key for key in app.keys(f"ebb/runs/cdkd/{name}/") if not key.endswith((".report.json", ".html"))]
    return max(json.loads(app.read(key) or b"")["ended"]["at"] for key in keys)


def test_a_consumer_is_deleted_before_its_producer(app: App, name: Callable[[str], str]) -> None:
    net, web, job = name("Net"), name("Web"), name("Job")
    stacks = [fleet.stack(app.emulator, net), fleet.stack(app.emulator, web, imports=[net]), fleet.stack(app.emulator, job, reads=[net])]
    stacks[2].rows["First"]["properties"]["Value"] = stacks[0].arn("Jobs")
    stacks[2].write(outputReads=[{"sourceStack": net, "sourceRegion": REGION, "outputName": "Url"}])
    assert error(app.tear_down(net)) == ("FAILED", "ActiveImports"), "a single teardown is refused"
    found = app.sweep(asked("pair", stacks=[net, web, job]))
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert fleet.deleted(stacks) == [net, web, job]
    assert ended(app, web) <= started(app, net) and ended(app, job) <= started(app, net)
    levels = {one["stack"]: one["level"] for one in found["output"]["stacks"]}
    assert levels == {web: 0, job: 0, net: 1}


def test_old_and_due_stacks_are_deleted_and_each_refusal_names_its_guardrail(guardrails_app: App) -> None:
    due = {"teardown-after": PAST}
    stacks = [fleet.stack(guardrails_app.emulator, f"Preview-{n}", tags=due) for n in range(6)]
    live = fleet.stack(guardrails_app.emulator, "Preview-live", tags=due)
    protected = fleet.stack(guardrails_app.emulator, "Preview-kept", tags={**due, "ebb:protect": "true"})
    others = [
        fleet.stack(guardrails_app.emulator, "Preview-young", tags=due, hours_old=1),
        fleet.stack(guardrails_app.emulator, "Preview-later", tags={"teardown-after": FUTURE}),
        fleet.stack(guardrails_app.emulator, "Preview-untagged"),
        fleet.stack(guardrails_app.emulator, "Preview-out", tags=due),
    ]
    found = guardrails_app.sweep(asked("due", names=["Preview-*"], olderThan="72h", dueTag="teardown-after", exclude=["*-out"]))
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert fleet.deleted([*stacks, live, protected, *others]) == [one.name for one in stacks]
    counts = {"chosen": 6, "deleted": 6, "planned": 0, "failed": 0, "blocked": 0, "waiting": 0, "problems": 0}
    assert {name: found["output"]["counts"][name] for name in counts} == counts
    assert fleet.left(found) == {
        "Preview-live": "Refused", "Preview-kept": "Refused", "Preview-young": "TooYoung", "Preview-later": "NotDue",
        "Preview-untagged": "NotDue", "Preview-out": "Excluded"}
    reasons = {one["stack"]: one["reason"] for one in found["output"]["excluded"]}
    assert reasons["Preview-live"].startswith("DenyStacks: ") and reasons["Preview-live"].endswith("parameter DenyStacks")
    assert reasons["Preview-kept"].startswith("ProtectTag: ") and "without the tag" in reasons["Preview-kept"]
    location = found["output"]["locations"][0]
    selection = json.loads(guardrails_app.read(location["selection"].removeprefix(f"s3://{STATE_BUCKET}/")) or b"")
    assert {one["stack"] for one in selection["chosen"]} == {one.name for one in stacks}
    report = json.loads(guardrails_app.read(location["report"]["json"].removeprefix(f"s3://{STATE_BUCKET}/")) or b"")
    assert report["counts"]["deleted"] == 6


def test_a_stack_that_is_kept_blocks_only_its_producers(app: App, name: Callable[[str], str]) -> None:
    net, web, other, other_web = name("Net"), name("Web"), name("Other"), name("OtherWeb")
    stacks = [fleet.stack(app.emulator, net), fleet.stack(app.emulator, web, imports=[net]),
              fleet.stack(app.emulator, other), fleet.stack(app.emulator, other_web, imports=[other])]
    body = app.put(f"cdkd/{web}/{REGION}/lock.json", {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    found = app.sweep(asked("held", stacks=[net, web, other, other_web]))
    assert error(found) == ("FAILED", "Partial"), found
    assert fleet.results(found) == {web: "LockHeld", net: "Blocked", other_web: "Deleted", other: "Deleted"}
    assert message(found) == "4 stacks: 2 deleted, 1 refused, 1 blocked by a stack that is not deleted"
    wording = {one["stack"]: one.get("message", "") for one in found["output"]["stacks"]}
    assert "maria@build-7:1" in wording[web] and web in wording[net]
    unlock = json.loads(wording[web][wording[web].index("{"):])
    assert unlock == {"action": "force-unlock", "stack": web, "region": REGION, "bucket": STATE_BUCKET, "prefix": "cdkd"}, "whole: it is pasted"
    assert fleet.deleted(stacks) == [other, other_web]
    assert app.read(f"cdkd/{web}/{REGION}/lock.json") == body and app.lock(net) is None


def test_a_sweep_with_lock_wait_waits_for_a_lock(app: App, name: Callable[[str], str]) -> None:
    one = fleet.stack(app.emulator, name("Busy"))
    app.put(f"cdkd/{one.name}/{REGION}/lock.json", {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    waiting = app.emulator.hold_wait("Wait for the lock", one.name)
    execution = app.emulator.start(app.outputs["SweepStateMachineArn"], asked("patient", stacks=[one.name]) | {"lockWait": 3600})
    waiting.wait()
    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=f"cdkd/{one.name}/{REGION}/lock.json")
    waiting.release()
    assert outcome(app.emulator.wait(execution)) == ("SUCCEEDED", "Deleted")
    assert fleet.deleted([one]) == [one.name]


def test_a_stack_that_is_deployed_while_its_teardown_waits_for_the_lock_is_kept(app: App, name: Callable[[str], str]) -> None:
    one = fleet.stack(app.emulator, name("Fresh"))
    lock = f"cdkd/{one.name}/{REGION}/lock.json"
    app.put(lock, {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    waiting = app.emulator.hold_wait("Wait for the lock", one.name)
    execution = app.emulator.start(app.outputs["SweepStateMachineArn"], asked("fresh", stacks=[one.name], olderThan="72h") | {"lockWait": 3600})
    waiting.wait()
    state = app.read(one.write(outputs={"Url": "x"}, exportNames=["Url"], lastModified=int(time.time() * 1000)))
    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=lock)
    waiting.release()
    found = app.emulator.wait(execution)
    assert outcome(found) == ("SUCCEEDED", "NothingToDo")
    [row] = found["output"]["stacks"]
    assert row["result"] == "Refused" and row["message"].startswith("the stack was deployed again, or torn down in part, after it was chosen: ")
    assert one.survivors() == list(one.rows) and app.lock(one.name) is None
    assert app.read(f"cdkd/{one.name}/{REGION}/state.json") == state


def longer(stack: seed.StackBuilder, imports: list[str]) -> seed.StackBuilder:
    """Add five deletes to a stack, one after the other."""
    for number in range(5):
        seed.parameter(stack, f"Step{number:02}", needs=[f"Step{number - 1:02}" if number else "First"])
    stack.write(imports=[{"sourceStack": source, "sourceRegion": REGION, "exportName": "Url"} for source in imports], lastModified=1)
    return stack


def test_a_stopped_sweep_starts_no_more_teardowns_and_a_second_one_deletes_the_rest(fast_app: App, name: Callable[[str], str]) -> None:
    """The emulator does not stop the teardowns of a stopped sweep. The test stops one of them, as the runbook says; the other one continues."""
    emulator = fast_app.emulator
    net = fleet.stack(emulator, name("Net"))
    web, job = longer(fleet.stack(emulator, name("Web")), [net.name]), longer(fleet.stack(emulator, name("Job")), [])
    of_web, of_job = (fast_app.hold_delete(one, "Step02") for one in (web, job))
    stacks = [net, web, job]
    whole = fast_app.read(f"cdkd/{net.name}/{REGION}/state.json")
    request = asked("stopped", stacks=[one.name for one in stacks])
    sweep = emulator.start(fast_app.outputs["SweepStateMachineArn"], request)
    of_web.wait()
    of_job.wait()
    emulator.stop(sweep, "Enough", "stopped by hand")
    ended = emulator.wait(sweep)
    assert ended["status"] == "ABORTED", ended

    teardowns = fast_app.outputs["TeardownStateMachineArn"]
    runs = {stack.name: e["executionArn"] for e in emulator.executions(teardowns) for stack in stacks if e["name"].endswith(f"-{stack.name}")}
    assert set(runs) == {web.name, job.name}, "the wave that was running"
    emulator.stop(runs[job.name], "Enough", "stopped by hand")
    of_web.release()
    assert outcome(emulator.wait(runs[web.name])) == ("SUCCEEDED", "Deleted"), "the other teardown ends normally"
    until(lambda: all(fast_app.lock(one.name) is None for one in stacks))

    record = fast_app.record(job.name, runs[job.name])
    assert record and record["ended"]["result"] == "Interrupted"
    state = fast_app.state(job.name)
    assert state and set(job.survivors()) <= set(state["resources"]) < set(job.rows), "the state lists every existing resource"
    assert fast_app.read(f"cdkd/{net.name}/{REGION}/state.json") == whole and net.survivors() == list(net.rows), "whole"
    assert fleet.deleted(stacks) == [web.name] and fast_app.state(web.name) is None

    message = fast_app.notification(sweep)
    assert message["subject"] == "ebb: sweep stopped: stopped"
    assert (message["detail"]["outcome"], message["detail"]["name"]) == ("interrupted", "stopped")
    assert "The sweep was stopped: it starts no more teardowns." in message["text"] and "start the sweep again" in message["detail"]["nextStep"]
    assert fast_app.keys(f"ebb/sweeps/cdkd/{message['detail']['sweepId']}.0/"), "the objects of the sweep have its id in their keys"
    assert fast_app.notification(runs[job.name])["subject"] == f"ebb: {job.name} in {REGION}: stopped"

    of_job.release()
    fast_app.wait_for_segments(runs[job.name])
    again = fast_app.sweep(request)
    assert outcome(again) == ("SUCCEEDED", "Deleted")
    assert fleet.results(again) == {net.name: "Deleted", job.name: "Deleted"} and fleet.left(again) == {web.name: "StackNotFound"}
    assert fleet.deleted(stacks) == [net.name, web.name, job.name]


def test_a_dry_run_returns_the_selection_its_order_and_the_plans_and_changes_nothing(app: App, name: Callable[[str], str]) -> None:
    net, web = name("Net"), name("Web")
    stacks = [fleet.stack(app.emulator, net), fleet.stack(app.emulator, web, imports=[net])]
    seed.bucket(stacks[1], "Photos", objects=1)
    stacks[1].write(imports=[{"sourceStack": net, "sourceRegion": REGION, "exportName": "Url"}], lastModified=1)
    app.wait_for_keepers()
    objects, mark = app.written("cdkd/"), app.emulator.mark()
    found = app.sweep({"name": "preview", "dryRun": True, "select": {"stacks": [net, web]}})
    assert outcome(found) == ("SUCCEEDED", "DryRun")
    assert app.written("cdkd/") == objects and app.changes(mark) == []
    first, second = found["output"]["stacks"]
    assert (first["stack"], first["level"], first["plan"]["resources"], first["plan"]["guarded"]) == (web, 0, 3, 1)
    assert (second["stack"], second["after"], second["plan"]["resources"]) == (net, [web], 2)
    assert found["output"]["estimate"]["longestChainSeconds"] >= first["plan"]["seconds"] + second["plan"]["seconds"] > 0
    assert len(fleet.deleted(stacks)) == 0


def test_if_the_planner_fails_for_a_location_the_report_names_the_account_and_the_log_group(fast_app: App) -> None:
    rule = {"service": "lambda", "action": "Invoke", "agent": "strict", "code": "KMSDisabledException", "status": 502, "forever": True}
    fast_app.emulator.add_faults(*({**rule, "match": f'"action":{space}"select"'} for space in ("", " ")))
    found = fast_app.sweep(asked("unread", names=["Missing-*"], regions=[REGION]))
    assert error(found) == ("FAILED", "Error")
    (location,) = found["output"]["locations"]
    assert (location["account"], location["regions"], location["error"]) == (ACCOUNT, [REGION], "Lambda.KMSDisabledException")
    wording = "the planner failed while it read the location, with Lambda.KMSDisabledException; see the log group /aws/lambda/ebb-planner"
    assert location["message"] == wording and message(found) == f"no stacks could be chosen in account {ACCOUNT}, region {REGION}, prefix cdkd: {wording}"
    _, place, why = fast_app.notification(found["executionArn"])["text"].split("\nCould not be read")[1].splitlines()[:3]
    assert place == f"  account {ACCOUNT}, region {REGION}, prefix cdkd" and why.endswith("(Lambda.KMSDisabledException).")


BAD: dict[str, tuple[Any, str]] = {
    "the console's default input": ({"Comment": "Insert your JSON here"}, "the input is empty"),
    "a teardown's input": ({"stack": "A", "confirm": "A"}, "start Ebb's state machine ebb-teardown"),
    "no confirm": ({"name": "a", "select": {"names": ["*"]}}, 'To delete, add "confirm": "a"'),
}


@pytest.mark.parametrize("case", BAD)
def test_bad_input_names_the_field_and_changes_nothing(app: App, case: str) -> None:
    request, wording = BAD[case]
    objects, mark = app.versions("ebb/sweeps/"), app.emulator.mark()
    found = app.sweep(request)
    assert error(found) == ("FAILED", "InvalidRequest") and wording in message(found), found
    assert app.versions("ebb/sweeps/") == objects and app.changes(mark) == []


def test_every_result_is_sent_to_the_event_bus_and_the_topic(name: Callable[[str], str]) -> None:
    with Emulator(wait_scale=0.02) as emulator:
        sns, sqs, events = emulator.client("sns"), emulator.client("sqs"), emulator.client("events")
        topic = sns.create_topic(Name="results")["TopicArn"]
        app = App.deployed(emulator, ResultTopicArn=topic)

        def queue(title: str) -> tuple[str, str]:
            url = sqs.create_queue(QueueName=title)["QueueUrl"]
            return url, sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]

        def received(url: str, most: int) -> list[dict[str, Any]]:
            bodies: list[dict[str, Any]] = []

            def more() -> bool:
                for one in sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10).get("Messages", []):
                    bodies.append(json.loads(one["Body"]))
                    sqs.delete_message(QueueUrl=url, ReceiptHandle=one["ReceiptHandle"])
                return len(bodies) >= most

            until(more)
            return bodies

        (heard, heard_arn), (mail, mail_arn) = queue("heard"), queue("mail")
        pattern = json.dumps({"source": ["ebb"], "detail-type": ["Ebb Teardown Ended", "Ebb Sweep Ended"]})
        events.put_rule(Name="heard", EventPattern=pattern)
        events.put_targets(Rule="heard", Targets=[{"Id": "queue", "Arn": heard_arn}])
        sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=mail_arn)

        one, missing = fleet.stack(emulator, name("One")), name("Missing")
        assert outcome(app.sweep(asked("reported", stacks=[one.name]))) == ("SUCCEEDED", "Deleted")
        assert error(app.tear_down(missing)) == ("FAILED", "StackNotFound")
        ends = {event["detail"]["execution"]: event for event in received(heard, 3)}
        by_type = {(e["detail-type"], e["detail"]["result"], e["detail"]["outcome"]): e["detail"] for e in ends.values()}
        assert set(by_type) == {("Ebb Sweep Ended", "Deleted", "completed"), ("Ebb Teardown Ended", "Deleted", "completed"),
                                ("Ebb Teardown Ended", "StackNotFound", "refused")}
        clean = by_type["Ebb Teardown Ended", "Deleted", "completed"]
        assert clean["message"] == "2 resources deleted"
        assert (clean["version"], clean["stack"], clean["region"], clean["counts"]["deleted"]) == (1, one.name, REGION, 2)
        swept = by_type["Ebb Sweep Ended", "Deleted", "completed"]
        assert (swept["name"], swept["message"]) == ("reported", "1 stack deleted")
        subjects = sorted(letter["Subject"] for letter in received(mail, 3))
        assert subjects == sorted(
            ["ebb: sweep reported: deleted", f"ebb: {one.name} in {REGION}: deleted", f"ebb: {missing} in {REGION}: not deleted (StackNotFound)"])

        # A dry run of a sweep has one mail, its own, and all events.
        looked_at = fleet.stack(emulator, name("Two"), tags={"owner": "ana"})
        assert outcome(app.sweep({"name": "look", "dryRun": True, "select": {"stacks": [looked_at.name]}})) == ("SUCCEEDED", "DryRun")
        ends = [event["detail"] for event in received(heard, 2)]
        assert sorted((end.get("stack", ""), end["result"]) for end in ends) == [("", "DryRun"), (looked_at.name, "DryRun")]
        for end in ends:
            app.notification(end["execution"])
        assert [letter["Subject"] for letter in received(mail, 1)] == ["ebb: sweep look: dry run, nothing was changed"]
