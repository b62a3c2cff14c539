"""The filter policies of SNS that the guide's subscriptions use. The cases are the examples and rules of these pages:

https://docs.aws.amazon.com/sns/latest/dg/string-value-matching.html
https://docs.aws.amazon.com/sns/latest/dg/sns-subscription-filter-policies.html
"""

import json
import uuid

import pytest

from emulator import Emulator

EXACT = {"interests": ["rugby", "tennis"]}
BUT = {"interests": [{"anything-but": ["rugby", "tennis"]}]}
BUT_ONE = {"interests": [{"anything-but": "rugby"}]}
BOTH = EXACT | {"store": ["example_corp"]}


@pytest.fixture(scope="module")
def emulator():
    with Emulator(strict=False) as started:
        yield started


def attribute(value):
    if isinstance(value, list):
        return {"DataType": "String.Array", "StringValue": json.dumps(value)}
    return {"DataType": "String", "StringValue": value}


@pytest.mark.parametrize(("policy", "attributes", "arrives"), [
    (EXACT, {"interests": "rugby"}, True),
    (EXACT, {"interests": "baseball"}, False),
    (EXACT, {"interests": ["rugby", "baseball"]}, True),
    (EXACT, {"interests": ["baseball"]}, False),
    (EXACT, {}, False),
    (BUT, {"interests": "baseball"}, True),
    (BUT, {"interests": "rugby"}, False),
    (BUT, {"interests": ["rugby", "baseball"]}, True),
    (BUT_ONE, {"interests": "baseball"}, True),
    (BUT_ONE, {"interests": "rugby"}, False),
    (BUT_ONE, {"store": "example_corp"}, False),
    (BOTH, {"interests": "rugby", "store": "example_corp"}, True),
    (BOTH, {"interests": "rugby"}, False),
])
def test_a_message_arrives_only_if_it_matches_each_name_of_the_policy(emulator, policy, attributes, arrives):
    sns, sqs, name = emulator.client("sns"), emulator.client("sqs"), uuid.uuid4().hex
    topic = sns.create_topic(Name=name)["TopicArn"]
    url = sqs.create_queue(QueueName=name)["QueueUrl"]
    queue = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=queue, Attributes={"FilterPolicy": json.dumps(policy)})
    sns.publish(TopicArn=topic, Message="text", MessageAttributes={key: attribute(value) for key, value in attributes.items()})
    assert len(sqs.receive_message(QueueUrl=url).get("Messages", [])) == int(arrives)
