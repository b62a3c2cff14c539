"""Times `cdkd destroy` and a teardown of equal stacks on one emulator, in turns. README.md has the method.

    CDKD=<command> python tests/overhead/beside_cdkd.py <folder of the binaries> [rounds]

Prints the medians, and writes bench/beside-cdkd.json in the target directory.
"""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

import stacks  # noqa: E402

from emulator import Emulator, seed  # noqa: E402

DELAY_MS = 100
STACKS = {10: stacks.services, 80: stacks.services, 200: stacks.independent}


def cdkd_destroy(cdkd: list[str], emulator: Emulator, names: list[str], yes: str = "--force") -> subprocess.CompletedProcess[str]:
    """Runs `cdkd destroy` without a CDK app, so that it reaches nothing but the emulator."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "CDKD_")) and "proxy" not in name.lower()}
    isolated = {"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull}
    with tempfile.TemporaryDirectory() as empty:
        return subprocess.run([*cdkd, "destroy", *names, yes], cwd=empty, env=inherited | isolated | emulator.environment(),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600, check=False)


@dataclass(frozen=True)
class Timed:
    seconds: float
    calls: int


@dataclass(frozen=True)
class Race:
    emulator: Emulator
    machine: str
    cdkd: list[str]

    def run(self, tool: str, resources: int, label: str) -> Timed:
        """Lets a tool delete a new stack while every call is delayed."""
        stack = STACKS[resources](self.emulator, f"{tool.title()}{resources}{label}", resources)
        stack.write()
        before = len(self.emulator.fired())
        # The first rule that matches counts. The engine's own steps have no latency on the emulator, but its invocations have.
        _, delay = self.emulator.add_faults({"service": "stepfunctions", "forever": True}, {"delay_ms": DELAY_MS, "forever": True})
        started = time.time()
        ended = self.destroy(stack) if tool == "cdkd" else self.tear_down(stack)
        self.emulator.remove_faults()
        calls = [call["time"] for call in self.emulator.fired()[before:] if call["id"] == delay]
        if left := stack.survivors():
            raise SystemExit(f"{tool} left {left} of {stack.name}")
        # How long cdkd needs to start depends on the machine and on how it was built.
        return Timed(ended - (min(calls) if tool == "cdkd" else started), len(calls))

    def destroy(self, stack: seed.StackBuilder) -> float:
        done = cdkd_destroy(self.cdkd, self.emulator, [stack.name])
        if done.returncode:
            raise SystemExit(f"cdkd destroy {stack.name} failed: {done.stdout}{done.stderr}")
        return time.time()

    def tear_down(self, stack: seed.StackBuilder) -> float:
        found = self.emulator.wait(self.emulator.start(self.machine, {"stack": stack.name, "region": stack.region, "confirm": stack.name}))
        if found["status"] != "SUCCEEDED":
            raise SystemExit(f"the teardown of {stack.name} failed: {found.get('cause')}")
        return found["stopDate"].timestamp()


def compare(race: Race, resources: int, rounds: int) -> dict[str, float]:
    """The medians for one size. The tools take turns at going first."""
    orders = [("ebb", "cdkd") if number % 2 else ("cdkd", "ebb") for number in range(rounds)]
    pairs = [{tool: race.run(tool, resources, f"R{number}") for tool in order} for number, order in enumerate(orders)]
    found = {"ratio": round(median(pair["ebb"].seconds / pair["cdkd"].seconds for pair in pairs), 2)}
    for tool in ("ebb", "cdkd"):
        found[f"{tool}_seconds"] = round(median(pair[tool].seconds for pair in pairs), 1)
        found[f"{tool}_calls"] = round(median(pair[tool].calls for pair in pairs))
    return found


def main() -> None:
    if len(sys.argv) < 2 or not os.environ.get("CDKD"):
        raise SystemExit(__doc__)
    folder, rounds = Path(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 4
    measured = {}
    with Emulator() as emulator:
        seed.state_bucket(emulator)
        outputs = emulator.deploy(HERE.parents[1] / "infra/template.yaml", {"MaxResources": "1000"}, folder)
        race = Race(emulator, outputs["TeardownStateMachineArn"], shlex.split(os.environ["CDKD"]))
        for tool in ("cdkd", "ebb"):
            race.run(tool, 80, "Warm")
        for resources in STACKS:
            found = measured[resources] = compare(race, resources, rounds)
            print(f"{resources:>3} resources: Ebb {found['ebb_seconds']} s and {found['ebb_calls']} calls, "
                  f"cdkd {found['cdkd_seconds']} s and {found['cdkd_calls']} calls, ratio {found['ratio']}", flush=True)
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    (results / "beside-cdkd.json").write_text(json.dumps(measured, indent=2) + "\n")


if __name__ == "__main__":
    main()
