"""A command that an installation of another version refuses says how to get that installation's own."""

from __future__ import annotations

import hashlib
import os
import platform

import pytest

from app import ARTIFACTS, PROTOCOL
from aws_cli import aws_cli
from emulator import Emulator
from emulator.command import Command
from emulator.deploy import zipped

# What functions/dashboard/src/command.rs answers a caller with another protocol number. That form never changes.
QUERY = f"""
def handler(event, context):
    assert event["protocol"] == {PROTOCOL}
    return {{"error": {{"runResult": "Refused", "message": "Their protocol numbers differ"}}}}
"""
SERVED = b"#!/bin/sh\necho served\n"


@pytest.mark.skipif((platform.system(), platform.machine()) != ("Linux", "x86_64"), reason="the served command runs only there")
def test_the_printed_line_gets_the_served_command_and_no_replaced_one(tmp_path):
    with aws_cli() as tools, Emulator() as emulator:
        s3, functions = emulator.client("s3"), emulator.client("lambda")
        ebb = Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path).having(PATH=f"{tools}:/usr/bin:/bin", AWS_DEFAULT_REGION="us-east-1")
        functions.create_function(FunctionName="ebb-query", Runtime="python3.12", Handler="index.handler",
                                  Role="arn:aws:iam::000000000000:role/query", Code={"ZipFile": zipped({"index.py": QUERY.encode()})})
        without = ebb("list")
        assert "protocol numbers differ" in without.err and "aws s3" not in without.err

        variables = {"EBB_COMMAND": f"s3://code/ebb/1a/ebb-linux-x86_64 {hashlib.sha256(SERVED).hexdigest()}"}
        functions.update_function_configuration(FunctionName="ebb-query", Environment={"Variables": variables})
        line = ebb("list").command("To get the installation's own command")
        s3.create_bucket(Bucket="code")
        for body, is_served in ((SERVED, True), (SERVED + b"# replaced\n", False)):
            s3.put_object(Bucket="code", Key="ebb/1a/ebb-linux-x86_64", Body=body)
            assert (ebb.shell(line).code == 0, os.access(tmp_path / "ebb-linux-x86_64", os.X_OK)) == (is_served, is_served)
