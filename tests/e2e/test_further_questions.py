"""What Ebb asks AWS before a delete that no state warns of. The functions have only their own rights, and Rust tests have the rules."""

from __future__ import annotations

import json
import time
from datetime import UTC, datetime

import pytest

from app import ARTIFACTS, REGION, STATE_BUCKET, App, error, outcome
from emulator import Emulator, seed
from emulator.command import Command
from outcomes import DELETED, REFUSED

ALL = {"deleteData": True, "deleteRetained": True}


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="*")


@pytest.fixture
def ebb(app, tmp_path):
    return Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)


def test_a_key_stays_for_a_table_a_bucket_a_secret_and_a_parameter_that_no_state_records(app):
    stack = seed.StackBuilder(app.emulator, "Keys")
    keys = {logical: stack.arn(seed.key(stack, logical)) for logical in ("OfTable", "OfBucket", "OfSecret", "OfParameter", "OfOwn")}
    stack.client("dynamodb").create_table(
        TableName="restored", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}], BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        SSESpecification={"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": keys["OfTable"]})
    stack.client("s3").create_bucket(Bucket="by-hand")
    default = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": keys["OfBucket"]}}
    stack.client("s3").put_bucket_encryption(Bucket="by-hand", ServerSideEncryptionConfiguration={"Rules": [default]})
    stack.client("secretsmanager").create_secret(Name="by-hand", SecretString="x", KmsKeyId=keys["OfSecret"])
    stack.client("ssm").put_parameter(Name="/by/hand", Value="x", Type="SecureString", KeyId=keys["OfParameter"])
    own = stack.client("secretsmanager").create_secret(Name="own", SecretString="x", KmsKeyId=keys["OfOwn"])["ARN"]
    stack.add("Own", "AWS::SecretsManager::Secret", own, {"KmsKeyId": keys["OfOwn"]}, needs=["OfOwn"], deletionPolicy="Delete")
    stack.write()
    assert (outcome(app.tear_down(stack.name)), stack.survivors()) == (DELETED, ["OfTable", "OfBucket", "OfSecret", "OfParameter"])

    stack.client("dynamodb").delete_table(TableName="restored")
    stack.client("s3").delete_bucket(Bucket="by-hand")
    app.tear_down(stack.name, onlyLeftovers=True, **ALL)
    assert stack.survivors() == ["OfSecret", "OfParameter"]


def test_a_stack_without_data_is_refused_while_cloudformation_has_its_resources(app):
    stack = seed.StackBuilder(app.emulator, "Imported")
    cloudformation = stack.client("cloudformation")
    properties = {"Name": "/imported/flags", "Type": "String", "Value": "on"}
    template = {"Resources": {"Flags": {"Type": "AWS::SSM::Parameter", "Properties": properties, "DeletionPolicy": "Retain"}}}
    cloudformation.create_stack(StackName=stack.name, TemplateBody=json.dumps(template))
    cloudformation.get_waiter("stack_create_complete").wait(StackName=stack.name, WaiterConfig={"Delay": 1})
    stack.add("Flags", "AWS::SSM::Parameter", properties["Name"], properties)
    stack.write()
    found = app.tear_down(stack.name)
    assert (error(found), found["cause"]["refusal"], stack.survivors()) == (REFUSED, "InCloudFormation", ["Flags"])

    cloudformation.delete_stack(StackName=stack.name)
    cloudformation.get_waiter("stack_delete_complete").wait(StackName=stack.name, WaiterConfig={"Delay": 1})
    assert (outcome(app.tear_down(stack.name)), stack.survivors()) == (DELETED, [])


def deploy_bucket(app, name, began=None, **fields):
    """A bucket with a name of the template and an object of now, and a function that writes the events of its deployment."""
    stack = seed.StackBuilder(app.emulator, name)
    bucket = stack.physical(seed.bucket(stack, "Uploads", objects=1, auto_delete=True, **fields))
    seed.parameter(stack, "Config")
    stack.write()
    lines = [
        {"eventType": "RUN_STARTED", "command": "deploy"},
        {"eventType": "RESOURCE_SUCCEEDED", "operation": "CREATE", "logicalId": "Uploads", "resourceType": "AWS::S3::Bucket",
         "physicalId": bucket},
        {"eventType": "RUN_FINISHED", "result": "SUCCEEDED"},
    ]

    def write_events():
        at = (began or datetime.now(UTC)).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        run_id = at.translate(str.maketrans("", "", "-:.")) + "-0a1b2c3d"
        events = "\n".join(json.dumps({"timestamp": at, "stackName": name, **line}) for line in lines)
        app.put(f"cdkd/{name}/{REGION}/deployments/{run_id}.jsonl", events.encode())

    return stack, write_events


def test_a_bucket_that_cdkd_has_taken_over_is_deleted_only_if_a_person_confirms_it(app, ebb):
    own, write_events = deploy_bucket(app, "Own", datetime.now(UTC))
    write_events()
    assert (outcome(app.tear_down(own.name)), own.survivors()) == (DELETED, [])

    taken, write_events = deploy_bucket(app, "Taken")
    retained, write_its_events = deploy_bucket(app, "Retained", deletionPolicy="Retain")
    time.sleep(8)
    write_events()
    write_its_events()
    assert "older than the stack" in " ".join(ebb("plan", taken.name).out.split())
    assert (outcome(app.tear_down(taken.name, **ALL)), taken.survivors()) == (DELETED, ["Uploads"])
    assert (outcome(app.tear_down(retained.name)), retained.survivors()) == (DELETED, ["Uploads"])
    for stack in (taken, retained):
        tidy = ("leftovers", "delete", stack.name, "--delete-data", "--delete-retained", "--yes")
        ebb(*tidy)
        assert stack.client("s3").list_objects_v2(Bucket=stack.physical("Uploads"))["KeyCount"] == 1
        assert (ebb(*tidy, "--confirm-resource", "Uploads").code, stack.survivors()) == (0, [])


