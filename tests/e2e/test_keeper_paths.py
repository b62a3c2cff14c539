"""Every path in the keeper's definition matters: if one is wrong, the keeper ends with `States.Runtime`, whatever its states catch.

`conftest.py` fails a test after such an end, so a renamed field cannot pass the end-to-end tests and then stop the keeper on AWS.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass

import stopped
from app import App
from emulator import until

# A path that reads something. A `ResultPath` only writes.
READS = re.compile(r'"(?:\w+\.\$|Variable|ItemsPath|OutputPath)": "(\$[\w$.]+)"')


@dataclass
class Broken:
    """The keeper's definition with one wrong path."""

    path: str
    definition: str
    needs_an_ended_run: bool


def broken_copies(definition: str) -> list[Broken]:
    close = definition.index('"Close": {')
    return [
        Broken(f"{path[1]}Renamed", f"{definition[:path.end(1)]}Renamed{definition[path.end(1):]}", path.start() > close)
        for path in READS.finditer(definition)
    ]


def test_each_wrong_path_ends_the_keeper_and_is_reported(fast_app: App) -> None:
    emulator, machines = fast_app.emulator, fast_app.emulator.client("stepfunctions")
    keeper = machines.describe_state_machine(stateMachineArn=fast_app.outputs["KeeperStateMachineArn"])
    copies = broken_copies(json.dumps(json.loads(keeper["definition"])))
    assert {copy.needs_an_ended_run for copy in copies} == {False, True}

    def run(copy: Broken, given: dict[str, object]) -> None:
        made = machines.create_state_machine(name=f"broken-{copies.index(copy)}", definition=copy.definition, roleArn=keeper["roleArn"])
        ended = emulator.wait(emulator.start(made["stateMachineArn"], given))
        assert (ended["status"], ended.get("error")) == ("FAILED", "States.Runtime"), copy.path
        assert f"'{copy.path}'" in ended["cause"]
        assert [error["execution"] for error in emulator.take_runtime_errors()] == [ended["executionArn"]]

    # The real keepers and the planner stand still, so the run keeps a delete without a result, for which each copy has to look.
    with emulator.hold_wait(stopped.DRAIN, [":execution:ebb-keeper:", ":stop-WrongPaths"]):
        seen = stopped.in_a_delete(fast_app, "WrongPaths")
        given = {**emulator.describe(stopped.keepers(seen)[0])["input"], "workers": [1]}
        with emulator.hold(service="lambda", action="Invoke", agent="strict", match=["ebb-planner", "WrongPaths"]):
            for copy in copies:
                if not copy.needs_an_ended_run:
                    run(copy, given)
            stopped.stop(seen)
            seen.delete.release()
            for copy in copies:
                if copy.needs_an_ended_run:
                    run(copy, given)
    until(lambda: len(stopped.keepers(seen)) == 2)
    assert [emulator.wait(real)["status"] for real in stopped.keepers(seen)] == ["SUCCEEDED"] * 2
