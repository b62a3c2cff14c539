"""The seeded stacks: their resources exist, their state is like cdkd's, and they can be deleted in the right order."""

from __future__ import annotations

import json

import pytest

from emulator import Emulator, seed, until

from cleanup import delete, order


def test_a_mixed_stack_exists_has_a_state_and_can_be_deleted_in_order(emulator: Emulator) -> None:
    seed.state_bucket(emulator)
    emulator.cloudcontrol_seconds(0)
    stack = seed.mixed_stack(emulator, 75)
    assert len(stack.rows) >= 75
    assert stack.survivors() == list(stack.rows)
    state = json.loads(emulator.client("s3").get_object(Bucket="cdkd-state-000000000000", Key=stack.write())["Body"].read())
    assert (state["version"], state["stackName"], state["region"]) == (16, "Shop", "us-east-1")
    assert state["resources"] == stack.rows
    for row in stack.rows.values():
        assert row["physicalId"] and isinstance(row["properties"], dict) and set(row["dependencies"]) <= set(stack.rows)
    for logical in order(stack):
        delete(emulator, stack.rows[logical])
        until(lambda: not seed.exists(emulator, stack.rows[logical]))
    assert stack.survivors() == []


def _deliver(emulator: Emulator, stack: seed.StackBuilder, logical: str) -> tuple[object, str]:
    """Send a Delete request as a teardown does; returns the handler's result and the body of the response object."""
    s3, row = emulator.client("s3"), stack.rows[logical]
    key = f"custom-resource-responses/{logical}.json"
    s3.put_object(Bucket="responses", Key=key, Body=b"")
    url = s3.generate_presigned_url("put_object", Params={"Bucket": "responses", "Key": key}, ExpiresIn=600)
    request = {
        "RequestType": "Delete", "RequestId": logical, "ResponseURL": url, "ResourceType": row["resourceType"],
        "LogicalResourceId": logical, "PhysicalResourceId": row["physicalId"],
        "StackId": f"arn:aws:cloudformation:us-east-1:000000000000:stack/cdkd-{logical}/cdkd",
        "ResourceProperties": {k: str(v) for k, v in row["properties"].items()},
    }
    answer = emulator.invoke(row["properties"]["ServiceToken"], request)
    return answer, s3.get_object(Bucket="responses", Key=key)["Body"].read().decode()


def test_the_handlers_of_custom_resources_respond_as_their_mode_says(emulator: Emulator) -> None:
    emulator.client("s3").create_bucket(Bucket="responses")
    stack = seed.StackBuilder(emulator, "Custom")
    seed.handler(stack)
    seed.bucket(stack, "Assets", objects=2)
    resources = {mode: seed.custom_resource(stack, mode.title(), "Handler", mode, Seconds=1) for mode in seed.MODES}
    resources["empty"] = seed.custom_resource(stack, "Cleaner", "Handler", BucketName=stack.physical("Assets"))

    for mode, status in (("put", "SUCCESS"), ("empty", "SUCCESS"), ("fail", "FAILED")):
        answer, body = _deliver(emulator, stack, resources[mode])
        assert answer is None
        assert json.loads(body)["Status"] == status
    assert _deliver(emulator, stack, resources["return"])[0]["Status"] == "SUCCESS"  # type: ignore[index]
    assert _deliver(emulator, stack, resources["silent"]) == (None, "")
    with pytest.raises(RuntimeError, match="has to crash"):
        _deliver(emulator, stack, resources["crash"])
    assert _deliver(emulator, stack, resources["later"]) == (None, "")
    until(lambda: "Later" not in stack.survivors())
    left = set(stack.survivors()) & set(resources.values())
    assert left == {"Fail", "Crash", "Silent"}
    assert "Contents" not in emulator.client("s3").list_objects_v2(Bucket=stack.physical("Assets"))
    assert any('"mode": "put"' in line for line in emulator.logs("Custom-Handler"))


def test_cloud_control_creates_a_resource_once_for_a_token(emulator: Emulator) -> None:
    emulator.cloudcontrol_seconds(0)
    stack, cloudcontrol = seed.StackBuilder(emulator, "Made"), emulator.client("cloudcontrol")
    function = stack.physical(seed.function(stack, "Api", seed.role(stack, "Role")))
    request = {"TypeName": "AWS::Lambda::Version", "DesiredState": json.dumps({"FunctionName": function}), "ClientToken": "once"}
    token = cloudcontrol.create_resource(**request)["ProgressEvent"]["RequestToken"]
    made = until(lambda: cloudcontrol.get_resource_request_status(RequestToken=token)["ProgressEvent"].get("Identifier"))
    assert cloudcontrol.create_resource(**request)["ProgressEvent"]["Identifier"] == made
    versions = emulator.client("lambda").list_versions_by_function(FunctionName=function)["Versions"]
    assert made.endswith(f":{function}:1") and [version["Version"] for version in versions] == ["$LATEST", "1"]
