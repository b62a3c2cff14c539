"""A second account for reference previews, with Ebb's target role and the stack `Platform`."""

from __future__ import annotations

import json

from app import ACCOUNT, REGION
from emulator import Emulator
from other_account import OTHER, STATE
from reference_preview import days_ago, deploy_platform
from render import render


def add_other_account(emulator: Emulator) -> None:
    s3, cloudformation = (emulator.client(service, account=OTHER) for service in ("s3", "cloudformation"))
    s3.create_bucket(Bucket=STATE)
    s3.put_object(Bucket=STATE, Key="role.json", Body=json.dumps(render("target-role.yaml")).encode())
    cloudformation.create_stack(
        StackName="ebb-target", TemplateURL=f"{emulator.endpoint}/{STATE}/role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": "AppAccount", "ParameterValue": ACCOUNT}, {"ParameterKey": "AppRegion", "ParameterValue": REGION}])
    cloudformation.get_waiter("stack_create_complete").wait(StackName="ebb-target", WaiterConfig={"Delay": 1})
    deploy_platform(emulator, days_ago(30), OTHER)
