"""Leftovers over months: a long history, a way out for each, and a person who is asked."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed
from emulator.seed.builder import STATE_BUCKET

ALL = {"onlyLeftovers": True, "deleteData": True, "deleteRetained": True}


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="Shop-*")


def leave(app, stack, **resources):
    rows = {
        name: {"resourceType": kind, "physicalId": physical_id, "properties": properties, "deletionPolicy": "Retain"}
        for name, (kind, physical_id, properties) in resources.items()
    }
    seed.put_state(app.emulator, STATE_BUCKET, "cdkd", stack, REGION, rows)
    assert outcome(app.tear_down(stack)) == ("SUCCEEDED", "Deleted")


def test_a_retained_network_is_deleted_unless_it_has_the_protect_tag(app):
    ec2 = app.emulator.client("ec2")
    vpc, protected = (ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"] for _ in range(2))
    subnet = ec2.create_subnet(VpcId=vpc, CidrBlock="10.0.1.0/24")["Subnet"]["SubnetId"]
    group = ec2.create_security_group(GroupName="db", Description="db", VpcId=vpc)["GroupId"]
    leave(app, "Shop-Net", Vpc=("AWS::EC2::VPC", vpc, {"CidrBlock": "10.0.0.0/16"}),
          Protected=("AWS::EC2::VPC", protected, {"CidrBlock": "10.0.0.0/16"}),
          Subnet=("AWS::EC2::Subnet", subnet, {"VpcId": vpc}), Group=("AWS::EC2::SecurityGroup", group, {"VpcId": vpc}))
    ec2.create_tags(Resources=[protected], Tags=[{"Key": "ebb:protect", "Value": "true"}])
    assert outcome(app.tear_down("Shop-Net", **ALL)) == ("SUCCEEDED", "LeftoversDeleted")
    assert {one["VpcId"] for one in ec2.describe_vpcs()["Vpcs"]} & {vpc, protected} == {protected}


def test_an_unproven_topic_needs_attention_and_the_printed_command_deletes_it(app, ebb):
    sns = app.emulator.client("sns")
    topic = sns.create_topic(Name="alerts")["TopicArn"]
    leave(app, "Shop-Topic", Topic=("AWS::SNS::Topic", topic, {"TopicName": "alerts"}))
    assert "attention" not in ebb("leftovers", "Shop-Topic").out
    swept = ebb("sweep", "Shop-Topic", "--only-leftovers", "--delete-data", "--delete-retained", "--yes")
    assert swept.code == 0 and "1 leftover needs attention" in " ".join(swept.out.split())
    shown = ebb("leftovers", "Shop-Topic")
    assert shown.code == 0 and "Leftovers of 1 stack need attention" in shown.out and "dismiss Shop-Topic --name Topic@left-" in shown.out
    morning = [("list",), ("history", "--since", "1d", "--failed")]
    assert all("delete Shop-Topic" in ebb(*words).out for words in morning) and "To see what can be deleted" not in shown.out
    assert ebb.shell(shown.command("To delete it, with") + " --yes").code == 0
    assert not any("Shop-Topic" in ebb(*words).out for words in morning)
    assert topic not in json.dumps(sns.list_topics()["Topics"])


def test_a_dismissal_finds_an_old_entry_among_thousands_and_fails_if_it_cannot_see_all(app, ebb):
    def put(stack, names, run_id):
        entries = [{"kind": "retained", "id": f"{stack}/R", "type": "AWS::DynamoDB::Table", "physicalId": name, "why": "",
                    "leftAt": 1, "runId": run_id} for name in names]
        app.put(f"ebb/leftovers/cdkd/{stack}/{REGION}.json", {"version": 3, "entries": entries})

    put("Demo-1", ["orders"], "1")
    put("Crowd-1", [f"table-{n}" for n in range(3001)], "2")
    dismissed = ebb("leftovers", "dismiss", "Demo-*", "--yes", "--json")
    assert (dismissed.code, dismissed.json["dismissed"]) == (0, 1)
    cut = ebb("leftovers", "Crowd-*", "--json")
    assert (cut.code, cut.json["more"]) == (1, 1)
