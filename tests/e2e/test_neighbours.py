"""What another stack needs stays, under every prefix of the bucket. The services' APIs judge, and each test has a control that goes."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from app import REGION, STATE_BUCKET, App, error, message, outcome
from emulator import Emulator, seed
from outcomes import DELETED

PLATFORM = Path(__file__).parent.parent / "states/platform"


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, DenyStacks="Platform", IgnorePrefixes="backup")


@pytest.fixture
def stacks(app, name):
    return lambda *titles: [seed.StackBuilder(app.emulator, name(title)) for title in titles]


def link(stack, logical, value):
    """Add a parameter that names a resource of another stack, as after a lookup."""
    seed.parameter(stack, logical)
    stack.rows[logical]["properties"]["Value"] = value


def warnings(found):
    return " ".join((found.get("output") or found["cause"])["warnings"])


def leftovers(app, stack):
    entries = json.loads(app.read(f"ebb/leftovers/cdkd/{stack.name}/{REGION}.json"))["entries"]
    return {entry["id"].split("/")[1]: entry["why"] for entry in entries if entry["kind"] == "retained"}


def test_keys_and_data_that_a_neighbour_names_without_an_export_stay(app, stacks):
    data, user, far = stacks("Data", "User", "Far")
    for logical in ("Key", "SpareKey"):
        seed.key(data, logical)
    for logical in ("Orders", "Carts"):
        seed.table(data, logical)
    bucket = data.physical(seed.bucket(data, "Photos", objects=2, auto_delete=True))
    seed.bucket_policy(data, "PhotosPolicy", "Photos")
    seed.handler(data)
    seed.custom_resource(data, "Emptier", "Handler", kind="Custom::S3AutoDeleteObjects", needs=["Photos"], BucketName=bucket)
    link(user, "Key", data.arn("Key"))
    link(user, "Photos", f"s3://{bucket}/2026")
    link(far, "Orders", data.arn("Orders"))
    data.write()
    user.write()
    far.write(prefix="teams/b")

    assert f"Key of {user.name} in {REGION} uses it" in warnings(app.tear_down(data.name, dryRun=True))
    assert outcome(app.tear_down(data.name, deleteData=True)) == DELETED
    assert set(data.survivors()) == {"Key", "Orders", "Photos", "PhotosPolicy", "Emptier"} and app.state(data.name) is None
    assert data.client("s3").list_objects_v2(Bucket=bucket)["KeyCount"] == 2
    assert leftovers(app, data)["Orders"] == f"Orders of {far.name} in {REGION} under teams/b/ uses it"


def test_a_neighbours_record_and_rule_hold_their_zone_and_bus(app, stacks):
    owner, guest = stacks("Owner", "Guest")
    route53, events = owner.client("route53"), owner.client("events")
    for logical in ("Zone", "SpareZone"):
        domain = f"{owner.named(logical).lower()}.test."
        zone = route53.create_hosted_zone(Name=domain, CallerReference=domain)["HostedZone"]["Id"].split("/")[-1]
        owner.add(logical, "AWS::Route53::HostedZone", zone, {"Name": domain})
    zone, host = owner.physical("Zone"), f"www.{owner.rows['Zone']['properties']['Name']}"
    record = {"Name": host, "Type": "CNAME", "TTL": 60, "ResourceRecords": [{"Value": "app.test"}]}
    route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]})
    guest.add("Dns", "AWS::Route53::RecordSet", f"{zone}|{host}|CNAME", record | {"HostedZoneId": zone, "TTL": "60", "ResourceRecords": ["app.test"]})
    seed.bus_with_rule(owner, "Bus", seed.queue(owner, "Jobs"))
    guest.rows["Rule"] = owner.rows.pop("BusRule") | {"dependencies": []}
    guest.rows["Jobs"] = owner.rows.pop("Jobs")
    owner.write()
    guest.write()

    def zones():
        return {found["Id"].split("/")[-1] for found in route53.list_hosted_zones()["HostedZones"]}

    found = app.tear_down(owner.name, deleteData=True)
    assert error(found) == ("FAILED", "Partial") and warnings(found).count(f" of {guest.name} in ") == 2, found["cause"]
    assert zone in zones() and owner.physical("SpareZone") not in zones()
    assert host in [found["Name"] for found in route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]]
    assert len(events.list_rules(EventBusName=owner.physical("Bus"))["Rules"]) == 1

    assert [outcome(app.tear_down(stack.name)) for stack in (guest, owner)] == [DELETED, DELETED]
    assert zone not in zones() and owner.physical("Bus") not in [bus["Name"] for bus in events.list_event_buses()["EventBuses"]]


def test_a_preview_goes_beside_its_platform_and_the_other_preview_keeps_its_notification(app):
    states = {stack: json.loads((PLATFORM / f"{stack}.json").read_text()) for stack in ("Platform", "PrA", "PrB")}
    s3, sqs = app.emulator.client("s3"), app.emulator.client("sqs")
    helpers = {stack: states[stack]["resources"]["BNotificationsEB8DA980"]["properties"] for stack in ("PrA", "PrB")}
    bucket = helpers["PrA"]["BucketName"]
    s3.create_bucket(Bucket=bucket)
    entries = []
    for stack, helper in helpers.items():
        sqs.create_queue(QueueName=f"{stack}-Q63C6E3AB")
        preview = seed.StackBuilder(app.emulator, stack)
        seed.function(preview, "Fn9270CBC0", seed.role(preview, "Runs"))
        entries += [entry | {"Id": stack} for entry in helper["NotificationConfiguration"]["LambdaFunctionConfigurations"]]
    s3.put_bucket_notification_configuration(Bucket=bucket, NotificationConfiguration={"LambdaFunctionConfigurations": entries})
    for stack, state in states.items():
        app.put(f"cdkd/{stack}/{REGION}/state.json", state)

    found = app.tear_down("PrA")
    assert outcome(found) == DELETED and "of PrB in" not in str(found["output"])
    assert b"its handler was not called" in app.read(found["output"]["report"]["json"].removeprefix(f"s3://{STATE_BUCKET}/"))
    assert [entry["Id"] for entry in s3.get_bucket_notification_configuration(Bucket=bucket)["LambdaFunctionConfigurations"]] == ["PrB"]
    assert [url.split("/")[-1] for url in sqs.list_queues(QueueNamePrefix="Pr")["QueueUrls"]] == ["PrB-Q63C6E3AB"]
    assert app.state("Platform") == states["Platform"]


def test_the_default_key_of_the_state_bucket_stays(app, stacks):
    (keys,) = stacks("Keys")
    for logical in ("Default", "Spare"):
        seed.key(keys, logical)
    keys.write()
    s3, default = app.emulator.direct_client("s3"), {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": keys.arn("Default")}
    s3.put_bucket_encryption(Bucket=STATE_BUCKET, ServerSideEncryptionConfiguration={"Rules": [{"ApplyServerSideEncryptionByDefault": default}]})
    try:
        assert outcome(app.tear_down(keys.name)) == DELETED
    finally:
        s3.delete_bucket_encryption(Bucket=STATE_BUCKET)
    assert keys.survivors() == ["Default"] and "default key of the state bucket" in leftovers(app, keys)["Default"]


def name_each_other(first, second):
    """Let each stack name the exported topic and the table of the other."""
    for stack in (first, second):
        seed.table(stack, "Table")
        stack.outputs = {"Topic": stack.arn(seed.topic(stack, "Topic"))}
    for stack, other in ((first, second), (second, first)):
        link(stack, "TheirTopic", other.arn("Topic"))
        link(stack, "TheirTable", other.arn("Table"))
        stack.write(exportNames=["Topic"])


def test_stacks_that_only_name_each_other_go_in_a_sweep_of_both(app, stacks):
    first, second = stacks("First", "Second")
    name_each_other(first, second)

    def sweep(*chosen):
        return app.sweep({"name": "pair", "confirm": "pair", "select": {"stacks": [stack.name for stack in chosen]}})

    assert sweep(first)["status"] == "FAILED" and first.survivors() == list(first.rows)
    assert sweep(first, second)["status"] == "SUCCEEDED"
    assert first.survivors() == second.survivors() == []


@pytest.mark.parametrize("obstacle", ["data", "lock", None])
def test_a_sweep_keeps_what_a_stack_of_a_cycle_names_if_that_stack_stays(app, stacks, obstacle):
    first, second = stacks("First", "Second")
    seed.key(first, "Key")
    seed.bucket(second, "Photos", objects=int(obstacle == "data"))
    link(first, "UsesPhotos", f"s3://{second.physical('Photos')}/2026")
    link(second, "UsesKey", first.arn("Key"))
    first.write()
    second.write()
    if obstacle == "lock":
        app.put(f"cdkd/{second.name}/{REGION}/lock.json", {"owner": "jo@build:7", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    found = app.sweep({"name": "pair", "confirm": "pair", "select": {"stacks": [first.name, second.name]}})
    if obstacle:
        assert found["status"] == "FAILED" and (first.survivors(), second.survivors()) == (list(first.rows), list(second.rows))
    else:
        assert found["status"] == "SUCCEEDED" and first.survivors() == second.survivors() == []


def test_a_twin_refuses_but_neither_a_backup_nor_an_equal_name_does(app, stacks):
    stack, other = stacks("Twin", "Other")
    seed.table(stack, "Orders")
    seed.table(other, "Orders")
    stack.write()
    stack.write(prefix="backup/2026")
    stack.write(prefix="team-b")
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused") and "under team-b/" in message(found) and "IgnorePrefixes" in message(found)
    assert stack.survivors() == ["Orders"]

    seed.put_state(app.emulator, STATE_BUCKET, "team-b", stack.name, REGION, other.rows)
    app.put(f"_cdkd-registry/{REGION}/{stack.name}.json", {"prefix": "team-b"})
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert (stack.survivors(), other.survivors()) == ([], ["Orders"])


def test_a_table_and_a_log_group_that_another_prefix_records_stay(app, stacks):
    stack, far = stacks("Dev", "Far")
    seed.table(stack, "Orders")
    far.rows["Adopted"] = stack.rows["Orders"]
    seed.role(stack, "Role")
    groups = [f"/aws/lambda/{stack.physical(seed.function(stack, logical, 'Role'))}" for logical in ("Watched", "Plain")]
    logs = stack.client("logs")
    seed.log_group(far, "Logs", groups[0])
    logs.create_log_group(logGroupName=groups[1])
    stack.write()
    far.write(prefix="team-b")
    assert outcome(app.tear_down(stack.name, deleteLogs=True)) == DELETED
    assert stack.survivors() == ["Orders"]
    assert [group["logGroupName"] for group in logs.describe_log_groups(logGroupNamePrefix=f"/aws/lambda/{stack.name}")["logGroups"]] == groups[:1]


def test_a_prefix_that_ebb_may_not_read_is_a_warning(app, stacks):
    stack, hidden = stacks("Dev", "Hidden")
    seed.queue(stack, "Jobs")
    stack.write()
    hidden.write(prefix="closed")
    app.emulator.add_faults(
        {"service": "s3", "action": "ListObjectsV2", "match": "closed", "agent": "rust", "code": "AccessDenied", "status": 403, "forever": True}
    )
    found = app.tear_down(stack.name)
    assert outcome(found) == DELETED and stack.survivors() == []
    assert "Ebb may not list closed/" in warnings(found)
