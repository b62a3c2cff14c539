"""The input `previews`: runs `ebb previews delete`, which reads the event, and writes the summary and the annotations itself."""

from __future__ import annotations

from .command import Json, run
from .inputs import InputError, Inputs
from .report import report_teardowns, write_outputs

# GitHub limits the outputs of a job to 1 MB, so an entry has only the fields that README.md names.
_FIELDS = ("number", "outcome", "result", "exitCode", "message", "stacks", "execution")


def delete_previews(inputs: Inputs) -> int:
    """Returns the exit code of the step."""
    _check(inputs)
    flags = ["--dry-run" if inputs.is_on("dry-run") else "--yes", *inputs.flags()]
    # After --, no pattern can be read as a flag.
    ended = run(["previews", "delete", *flags, "--", *inputs.text("previews").split()], inputs, is_for_previews=True)
    output = ended.outputs[0]
    if ended.has_crashed:
        report_teardowns(ended)
    elif ended.code and not output.get("previews"):
        write_outputs(output["result"], ended.code, [output])
    else:
        write_outputs(output["result"], ended.code, [_entry(preview) for preview in output["previews"]])
    return ended.code


def _check(inputs: Inputs) -> None:
    if inputs.text("stack"):
        raise InputError("The inputs stack and previews are both set. Set only one of them.")
    if inputs.text("app-account"):
        raise InputError("The input previews does not work with app-account, because another account may not list or sweep stacks. "
                         "Name the stacks in the input stack.")


def _entry(preview: Json) -> Json:
    return {field: preview[field] for field in _FIELDS if field in preview}
