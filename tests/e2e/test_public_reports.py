"""Stacks from public reports that did not go in one run, or went too far. The functions have only their own rights."""

import json

import pytest

from app import App, outcome
from emulator import Emulator, seed
from outcomes import DELETED

QUESTION = {"service": "cloudformation", "action": "DescribeStackResources"}


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator)


def with_unrecorded_stage(app, name, *, owns_api):
    """As after CDK's `new Deployment(this, 'Deployment', { api, stageName: 'prod' })`."""
    stack = seed.StackBuilder(app.emulator, name)
    client = stack.client("apigateway")
    api = client.create_rest_api(name=name)["id"]
    root = client.get_resources(restApiId=api)["items"][0]["id"]
    client.put_method(restApiId=api, resourceId=root, httpMethod="GET", authorizationType="NONE")
    client.put_integration(restApiId=api, resourceId=root, httpMethod="GET", type="MOCK")
    deployment = client.create_deployment(restApiId=api, stageName="prod")["id"]
    needs = [stack.add("Api", "AWS::ApiGateway::RestApi", api, {"Name": name})] if owns_api else []
    stack.add("Deployment", "AWS::ApiGateway::Deployment", f"{deployment}|{api}", {"RestApiId": api, "StageName": "prod"}, needs=needs, by="cc-api")
    stack.write()
    return client, api


def test_a_deployment_that_a_stage_serves_goes_with_its_api_or_stays_on_a_foreign_one(app, ebb):
    client, own = with_unrecorded_stage(app, "Own", owns_api=True)
    _, shared = with_unrecorded_stage(app, "Guest", owns_api=False)
    ran = ebb("destroy", "Own", "Guest", "--yes", "--json")
    ends = {end["stack"]: end for end in map(json.loads, ran.out.splitlines())}
    assert ran.code == 0 and app.state("Own") is None and app.state("Guest") is None
    assert own not in [api["id"] for api in client.get_rest_apis()["items"]]
    assert [stage["stageName"] for stage in client.get_stages(restApiId=shared)["item"]] == ["prod"]
    assert "a stage of its API still serves it" in " ".join(ends["Guest"]["warnings"])
    assert [one["type"] for one in ebb("leftovers", "Guest", "--json").json["leftovers"]] == ["AWS::ApiGateway::Deployment"]
    assert "never: goes with its API" in ebb("leftovers", "Guest").out


def test_a_version_that_a_pipelines_alias_points_to_goes_with_its_function(app):
    """Lambda's answer is that of https://github.com/karl-cardenas-coding/go-lambda-cleanup/issues/45."""
    stack = seed.StackBuilder(app.emulator, "Aliased")
    seed.role(stack, "Role")
    seed.function(stack, "Handler", "Role")
    functions, name = stack.client("lambda"), stack.physical("Handler")
    version = functions.publish_version(FunctionName=name)
    functions.create_alias(FunctionName=name, Name="build-17", FunctionVersion=version["Version"])
    stack.add("Version", "AWS::Lambda::Version", version["FunctionArn"], {"FunctionName": name}, needs=["Handler"])
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert name not in [function["FunctionName"] for function in functions.list_functions()["Functions"]]


def test_a_trigger_that_no_state_records_is_listed_and_stays(app, ebb):
    """Lambda keeps such a mapping: https://github.com/hashicorp/terraform/issues/4089"""
    stack, shared = seed.StackBuilder(app.emulator, "Triggered"), seed.StackBuilder(app.emulator, "Shared")
    seed.role(stack, "Role")
    seed.function(stack, "Handler", "Role")
    queue = shared.arn(seed.queue(shared, "Jobs"))
    stack.write()
    functions = stack.client("lambda")
    mapping = functions.create_event_source_mapping(FunctionName=stack.physical("Handler"), EventSourceArn=queue)["UUID"]
    assert ebb("destroy", stack.name, "--yes", "--delete-data").code == 0
    assert mapping in ebb("leftovers", stack.name, "--json").out
    assert functions.get_event_source_mapping(UUID=mapping)["State"] != "Deleting"


