"""Fake functions for the app: one program that uses the Lambda runtime API and gives the answers that a test sets.

With them, the tests of the template and the state machines need no build. The program reads its answer to each `action` from the SSM
parameter `/stand-in`, which a test can change at any time: `{"open": {...}, "plan": [{...}, {...}], ...}`. If there is a list of answers,
it gives them one after the other, and then repeats the last one.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from typing import Any

from emulator import Emulator
from emulator.deploy import FUNCTIONS

_PROGRAM = """#!{python}
import json, os, sys, urllib.request
sys.path[:0] = {path}
import boto3

api = "http://" + os.environ["AWS_LAMBDA_RUNTIME_API"] + "/2018-06-01/runtime/invocation/"
ssm = boto3.client("ssm", endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def answer(event):
    script = json.loads(ssm.get_parameter(Name="/stand-in")["Parameter"]["Value"])
    given = script[event["action"]]
    if isinstance(given, list):
        given = given[min(event.get("step", 0), len(given) - 1)]
    return {{**given, "id": event["task"]["id"], "step": event["task"]["step"]}} if event["action"] == "delete" else given


while True:
    with urllib.request.urlopen(api + "next") as got:
        request, event = got.headers["Lambda-Runtime-Aws-Request-Id"], json.loads(got.read())
    try:
        where, body = "/response", answer(event)
    except Exception as error:
        where, body = "/error", {{"errorType": type(error).__name__, "errorMessage": str(error)}}
    urllib.request.urlopen(urllib.request.Request(api + request + where, json.dumps(body).encode(), method="POST")).read()
"""


def write_functions(directory: Path) -> Path:
    """Write the fake functions to the places where a build would write the real ones."""
    program = _PROGRAM.format(python=sys.executable, path=repr([p for p in sys.path if "site-packages" in p]))
    for name in FUNCTIONS:
        path = directory / name
        path.write_text(program)
        os.chmod(path, 0o755)
    return directory


def set_answers(emulator: Emulator, script: dict[str, Any]) -> None:
    """Set the answers of the fake functions."""
    emulator.client("ssm").put_parameter(Name="/stand-in", Type="String", Value=json.dumps(script), Overwrite=True)
