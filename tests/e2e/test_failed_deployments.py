"""Stacks after a failed deployment, and the bucket after a teardown. The app has only its own rights."""

from __future__ import annotations

import json
import time

import pytest

import fleet
from app import ARTIFACTS, REGION, STATE_BUCKET, App, error, outcome
from emulator import Emulator, seed, until
from emulator.command import Command
from outcomes import DELETED
from type_cases import CASES

DESCRIPTION = "cdkd signal receiver: answers cfn-signal / cfn-init for the cdkd stack of the same name (do not edit)"


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator)


def now():
    return int(time.time() * 1000)


def key(stack, file):
    return f"cdkd/{stack}/{REGION}/{file}"


def read(app, path):
    body = app.read(path)
    return body and json.loads(body)


class Failed:
    """A stack, the old copies of its replaced resources, and what its failed deployment created."""

    def __init__(self, app, name, is_first=False):
        self.app, self.name, self.is_first = app, name, is_first
        self.stack, self.old, self.lost = (seed.StackBuilder(app.emulator, name + end) for end in ("", "-old", "-lost"))

    def write(self, **fields):
        superseded = [{"logicalId": id, "supersededAt": now(), "state": row} for id, row in self.old.rows.items()]
        self.stack.write(**({"supersededResources": superseded} if superseded else {}), **fields)
        failed = [
            {"logicalId": id, "changeType": "CREATE", "resourceType": row["resourceType"], "physicalId": row["physicalId"],
             "provisionedBy": "sdk", "attemptedProperties": row["properties"], "physicalIdRecoveredFromError": True}
            for id, row in self.lost.rows.items()
        ]
        if failed:
            self.write_journal(failed)

    def write_journal(self, failed):
        segment = {"timestamp": now(), "reason": "auto-rollback-clean", "initialDeploy": self.is_first, "operations": [], "failedOperations": failed}
        self.app.put(key(self.name, "rollback-journal.json"), {"journalVersion": 1, "stackName": self.name, "region": REGION, "segments": [segment]})

    def survivors(self):
        return [self.stack.survivors(), self.old.survivors(), self.lost.survivors()]

    def recorded(self):
        """The logical IDs in the three places where cdkd reads them."""
        state, journal = self.app.state(self.name), read(self.app, key(self.name, "rollback-journal.json"))
        failed = [one["logicalId"] for segment in journal["segments"] for one in segment.get("failedOperations", [])]
        return [list(state["resources"]), [entry["logicalId"] for entry in state.get("supersededResources", [])], failed]


def receiver(app, name, description=DESCRIPTION):
    template = {"Description": description, "Resources": {"CdkdSignalReceiverAnchor": {"Type": "AWS::CloudFormation::WaitConditionHandle"}}}
    client = app.emulator.client("cloudformation")
    id = client.create_stack(StackName=name, TemplateBody=json.dumps(template), Tags=[{"Key": "cdkd:signal-receiver", "Value": "true"}])["StackId"]
    until(lambda: status(app, id) == "CREATE_COMPLETE")
    return id


def status(app, stack_id):
    return app.emulator.client("cloudformation").describe_stacks(StackName=stack_id)["Stacks"][0]["StackStatus"]


def leftovers(app, stack):
    return (app.read(f"ebb/leftovers/cdkd/{stack}/{REGION}.json") or b"").decode()


def test_everything_that_a_failed_deployment_left_goes(app):
    failed = Failed(app, "Broken")
    stack, ec2 = failed.stack, app.emulator.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    stack.add("Vpc", "AWS::EC2::VPC", vpc, {"CidrBlock": "10.9.0.0/16"})
    # AWS refuses to delete the VPC before these two.
    for builder, logical, cidr in ((failed.old, "Replaced", "10.9.1.0/24"), (failed.lost, "Lost", "10.9.2.0/24")):
        subnet = ec2.create_subnet(VpcId=vpc, CidrBlock=cidr)["Subnet"]["SubnetId"]
        builder.add(logical, "AWS::EC2::Subnet", subnet, {"VpcId": vpc, "CidrBlock": cidr}, needs=["Vpc"])
    seed.handler(stack)
    seed.custom_resource(stack, "Seed", "Handler")
    failed.old.client("ssm").put_parameter(Name="/Broken/old-seed", Type="String", Value="made for the old ID")
    failed.old.rows["Seed"] = stack.rows["Seed"] | {"physicalId": "/Broken/old-seed"}
    seed.queue(failed.lost, "Jobs")
    seed.bucket(failed.lost, "Photos")
    signals = receiver(app, "Broken")
    failed.write(signalReceiverStackId=signals)
    app.put(f"_cdkd-registry/{REGION}/Broken.json", {"prefix": "cdkd"})

    plan = app.tear_down("Broken", dryRun=True)["output"]["plan"]
    assert (plan["resources"], plan["left"]) == (len(stack.rows) + 6, [])
    assert failed.survivors() == failed.recorded()
    found = app.tear_down("Broken")
    assert outcome(found) == DELETED and "warnings" not in found["output"]
    assert failed.survivors() == [[], [], []] and status(app, signals) == "DELETE_COMPLETE"
    assert [e["action"] for e in app.emulator.journal(agent="rust") if e["refused"]] == []
    assert [path for path in app.keys("cdkd/Broken/") if "/deployments/" not in path] == [key("Broken", "retained.json")]
    assert read(app, key("Broken", "retained.json")) == {"retainedVersion": 1, "resources": []}
    assert app.keys("_cdkd-registry/") == []


