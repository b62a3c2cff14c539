"""What the largest state and the longest history cost a warm planner: `largest.py PROGRAMS PLANNER`.

docs/development/performance.md has the method. Writes bench/largest.json in the target directory.
"""

from __future__ import annotations

import json
import os
import shutil
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "e2e")]

from memory import peaks, processes  # noqa: E402

from app import REGION, ROOT, STATE_BUCKET, App  # noqa: E402
from emulator import Emulator, seed  # noqa: E402
from emulator.deploy import FUNCTIONS  # noqa: E402

# https://docs.aws.amazon.com/lambda/latest/dg/configuration-memory.html
MEMORY_OF_ONE_PROCESSOR = 1769
HISTORY_BYTES = 256 << 20
RESOURCES = 200
Seed = Callable[[App, int], bytes]


def largest(app: App, megabytes: int) -> bytes:
    """A state at both limits. An object with one member takes the most memory for its size."""
    stack = seed.StackBuilder(app.emulator, "Large")
    items = [{"a": {"b": "c"}}] * (1_000_000 * megabytes // 1024 // RESOURCES // 3 - 5)
    for n in range(RESOURCES):
        stack.add(f"R{n}", "AWS::CDK::Metadata", f"r{n}", {"Items": items, "Text": ""}, deletionPolicy="Retain")
    spare = (56 << 20) * megabytes // 1024 - len(app.read(stack.write()) or b"") - 1000
    for row in stack.rows.values():
        row["properties"]["Text"] = "x" * (spare // RESOURCES)
    return app.read(stack.write()) or b""


def ordinary(app: App, _megabytes: int) -> bytes:
    """About 1 MB of the roles, policies and functions that cdkd has recorded in `tests/states`."""
    rows = [row for file in sorted((ROOT / "tests/states/words/team").glob("*.json")) for row in json.loads(file.read_text())["resources"].values()]
    rows = [row for row in rows if row["resourceType"].startswith(("AWS::IAM::", "AWS::Lambda::Function"))]
    stack = seed.StackBuilder(app.emulator, "Large")
    for n in range(400):
        row = rows[n % len(rows)]
        stack.rows[f"R{n}"] = row | {"physicalId": f"r{n}", "dependencies": [], "deletionPolicy": "Retain"}
    return app.read(stack.write()) or b""


def write_history(app: App, state: bytes) -> None:
    """Ebb reads each version that is larger than the next one."""
    key = f"cdkd/Large/{REGION}/state.json"
    empty = json.dumps(json.loads(state) | {"resources": {}}).encode()
    for _ in range(HISTORY_BYTES // len(state)):
        app.put(key, empty)
        app.put(key, state)


def seconds(emulator: Emulator) -> float:
    """The processor time of the planner's processes so far."""
    ticks = [(process / "stat").read_text().rpartition(")")[2].split()[11:13] for name, process in processes(emulator) if name == "planner"]
    return sum(int(user) + int(system) for user, system in ticks) / os.sysconf("SC_CLK_TCK")


def measure(programs: Path, megabytes: int, state: Seed, has_history: bool) -> dict[str, object]:
    with Emulator() as emulator:
        seed.state_bucket(emulator)
        emulator.direct_client("s3").put_bucket_versioning(Bucket=STATE_BUCKET, VersioningConfiguration={"Status": "Enabled"})
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", {"FunctionMemory": str(megabytes)}, programs))
        body = state(app, megabytes)
        if has_history:
            write_history(app, body)
        # The plan warms the process.
        for is_plan in (True, False):
            before = seconds(emulator)
            if (ended := app.tear_down("Large", dryRun=is_plan))["status"] != "SUCCEEDED":
                raise SystemExit(f"the run has failed: {ended}")
        used, peak = seconds(emulator) - before, peaks(emulator)["planner"] >> 10
        minute = 60 * megabytes / MEMORY_OF_ONE_PROCESSOR
        return {"state": state.__name__, "longest history": has_history, "memory": megabytes, "seconds": round(used, 1),
                "% of the time": round(100 * used / minute), "peak": peak, "% of the memory": round(100 * peak / megabytes)}


def main() -> None:
    rows = []
    with tempfile.TemporaryDirectory() as programs:
        for name in FUNCTIONS:
            shutil.copy(sys.argv[2] if name == "planner" else Path(sys.argv[1], name), programs)
        for megabytes in (512, 1024):
            for state, has_history in ((largest, False), (ordinary, True), (largest, True)):
                rows.append(measure(Path(programs), megabytes, state, has_history))
                print(", ".join(f"{name}: {value}" for name, value in rows[-1].items()), flush=True)
    folder = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "largest.json").write_text(json.dumps(rows, indent=2) + "\n")


if __name__ == "__main__":
    main()