def test_so_is_one_that_a_reopened_preview_takes_over_again(app):
    stack, write_events = deploy_bucket(app, "Reopened")
    time.sleep(8)
    write_events()
    assert (outcome(app.tear_down(stack.name, **ALL)), stack.survivors()) == (DELETED, ["Uploads"])
    time.sleep(1)
    stack.write()
    write_events()
    assert (outcome(app.tear_down(stack.name, **ALL)), stack.survivors()) == (DELETED, ["Uploads"])


def test_a_group_stays_for_a_member_that_someone_else_has_added(app):
    stack = seed.StackBuilder(app.emulator, "Staff")
    iam = stack.client("iam")
    for group in ("Own", "Shared"):
        iam.create_group(GroupName=group)
        stack.add(group, "AWS::IAM::Group", group, {"GroupName": group})
    for user, group in (("added", "Own"), ("stranger", "Shared")):
        iam.create_user(UserName=user)
        iam.add_user_to_group(GroupName=group, UserName=user)
    stack.add("Addition", "AWS::IAM::UserToGroupAddition", "Addition", {"GroupName": "Own", "Users": ["added"]}, needs=["Own"])
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert [group["GroupName"] for group in iam.list_groups()["Groups"]] == ["Shared"]
    app.tear_down(stack.name, onlyLeftovers=True, **ALL)
    assert [user["UserName"] for user in iam.get_group(GroupName="Shared")["Users"]] == ["stranger"]
    app.tear_down(stack.name, onlyLeftovers=True, confirmResources=["Shared"], **ALL)
    assert iam.list_groups()["Groups"] == []


def test_a_table_is_protected_by_a_tag_in_aws_that_iam_would_not_recognise(app):
    stack = seed.StackBuilder(app.emulator, "Tagged")
    table = stack.client("dynamodb").describe_table(TableName=stack.physical(seed.table(stack, "Orders")))["Table"]["TableArn"]
    stack.client("dynamodb").tag_resource(ResourceArn=table, Tags=[{"Key": "ebb-protect", "Value": "true"}])
    stack.write()
    assert (error(app.tear_down(stack.name)), stack.survivors()) == (REFUSED, ["Orders"])
    stack.client("dynamodb").untag_resource(ResourceArn=table, TagKeys=["ebb-protect"])
    assert (outcome(app.tear_down(stack.name)), stack.survivors()) == (DELETED, [])


def test_a_saving_and_a_keep_fail_while_a_lifecycle_rule_would_end_them(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Expiring")
    seed.table(stack, "Orders")
    stack.write()
    s3 = stack.client("s3")

    def with_rule(prefix):
        rule = {"ID": "old-files", "Status": "Enabled", "Filter": {"Prefix": prefix}, "Expiration": {"Days": 7}}
        s3.put_bucket_lifecycle_configuration(Bucket=STATE_BUCKET, LifecycleConfiguration={"Rules": [rule]})
        return [ebb(*words) for words in (("save", stack.name, "Orders"), ("keep", stack.name, "--for", "2d"),
                                          ("keep", stack.name, "--for", "14d"))]

    try:
        ran = with_rule("")
        assert [one.code != 0 for one in ran] == [True, False, True]
        assert all("old-files" in one.out + one.err and "ebb stop" not in one.out + one.err for one in ran[::2])
        assert error(app.tear_down(stack.name)) == REFUSED
        assert [one.code for one in with_rule("ebb/runs/")] == [0, 0, 0]
    finally:
        s3.delete_bucket_lifecycle(Bucket=STATE_BUCKET)


def test_a_saved_zone_loses_only_those_records_of_a_group_that_lead_elsewhere(app):
    stack = seed.StackBuilder(app.emulator, "Dns")
    route53 = stack.client("route53")
    zone = route53.create_hosted_zone(Name="example.com.", CallerReference="Dns")["HostedZone"]["Id"].rpartition("/")[2]
    stack.add("Zone", "AWS::Route53::HostedZone", zone, {"Name": "example.com."})
    sets = []
    for name, kind, value in (("www.example.com.", "CNAME", "d111111abcdef8.cloudfront.net"), ("example.com.", "MX", "10 mail.example.net")):
        record = {"Name": name, "Type": kind, "TTL": 60, "ResourceRecords": [{"Value": value}]}
        route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]})
        sets.append({**record, "TTL": "60", "ResourceRecords": [value]})
    stack.add("Records", "AWS::Route53::RecordSetGroup", f"{zone}|Records", {"HostedZoneId": zone, "RecordSets": sets}, needs=["Zone"])
    stack.write()
    assert outcome(app.tear_down(stack.name, retainResources=["Zone"])) == DELETED
    assert {one["Type"] for one in route53.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]} == {"MX", "NS", "SOA"}
