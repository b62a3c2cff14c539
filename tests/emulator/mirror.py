"""Copies state machines from MiniStack, where CloudFormation created them, to the strict engine, with the same names and ARNs."""

from __future__ import annotations

from .clients import make_client


def mirror(ministack: str, strict: str, region: str = "us-east-1") -> dict[str, str]:
    """Copy the deployed state machines to the strict engine; returns name → ARN."""
    source = make_client("stepfunctions", ministack, region=region)
    copy = make_client("stepfunctions", strict, region=region)
    arns = {}
    for page in source.get_paginator("list_state_machines").paginate():
        for machine in page["stateMachines"]:
            found = source.describe_state_machine(stateMachineArn=machine["stateMachineArn"])
            body = {"definition": found["definition"], "roleArn": found["roleArn"]}
            # If the machine exists, the engine answers with it and changes nothing.
            copy.create_state_machine(name=found["name"], type=found["type"], **body)
            copied = copy.describe_state_machine(stateMachineArn=machine["stateMachineArn"])
            if any(copied[key] != value for key, value in body.items()):
                copy.update_state_machine(stateMachineArn=machine["stateMachineArn"], **body)
            arns[found["name"]] = machine["stateMachineArn"]
    return arns
