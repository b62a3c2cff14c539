"""What the largest state and the longest history cost a warm planner: `largest.py PROGRAMS PLANNER`.

docs/development/performance.md has the method. Writes bench/largest.json in the target directory.
"""

from __future__ import annotations

import functools
import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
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
MOST_VERSIONS = 10_000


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


def ordinary(app: App, resources: int) -> bytes:
    """Roles, policies and functions that cdkd has recorded in `tests/states`. Each takes about 1.4 kB."""
    rows = [row for file in sorted((ROOT / "tests/states/words/team").glob("*.json")) for row in json.loads(file.read_text())["resources"].values()]
    rows = [row for row in rows if row["resourceType"].startswith(("AWS::IAM::", "AWS::Lambda::Function"))]
    stack = seed.StackBuilder(app.emulator, "Large")
    for n in range(resources):
        row = rows[n % len(rows)]
        stack.rows[f"R{n}"] = row | {"physicalId": f"r{n}", "dependencies": [], "deletionPolicy": "Retain"}
    return app.read(stack.write()) or b""


def write_history(app: App, state: bytes, has_orphans: bool) -> None:
    """Ebb reads each version that is larger than the next one. A teardown reads one with an orphan a second time."""
    key = f"cdkd/Large/{REGION}/state.json"
    empty = json.dumps(json.loads(state) | {"resources": {}}).encode()
    for n in range(min(HISTORY_BYTES // len(state), MOST_VERSIONS // 2 - 2)):
        table = {"resourceType": "AWS::DynamoDB::Table", "physicalId": f"dropped-{n}", "properties": {}, "deletionPolicy": "Retain"}
        with_table = re.sub(rb'"resources": ?\{', b'"resources": {"Dropped": ' + json.dumps(table).encode() + b",", state, count=1)
        app.put(key, empty)
        app.put(key, with_table if has_orphans else state)
    app.put(key, empty)
    app.put(key, state)


def seconds(emulator: Emulator) -> dict[str, float]:
    """The processor time of each of the planner's processes so far."""
    planners = [process for name, process in processes(emulator) if name == "planner"]
    ticks = {process.name: (process / "stat").read_text().rpartition(")")[2].split()[11:13] for process in planners}
    return {pid: (int(user) + int(system)) / os.sysconf("SC_CLK_TCK") for pid, (user, system) in ticks.items()}


@dataclass
class Case:
    name: str
    state: Callable[[App], bytes]
    megabytes: int
    has_history: bool = True
    has_orphans: bool = False


CASES = [
    *(Case("the largest state", functools.partial(largest, megabytes=size), size, has_history=False) for size in (512, 1024)),
    *(Case("the largest state and its history", functools.partial(largest, megabytes=size), size) for size in (512, 1024)),
    # These do not depend on the memory.
    Case("a long history with an orphan in each version", functools.partial(ordinary, resources=400), 512, has_orphans=True),
    Case("the most versions", functools.partial(ordinary, resources=37), 512),
]


def measure(programs: Path, case: Case) -> dict[str, object]:
    with Emulator() as emulator:
        seed.state_bucket(emulator)
        emulator.direct_client("s3").put_bucket_versioning(Bucket=STATE_BUCKET, VersioningConfiguration={"Status": "Enabled"})
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", {"FunctionMemory": str(case.megabytes)}, programs))
        # Only processor time counts here, and the emulator is slower than S3.
        for name in ("planner", "finalizer"):
            emulator.client("lambda").update_function_configuration(FunctionName=f"ebb-{name}", Timeout=900)
        body = case.state(app)
        if case.has_history:
            write_history(app, body, case.has_orphans)
        row: dict[str, object] = {"case": case.name, "memory": case.megabytes}
        minute = 60 * case.megabytes / MEMORY_OF_ONE_PROCESSOR
        # The first plan warms the process.
        for run in ("cold plan", "plan", "teardown"):
            before = seconds(emulator)
            ended = app.tear_down("Large", dryRun=run != "teardown")
            after = seconds(emulator)
            used = sum(after.values()) - sum(before.values())
            is_valid = ended["status"] == "SUCCEEDED" and before.keys() <= after.keys()
            row[run] = f"{used:.1f} s ({used / minute:.0%})" if is_valid else f"FAILED: {str(ended)[:600]}"
        peak = peaks(emulator)["planner"] >> 10
        return row | {"peak": f"{peak} MiB ({peak / case.megabytes:.0%})"}


def main() -> None:
    rows = []
    with tempfile.TemporaryDirectory() as programs:
        for name in FUNCTIONS:
            shutil.copy(sys.argv[2] if name == "planner" else Path(sys.argv[1], name), programs)
        for case in CASES:
            rows.append(measure(Path(programs), case))
            print(", ".join(f"{name}: {value}" for name, value in rows[-1].items()), flush=True)
    folder = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "largest.json").write_text(json.dumps(rows, indent=2) + "\n")
    if "FAILED" in json.dumps(rows):
        raise SystemExit("A run has failed, or its planner was started again.")


if __name__ == "__main__":
    main()
