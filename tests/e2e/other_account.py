"""A second account: its role, its stacks, and the answers that Ebb writes to its bucket."""

from __future__ import annotations

import json
import secrets
import time

from app import ACCOUNT, REGION
from emulator import seed, until
from emulator.strict_events import target_input
from render import render

OTHER = "210987654321"
STATE = f"cdkd-state-{OTHER}"
TARGET = {"roleArn": f"arn:aws:iam::{OTHER}:role/ebb-target"}


class OtherStack(seed.StackBuilder):
    """A stack in the other account."""

    def client(self, service):
        return self.emulator.client(service, self.region, OTHER)

    def write(self, **fields):
        state = {"version": 11, "stackName": self.name, "region": REGION, "resources": self.rows, "outputs": {}, "lastModified": 1, **fields}
        self.client("s3").put_object(Bucket=STATE, Key=f"cdkd/{self.name}/{REGION}/state.json", Body=json.dumps(state).encode())


def add_second_account(emulator, **parameters):
    """Gives the other account a state bucket and the target role."""
    s3, cloudformation = emulator.client("s3", account=OTHER), emulator.client("cloudformation", account=OTHER)
    s3.create_bucket(Bucket=STATE)
    s3.put_object(Bucket=STATE, Key="role.json", Body=json.dumps(render("target-role.yaml")).encode())
    values = {"AppAccount": ACCOUNT, "AppRegion": REGION, **parameters}
    cloudformation.create_stack(
        StackName="ebb-target", TemplateURL=f"{emulator.endpoint}/{STATE}/role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": key, "ParameterValue": value} for key, value in values.items()])
    until(lambda: cloudformation.describe_stacks(StackName="ebb-target")["Stacks"][0]["StackStatus"] == "CREATE_COMPLETE")


def with_parameter(stack):
    seed.parameter(stack, "Setting")
    stack.write()
    return stack


def answer_to(app, sender, stack, **fields):
    """Runs the teardown that the rule starts for an event. Returns the object that the other account then has for it."""
    answer_id = time.strftime("%Y%m%dT%H%M%S000Z-", time.gmtime()) + secrets.token_hex(4)
    detail = {"stack": stack, "confirm": stack, "target": TARGET, "answerId": answer_id, **fields}
    (target,) = app.emulator.client("events").list_targets_by_rule(Rule="ebb-requested", EventBusName="ebb")["Targets"]
    app.notification(app.run(json.loads(target_input(target, {"account": sender, "detail": detail})))["executionArn"])
    s3 = app.emulator.client("s3", account=OTHER)
    try:
        return json.loads(s3.get_object(Bucket=STATE, Key=f"ebb/answers/{answer_id}.json")["Body"].read())
    except s3.exceptions.NoSuchKey:
        return None
