"""The AWS CLI as functions, for deploy, configure and undeploy. Needs Python's standard library only."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import printed
from by_construct import advice_for_construct


class AwsError(SystemExit):
    """A failed call, with the AWS CLI's message. If no code catches it, the program ends with that message."""


def aws(*arguments):
    """Calls the AWS CLI and returns its answer: data, or a text if it is not JSON."""
    done = subprocess.run(["aws", *arguments, "--output", "json"], capture_output=True, text=True)
    if done.returncode:
        raise AwsError(done.stderr.strip())
    return json.loads(done.stdout) if done.stdout.startswith(("{", "[")) else done.stdout


def stop(message):
    """Ends the program with a message for the person who started it."""
    sys.exit(f"\n{message}")


def account_and_region():
    """The account and region of the AWS CLI. Ends the program when the CLI, a region or valid credentials are missing."""
    if not shutil.which("aws"):
        stop("The AWS CLI is missing. Install it: https://docs.aws.amazon.com/cli/latest/userguide/getting-started-install.html")
    region = os.environ.get("AWS_REGION") or os.environ.get("AWS_DEFAULT_REGION")
    if not region:
        asked = subprocess.run(["aws", "configure", "get", "region"], capture_output=True, text=True)
        region = asked.stdout.strip()
    if not region:
        stop(f"No region is set. Set the region in which Ebb runs, for example: export AWS_REGION=eu-west-1\n{asked.stderr.strip()}")
    os.environ.update(AWS_REGION=region, AWS_DEFAULT_REGION=region, AWS_PAGER="")
    try:
        return aws("sts", "get-caller-identity")["Account"], region
    except AwsError as error:
        if "Could not connect" in str(error):
            stop(f"AWS cannot be reached. Check your connection, and whether {region} is the name of a region.\n{error}")
        stop(f"AWS does not accept your credentials. Sign in with `aws sso login`, `aws login` or `aws configure`, then try again.\n{error}")


def find_stack(name):
    """One of Ebb's CloudFormation stacks, or None. Ends the program if the stack is not Ebb's, or if an operation on it is in progress."""
    try:
        stack = aws("cloudformation", "describe-stacks", "--stack-name", name)["Stacks"][0]
    except AwsError as error:
        if "does not exist" in str(error):
            return None
        raise
    status = stack["StackStatus"]
    if status == "REVIEW_IN_PROGRESS":  # it has no resources yet
        return stack
    if name != "ebb-artifacts" and not {"ArtifactBucket", "AppAccount"} & parameters(stack).keys():
        if "TeardownStateMachineArn" in outputs(stack):
            stop(advice_for_construct(name))
        stop(f"The CloudFormation stack {name} is not Ebb. Nothing was changed. Name another stack with APP=<name>.")
    if status.endswith("_IN_PROGRESS"):
        stop(f"An operation on the stack {name} is in progress ({status}). Wait until it has ended, then try again.")
    return stack


def parameters(stack):
    """The values of a stack's parameters, by name."""
    return {one["ParameterKey"]: one["ParameterValue"] for one in (stack or {}).get("Parameters", [])}


def outputs(stack):
    """The outputs of a stack, by name."""
    return {one["OutputKey"]: one["OutputValue"] for one in stack.get("Outputs", [])}


def put_stack(name, template, values, *options, advice=lambda error: ""):
    """Creates or updates a stack; returns its outputs, by name. `advice` gives the text to print below an error."""
    stack = find_stack(name)
    if stack and stack["StackStatus"] in ("CREATE_FAILED", "ROLLBACK_COMPLETE", "ROLLBACK_FAILED", "DELETE_FAILED"):
        print(f"The last attempt to create or delete {name} failed. Deleting what is left of it, then creating it again with its parameters.", flush=True)
        values = parameters(stack) | values
        delete_stack(name)
    if stack and stack["StackStatus"] == "UPDATE_ROLLBACK_FAILED":
        stop(f"The last update of {name} failed, and CloudFormation could not undo it:\n{failures(name)}\n"
             "Remove the cause, run this command, and try again:"
             + printed.command("ebb", "aws", "cloudformation", "continue-update-rollback", "--stack-name", name, "--region", os.environ["AWS_REGION"]))
    print(f"CloudFormation creates or updates the stack {name}; this can take some minutes", flush=True)
    given = ["--parameter-overrides", *(f"{key}={value}" for key, value in values.items())] if values else []
    try:
        made = aws("cloudformation", "deploy", "--stack-name", name, "--template-file", template, "--no-fail-on-empty-changeset",
                   "--no-execute-changeset", *options, *given)
        if change_set := re.search(r"arn:\S+:changeSet/\S+", made):
            aws("cloudformation", "execute-change-set", "--change-set-name", change_set[0])
            wait(name, before=stack)
    except AwsError as error:
        if "iam:CreateRole" in str(error):
            print("\nYou may not create roles in this account. Ask an administrator to run this command, or to allow you iam:CreateRole;"
                  "\nwhere roles need a permissions boundary, add PermissionsBoundaryArn=<ARN of the policy>.", file=sys.stderr)
        if name == "ebb-artifacts":
            print("\nThe stack ebb-artifacts only creates a bucket for Ebb's code. You can use your own bucket in this region instead: BUCKET=<bucket>", file=sys.stderr)
        stop(f"{name} could not be deployed:\n{error}{advice(str(error))}")
    return outputs(find_stack(name))


