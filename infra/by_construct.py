"""What the installer says about an Ebb that the CDK construct has installed. Its settings are not parameters of a stack."""

from __future__ import annotations

import sys
from collections.abc import Callable


def advice_for_construct(app: str) -> str:
    return (f"The CDK construct has installed {app}, so this command cannot change or remove it. Nothing was changed.\n"
            "Change the properties of the construct, and deploy your CDK app again. To pause Ebb, set `paused: true` in its guardrails.\n"
            "Until then, `ebb stop` stops a teardown or a sweep that is running.\n"
            "To remove Ebb, wait until none of its executions runs, and take the construct out of your app.")


def refuse_without_stack(app: str, aws: Callable[..., object], is_expected: bool = True) -> None:
    """Ends the program if Ebb exists although CloudFormation has no stack for it, as after `cdkd deploy`. `is_expected` says
    whether the person thinks that Ebb is installed."""
    try:
        aws("lambda", "get-function-configuration", "--function-name", f"{app}-lock-keeper")
    except SystemExit as error:
        if is_expected and "ResourceNotFound" not in str(error):
            print("If cdkd has deployed Ebb's CDK construct, change its properties and deploy your CDK app again.", file=sys.stderr)
        return
    sys.exit(f"\n{advice_for_construct(app)}")
