"""The installed Ebb, as CloudFormation and Step Functions show it, and the commands of this checkout."""

from __future__ import annotations

from typing import Any

from botocore.exceptions import ClientError

from app import ARTIFACTS, ROOT
from emulator.cloudcontrol import is_absent
from interop.account import Account
from interop.cdkd import run

# The stacks that infra/deploy makes.
STACKS = ("ebb", "ebb-artifacts")
# In MB. Some new accounts allow no more, and a sandbox is often new.
FUNCTION_MEMORY = 512
EBB = ARTIFACTS / "ebb"
# Seconds for what Ebb does by itself. The longest is the wait of a keeper whose request was refused: five minutes.
PATIENCE = 900


def ebb(account: Account, *arguments: str) -> str:
    return run([str(EBB), *arguments], account.variables, ROOT)


def infra(account: Account, command: str, *arguments: str) -> str:
    return run([str(ROOT / "infra" / command), *arguments], account.variables, ROOT)


def find_stack(account: Account, name: str) -> dict[str, Any] | None:
    stacks = account.listed("cloudformation", "list_stacks", "StackSummaries[?StackStatus!='DELETE_COMPLETE']")
    return next((stack for stack in stacks if stack["StackName"] == name), None)


def resources(account: Account, kind: str) -> list[str]:
    """The physical IDs of the app's resources of a type."""
    path = f"StackResourceSummaries[?ResourceType=='{kind}'].PhysicalResourceId"
    return [ident for ident in account.listed("cloudformation", "list_stack_resources", path, StackName="ebb") if ident]


def outputs(account: Account) -> dict[str, str]:
    (stack,) = account.client("cloudformation").describe_stacks(StackName="ebb")["Stacks"]
    return {output["OutputKey"]: output["OutputValue"] for output in stack.get("Outputs", [])}


def running(account: Account) -> list[str]:
    """The ARNs of the app's running executions."""
    found: list[str] = []
    for machine in resources(account, "AWS::StepFunctions::StateMachine"):
        try:
            found += account.listed("stepfunctions", "list_executions", "executions[].executionArn", stateMachineArn=machine, statusFilter="RUNNING")
        except ClientError as error:
            if not is_absent(error):
                raise
    return found


def wait_until_idle(account: Account) -> list[str]:
    """Returns the executions that still run."""
    return account.settled(lambda: running(account), lambda executions: not executions, PATIENCE)