def code_bucket():
    """The name of the bucket for the code. Makes the bucket if it does not exist."""
    if bucket := outputs(find_stack("ebb-artifacts") or {}).get("Bucket"):
        try:
            aws("s3api", "head-bucket", "--bucket", bucket)
        except AwsError as error:
            if "Not Found" not in str(error):
                raise
            delete_stack("ebb-artifacts")  # the bucket was deleted by hand, which CloudFormation does not notice
    return put_stack("ebb-artifacts", str(pathlib.Path(__file__).with_name("artifacts.yaml")), {})["Bucket"]


def wait(name, before=None):
    """Waits for the end of an operation on a stack, and raises what went wrong. The AWS CLI's own waits look every 30 seconds only.

    `before` describes the stack before an update. CloudFormation can still answer with that after the update has begun.
    """
    began = time.monotonic()
    while True:
        stack = aws("cloudformation", "describe-stacks", "--stack-name", name)["Stacks"][0]
        status = stack["StackStatus"]
        if status.endswith("_IN_PROGRESS"):
            began = time.monotonic()
        elif not before or any(stack.get(key) != before.get(key) for key in ("StackId", "StackStatus", "LastUpdatedTime")):
            break
        elif time.monotonic() - began > 120:
            raise AwsError(f"CloudFormation has accepted the update, but does not show it. Look at the stack {name} in its console")
        time.sleep(1)
    if status not in ("CREATE_COMPLETE", "UPDATE_COMPLETE"):
        raise AwsError(failures(name) or f"the stack {name} is in status {status}")


def existing_resources(stack):
    """The resources of a stack that exist."""
    found = aws("cloudformation", "list-stack-resources", "--stack-name", stack)["StackResourceSummaries"]
    return [one for one in found if one["ResourceStatus"] != "DELETE_COMPLETE" and one.get("PhysicalResourceId")]


def running_executions(stack):
    """The running executions of a stack's state machines, as text with a line for each."""
    # The stack's outputs do not list the machines if its creation failed.
    machines = [r["PhysicalResourceId"] for r in existing_resources(stack) if r["ResourceType"] == "AWS::StepFunctions::StateMachine"]
    with ThreadPoolExecutor() as pool:
        running = [execution for found in pool.map(running_in, machines) for execution in found]
    return "\n".join("  " + " ".join(arn.split(":")[-2:]) for arn in running)


def running_in(machine):
    try:
        found = aws("stepfunctions", "list-executions", "--state-machine-arn", machine, "--status-filter", "RUNNING")["executions"]
    except AwsError as error:
        if "StateMachineDoesNotExist" in str(error):  # deleted by hand
            return []
        raise
    return [execution["executionArn"] for execution in found]


def empty(bucket):
    """Deletes all versions of all objects, because CloudFormation deletes empty buckets only."""
    try:
        found = aws("s3api", "list-object-versions", "--bucket", bucket) or {}
    except AwsError as error:
        if "NoSuchBucket" in str(error):  # deleted by hand
            return
        raise
    versions = [{"Key": one["Key"], "VersionId": one["VersionId"]} for kind in ("Versions", "DeleteMarkers") for one in found.get(kind) or []]
    for first in range(0, len(versions), 500):
        objects = {"Objects": versions[first:first + 500], "Quiet": True}
        answer = aws("s3api", "delete-objects", "--bucket", bucket, "--delete", json.dumps(objects))
        if answer and answer.get("Errors"):  # the call itself succeeds
            stop(f"The bucket {bucket} could not be emptied: {answer['Errors'][0]['Message']}")


def delete_stack(name):
    if name == "ebb-artifacts":
        for one in existing_resources(name):
            if one["ResourceType"] == "AWS::S3::Bucket":
                empty(one["PhysicalResourceId"])
    aws("cloudformation", "delete-stack", "--stack-name", name)
    wait_until_deleted(name)


def wait_until_deleted(name):
    try:
        while True:
            wait(name)
    except AwsError as error:
        if f"{name} does not exist" not in str(error):
            stop(f"The stack {name} could not be deleted:\n{error}")


def failures(name):
    """What went wrong in the last operation on a stack, one line for each resource."""
    try:
        events = aws("cloudformation", "describe-stack-events", "--stack-name", name)["StackEvents"]
    except AwsError:
        return ""
    lines = []
    for event in events:  # the newest come first
        reason = event.get("ResourceStatusReason", "")
        if event["ResourceStatus"].endswith("_FAILED") and "cancelled" not in reason:
            lines.insert(0, f"  {event['LogicalResourceId']}: {reason}")
        if event["LogicalResourceId"] == name and reason == "User Initiated":
            break
    return "\n".join(lines)
