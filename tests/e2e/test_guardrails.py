"""What is meant to protect a stack does so, at every door. Each test takes the way out at its end, and AWS says what is left."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from typing import Any

import pytest

from app import REGION, STATE_BUCKET, App, error, message, outcome
from emulator import Emulator, seed, until


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.05) as emulator:
        yield App.deployed(emulator, DenyStacks="Prod*", ProtectTag="env=prod", DenyTypes="SQS", DenyOptions="deleteData")


def deployed(app: App, name: str, tags: dict[str, str] | None = None, **fields: Any) -> seed.StackBuilder:
    stack = seed.StackBuilder(app.emulator, name)
    seed.parameter(stack, "Config")
    stack.rows["Config"]["properties"]["Tags"] = tags or {}
    stack.write(**fields)
    return stack


def stays(app: App, stack: seed.StackBuilder, why: str, **options: Any) -> None:
    found = app.tear_down(stack.name, **options)
    assert error(found) == ("FAILED", "Refused") and why in message(found), found
    assert stack.survivors() == list(stack.rows) and app.lock(stack.name) is None


def goes(app: App, stack: seed.StackBuilder, **options: Any) -> None:
    assert outcome(app.tear_down(stack.name, **options)) == ("SUCCEEDED", "Deleted") and stack.survivors() == []


def test_a_tag_protects_however_it_is_typed(app: App) -> None:
    stack = deployed(app, "Tagged")
    for tags in ({"Ebb:Protect ": "true"}, {"Env": "Prod"}):
        stack.rows["Config"]["properties"]["Tags"] = tags
        stack.write()
        stays(app, stack, "ProtectTag: Config has the tag")
    stack.rows["Config"]["properties"]["Tags"] = {"Ebb:Protect ": "false", "Env": "dev"}
    stack.write()
    goes(app, stack)


def test_a_pattern_of_types_protects_what_it_means(app: App) -> None:
    stack = deployed(app, "Typed")
    seed.queue(stack, "Jobs")
    stack.write()
    stays(app, stack, "DenyTypes: Jobs")
    del stack.rows["Jobs"]
    stack.write()
    goes(app, stack)


def test_termination_protection_as_text_protects(app: App) -> None:
    stack = deployed(app, "Marked", terminationProtection="true")
    stays(app, stack, "terminationProtection")
    goes(app, stack, removeProtection=True)


def test_a_keep_that_a_person_wrote_holds(app: App) -> None:
    stack, key = deployed(app, "Kept"), f"ebb/kept/cdkd/Kept/{REGION}.json"
    app.put(key, {"version": 1, "until": int(time.time()) + 86_400, "who": "Ana", "why": "load test", "at": int(time.time())})
    stays(app, stack, "`until` is neither a date")
    app.put(key, {"version": 1, "until": "2021-01-31", "who": "Ana", "why": "load test"})
    misnamed = "ebb/kept/cdkd/kept.json"
    app.put(misnamed, '\ufeff{"until": "2099-01-31"}\r\n'.encode())
    stays(app, stack, f"until Sat, 31 Jan 2099 at 23:59 UTC. Somebody gave no reason. The keep is the object {misnamed}")
    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=misnamed)
    goes(app, stack)


def test_a_denied_option_is_refused_and_not_offered(app: App) -> None:
    stack = deployed(app, "Filled")
    seed.bucket(stack, "Photos", objects=1)
    stack.write()
    stays(app, stack, "DenyOptions: no request may set `deleteData`", deleteData=True)
    sweep = app.sweep({"name": "all", "confirm": "all", "select": {"stacks": [stack.name]}, "deleteData": True})
    assert error(sweep) == ("FAILED", "Refused") and message(sweep).startswith("DenyOptions: ")
    offered = [one["input"] for one in app.tear_down(stack.name)["cause"]["nextInputs"]]
    assert offered and not any("deleteData" in one for one in offered) and stack.survivors() == ["Config", "Photos"]
    assert outcome(app.run(offered[-1])) == ("SUCCEEDED", "Deleted") and stack.survivors() == ["Photos"]
    assert app.emulator.direct_client("s3").list_objects_v2(Bucket=stack.physical("Photos"))["KeyCount"] == 1


def test_the_planner_and_the_worker_check_for_themselves(app: App) -> None:
    denied, other, stack = deployed(app, "ProdDb"), deployed(app, "Other"), deployed(app, "Waiting")
    # The run waits for a lock, which shows its payload to the test.
    now, lock = int(time.time() * 1000), f"cdkd/Waiting/{REGION}/lock.json"
    app.put(lock, {"owner": "maria@build-7:4242", "timestamp": now, "expiresAt": now + 3_600_000, "operation": "deploy"})
    execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name, "lockWait": 600})
    entered = until(lambda: [event for event in app.emulator.history(execution) if event["type"] == "WaitStateEntered"])
    run = json.loads(entered[0]["stateEnteredEventDetails"]["input"])["run"]

    def resume(arn: str) -> Any:
        return app.call("planner", {"action": "resume", "execution": arn, "run": run | {"stack": other.name}})

    assert resume(execution)["run"] == run, "a payload cannot name another stack"
    with pytest.raises(RuntimeError, match="ExecutionNotFound"):
        resume(f"{execution}-unknown")
    assert app.lock(other.name) is None

    # As if the run had got these locks before the guardrails applied.
    for held in (denied, deployed(app, "Labelled", {"ebb:protect": "true"})):
        app.put(f"cdkd/{held.name}/{REGION}/lock.json",
                {"owner": run["owner"], "timestamp": run["timestamp"], "expiresAt": now + 1_800_000, "operation": "destroy"})
        task = {"id": f"{held.name}/Config", "type": "AWS::SSM::Parameter", "step": 1, "startedAt": now, "mode": "delete"}
        result = app.call("worker", {"action": "delete", "run": run | {"stack": held.name}, "task": task})
        assert result["reason"] == {"ebb": "Guardrail"} and held.survivors() == ["Config"], result

    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=lock)
    assert outcome(app.emulator.wait(execution)) == ("SUCCEEDED", "Deleted") and stack.survivors() == []
    assert "has ended" in resume(execution)["plan"]["cause"] and app.lock(stack.name) is None
    goes(app, other)


def test_a_stack_whose_name_begins_like_the_apps_goes(app: App) -> None:
    stack = seed.StackBuilder(app.emulator, "ebb-test")
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.managed_policy(stack, "Managed", "Role")
    seed.state_machine(stack, "Flow", "Role")
    own = f"ebb-{REGION}-worker"
    stack.add("Adopted", "AWS::IAM::Role", own, {"RoleName": own})
    stack.write()
    stays(app, stack, "Adopted: it is a role that this installation uses")
    del stack.rows["Adopted"]
    stack.write()
    goes(app, stack)
