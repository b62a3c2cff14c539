"""Counts the sequential round trips of `ebb plan` and `ebb destroy --yes` for a small stack with a table, with cold functions.

    python tests/overhead/trips.py <folder of the binaries> [empty | previews]

Without the name of a bucket, it measures both. Writes bench/trips-{bucket}.json in the target directory. README.md has the method.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from contextlib import closing, redirect_stdout
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

import stacks  # noqa: E402

from emulator import Emulator, seed  # noqa: E402
from emulator.command import Command  # noqa: E402
from emulator.round_trips import Trip  # noqa: E402

RESOURCES = 10
BUCKETS = ("empty", "previews")
# The command does not wait for the keeper, the notification, or news of the progress.
BACKGROUND = {"warmUp", "renew", "close", "finish", "notify", "progress", "wait"}
# A function repeats these calls when their answers have become old, which the recording's pauses cause.
ABOUT_THE_BUCKET = {"GetCallerIdentity", "HeadBucket", "GetBucketLocation"}
ABOUT_NEIGHBOURS = re.compile(r"ListObjectsV2|ListObjectsV2 cdkd/|(Get|Put)Object ebb/index/.*")


def add_previews(emulator: Emulator, bucket: str, programs: Path) -> None:
    """Writes to MiniStack without boto3, which would take several times as long."""
    files = json.loads(subprocess.check_output([programs / "bench", "previews"]))
    with closing(HTTPConnection(emulator.ministack.removeprefix("http://"))) as s3:
        # Events that are newer than their index would look like a cancelled deployment, and the index sorts after them.
        for key in sorted(files):
            s3.request("PUT", f"/{bucket}/{quote(key)}", files[key].encode())
            answer = s3.getresponse()
            if (error := answer.read()) or answer.status != 200:
                raise SystemExit(f"S3 answered {answer.status}: {error!r}")


def make_cold(emulator: Emulator) -> None:
    """An update of its configuration gives a function new execution environments."""
    functions = emulator.client("lambda")
    for function in functions.list_functions()["Functions"]:
        functions.update_function_configuration(FunctionName=function["FunctionName"], Timeout=function["Timeout"])


def purpose(trip: Trip) -> str:
    payload = json.loads(trip.request) if trip.action == "Invoke" else {}
    return payload.get("action") or payload.get("question") or trip.action


def is_awaited(trip: Trip) -> bool:
    if trip.action == "DescribeExecution":
        return json.loads(trip.answer).get("status") not in (None, "RUNNING")
    return purpose(trip) not in BACKGROUND


def drop_repetitions(trips: list[Trip]) -> None:
    seen = set()
    for trip in sorted(trips, key=lambda trip: trip.began):
        knows_neighbours = purpose(trip) == "plan" and json.loads(trip.request).get("step")
        trip.rounds = [calls for calls in trip.rounds
                       if not all((trip.path, call) in seen or (knows_neighbours and ABOUT_NEIGHBOURS.fullmatch(call)) for call in calls)]
        seen |= {(trip.path, call) for calls in trip.rounds for call in calls if call in ABOUT_THE_BUCKET}


def length(chain: list[Trip]) -> int:
    return sum(1 + len(trip.rounds) for trip in chain)


def requests(trips: list[Trip]) -> int:
    return sum(1 + sum(map(len, trip.rounds)) for trip in filter(is_awaited, trips))


def longest_chain(trips: list[Trip]) -> list[Trip]:
    """In a chain, each trip begins after the one before it has ended."""
    chains: list[list[Trip]] = []
    for trip in sorted(filter(is_awaited, trips), key=lambda trip: trip.began):
        before = max((chain for chain in chains if chain[-1].ended <= trip.began), key=length, default=[])
        chains.append([*before, trip])
    return max(chains, key=length)


def run(ebb: Command, *words: str) -> None:
    with redirect_stdout(None):
        ran = ebb(*words)
    if ran.code:
        raise SystemExit(f"ebb {' '.join(words)} failed:\n{ran.out}{ran.err}")


def measure(programs: Path, name: str) -> dict[str, Any]:
    found = {}
    with Emulator() as emulator, tempfile.TemporaryDirectory() as home:
        bucket = seed.state_bucket(emulator)
        emulator.deploy(HERE.parents[1] / "infra/template.yaml", {}, programs)
        ebb = Command(programs / "ebb", emulator.endpoint, Path(home))
        if name == "previews":
            add_previews(emulator, bucket, programs)
        stack = stacks.services(emulator, "Shop", RESOURCES)
        seed.table(stack, "Orders")  # only for data does Ebb read the leftovers of other stacks
        stack.write()  # a real state has earlier versions, which Ebb reads
        run(ebb, "plan", stack.name)  # writes the indexes
        for words, left in ((["plan"], len(stack.rows)), (["destroy", "--yes"], 0)):
            make_cold(emulator)
            with emulator.round_trips() as trips:
                run(ebb, *words, stack.name)
            if len(stack.survivors()) != left:
                raise SystemExit(f"After ebb {words[0]}, AWS has {stack.survivors()}")
            if not any(trip.rounds for trip in trips):
                raise SystemExit("No call of a function had the trace ID of its invocation, so the count would be too low.")
            drop_repetitions(trips)
            chain = longest_chain(trips)
            found[words[0]] = {"round_trips": length(chain), "requests": requests(trips),
                               "chain": [{purpose(trip): trip.rounds} for trip in chain]}
            print(f"ebb {' '.join(words)}, {name}: {length(chain)} sequential round trips, {requests(trips)} requests", flush=True)
    return found


def main() -> None:
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(BUCKETS):
        raise SystemExit(__doc__)
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    for name in sys.argv[2:] or BUCKETS:
        found = measure(Path(sys.argv[1]).resolve(), name)
        (results / f"trips-{name}.json").write_text(json.dumps(found, indent=2) + "\n")


if __name__ == "__main__":
    main()
