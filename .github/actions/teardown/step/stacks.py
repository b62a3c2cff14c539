"""The input `stack`: tears down the stacks that it names."""

from __future__ import annotations

import subprocess

from .command import Ended, Json, run
from .inputs import InputError, Inputs
from .report import annotate, report_teardowns


def tear_down_stacks(inputs: Inputs) -> int:
    """Returns the exit code of the step."""
    stacks = inputs.text("stack").split()
    if not stacks:
        raise InputError("The input stack is empty. Set it to the name of a stack, or set previews to a pattern such as Shop-pr-{number}-*.")
    code = 0
    outputs: list[Json] = []
    for arguments in _commands(stacks, inputs):
        ended = run(arguments, inputs)
        code = code or ended.code
        outputs += ended.outputs
    if inputs.is_on("dry-run"):
        outputs = _in_given_order(outputs, stacks)
    report_teardowns(Ended(code, outputs))
    return code


def _commands(stacks: list[str], inputs: Inputs) -> list[list[str]]:
    flags = ["--json", *inputs.option_flags(), *inputs.place_flags()]
    if inputs.is_on("if-exists"):
        flags.append("--if-exists")
    if lock_wait := inputs.text("lock-wait"):
        flags.append(f"--lock-wait={lock_wait}")
    # After --, no name can be read as a flag.
    flags.append("--")
    if not inputs.is_on("dry-run"):
        return [["destroy", "--yes", *flags, *stacks]]
    if len(stacks) == 1 or _can_plan_several():
        return [["plan", *flags, *stacks]]
    annotate("warning", "The ebb on this runner plans each stack alone, so a teardown of all of them can delete more. Update it.")
    return [["plan", *flags, stack] for stack in stacks]


def _can_plan_several() -> bool:
    """A runner can have an older ebb of its own, which refuses a second stack before it comes to --help."""
    return subprocess.run(["ebb", "plan", "A", "B", "--help"], capture_output=True, check=False).returncode == 0


def _in_given_order(outputs: list[Json], stacks: list[str]) -> list[Json]:
    """Workflows find the plan of a stack by its position in the input. An error of the command has no stack, and comes last."""
    return sorted(outputs, key=lambda output: stacks.index(output["stack"]) if output.get("stack") in stacks else len(stacks))
