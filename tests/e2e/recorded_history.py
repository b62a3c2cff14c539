"""Puts a history that the real cdkd has made (tests/histories) into the bucket, and makes its resources again."""

from __future__ import annotations

import json
import re
import time
from datetime import UTC, datetime
from pathlib import Path

from app import STATE_BUCKET

FOLDER = Path(__file__).resolve().parents[1] / "histories"


def create_table(app, name, **more):
    app.emulator.client("dynamodb").create_table(
        TableName=name, KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "pk", "AttributeType": "S"}], BillingMode="PAY_PER_REQUEST", **more)


def create(app, resource):
    """Returns the ID that the resource has now."""
    if resource["type"] == "AWS::KMS::Key":
        return app.emulator.client("kms").create_key()["KeyMetadata"]["KeyId"]
    if resource["type"] == "AWS::SQS::Queue":
        return app.emulator.client("sqs").create_queue(QueueName=resource["id"].rpartition("/")[2])["QueueUrl"]
    if resource["type"] == "AWS::SSM::Parameter":
        app.emulator.client("ssm").put_parameter(Name=resource["id"], Value="on", Type="String")
        return resource["id"]
    if resource["type"] == "AWS::S3::Bucket":
        app.emulator.client("s3").create_bucket(Bucket=resource["id"])
        return resource["id"]
    assert resource["type"] == "AWS::DynamoDB::Table", resource
    create_table(app, resource["id"])
    return resource["id"]


def with_todays_table_ids(app, body):
    """With its recorded ID, a table that is made again would be a namesake."""
    for row in json.loads(body)["resources"].values() if '"TableId"' in body else []:
        if recorded := row.get("attributes", {}).get("TableId"):
            body = body.replace(recorded, app.emulator.client("dynamodb").describe_table(TableName=row["physicalId"])["Table"]["TableId"])
    return body


def replay(app, history, stack, seconds_ago=0, cdkd=""):
    """The history gets the name `stack`, and its events and its lock are as old as given. `cdkd` is the folder of a later version.
    Returns the IDs of its keys."""
    def read(suffix):
        return (FOLDER / cdkd / f"{history}{suffix}").read_text().replace(history.title().replace("-", ""), stack)

    resources = json.loads(read(".aws.json"))
    ids = {resource["id"]: create(app, resource) for resource in resources}
    lines = read(".jsonl")
    for recorded, now in ids.items():
        lines = lines.replace(recorded, now)
    at = time.time() - seconds_ago
    if cdkd:
        lines = re.sub(r'((?:keptAt|firstSentAt|timestamp)\\": ?)\d{13}', rf"\g<1>{int(at * 1000)}", lines)
    lines = re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d", f"{datetime.fromtimestamp(at, UTC):%Y-%m-%dT%H:%M:%S}", lines)
    # The ID of a run begins with its start, and has to sort before those of today's teardowns.
    lines = re.sub(r"\d{8}(?=T\d{9}Z-)", f"{datetime.fromtimestamp(at - 86_400, UTC):%Y%m%d}", lines)
    for version in map(json.loads, lines.splitlines()):
        if version["body"] is None:
            app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=version["key"])
        elif version["key"].endswith("/lock.json"):
            app.put(version["key"], json.loads(version["body"]) | {"timestamp": int(at * 1000), "expiresAt": int((at + 1800) * 1000)})
        else:
            app.put(version["key"], with_todays_table_ids(app, version["body"]).encode())
    return [ids[resource["id"]] for resource in resources if resource["type"] == "AWS::KMS::Key"]