def test_after_a_stop_each_resource_that_exists_has_its_record(app):
    failed = Failed(app, "StoppedStep")
    for number in range(6):
        seed.queue(failed.lost, f"Lost{number}")
        for builder in (failed.stack, failed.old):
            seed.queue(builder, f"Step{number}", needs=[f"Step{number - 1}"] if number else [])
    signals = receiver(app, failed.name)
    failed.write(signalReceiverStackId=signals)
    before = app.state(failed.name)
    app.emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": "-Step2", "agent": "rust", "forever": True,
                             "code": "ServiceUnavailable", "status": 503})
    execution = app.start({"stack": failed.name, "region": REGION, "confirm": failed.name})
    until(lambda: any(failed.name in str(e["parameters"]) and e["code"] for e in app.emulator.journal(agent="rust", action="DeleteQueue")))
    # The wait scale would let the keeper settle the run while a worker is still deleting.
    with app.emulator.hold_wait("Drain", execution) as drain:
        app.emulator.stop(execution, "Interrupted", "stopped by hand")
        drain.wait()
        app.wait_for_segments(execution)
    until(lambda: app.lock(failed.name) is None)

    left, state = failed.survivors(), app.state(failed.name)
    assert left == failed.recorded() and 0 < sum(map(len, left)) < 18
    assert (state["version"], state["signalReceiverStackId"]) == (before["version"], signals)
    assert all(entry in before["supersededResources"] for entry in state["supersededResources"])
    journal = read(app, key(failed.name, "rollback-journal.json"))
    assert (journal["journalVersion"], journal["segments"][0]["operations"]) == (1, [])
    assert app.read(key(failed.name, "retained.json")) is None

    app.emulator.remove_faults()
    assert outcome(app.tear_down(failed.name)) == DELETED
    assert failed.survivors() == [[], [], []] and status(app, signals) == "DELETE_COMPLETE"


def test_a_resource_without_a_proof_stays_until_a_person_confirms_it(app):
    failed = Failed(app, "Unproven")
    seed.queue(failed.stack, "Jobs")
    seed.topic(failed.lost, "News")
    failed.write()
    found = app.tear_down("Unproven")
    assert error(found) == ("FAILED", "Partial") and failed.survivors() == failed.recorded() == [[], [], ["News"]]
    (left,) = found["cause"]["left"]
    assert left["code"] == "Unproven"
    assert outcome(app.tear_down("Unproven", confirmResources=[left["id"]])) == DELETED
    assert failed.survivors() == [[], [], []]


def test_a_request_that_cloud_control_has_forgotten_is_named(app):
    failed = Failed(app, "Pending")
    seed.queue(failed.stack, "Jobs")
    failed.write()
    failed.write_journal([{"logicalId": "Slow", "changeType": "CREATE", "resourceType": "AWS::EKS::Cluster", "provisionedBy": "cc-api",
                           "pendingCloudControlRequest": {"requestToken": "forgotten", "abandonedAt": now()}}])
    found = app.tear_down("Pending")
    assert outcome(found) == DELETED and failed.stack.survivors() == []
    assert "Slow@failed-" in found["output"]["warnings"][0] and "Slow@failed-" in leftovers(app, "Pending")


def test_a_cloudformation_stack_that_is_no_receiver_stays(app):
    other = receiver(app, "Exported", "the stack after cdkd export")
    stack = fleet.stack(app.emulator, "Exported", signalReceiverStackId=other)
    found = app.tear_down("Exported")
    assert outcome(found) == DELETED and stack.survivors() == [] and status(app, other) == "CREATE_COMPLETE"
    assert other in leftovers(app, "Exported")


