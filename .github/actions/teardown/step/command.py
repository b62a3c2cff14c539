"""Runs the command `ebb`."""

from __future__ import annotations

import json
import os
import secrets
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from typing import Any

from .inputs import NAMES, Inputs

Json = dict[str, Any]


@dataclass(frozen=True)
class Ended:
    code: int
    # The lines of --json. There is at least one.
    outputs: list[Json]
    # Whether ebb has printed none, so that the only line is the action's own.
    has_crashed: bool = False


def run(arguments: list[str], inputs: Inputs, *, is_for_previews: bool = False) -> Ended:
    """The progress of ebb is written to the log. Only the command for previews gets the job's token, and speaks to the runner itself."""
    environment = dict(os.environ)
    if is_for_previews:
        environment["EBB_ACTION_INPUTS"] = " ".join(NAMES)
    else:
        environment.pop("GITHUB_TOKEN", None)
    if external_id := inputs.text("external-id"):
        environment["EBB_EXTERNAL_ID"] = external_id
    with nullcontext() if is_for_previews else _as_plain_text():
        done = subprocess.run(["ebb", *arguments], env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=sys.stdout,
                              encoding="utf-8", errors="replace", check=False)
    outputs = [json.loads(line) for line in done.stdout.split("\n") if line.startswith("{")]
    if not outputs:
        code = done.returncode or 1
        crash = {"result": "Error", "exitCode": code, "message": "ebb ended without a result. The log of this step says why."}
        return Ended(code, [crash], has_crashed=True)
    return Ended(done.returncode, outputs)


@contextmanager
def _as_plain_text() -> Iterator[None]:
    """The log shows names from the state, which the runner must not read as its own commands."""
    resume = secrets.token_hex(16)
    print(f"::stop-commands::{resume}", flush=True)
    try:
        yield
    finally:
        print(f"\n::{resume}::", flush=True)


def message_of(output: Json) -> str:
    return str(output.get("view", output).get("message", ""))
