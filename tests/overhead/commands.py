"""Times `ebb destroy --yes` and `cdkd destroy --force` of equal stacks, from the start of the process to its exit.

    [CDKD=<command>] python tests/overhead/commands.py <folder of the binaries> [rounds]

Prints the medians, and writes bench/commands.json in the target directory. README.md has the method.
"""

from __future__ import annotations

import json
import os
import shlex
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import redirect_stdout
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

import stacks  # noqa: E402
from beside_cdkd import DELAY_MS, cdkd_destroy  # noqa: E402

from emulator import Emulator, seed, until  # noqa: E402
from emulator.command import Command  # noqa: E402

RESOURCES = 10
CASES = {"one stack": 1, "three unrelated stacks": 3}

# Deletes the named stacks, and returns what it has printed.
Tool = Callable[[list[str]], str]


def seconds_of(tool: Tool, emulator: Emulator, names: list[str]) -> float:
    """Lets the tool delete new stacks while every call is delayed."""
    made = [stacks.services(emulator, name, RESOURCES) for name in names]
    for stack in made:
        stack.write()
    emulator.add_faults({"delay_ms": DELAY_MS, "forever": True})
    began = time.monotonic()
    printed = tool(names)
    seconds = time.monotonic() - began
    emulator.remove_faults()
    if left := {stack.name: stack.survivors() for stack in made if stack.survivors()}:
        raise SystemExit(f"AWS still has {left}:\n{printed}")
    return seconds


def compare(tools: dict[str, Tool], emulator: Emulator, notify_machine: str, count: int, rounds: int) -> dict[str, float]:
    """The medians for so many stacks. The tools take turns at going first, and a round before these warms both up."""
    times: dict[str, list[float]] = {name: [] for name in tools}
    for number in range(rounds + 1):
        for name in sorted(tools, reverse=bool(number % 2)):
            seconds = seconds_of(tools[name], emulator, [f"{name.title()}{count}R{number}S{n}" for n in range(count)])
            # The notifications of one round must not slow the next one down.
            until(lambda: all(one["status"] != "RUNNING" for one in emulator.executions(notify_machine)))
            if number:
                times[name].append(seconds)
    found = {f"{name}_seconds": round(median(seconds), 1) for name, seconds in times.items()}
    if "cdkd" in times:
        found["ratio"] = round(median(ebb / cdkd for ebb, cdkd in zip(times["ebb"], times["cdkd"], strict=True)), 2)
    return found


def main() -> None:
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    folder, rounds = Path(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 3
    measured = {}
    with Emulator() as emulator, tempfile.TemporaryDirectory() as home:
        seed.state_bucket(emulator)
        outputs = emulator.deploy(HERE.parents[1] / "infra/template.yaml", {}, folder)
        command = Command(folder / "ebb", emulator.endpoint, Path(home))

        def ebb(names: list[str]) -> str:
            with redirect_stdout(None):
                ran = command("destroy", *names, "--yes")
            return ran.out + ran.err

        def cdkd(names: list[str]) -> str:
            done = cdkd_destroy(shlex.split(os.environ["CDKD"]), emulator, names)
            return done.stdout + done.stderr

        tools: dict[str, Tool] = {"ebb": ebb, "cdkd": cdkd} if os.environ.get("CDKD") else {"ebb": ebb}
        notify_machine = outputs["SweepStateMachineArn"].removesuffix("sweep") + "notify"
        for title, count in CASES.items():
            found = measured[title] = compare(tools, emulator, notify_machine, count, rounds)
            beside = f", cdkd {found['cdkd_seconds']} s, ratio {found['ratio']}" if "ratio" in found else ""
            print(f"{title} of {RESOURCES} resources: ebb destroy {found['ebb_seconds']} s{beside}", flush=True)
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    (results / "commands.json").write_text(json.dumps(measured, indent=2) + "\n")


if __name__ == "__main__":
    main()
