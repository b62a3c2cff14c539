"""Stops the executions of the strict engine. Its own reset only forgets them, so a keeper would call the functions of the next test."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from botocore.exceptions import ClientError


def stop_all(engine: Any) -> None:
    for machine in engine.list_state_machines()["stateMachines"]:
        for execution in engine.list_executions(stateMachineArn=machine["stateMachineArn"], statusFilter="RUNNING")["executions"]:
            # It may have ended since the list.
            with suppress(ClientError):
                engine.stop_execution(executionArn=execution["executionArn"])
