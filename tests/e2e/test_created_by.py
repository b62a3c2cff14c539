"""cdkd creates many of CDK's default constructs through Cloud Control. Ebb deletes them as it deletes the others."""

from __future__ import annotations

import pytest

from app import error, outcome
from emulator import seed
from emulator.seed import defaults


@pytest.mark.parametrize("database", [defaults.database_instance, defaults.database_cluster])
def test_a_default_database_goes_without_options_and_has_a_final_snapshot(fast_app, name, database):
    stack = seed.StackBuilder(fast_app.emulator, name("Database"))
    database(stack)
    stack.write()
    assert defaults.final_snapshots(stack) == []

    assert outcome(fast_app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")

    assert len(defaults.final_snapshots(stack)) == 1
    assert defaults.left(stack) == [] and fast_app.state(stack.name) is None


def test_a_bucket_with_access_logs_is_emptied_only_with_delete_data(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Logs"))
    bucket = stack.physical(defaults.access_log_bucket(stack, auto_delete=False))
    stack.write()

    assert error(fast_app.tear_down(stack.name)) == ("FAILED", "Refused")
    assert fast_app.emulator.direct_client("s3").list_objects_v2(Bucket=bucket)["KeyCount"] == 3

    assert outcome(fast_app.tear_down(stack.name, deleteData=True)) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []


def test_a_subscription_to_a_topic_of_another_region_is_deleted_there(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Subscriber"))
    sns = fast_app.emulator.client("sns", "eu-west-1")
    topic = sns.create_topic(Name=stack.named("Orders"))["TopicArn"]
    what = {"TopicArn": topic, "Protocol": "sqs", "Endpoint": stack.arn(seed.queue(stack, "Jobs"))}
    arn = sns.subscribe(**what, ReturnSubscriptionArn=True)["SubscriptionArn"]
    stack.add("Subscription", "AWS::SNS::Subscription", arn, {**what, "Region": "eu-west-1"}, needs=["Jobs"], by="cc-api")
    stack.write()
    assert ":eu-west-1:" in arn and len(sns.list_subscriptions_by_topic(TopicArn=topic)["Subscriptions"]) == 1

    assert outcome(fast_app.tear_down(stack.name)) == ("SUCCEEDED", "Deleted")

    assert sns.list_subscriptions_by_topic(TopicArn=topic)["Subscriptions"] == [], "the topic stays, without the subscription"