def test_missing_rights_for_the_new_calls_only_warn(app):
    signals = receiver(app, "OldRole")
    stack = fleet.stack(app.emulator, "OldRole", signalReceiverStackId=signals)
    marker = f"_cdkd-registry/{REGION}/OldRole.json"
    app.put(marker, {"prefix": "cdkd"})
    denied = {"agent": "rust", "forever": True, "code": "AccessDenied", "status": 403}
    app.emulator.add_faults({"service": "cloudformation", "action": "DescribeStacks", **denied},
                            {"service": "s3", "action": "PutObject", "match": "retainedVersion", **denied},
                            {"service": "s3", "action": "DeleteObject", "match": "_cdkd-registry", **denied})
    found = app.tear_down("OldRole")
    assert outcome(found) == DELETED and stack.survivors() == [] and app.state("OldRole") is None
    warnings = " ".join(found["output"]["warnings"])
    assert all(text in warnings for text in ("SignalReceiver@cdkd stays", "retained.json was not written", f"{marker} was not deleted"))
    assert status(app, signals) == "CREATE_COMPLETE" and signals in leftovers(app, "OldRole")
    app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=marker)


def test_an_empty_nested_stack_goes_with_its_parent_and_a_full_one_is_offered(app):
    parent = fleet.stack(app.emulator, "Par")
    empty, full = (seed.StackBuilder(app.emulator, f"Par~{name}") for name in ("Empty", "Full"))
    full.add("Jobs", "AWS::SQS::Queue", full.client("sqs").create_queue(QueueName="Par-Full-Jobs")["QueueUrl"], {})
    for child in (empty, full):
        child.write(parentStack="Par", parentLogicalId=child.name[4:], parentRegion=REGION)
    found = app.tear_down("Par")
    assert outcome(found) == DELETED and parent.survivors() == []
    assert app.state("Par~Empty") is None and full.survivors() == list(app.state("Par~Full")["resources"]) == ["Jobs"]
    assert "Par~Full" in found["output"]["warnings"][0]
    (offered,) = found["output"]["nextInputs"]
    assert offered["input"]["allowNestedChild"] is True
    assert outcome(app.run(offered["input"])) == DELETED and full.survivors() == []
    assert [path for path in app.keys("cdkd/Par") if path.endswith(("state.json", "lock.json"))] == []


def test_retained_json_lists_what_stays_under_a_generated_name(app):
    stack = seed.StackBuilder(app.emulator, "Keeper")
    for logical in ("Generated", "Fixed"):
        seed.bucket(stack, logical, deletionPolicy="Retain")
    del stack.rows["Generated"]["properties"]["BucketName"]
    stack.write()
    earlier = {"logicalId": "Earlier", "resourceType": "AWS::S3::Bucket", "physicalId": "earlier", "keptAt": 1}
    app.put(key("Keeper", "retained.json"), {"retainedVersion": 1, "resources": [earlier]})
    assert outcome(app.tear_down("Keeper")) == DELETED and stack.survivors() == ["Generated", "Fixed"]
    written = app.emulator.direct_client("s3").get_object(Bucket=STATE_BUCKET, Key=key("Keeper", "retained.json"))
    first, second = json.loads(written["Body"].read())["resources"]
    assert abs(second.pop("keptAt") / 1000 - written["LastModified"].timestamp()) < 30 and written["ContentType"] == "application/json"
    assert (first, second) == (earlier, {"logicalId": "Generated", "resourceType": "AWS::S3::Bucket", "physicalId": stack.physical("Generated")})


def test_a_sweep_deletes_such_a_stack_by_the_tags_of_its_current_resources(app):
    failed = Failed(app, "Forgotten")
    seed.queue(failed.stack, "Jobs")
    failed.stack.rows["Jobs"]["properties"]["Tags"] = [{"Key": "teardown-after", "Value": "2020-01-01"}]
    seed.table(failed.old, "Orders")
    seed.queue(failed.lost, "Lost")
    failed.write()
    found = app.sweep({"name": "night", "confirm": "night", "select": {"names": ["Forgotten*"], "dueTag": "teardown-after"}})
    assert fleet.results(found) == {"Forgotten": "Deleted"} and failed.survivors() == [[], [], []]


