"""A mark keeps a resource for its holders and ends with the last."""

from __future__ import annotations

from collections.abc import Callable

from app import App, outcome
from emulator import seed
from outcomes import DELETED

Name = Callable[[str], str]


def test_a_key_goes_when_aws_says_that_its_last_table_is_gone(app: App, name: Name) -> None:
    keys = seed.StackBuilder(app.emulator, name("Keys"))
    seed.key(keys, "Key", deletionPolicy="Delete")
    tables = []
    for stack in ("First", "Second"):
        data = seed.StackBuilder(app.emulator, name(stack))
        seed.table(data, "Orders", deletionPolicy="Retain")
        data.rows["Orders"]["properties"]["SSESpecification"] = {"SSEEnabled": True, "KMSMasterKeyId": keys.arn("Key")}
        data.write()
        assert outcome(app.tear_down(data.name)) == DELETED
        tables.append(data.physical("Orders"))
    for table, left in zip(reversed(tables), (["Key"], []), strict=True):
        keys.client("dynamodb").delete_table(TableName=table)
        keys.write()
        assert (outcome(app.tear_down(keys.name)), keys.survivors()) == (DELETED, left)


def test_a_key_goes_when_aws_says_that_its_bucket_is_gone(app: App, name: Name) -> None:
    keys, data = (seed.StackBuilder(app.emulator, name(stack)) for stack in ("Keys", "Data"))
    seed.key(keys, "Key", deletionPolicy="Delete")
    s3, bucket = data.client("s3"), data.named("Photos").lower()
    s3.create_bucket(Bucket=bucket)
    rule = {"ServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": keys.arn("Key")}}
    data.add("Photos", "AWS::S3::Bucket", bucket, {"BucketEncryption": {"ServerSideEncryptionConfiguration": [rule]}}, deletionPolicy="Retain")
    data.write()
    assert outcome(app.tear_down(data.name)) == DELETED
    keys.write()
    assert (outcome(app.tear_down(keys.name)), keys.survivors()) == (DELETED, ["Key"])
    s3.delete_bucket(Bucket=bucket)
    keys.write()
    assert (outcome(app.tear_down(keys.name)), keys.survivors()) == (DELETED, [])


def test_a_function_that_stays_for_a_neighbour_keeps_its_table_until_aws_says_that_it_is_gone(app: App, name: Name) -> None:
    platform, service, user = (seed.StackBuilder(app.emulator, name(stack)) for stack in ("Platform", "Service", "User"))
    seed.table(platform, "Carts")
    seed.role(service, "Role")
    seed.function(service, "Api", "Role")
    service.rows["Api"]["properties"]["Environment"] = {"Variables": {"CARTS": platform.arn("Carts")}}
    seed.parameter(user, "Api")
    user.rows["Api"]["properties"]["Value"] = service.arn("Api")
    for stack in (platform, service, user):
        stack.write()
    assert outcome(app.tear_down(service.name, retainResources=["Api"])) == DELETED
    assert (outcome(app.tear_down(platform.name)), platform.survivors()) == (DELETED, ["Carts"])
    service.client("lambda").delete_function(FunctionName=service.physical("Api"))
    platform.write()
    assert (outcome(app.tear_down(platform.name)), platform.survivors()) == (DELETED, [])
