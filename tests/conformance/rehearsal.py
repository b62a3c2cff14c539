"""`ACCOUNT=emulator`: starts an emulator, and the unchanged program with its endpoint.

The variable FAULTS can have a list of rules as JSON (see `emulator/faults.py`), to see how a run ends after a failure.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from app import ACCOUNT, MISNAMED, REGION
from aws_cli import aws_cli
from emulator import Emulator
from emulator.clients import make_client
from interop.cdkd import environment
from interop.deployment import HERE as INTEROP

from .installation import FUNCTION_MEMORY
from .ledger import path_of
from .sweep_logs import FailureLogs


def rehearse(variables: Mapping[str, str]) -> int:
    # The emulator passes it on to functions. CDK's handlers expect the AWS clients in their runtime.
    os.environ["NODE_PATH"] = str(INTEROP / "node_modules")
    # Ctrl-C is for the program, whose clean-up needs the emulator. The AWS CLI's process inherits this, too.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    # What an earlier run has left went with its emulator.
    path_of(ACCOUNT).unlink(missing_ok=True)
    with aws_cli() as tools, Emulator(iam=True, wait_scale=0.1) as emulator, emulator.function_memory(FUNCTION_MEMORY):
        own = {"ACCOUNT": ACCOUNT, "CONFIRM": ACCOUNT, "CDKD": variables.get("CDKD", ""), "PATH": f"{tools}:{variables['PATH']}"}
        # infra/deploy then packs the programs of the tests, which run on this machine.
        own |= {"EBB_PROFILE": "dev", "EBB_PREBUILT": "1"}
        emulator.add_faults(*json.loads(variables.get("FAULTS") or "[]"))
        # infra/deploy calls the functions when the stack is complete.
        installed = emulator.hold(service="lambda", action="Invoke", match="ebb-planner")
        command = [sys.executable, "-B", str(Path(__file__).parent)]
        with subprocess.Popen(command, env=environment(emulator.environment()) | own,
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as program:
            _wait(program, installed.calls)
            if installed.calls():
                _complete(emulator)
            installed.release()
            originals = make_client("stepfunctions", emulator.ministack)
            copies = emulator.direct_client("stepfunctions")
            logs = FailureLogs(copies, emulator.direct_client("logs"))
            while program.poll() is None and (machines := _machines(originals)):
                for machine in (one for one in machines if one.endswith("-teardown")):
                    logs.write_new(machine)
                time.sleep(1)
            # CloudFormation has deleted the state machines, but not their copies on the strict engine.
            for machine in _machines(copies):
                copies.delete_state_machine(stateMachineArn=machine)
        return program.returncode


def _complete(emulator: Emulator) -> None:
    """Does what `App.with_its_own_rights` does for the tests."""
    emulator.mirror()
    document = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": sorted(MISNAMED), "Resource": "*"}]}
    emulator.client("iam").put_role_policy(RoleName=f"ebb-{REGION}-worker", PolicyName="misnamed", PolicyDocument=json.dumps(document))


def _wait(program: subprocess.Popen[bytes], holds: Callable[[], object]) -> None:
    while program.poll() is None and not holds():
        time.sleep(1)


def _machines(client: Any) -> list[str]:
    return [machine["stateMachineArn"] for machine in client.list_state_machines()["stateMachines"]]
