"""Ebb deletes only what the stack owns. Each test checks the result with the services' APIs, not with Ebb's answer."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from typing import Any

import pytest

from emulator import seed, until

from app import REGION, STATE_BUCKET, App, error, message, outcome

Name = Callable[[str], str]


def test_a_consumer_keeps_its_producer_without_an_import(app: App, name: Name) -> None:
    producer, consumer = (seed.StackBuilder(app.emulator, name(title)) for title in ("Producer", "Consumer"))
    seed.topic(producer, "News")
    producer.write(outputs={"Topic": producer.arn("News")}, exportNames=["Topic"])
    # `cdkd destroy` removes `imports` from the state of what it could not delete.
    seed.parameter(consumer, "Url")
    consumer.rows["Url"]["properties"]["Value"] = producer.arn("News")
    consumer.write()
    found = app.tear_down(producer.name)
    assert error(found) == ("FAILED", "ActiveImports"), found
    assert consumer.name in message(found) and producer.survivors() == ["News"]


def test_a_retained_rule_keeps_its_bus(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Bus"))
    seed.queue(stack, "Jobs")
    seed.bus_with_rule(stack, "Bus", "Jobs")
    stack.rows["BusRule"]["deletionPolicy"] = "Retain"
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial"), found
    assert {"Bus", "BusRule"} <= set(stack.survivors())


def test_a_bus_with_rules_that_no_stack_records_is_refused_before_the_first_delete(fast_app: App, name: Name) -> None:
    stack = seed.StackBuilder(fast_app.emulator, name("Bus"))
    seed.queue(stack, "Jobs")
    seed.bus_with_rule(stack, "Bus", "Jobs")
    del stack.rows["BusRule"]
    stack.write()
    found = fast_app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused") and "DataGuard" in message(found), found
    assert stack.survivors() == ["Jobs", "Bus"]
    assert outcome(fast_app.tear_down(stack.name, deleteData=True)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_a_resource_of_another_account_gets_no_call(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Foreign"))
    seed.queue(stack, "Jobs")
    stack.add("News", "AWS::SNS::Topic", f"arn:aws:sns:{REGION}:210987654321:{stack.name}", {})
    stack.write()
    before = app.emulator.mark()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial"), found
    assert "WrongAccount" in message(found)
    assert {call["service"] for call in app.changes(before)} == {"sqs"}
    state = app.state(stack.name)
    assert state and set(state["resources"]) == {"News"}


def test_the_key_of_the_state_is_never_deleted(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Keys"))
    seed.key(stack, "Key")
    stack.write()
    s3, key = app.emulator.direct_client("s3"), f"cdkd/{stack.name}/{REGION}/state.json"
    body = app.read(key) or b""
    s3.put_object(Bucket=STATE_BUCKET, Key=key, Body=body, ServerSideEncryption="aws:kms", SSEKMSKeyId=stack.physical("Key"))
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused"), found
    assert "encrypts the state" in message(found) and stack.survivors() == ["Key"]


def test_an_expired_lock_whose_owner_still_works_is_not_taken_over(app: App, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app)
    now, folder = time.time(), f"cdkd/{stack.name}/{REGION}"
    lock = {"owner": "maria@build-7:4242", "timestamp": int(now * 1000) - 1_860_000, "expiresAt": int(now * 1000) - 60_000, "operation": "deploy"}
    body = app.put(f"{folder}/lock.json", lock)
    started = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(now - 1_500))
    events = [{"eventType": "RUN_STARTED", "command": "deploy", "region": REGION, "cdkdVersion": "0.284.40"},
              {"eventType": "RESOURCE_STARTED", "operation": "CREATE", "logicalId": "Db", "resourceType": "AWS::RDS::DBInstance"}]
    stream = "".join(json.dumps({"timestamp": started, "stackName": stack.name, **event}) + "\n" for event in events)
    app.put(f"{folder}/deployments/{time.strftime('%Y%m%dT%H%M%S000Z', time.gmtime(now - 1_860))}-1a2b3c4d.jsonl", stream.encode())
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "LockHeld"), found
    assert "still waits for a resource" in message(found)
    assert app.read(f"{folder}/lock.json") == body and stack.survivors() == list(stack.rows)


def left(app: App, stack: seed.StackBuilder) -> dict[str, str]:
    """Runs a teardown that leaves something; returns the reasons of what its state still records."""
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial"), found
    record, state = app.record(stack.name, found["executionArn"]), app.state(stack.name)
    assert record and state
    return {logical: record["resources"][f"{stack.name}/{logical}"]["reason"]["ebb"] for logical in state["resources"]}


def allow(principal: str, action: str, resource: str) -> dict[str, Any]:
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": principal}, "Action": action, "Resource": resource}]}


def test_a_policy_that_someone_changed_on_another_stacks_bucket_stays(app: App, name: Name) -> None:
    owner, stack = (seed.StackBuilder(app.emulator, name(title)) for title in ("Owner", "Grants"))
    s3 = app.emulator.direct_client("s3")
    for logical in ("Photos", "Films"):
        seed.bucket(owner, logical)
        bucket = owner.physical(logical)
        document = allow("arn:aws:iam::000000000000:root", "s3:GetObject", f"arn:aws:s3:::{bucket}/*")
        s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps(document))
        stack.add(f"{logical}Policy", "AWS::S3::BucketPolicy", bucket, {"Bucket": bucket, "PolicyDocument": document})
    stack.write()
    changed = json.dumps(allow("arn:aws:iam::000000000000:root", "s3:PutObject", f"arn:aws:s3:::{owner.physical('Photos')}/*"))
    s3.put_bucket_policy(Bucket=owner.physical("Photos"), Policy=changed)
    assert left(app, stack) == {"PhotosPolicy": "Changed"}
    assert "s3:PutObject" in s3.get_bucket_policy(Bucket=owner.physical("Photos"))["Policy"]
    with pytest.raises(s3.exceptions.ClientError, match="NoSuchBucketPolicy"):
        s3.get_bucket_policy(Bucket=owner.physical("Films"))


def test_a_dns_record_that_someone_pointed_elsewhere_stays(app: App, name: Name) -> None:
    stack, route53 = seed.StackBuilder(app.emulator, name("Dns")), app.emulator.direct_client("route53")
    domain = f"{stack.name.lower()}.example.com."
    zone = route53.create_hosted_zone(Name=domain, CallerReference=stack.name)["HostedZone"]["Id"].removeprefix("/hostedzone/")

    def point(host: str, address: str) -> None:
        record = {"Name": f"{host}.{domain}", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": address}]}
        route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [{"Action": "UPSERT", "ResourceRecordSet": record}]})

    for host in ("api", "www"):
        point(host, "10.0.0.1")
        properties = {"HostedZoneId": zone, "Name": f"{host}.{domain}", "Type": "A", "TTL": "60", "ResourceRecords": ["10.0.0.1"]}
        stack.add(host.title(), "AWS::Route53::RecordSet", f"{zone}|{host}.{domain}|A", properties)
    stack.write()
    point("api", "10.9.9.9")
    assert left(app, stack) == {"Api": "Changed"}
    names = [record["Name"] for record in route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"] if record["Type"] == "A"]
    assert names == [f"api.{domain}"]


def test_a_resource_that_was_created_again_under_the_old_name_stays(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Again"))
    seed.queue(stack, "Jobs")
    seed.role(stack, "Role")
    seed.parameter(stack, "Own")
    # A state that Ebb has already trimmed says when cdkd wrote it.
    key, s3 = stack.write(), app.emulator.direct_client("s3")
    written = {"ebb-deployed-at": str(int(time.time() * 1000) - 3_600_000)}
    s3.put_object(Bucket=STATE_BUCKET, Key=key, Body=app.read(key) or b"", Metadata=written)
    iam, role = app.emulator.direct_client("iam"), stack.physical("Role")
    trust = json.dumps(stack.rows["Role"]["properties"]["AssumeRolePolicyDocument"])
    iam.delete_role(RoleName=role)
    iam.create_role(RoleName=role, AssumeRolePolicyDocument=trust)
    dry = app.run({"stack": stack.name, "region": REGION, "dryRun": True})
    assert {row["id"]: row["reason"] for row in dry["output"]["plan"]["left"]}.keys() == {f"{stack.name}/Jobs", f"{stack.name}/Role"}, dry
    assert left(app, stack) == {"Jobs": "CreatedAgain", "Role": "CreatedAgain"}
    assert stack.survivors() == ["Jobs", "Role"]


def test_other_stacks_keep_their_policies_and_roles(app: App, name: Name) -> None:
    stack, other = (seed.StackBuilder(app.emulator, name(title)) for title in ("Shared", "Foreign"))
    seed.role(stack, "Role", service="ec2.amazonaws.com")
    seed.managed_policy(stack, "Policy", "Role")
    seed.role(other, "Role", service="ec2.amazonaws.com")
    iam, arn = app.emulator.direct_client("iam"), stack.physical("Policy")
    iam.attach_role_policy(RoleName=other.physical("Role"), PolicyArn=arn)
    iam.create_instance_profile(InstanceProfileName=other.named("Profile"))
    iam.add_role_to_instance_profile(InstanceProfileName=other.named("Profile"), RoleName=stack.physical("Role"))
    stack.write()
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused"), found
    assert f"role {other.physical('Role')}" in message(found) and other.named("Profile") in message(found), found
    attached = iam.list_attached_role_policies(RoleName=other.physical("Role"))["AttachedPolicies"]
    assert [policy["PolicyArn"] for policy in attached] == [arn]
    profile = iam.get_instance_profile(InstanceProfileName=other.named("Profile"))["InstanceProfile"]
    assert [role["RoleName"] for role in profile["Roles"]] == [stack.physical("Role")]


def test_a_bucket_whose_tag_was_removed_keeps_its_objects(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Tagged"))
    seed.bucket(stack, "Photos", objects=2, auto_delete=True)
    stack.write()
    s3 = app.emulator.direct_client("s3")
    s3.delete_bucket_tagging(Bucket=stack.physical("Photos"))
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused") and "deleteData" in message(found), found
    assert s3.list_objects_v2(Bucket=stack.physical("Photos"))["KeyCount"] == 2


def test_a_custom_resource_without_its_handler_stays_recorded(app: App, name: Name) -> None:
    stack = seed.StackBuilder(app.emulator, name("Orphaned"))
    seed.handler(stack)
    seed.custom_resource(stack, "Seed", "Handler")
    stack.write()
    app.emulator.direct_client("lambda").delete_function(FunctionName=stack.physical("Handler"))
    assert left(app, stack) == {"Seed": "HandlerGone"}
    assert stack.survivors() == ["Seed"], "what its handler created is still there"


def test_the_locks_of_nested_stacks_go_after_the_parents_was_removed(fast_app: App, name: Name) -> None:
    app = fast_app
    parent = seed.StackBuilder(app.emulator, name("Tree"))
    child = seed.StackBuilder(app.emulator, f"{parent.name}~Inner")
    for number in range(8):
        seed.parameter(child, f"P{number}", needs=[f"P{number - 1}"] if number else [])
    child.write(parentStack=parent.name, parentLogicalId="Inner", parentRegion=REGION)
    parent.add("Inner", "AWS::CloudFormation::Stack", f"arn:cdkd-local:{REGION}:000000000000:nested-stack/{parent.name}/Inner", {"TemplateURL": "local"})
    parent.write()
    delete = app.hold_delete(child, "P6")
    execution = app.start({"stack": parent.name, "region": REGION, "confirm": parent.name})
    delete.wait()
    # `cdkd force-unlock` removes only the lock of the stack that it is called for.
    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=f"cdkd/{parent.name}/{REGION}/lock.json")
    delete.release()
    assert error(app.emulator.wait(execution)) == ("FAILED", "LockLost")
    until(lambda: app.lock(child.name) is None)
    assert "P0" in child.survivors()
