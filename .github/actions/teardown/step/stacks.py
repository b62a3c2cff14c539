"""The input `stack`: tears down the stacks that it names."""

from __future__ import annotations

from .command import Ended, Json, run
from .inputs import InputError, Inputs
from .report import report_teardowns


def tear_down_stacks(inputs: Inputs) -> int:
    """Returns the exit code of the step."""
    stacks = inputs.text("stack").split()
    if not stacks:
        raise InputError("The input stack is empty. Set it to the name of a stack, or set previews to a pattern such as Shop-pr-{number}-*.")
    for name, is_set in (("grace", bool(inputs.text("grace"))), ("delete-everything", inputs.is_on("delete-everything"))):
        if is_set:
            raise InputError(f"The input {name} works only with previews, because it depends on a pull request. Remove it, or set previews.")
    ended = run(_command(stacks, inputs), inputs)
    outputs = _in_given_order(ended.outputs, stacks) if inputs.is_on("dry-run") else ended.outputs
    report_teardowns(Ended(ended.code, outputs))
    return ended.code


def _command(stacks: list[str], inputs: Inputs) -> list[str]:
    verb = ["plan"] if inputs.is_on("dry-run") else ["destroy", "--yes"]
    # After --, no name can be read as a flag.
    return [*verb, *inputs.flags(), "--", *stacks]


def _in_given_order(outputs: list[Json], stacks: list[str]) -> list[Json]:
    """Workflows find the plan of a stack by its position in the input. An error of the command has no stack, and comes last."""
    return sorted(outputs, key=lambda output: stacks.index(output["stack"]) if output.get("stack") in stacks else len(stacks))
