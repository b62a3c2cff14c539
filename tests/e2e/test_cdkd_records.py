"""What today's cdkd records about custom resources, wait conditions and groups of records."""

from __future__ import annotations

import json
import re
import uuid
from collections.abc import Callable
from typing import Any

from app import ROOT, STATE_BUCKET, App, error, outcome
from emulator import seed
from outcomes import DELETED

Name = Callable[[str], str]
# Writes the event that it gets into a parameter.
RECORDER = """
import json, os, boto3

def handler(event, context):
    seen = json.dumps({"id": event["RequestId"], "stack": event["StackId"], "properties": event["ResourceProperties"]})
    ssm = boto3.client("ssm", endpoint_url=os.environ.get("AWS_ENDPOINT_URL"))
    ssm.put_parameter(Name=event["PhysicalResourceId"], Type="String", Value=seen)
    return {"Status": "SUCCESS", "PhysicalResourceId": event["PhysicalResourceId"]}
"""


def test_a_handler_gets_the_types_and_texts_of_its_create(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Typed"))
    token = stack.arn(seed.function(stack, "Handler", seed.role(stack, "Role"), code=RECORDER))
    properties = {"ServiceToken": token, "Ports": [80, 443], "Rules": [{"Keep": False}], "Port": 5432, "Sql": "/*** seed ***/ select 1"}
    recorded = json.loads((ROOT / "tests/states/buckets/bucket-notification/cdkd/Hook-pr-1/us-east-1/state.json").read_text())
    (stack_id,) = (row["customResourceStackId"] for row in recorded["resources"].values() if "customResourceStackId" in row)
    stack.add("Today", "Custom::Seed", f"/{stack.name}/today", properties, needs=["Handler"], typedPayloadLeaves=[["Port"]],
              customResourceStackId=stack_id)
    stack.add("Older", "Custom::Seed", f"/{stack.name}/older", properties, needs=["Handler"])
    for field in ("typedPayloadLeaves", "customResourceStackId"):
        stack.rows["Older"].pop(field, None)
    stack.add("Masked", "Custom::Seed", f"/{stack.name}/masked", {**properties, "Sql": "***"}, needs=["Handler"])
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial") and [row["code"] for row in found["cause"]["left"]] == ["MaskedAddress"]

    listed = stack.client("ssm").get_parameters_by_path(Path=f"/{stack.name}")["Parameters"]
    seen = {one["Name"].rpartition("/")[2]: json.loads(one["Value"]) for one in listed}
    assert set(seen) == {"today", "older"}
    assert seen["today"]["properties"] == {**properties, "Ports": ["80", "443"], "Rules": [{"Keep": "false"}]}
    assert seen["older"]["properties"] == {**properties, "Port": "5432"}
    assert seen["today"]["stack"] == stack_id and seen["older"]["stack"].endswith(":stack/cdkd-Older/cdkd")
    # What cdkd's lifecycle rule and `cdkd gc` both cover.
    assert re.fullmatch(r"cdkd-1\d{12}-[0-9a-z]+", seen["today"]["id"])
    assert outcome(app.tear_down(stack.name, retainResources=["Masked"])) == DELETED


def test_a_user_stays_for_the_access_key_that_another_stack_has_retained(app: App, name: Name) -> None:
    users, keys = (seed.StackBuilder(app.emulator, name(title)) for title in ("Users", "Keys"))
    iam = users.client("iam")
    for logical, policy in (("Robot", "Retain"), ("Control", "Delete")):
        user = iam.create_user(UserName=users.named(logical))["User"]["UserName"]
        users.add(logical, "AWS::IAM::User", user, {})
        key = iam.create_access_key(UserName=user)["AccessKey"]["AccessKeyId"]
        keys.add(logical, "AWS::IAM::AccessKey", key, {"UserName": user}, deletionPolicy=policy)
    for stack in (keys, users):
        stack.write()
        assert outcome(app.tear_down(stack.name)) == DELETED
    assert [user["UserName"] for user in iam.list_users()["Users"] if user["UserName"].startswith(users.name)] == [users.physical("Robot")]
    assert [key["AccessKeyId"] for key in iam.list_access_keys(UserName=users.physical("Robot"))["AccessKeyMetadata"]] == [keys.physical("Robot")]


def test_a_failing_emptier_goes_only_if_its_bucket_has_no_tags(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Untagged"))
    seed.handler(stack)
    for logical, tagged in (("Plain", False), ("Tagged", True)):
        bucket = stack.physical(seed.bucket(stack, logical, objects=1, auto_delete=tagged, deletionPolicy="Retain"))
        seed.custom_resource(stack, f"{logical}Emptier", "Handler", "fail", "Custom::S3AutoDeleteObjects", [logical], BucketName=bucket)
    stack.write()
    found = app.tear_down(stack.name, confirmResources=["PlainEmptier", "TaggedEmptier"])
    assert [row["id"] for row in found["cause"]["left"]] == [f"{stack.name}/TaggedEmptier"]
    assert "PlainEmptier" not in (app.state(stack.name) or {})["resources"]
    assert stack.client("s3").list_objects_v2(Bucket=stack.physical("Plain"))["KeyCount"] == 1


def test_a_wait_condition_handle_loses_its_signals_and_its_url_is_shown_nowhere(app: App, name: Name) -> None:
    stack, keys = seed.StackBuilder(app.emulator, name("Waits")), {}
    for logical, bucket, policy in (("Ready", STATE_BUCKET, "Delete"), ("Kept", STATE_BUCKET, "Retain"), ("Imported", "of-cloudformation", "Delete")):
        keys[logical] = key = f"wait-condition-signals/{logical}-{uuid.uuid4()}.json"
        url = f"https://{bucket}.s3.us-east-1.amazonaws.com/{key}?X-Amz-Credential=AKIDSIGNER&X-Amz-Expires=43200&X-Amz-Signature=5ec2e75ec2e7"
        stack.add(logical, "AWS::CloudFormation::WaitConditionHandle", url, {}, deletionPolicy=policy)
        for signal in ("first", "second"):
            app.put(key, {"Status": "SUCCESS", "UniqueId": signal})
    stack.write()
    plan, found = app.tear_down(stack.name, dryRun=True), app.tear_down(stack.name, retainResources=["Kept"])
    assert outcome(found) == DELETED
    assert {logical: len(app.versions(key)) for logical, key in keys.items()} == {"Ready": 0, "Kept": 2, "Imported": 2}

    stored = [(app.read(key) or b"").decode() for key in app.keys("ebb/") + app.keys(f"cdkd/{stack.name}/")]
    texts = [*stored, *app.logs(), str(plan), str(found), str(app.notification(found["executionArn"]))]
    assert any(keys["Ready"] in text for text in stored)
    assert not [text for text in texts if "5ec2e75ec2e7" in text or "AKIDSIGNER" in text]


def put_record(stack: seed.StackBuilder, zone: str, name: str, address: str = "10.0.0.1") -> dict[str, Any]:
    record = {"Name": name, "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": address}]}
    change = {"Action": "UPSERT", "ResourceRecordSet": record}
    stack.client("route53").change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [change]})
    return {**record, "TTL": "60", "ResourceRecords": [address]}


