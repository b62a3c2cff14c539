"""The addresses by which cdkd names a queue and an event bus. `ministack_fixes.py` names the sources."""

from urllib.parse import urlsplit

import pytest
from botocore.exceptions import ClientError

from emulator import Emulator
from emulator.clients import make_client


def test_a_call_to_the_url_of_a_queue_passes_the_proxy() -> None:
    with Emulator(strict=False) as emulator:
        url = emulator.client("sqs").create_queue(QueueName="jobs")["QueueUrl"]
        make_client("sqs", f"http://{urlsplit(url).netloc}").delete_queue(QueueUrl=url)
        assert [entry["action"] for entry in emulator.journal()] == ["CreateQueue", "DeleteQueue"]


@pytest.mark.parametrize("bus", ["default", "orders"])
def test_a_rule_is_found_by_the_arn_of_its_bus(bus: str) -> None:
    with Emulator(strict=False) as emulator:
        events = emulator.client("events")
        events.create_event_bus(Name="orders")
        events.put_rule(Name="placed", EventBusName=bus, EventPattern='{"source": ["shop"]}')
        events.put_targets(Rule="placed", EventBusName=bus, Targets=[{"Id": "jobs", "Arn": "arn:aws:sqs:us-east-1:000000000000:jobs"}])
        arn = f"arn:aws:events:us-east-1:000000000000:event-bus/{bus}"

        with pytest.raises(ClientError, match="ResourceNotFoundException"):
            events.describe_rule(Name="placed", EventBusName=arn.replace("us-east-1", "eu-west-1"))
        assert [target["Id"] for target in events.list_targets_by_rule(Rule="placed", EventBusName=arn)["Targets"]] == ["jobs"]
        events.remove_targets(Rule="placed", EventBusName=arn, Ids=["jobs"])
        events.delete_rule(Name="placed", EventBusName=arn)
        assert events.list_rules(EventBusName=bus)["Rules"] == []
