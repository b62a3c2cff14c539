"""`retainResources`, `confirmResources` and `deleteRetained`. Each test checks the result with the services' APIs."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import pytest

from app import REGION, App, error, message, outcome
from emulator import Emulator, seed
from outcomes import DELETED

Name = Callable[[str], str]


@pytest.fixture(scope="module")
def previews() -> Iterator[App]:
    """An app that may delete what previews retain. The emulator evaluates the policies of its roles."""
    with Emulator(wait_scale=0.02, iam=True) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="Preview*")


def offered(found: dict[str, Any]) -> list[dict[str, Any]]:
    return [one["input"] for one in found["cause"]["nextInputs"]]


def objects(stack: seed.StackBuilder, logical: str) -> int:
    return stack.emulator.direct_client("s3").list_objects_v2(Bucket=stack.physical(logical))["KeyCount"]


def test_a_failing_custom_resource_does_not_keep_its_database_for_ever(fast_app: App, name: Name) -> None:
    stack, rds = seed.StackBuilder(fast_app.emulator, name("Migrated")), fast_app.emulator.direct_client("rds")
    database = {"DBInstanceIdentifier": stack.named("db").lower(), "Engine": "mysql", "DBInstanceClass": "db.t3.micro", "AllocatedStorage": 20}
    rds.create_db_instance(**database, MasterUsername="owner", MasterUserPassword="Not-a-secret-1")
    stack.add("Database", "AWS::RDS::DBInstance", stack.named("db").lower(), database)
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Migration", "Handler", mode="fail", needs=["Database"])
    stack.write()

    def has_database() -> bool:
        return stack.physical("Database") in [one["DBInstanceIdentifier"] for one in rds.describe_db_instances()["DBInstances"]]

    found = fast_app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial") and has_database(), found
    assert found["cause"]["left"][0]["reason"].endswith(f"Its log group is /aws/lambda/{stack.physical('Handler')}")
    again, retaining = offered(found)
    assert "retainResources" not in again, "someone may repair the handler"
    assert retaining["retainResources"] == ["Migration"]
    assert error(fast_app.run(again)) == ("FAILED", "Partial") and has_database()

    before = fast_app.emulator.mark()
    found = fast_app.run(retaining)
    assert outcome(found) == DELETED and found["output"]["counts"]["retained"] == 1
    assert not has_database() and fast_app.state(stack.name) is None
    assert [one for one in rds.describe_db_snapshots()["DBSnapshots"] if one["DBInstanceIdentifier"] == stack.physical("Database")]
    del stack.rows["Database"]
    assert stack.survivors() == ["Migration"]
    assert "Invoke" not in {call["action"] for call in fast_app.changes(before)}


def test_a_retained_bucket_keeps_its_objects_also_in_a_later_run(fast_app: App, name: Name) -> None:
    stack = seed.StackBuilder(fast_app.emulator, name("Photos"))
    seed.bucket(stack, "Photos", objects=2, auto_delete=True)
    seed.bucket(stack, "Thumbnails", objects=2, auto_delete=True)
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Emptier", "Handler", kind="Custom::S3AutoDeleteObjects", needs=["Photos"], BucketName=stack.physical("Photos"))
    seed.queue(stack, "Jobs")
    stack.write()

    misspelt = fast_app.tear_down(stack.name, retainResources=["Fotos", "Photo"])
    assert error(misspelt) == ("FAILED", "InvalidRequest") and stack.survivors() == list(stack.rows)

    fast_app.emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": stack.named("Jobs"), "forever": True, "code": "InvalidAddress"})
    assert error(fast_app.tear_down(stack.name, retainResources=["Photos"])) == ("FAILED", "Partial")
    fast_app.emulator.remove_faults()
    assert outcome(fast_app.tear_down(stack.name, deleteData=True)) == DELETED
    assert stack.survivors() == ["Photos", "Emptier"] and objects(stack, "Photos") == 2


@pytest.fixture
def restored(fast_app: App, name: Name) -> seed.StackBuilder:
    """A stack whose table was deleted and created again under its name."""
    stack, dynamodb = seed.StackBuilder(fast_app.emulator, name("Restored")), fast_app.emulator.direct_client("dynamodb")
    seed.table(stack, "Orders")
    seed.queue(stack, "Jobs")
    table = stack.rows["Orders"]
    table["attributes"]["TableId"] = dynamodb.describe_table(TableName=table["physicalId"])["Table"]["TableId"]
    stack.write()
    dynamodb.delete_table(TableName=table["physicalId"])
    dynamodb.get_waiter("table_not_exists").wait(TableName=table["physicalId"], WaiterConfig={"Delay": 1})
    dynamodb.create_table(**table["properties"])
    return stack


def test_a_restored_table_is_deleted_only_if_the_request_confirms_it(fast_app: App, restored: seed.StackBuilder) -> None:
    for fields in ({}, {"confirmResources": ["Jobs"], "deleteData": True, "removeProtection": False}):
        found = fast_app.tear_down(restored.name, **fields)
        assert error(found) == ("FAILED", "Refused") and "CreatedAgain" in message(found), found
        assert "that Orders may be deleted, use confirmResources" in found["cause"]["nextStep"]
        assert not [one for one in offered(found) if "confirmResources" in one]
        assert restored.survivors() == ["Orders", "Jobs"]
    assert outcome(fast_app.tear_down(restored.name, confirmResources=["Orders"])) == DELETED
    assert restored.survivors() == []


def test_a_dns_record_that_was_changed_is_deleted_if_the_request_confirms_it(fast_app: App, name: Name) -> None:
    stack, route53 = seed.StackBuilder(fast_app.emulator, name("Dns")), fast_app.emulator.direct_client("route53")
    domain = f"{stack.name.lower()}.example.com."
    zone = route53.create_hosted_zone(Name=domain, CallerReference=stack.name)["HostedZone"]["Id"].removeprefix("/hostedzone/")
    for host in ("api", "www"):
        record = {"Name": f"{host}.{domain}", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "10.9.9.9"}]}
        route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]})
        properties = {**record, "HostedZoneId": zone, "ResourceRecords": ["10.0.0.1"]}
        stack.add(host.title(), "AWS::Route53::RecordSet", f"{zone}|{host}.{domain}|A", properties)
    stack.write()
    assert error(fast_app.tear_down(stack.name, confirmResources=["Api"])) == ("FAILED", "Partial")
    assert outcome(fast_app.tear_down(stack.name, confirmResources=["Api"], retainResources=["Www"])) == DELETED
    records = route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]
    assert [record["Name"] for record in records if record["Type"] == "A"] == [f"www.{domain}"]


def with_cdks_defaults(app: App, title: str) -> seed.StackBuilder:
    """CDK retains a table and a bucket."""
    stack = seed.StackBuilder(app.emulator, title)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.bucket(stack, "Uploads", objects=2, deletionPolicy="Retain")
    seed.queue(stack, "Jobs")
    stack.write()
    return stack


def test_a_preview_leaves_only_the_setting_of_the_account_with_its_role(previews: App, name: Name) -> None:
    stack, gateway = with_cdks_defaults(previews, name("Preview")), previews.emulator.direct_client("apigateway")
    seed.role(stack, "LogRole", service="apigateway.amazonaws.com")
    stack.rows["LogRole"]["deletionPolicy"] = "Retain"
    role = stack.arn("LogRole")
    gateway.update_account(patchOperations=[{"op": "replace", "path": "/cloudwatchRoleArn", "value": role}])
    stack.add("Account", "AWS::ApiGateway::Account", "ApiGatewayAccount", {"CloudWatchRoleArn": role}, needs=["LogRole"], deletionPolicy="Retain")
    stack.write()
    del stack.rows["Account"]

    plan = previews.run({"stack": stack.name, "region": REGION, "dryRun": True, "deleteRetained": True, "deleteData": True})["output"]
    assert plan["plan"]["retained"] == [f"{stack.name}/Account", f"{stack.name}/LogRole"]
    assert not [one for one in plan["nextInputs"] if "deleteRetained" in one["input"]]
    assert outcome(previews.tear_down(stack.name, deleteRetained=True, deleteData=True)) == DELETED
    assert stack.survivors() == ["LogRole"] and gateway.get_account()["cloudwatchRoleArn"] == role


def test_retained_resources_stay_without_the_option_or_the_parameter(previews: App, name: Name) -> None:
    preview, live = with_cdks_defaults(previews, name("Preview")), with_cdks_defaults(previews, name("Live"))
    assert error(previews.tear_down(preview.name, deleteRetained=True)) == ("FAILED", "InvalidRequest")
    assert outcome(previews.tear_down(preview.name, deleteData=True)) == DELETED
    assert preview.survivors() == ["Orders", "Uploads"] and objects(preview, "Uploads") == 2
    refused = previews.tear_down(live.name, deleteRetained=True, deleteData=True)
    assert error(refused) == ("FAILED", "Refused") and "AllowDeleteRetained" in message(refused)
    assert live.survivors() == list(live.rows)


def test_a_sweep_deletes_what_previews_retain_but_not_what_a_request_has_retained(previews: App, name: Name) -> None:
    first, second, live = (with_cdks_defaults(previews, name(title)) for title in ("Preview", "Preview", "Live"))
    assert outcome(previews.tear_down(first.name, retainResources=["Uploads"])) == DELETED
    first.write()  # The next deployment adopts the table and the bucket.
    select = {"stacks": [first.name, second.name, live.name]}
    previews.sweep({"name": "previews", "confirm": "previews", "select": select, "deleteRetained": True, "deleteData": True})
    assert (first.survivors(), second.survivors(), live.survivors()) == (["Uploads"], [], list(live.rows))
    assert objects(first, "Uploads") == 2