def test_a_group_of_records_goes_unless_someone_has_changed_one(app: App, name: Name) -> None:
    owner = seed.StackBuilder(app.emulator, name("Zone"))
    route53, domain = owner.client("route53"), f"{owner.name}.example.com.".lower()
    zone = route53.create_hosted_zone(Name=domain, CallerReference=owner.name)["HostedZone"]["Id"].rpartition("/")[2]
    owner.add("Zone", "AWS::Route53::HostedZone", zone, {"Name": domain})
    first, second = (seed.StackBuilder(app.emulator, name("Copy")) for _ in range(2))
    for stack, label in ((owner, "own"), (first, "first"), (second, "second")):
        sets = [put_record(stack, zone, f"{label}{n}.{domain}") for n in range(2)]
        properties = {"HostedZoneId": zone, "RecordSets": sets}
        stack.add("Records", "AWS::Route53::RecordSetGroup", f"{zone}|Records", properties, needs=["Zone"] if stack is owner else [])
        stack.write()

    def records() -> set[str]:
        records = route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]
        return {one["Name"].partition(".")[0] for one in records if one["Type"] == "A"}

    assert outcome(app.tear_down(first.name)) == DELETED
    put_record(second, zone, f"second1.{domain}", "10.9.9.9")
    assert [row["code"] for row in app.tear_down(second.name)["cause"]["left"]] == ["Changed"]
    assert records() == {"own0", "own1", "second0", "second1"}
    assert outcome(app.tear_down(second.name, confirmResources=["Records"])) == DELETED
    # The records of its own group are no foreign data.
    assert outcome(app.tear_down(owner.name)) == DELETED
    assert domain not in [one["Name"] for one in route53.list_hosted_zones()["HostedZones"]]


def test_an_environment_is_deleted_with_its_recorded_bypass(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Config"))
    config = stack.client("appconfig")
    application = config.create_application(Name=stack.name)["Id"]
    for logical, check in (("Beta", "BYPASS"), ("Live", "APPLY")):
        environment = config.create_environment(ApplicationId=application, Name=logical)["Id"]
        properties = {"ApplicationId": application, "Name": logical, "DeletionProtectionCheck": check}
        stack.add(logical, "AWS::AppConfig::Environment", f"{application}|{environment}", properties)
    stack.write()
    assert error(app.tear_down(stack.name, skipGuarded=True)) == ("FAILED", "Partial")
    assert [one["Name"] for one in config.list_environments(ApplicationId=application)["Items"]] == ["Live"]
    assert outcome(app.tear_down(stack.name, removeProtection=True)) == DELETED
    assert config.list_environments(ApplicationId=application)["Items"] == []
