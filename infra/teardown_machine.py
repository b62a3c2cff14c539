"""Makes teardown.asl.json from teardown.source.json and the loop of waves in segment.asl.json.

A teardown runs its first waves itself, which spares most teardowns a nested execution. The Amazon States Language cannot share
states between machines, so this copies them.
"""
from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
FILE = HERE / "teardown.asl.json"
# The loop leaves through the state "Segment ended", of which each machine has its own.
LOOP = ("Plan", "Next step", "Check the resources", "Delete a wave", "Wait")
# A crash of a plan or a wave fails a segment, and the teardown catches that. In its own loop, it has to catch the crash itself.
CATCH = {"ErrorEquals": ["States.ALL"], "ResultPath": "$.results", "Next": "Crashed"}


def read(name: str) -> dict[str, Any]:
    """A definition as data. CloudFormation fills in numbers, whose variables are no JSON, so `${Protocol}` becomes "#Protocol"."""
    machine: dict[str, Any] = json.loads(re.sub(r"(?<=: )\$\{(\w+)\}", r'"#\1"', (HERE / name).read_text()))
    return machine


def text() -> str:
    """The text of teardown.asl.json."""
    teardown, segment = read("teardown.source.json"), read("segment.asl.json")
    for name in LOOP:
        teardown["States"][name] = segment["States"][name]
        if segment["States"][name]["Type"] in ("Task", "Map"):
            teardown["States"][name].setdefault("Catch", [CATCH])
    teardown["Comment"] += " `make templates` writes this file from teardown.source.json and segment.asl.json."
    return re.sub(r'"#(\w+)"', r"${\1}", json.dumps(teardown, indent=2)) + "\n"
