"""The step of the GitHub Action: runs `ebb` with the inputs in EBB_INPUTS, then writes the step's outputs."""

from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

# Python does not look beside this script if the job has set PYTHONSAFEPATH.
sys.path.insert(0, str(Path(__file__).resolve().parent))

from step.command import Ended
from step.inputs import InputError, Inputs
from step.previews import delete_previews
from step.report import report_teardowns
from step.stacks import tear_down_stacks

CANCELLED = "The job was cancelled, but what it has started goes on in AWS. `ebb history` lists its runs, and `ebb stop NAME` ends one."


def main() -> int:
    # The runner sends these when someone cancels the job, or when its time is over.
    for cancellation in (signal.SIGINT, signal.SIGTERM):
        signal.signal(cancellation, signal.default_int_handler)
    try:
        inputs = Inputs(os.environ["EBB_INPUTS"])
        if inputs.text("previews"):
            return delete_previews(inputs)
        return tear_down_stacks(inputs)
    except InputError as error:
        report_teardowns(Ended(1, [{"result": "InvalidRequest", "exitCode": 1, "message": str(error)}]))
        return 1
    except KeyboardInterrupt:
        report_teardowns(Ended(1, [{"result": "Error", "exitCode": 1, "message": CANCELLED}]))
        return 1


if __name__ == "__main__":
    sys.exit(main())