@pytest.mark.parametrize(("minutes_before_the_namespace", "expected"), [(0, DELETED), (10, ("FAILED", "Refused"))])
def test_a_namespace_of_the_journal_goes_only_if_it_is_older_than_its_entry(app, name, minutes_before_the_namespace, expected):
    failed = Failed(app, name("Names"))
    seed.parameter(failed.stack, "Setting")
    CASES["AWS::ServiceDiscovery::HttpNamespace"].make(failed.lost)
    failed.write()
    journal = read(app, key(failed.name, "rollback-journal.json"))
    journal["segments"][0]["timestamp"] -= minutes_before_the_namespace * 60_000
    app.put(key(failed.name, "rollback-journal.json"), journal)
    found = app.tear_down(failed.name)
    assert (outcome if expected == DELETED else error)(found) == expected, found
    assert expected == DELETED or " (CreatedAgain)" in found["cause"]["message"], found
    assert failed.lost.survivors() == ([] if expected == DELETED else ["HttpNamespace"])


def only_a_journal(app, name, *queues):
    failed = Failed(app, name, is_first=True)
    for logical in queues:
        seed.queue(failed.lost, logical)
    failed.write()
    app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=key(name, "state.json"))
    return failed


def swept(app, **select):
    return app.sweep({"name": "night", "confirm": "night", "select": select})


def test_a_journal_without_a_state_is_a_stack_for_everyone(app, tmp_path):
    failed = only_a_journal(app, "First", "Jobs")
    listed = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)("list", "First", "--json").json["stacks"]
    assert [(stack["stack"], stack["resources"]) for stack in listed] == [("First", 1)]
    assert app.tear_down("First", dryRun=True)["output"]["plan"]["resources"] == 1
    assert error(app.tear_down("First", region="eu-west-1", ifExists=True)) == ("FAILED", "StackNotFound")
    assert outcome(swept(app, names=["First"], olderThan="1h")) == ("SUCCEEDED", "NothingToDo")
    by_tag = swept(app, names=["First"], tags={"env": "preview"})
    assert outcome(by_tag) == ("SUCCEEDED", "NothingToDo") and "cancelled first deployment" in json.dumps(by_tag["output"]["warnings"])
    assert failed.lost.survivors() == ["Jobs"] and app.state("First") is None

    assert outcome(swept(app, names=["First"])) == DELETED
    assert (failed.lost.survivors(), app.state("First"), app.read(key("First", "rollback-journal.json"))) == ([], None, None)
    assert outcome(app.tear_down("First", ifExists=True)) == ("SUCCEEDED", "NothingToDo")


def test_a_journal_that_names_no_resource_is_no_stack(app):
    failed = Failed(app, "Nothing", is_first=True)
    failed.write_journal([{"logicalId": "Jobs", "changeType": "CREATE", "resourceType": "AWS::SQS::Queue", "attemptedProperties": {}}])
    assert outcome(app.tear_down("Nothing", ifExists=True)) == ("SUCCEEDED", "NothingToDo")
    assert error(app.tear_down("Nothing")) == ("FAILED", "StackNotFound")


def test_a_stack_with_only_a_journal_can_be_torn_down_in_two_runs(app):
    failed = only_a_journal(app, "Twice", "Jobs", "Stuck")
    app.emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": "Stuck", "forever": True, "code": "AccessDenied", "status": 403})
    try:
        assert error(app.tear_down("Twice", ifExists=True)) == ("FAILED", "Partial")
    finally:
        app.emulator.remove_faults()
    assert (failed.lost.survivors(), failed.recorded()) == (["Stuck"], [[], [], ["Stuck"]])
    assert outcome(app.tear_down("Twice")) == DELETED and failed.lost.survivors() == []


@pytest.mark.parametrize("named_by", ["leftovers", "retained"])
def test_a_journal_does_not_delete_what_an_earlier_teardown_has_left(app, named_by):
    name = f"Left-{named_by}"
    failed = Failed(app, name)
    seed.queue(failed.lost, "Kept")
    row = failed.lost.rows["Kept"]
    if named_by == "leftovers":
        failed.stack.rows["Kept"] = row | {"deletionPolicy": "Retain"}
        failed.stack.write()
        assert outcome(app.tear_down(name)) == DELETED
    else:
        entry = {"logicalId": "Kept", "resourceType": row["resourceType"], "physicalId": row["physicalId"], "keptAt": now()}
        app.put(key(name, "retained.json"), {"retainedVersion": 1, "resources": [entry]})
    seed.queue(failed.lost, "Jobs")
    failed.write()
    app.emulator.client("s3").delete_object(Bucket=STATE_BUCKET, Key=key(name, "state.json"))
    assert outcome(app.tear_down(name)) == DELETED and failed.lost.survivors() == ["Kept"]
