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
    ended = run(_command(stacks, inputs), inputs)
    outputs = _in_given_order(ended.outputs, stacks) if inputs.is_on("dry-run") else ended.outputs
    report_teardowns(Ended(ended.code, outputs))
    return ended.code


def _command(stacks: list[str], inputs: Inputs) -> list[str]:
    flags = ["--json", *inputs.option_flags(), *inputs.place_flags()]
    if inputs.is_on("if-exists"):
        flags.append("--if-exists")
    if lock_wait := inputs.text("lock-wait"):
        flags.append(f"--lock-wait={lock_wait}")
    verb = ["plan"] if inputs.is_on("dry-run") else ["destroy", "--yes"]
    # After --, no name can be read as a flag.
    return [*verb, *flags, "--", *stacks]


def _in_given_order(outputs: list[Json], stacks: list[str]) -> list[Json]:
    """Workflows find the plan of a stack by its position in the input. An error of the command has no stack, and comes last."""
    return sorted(outputs, key=lambda output: stacks.index(output["stack"]) if output.get("stack") in stacks else len(stacks))
