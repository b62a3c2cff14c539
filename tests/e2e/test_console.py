"""The dashboards: a person looks, keeps, tears down, stops and unlocks. Sweeps that announce what they will delete."""

from __future__ import annotations

import json
import sys
import time
from typing import Any
from collections.abc import Callable, Iterator

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError

from emulator import Emulator, seed, until

import fleet
from app import ACCOUNT, REGION, ROOT, App, error, message, outcome
from mails import heard_topic

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Answer, Dashboard  # noqa: E402

DUE = {"teardown-after": "2020-01-01"}


@pytest.fixture
def operator(app: App) -> Dashboard:
    return Dashboard(app.emulator, app.outputs["DashboardName"])


def test_a_kept_stack_is_refused_until_it_is_released(app: App, operator: Dashboard, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    form = operator.press(operator.show("Stacks"), "Keep", stack.name)
    assert "Nothing was changed" in operator.press(form, "Keep", days="7").text
    assert f"{stack.name} in {REGION} is kept until" in operator.press(form, "Keep", days="7", who="Ana", why="load test").text
    assert "By Ana: load test." in operator.show("Stacks", find=stack.name).text

    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused")
    assert message(found).startswith(f"Kept: {stack.name} is kept until") and "Ana gave the reason: load test" in message(found)
    assert len(stack.survivors()) == len(stack.rows)

    operator.press(operator.show("Stacks"), "Release", stack.name)
    assert outcome(app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")


def test_a_person_tears_a_stack_down(app: App, operator: Dashboard, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    plan = operator.press(operator.show("Stacks"), "Tear down", stack.name)
    assert f"{len(stack.rows)} resources" in plan.text, plan.text
    assert "Nothing was changed" in operator.press(plan, "Tear down", confirm=stack.name.lower()).text
    assert "has started" in operator.press(plan, "Tear down", confirm=stack.name).text
    ended = until(lambda: (shown := operator.show("Ended")) and f"{stack.name} {REGION} · {ACCOUNT} Deleted." in " ".join(shown.text.split()) and shown)
    assert stack.survivors() == [] and "Time line" in operator.press(ended, "Report").text
    notified = [app.emulator.describe(e["executionArn"])["input"] for e in app.emulator.executions(app.outputs["NotifyStateMachineArn"])]
    assert not any(":console-plan-" in one["execution"] for one in notified), "no mail about a plan"


def test_a_stack_that_was_deployed_after_the_plan_is_not_deleted(app: App, operator: Dashboard, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    plan = operator.press(operator.show("Stacks"), "Tear down", stack.name)
    stack.write(lastModified=int(time.time() * 1000) + 1)
    operator.press(plan, "Tear down", confirm=stack.name)
    machine = app.outputs["TeardownStateMachineArn"]
    begun = next(e["executionArn"] for e in app.emulator.executions(machine) if e["name"].startswith("from-console-plan-"))
    assert "deployed again" in message(app.emulator.wait(begun))
    assert len(stack.survivors()) == len(stack.rows)


def test_a_person_stops_a_teardown(fast_app: App, small: Callable[..., seed.StackBuilder]) -> None:
    operator = Dashboard(fast_app.emulator, fast_app.outputs["DashboardName"])
    stack = small(fast_app)
    for number in range(20):
        seed.parameter(stack, f"Step{number:02}", needs=[f"Step{number - 1:02}" if number else "First"])
    stack.write()
    delete = fast_app.hold_delete(stack, "Step18")
    execution = fast_app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})
    delete.wait()
    running = until(lambda: (shown := operator.show("Running")) and f"of {len(stack.rows)} deleted" in shown.text and shown)
    assert "Stopped the teardown of" in operator.call({"action": "stop", "execution": execution}, {}, {}).text
    assert running.button("Stop") and fast_app.emulator.wait(execution)["status"] == "ABORTED"
    until(lambda: fast_app.lock(stack.name) is None)
    delete.release()
    fast_app.wait_for_segments(execution)
    assert stack.survivors()


def test_a_person_removes_a_lock(app: App, operator: Dashboard, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    app.put(f"cdkd/{stack.name}/{REGION}/lock.json", {"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    form = operator.press(operator.show("Stacks"), "Unlock", stack.name)
    assert "maria@build-7:1" in form.text
    assert "Nothing was changed" in operator.press(form, "Unlock").text and app.lock(stack.name)
    assert "is not locked any more" in operator.press(form, "Unlock", confirm=stack.name).text and app.lock(stack.name) is None


@pytest.fixture(scope="module")
def notice_app() -> Iterator[App]:
    with Emulator() as emulator:
        request = json.dumps({"name": "due", "confirm": "due", "select": {"dueTag": "teardown-after"}})
        yield App.deployed(emulator, ScheduleExpression="cron(0 22 * * ? *)", ScheduleStarts="sweep", ScheduleNoticeHours="1", ScheduleInput=request,
                           ResultTopicArn=heard_topic(emulator))


def test_a_sweep_deletes_only_announced_stacks_that_were_not_kept_or_deployed_again(notice_app: App) -> None:
    emulator = notice_app.emulator
    kept, deployed, gone = (fleet.stack(emulator, name, tags=DUE) for name in ("Kept", "Deployed", "Gone"))
    operator = Dashboard(emulator, notice_app.outputs["DashboardName"])
    assert operator.show("Stacks").text.count("By the schedule ebb-nightly, which announces it") == 3
    notice = emulator.hold_wait("Wait for the end of the notice")
    execution = emulator.fire_schedule("ebb-nightly")
    notice.wait()

    notified = [emulator.describe(e["executionArn"]) for e in emulator.executions(notice_app.outputs["NotifyStateMachineArn"])]
    [mail] = [emulator.wait(one["executionArn"])["output"] for one in notified if "notification" in one["input"]]
    assert mail["subject"].startswith("ebb: 3 stacks will be deleted on ")
    assert "Gone --for " in mail["text"].split(f"\nIn {REGION}, account {ACCOUNT}:\n")[1]
    assert "3 stacks will be deleted to" in operator.show("Running").text, "today or tomorrow"
    assert operator.show("Stacks").text.count("by the sweep due") == 3
    assert not [key for key in notice_app.keys("cdkd/") if key.endswith("lock.json")], "no lock is held"

    form = operator.press(operator.show("Stacks"), "Keep", "Kept")
    operator.press(form, "Keep", days="1", who="Ana", why="demo")
    deployed.write(lastModified=int(time.time() * 1000))
    new = fleet.stack(emulator, "NewlyDue", tags=DUE)
    notice.release()
    found = emulator.wait(execution)
    assert (found["status"], found["output"]["result"], found["output"]["counts"]["spared"]) == ("SUCCEEDED", "Deleted", 2), found
    results = {one["stack"]: (one["result"], one.get("message", "")) for one in found["output"]["stacks"]}
    assert results["Gone"][0] == "Deleted" and results.keys() == {"Gone", "Kept", "Deployed"}
    assert results["Kept"][1].startswith("Kept: Kept is kept until") and "deployed again" in results["Deployed"][1]
    assert fleet.deleted([kept, deployed, gone, new]) == ["Gone"]


def test_a_viewer_can_only_look() -> None:
    # The strict engine evaluates no policies.
    with Emulator(iam=True, strict=False) as emulator:
        app = App.with_its_own_rights(emulator)
        fleet.stack(emulator, "Shop")
        arn = f"arn:aws:iam::{ACCOUNT}:policy/ebb-{REGION}"

        def person(role: str) -> Callable[[str], Any]:
            iam = emulator.client("iam")
            iam.create_user(UserName=role)
            iam.attach_user_policy(UserName=role, PolicyArn=f"{arn}-{role}")
            key = iam.create_access_key(UserName=role)["AccessKey"]
            return lambda service: boto3.client(
                service, endpoint_url=emulator.endpoint, region_name=REGION, config=Config(s3={"addressing_style": "path"}),
                aws_access_key_id=key["AccessKeyId"], aws_secret_access_key=key["SecretAccessKey"])

        def invoke(client: Callable[[str], Any], function: str, event: dict[str, Any]) -> str:
            answer = client("lambda").invoke(FunctionName=f"ebb-{function}", Payload=json.dumps(event))
            return json.loads(answer["Payload"].read())

        viewer, operator = person("viewer"), person("operator")
        keep = {"action": "keep", "stack": "Shop", "region": REGION, "widgetContext": {"forms": {"all": {"days": "7", "who": "Ana", "why": "x"}}}}
        shop = {"stack": "Shop", "region": REGION}
        assert ">Shop</button>" in invoke(viewer, "console", {"action": "stacks"})
        assert "What is in it" in invoke(viewer, "console", {"action": "showStack", **shop})
        assert "this function only shows" in invoke(viewer, "console", keep)
        forbidden: list[Callable[[], Any]] = [
            lambda: invoke(viewer, "operator", keep),
            lambda: invoke(viewer, "lock-keeper", {"action": "force-unlock", "stack": "Shop"}),
            lambda: viewer("stepfunctions").start_execution(stateMachineArn=app.outputs["TeardownStateMachineArn"], input="{}"),
            lambda: viewer("stepfunctions").stop_execution(executionArn=app.outputs["TeardownStateMachineArn"].replace("stateMachine", "execution") + ":x"),
            lambda: viewer("s3").put_object(Bucket=f"cdkd-state-{ACCOUNT}", Key=f"ebb/kept/cdkd/Shop/{REGION}.json", Body=b"{}"),
            lambda: viewer("cloudwatch").get_dashboard(DashboardName=app.outputs["DashboardName"]),
        ]
        for call in forbidden:
            with pytest.raises(ClientError) as refused:
                call()
            assert refused.value.response["Error"]["Code"] in ("AccessDenied", "AccessDeniedException"), refused.value
        assert app.keys("ebb/kept/") == []

        # The operator's function has the rights that its buttons need.
        assert "is kept until" in invoke(operator, "operator", keep) and len(app.keys("ebb/kept/")) == 1
        invoke(operator, "operator", {"action": "release", "until": json.loads(app.read(app.keys("ebb/kept/")[0]))["until"], **shop})
        plan = invoke(operator, "operator", {"action": "askTeardown", **shop})
        while "still making the plan" in plan:
            plan = invoke(operator, "operator", Answer(plan).button("Show the plan"))
        assert "it usually takes" in plan, plan
