"""`ebb destroy --yes` of one stack makes no dry run, and still finds and says what that would."""

from __future__ import annotations

import json
import time

import pytest

from app import STATE_BUCKET, App
from emulator import Emulator, seed
from emulator.backdating import backdated
from mails import Mailbox
from test_cloudformation import imported


@pytest.fixture(scope="module")
def app():
    with Emulator(wait_scale=0.02) as emulator:
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        app = App.deployed(emulator, ResultTopicArn=topic)
        app.mailbox = Mailbox(emulator, topic)
        yield app


def teardowns(app, stack):
    return [one for one in app.emulator.executions(app.outputs["TeardownStateMachineArn"]) if stack.name in one["name"]]


def test_a_namesake_refuses_the_stack_whatever_the_flags(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Namesake")
    seed.table(stack, "Carts")
    seed.parameter(stack, "Setting")
    s3, key, then = app.emulator.direct_client("s3"), stack.write(), int((time.time() - 3 * 86_400) * 1000)
    state = json.loads(app.read(key)) | {"lastModified": then}
    with backdated(s3, then):
        s3.put_object(Bucket=STATE_BUCKET, Key=key, Body=json.dumps(state).encode())
    ran = ebb("destroy", stack.name, "--yes", "--remove-protection", "--delete-data")
    assert (ran.code, sorted(stack.survivors())) == (1, ["Carts", "Setting"]) and "--confirm-resource" in ran.out + ran.err
    assert [one["status"] for one in teardowns(app, stack)] == ["FAILED"]
    app.notification(teardowns(app, stack)[0]["executionArn"])
    assert [kind for _, kind in app.mailbox.take_kinds()] == ["attention"]


def test_a_stack_of_cloudformation_is_refused_without_a_mail_or_an_alarm(app, ebb):
    stack = imported(seed.StackBuilder(app.emulator, "Imported"))
    ran = ebb("destroy", stack.name, "--yes", "--json")
    assert (ran.code, ran.json["refusal"]) == (1, "InCloudFormation")
    [teardown] = teardowns(app, stack)
    app.notification(teardown["executionArn"])
    assert teardown["status"] == "SUCCEEDED" and app.mailbox.take_kinds() == []
    assert "InCloudFormation" in ebb("history", "--failed", "--json").out
    assert ebb("list", stack.name, "--json").json["stacks"][0]["needsAttention"]


@pytest.mark.parametrize(("name", "flags"), [("Protected", []), ("Patient", ["--lock-wait", "60"])])
def test_it_names_a_protection_that_it_switches_off(app, ebb, name, flags):
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Carts", protected=True)
    stack.write()
    ran = ebb("destroy", stack.name, "--yes", "--remove-protection", *flags)
    assert ran.code == 0 and "is switched off" in ran.out and len(teardowns(app, stack)) == 1


def test_it_names_the_objects_of_a_bucket_whose_delete_fails_after_it_is_emptied(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Emptied")
    seed.bucket(stack, "Files", objects=3, auto_delete=True)
    stack.write()
    app.emulator.add_faults({"service": "s3", "action": "DeleteBucket", "skip": 1, "forever": True, "code": "AccessDenied", "status": 403})
    ran = ebb("destroy", stack.name, "--yes")
    app.emulator.remove_faults()
    assert stack.client("s3").list_objects_v2(Bucket=stack.physical("Files"))["KeyCount"] == 0
    assert ran.code == 2 and "Lost for good" in ran.out