def imported(app, name, *, has_queue):
    """Today's `cdkd import` records the `Retain` of the table."""
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "Config")
    stack.client("dynamodb").delete_table(TableName=stack.physical("Orders"))
    resources = {"Orders": {"Type": "AWS::DynamoDB::Table", "Properties": stack.rows["Orders"]["properties"]}}
    if has_queue:
        stack.client("sqs").delete_queue(QueueUrl=stack.physical("Jobs"))
        resources["Jobs"] = {"Type": "AWS::SQS::Queue", "Properties": stack.rows["Jobs"]["properties"]}
    cloudformation = stack.client("cloudformation")
    cloudformation.create_stack(StackName=name, TemplateBody=json.dumps({"Resources": resources}))
    cloudformation.get_waiter("stack_create_complete").wait(StackName=name, WaiterConfig={"Delay": 1})
    for found in cloudformation.describe_stack_resources(StackName=name)["StackResources"]:
        stack.rows[found["LogicalResourceId"]]["physicalId"] = found["PhysicalResourceId"]
    stack.write()
    return stack


def test_a_retained_table_shows_that_cloudformation_owns_the_queue(app, ebb):
    stack = imported(app, "Tried", has_queue=True)
    for words in (["plan", stack.name], ["destroy", stack.name, "--yes", "--skip-guarded"]):
        ran = ebb(*words)
        assert ran.code == 1 and "Jobs: the CloudFormation stack Tried has it" in " ".join(ran.out.split())
        assert " Tried --stack-region us-east-1" in ran.command("To leave the whole stack to CloudFormation")
    assert stack.survivors() == ["Orders", "Jobs", "Config"]
    assert ebb.shell(ran.command("To leave that in AWS") + " --yes").code == 0
    assert stack.survivors() == ["Orders", "Jobs"]


@pytest.mark.parametrize("table_is_nested", [True, False])
def test_a_retained_table_answers_for_its_parent_and_its_nested_stack(app, ebb, table_is_nested):
    name = f"Tree{table_is_nested}"
    parent, child = seed.StackBuilder(app.emulator, name), seed.StackBuilder(app.emulator, f"{name}-Child")
    of_table, of_queue = (child, parent) if table_is_nested else (parent, child)
    seed.table(of_table, "Orders", deletionPolicy="Retain")
    seed.queue(of_queue, "Jobs")
    parent.client("dynamodb").delete_table(TableName=of_table.physical("Orders"))
    parent.client("sqs").delete_queue(QueueUrl=of_queue.physical("Jobs"))
    outer, inner = ({id: {"Type": row["resourceType"], "Properties": row["properties"]} for id, row in one.rows.items()} for one in (parent, child))
    parent.client("s3").create_bucket(Bucket=name.lower())
    parent.client("s3").put_object(Bucket=name.lower(), Key="child.json", Body=json.dumps({"Resources": inner}))
    outer["Child"] = {"Type": "AWS::CloudFormation::Stack", "Properties": {"TemplateURL": f"https://s3.amazonaws.com/{name.lower()}/child.json"}}
    cloudformation = parent.client("cloudformation")
    cloudformation.create_stack(StackName=name, TemplateBody=json.dumps({"Resources": outer}))
    cloudformation.get_waiter("stack_create_complete").wait(StackName=name, WaiterConfig={"Delay": 1})
    parent.add("Child", "AWS::CloudFormation::Stack", f"arn:cdkd-local:us-east-1:000000000000:nested-stack/{name}/Child", {})
    child.name = f"{name}~Child"
    child.write()
    parent.write()
    refused = ebb("destroy", name, "--yes", "--json").json
    assert refused["refusal"] == "InCloudFormation" and f": the CloudFormation stack {name} has it" in refused["message"]
    assert of_queue.physical("Jobs") in parent.client("sqs").list_queues()["QueueUrls"]


def test_a_table_that_has_only_moved_stops_nothing(app):
    stack = imported(app, "Moved", has_queue=False)
    ended = app.tear_down(stack.name)
    assert outcome(ended) == DELETED and stack.survivors() == ["Orders"]
    assert "CloudFormation" not in json.dumps(ended["output"].get("warnings"))


def test_without_an_answer_about_the_retained_table_the_teardown_is_refused(app, ebb):
    stack = imported(app, "Unanswered", has_queue=True)
    rules = app.emulator.add_faults({**QUESTION, "code": "AccessDenied", "status": 403, "forever": True})
    ended = ebb("destroy", stack.name, "--yes", "--json").json
    app.emulator.remove_faults(rules)
    assert ended["result"] == "Refused" and "cannot tell whether CloudFormation has" in ended["message"]
