"""Counts the sequential round trips of `ebb plan` and `ebb destroy --yes` for ten resources.

    python tests/overhead/trips.py <folder of the binaries> [empty | previews]

Without the name of a bucket, it measures both. Writes bench/trips-{bucket}.json in the target directory. README.md has the method.
"""

from __future__ import annotations

import json
import os
import re
import sys
import tempfile
from contextlib import closing, redirect_stdout
from datetime import UTC, datetime, timedelta
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

import stacks  # noqa: E402

from emulator import Emulator, seed  # noqa: E402
from emulator.command import Command  # noqa: E402
from emulator.round_trips import Trip  # noqa: E402

RESOURCES = 10
DEAD_PREVIEWS = {"empty": 0, "previews": 2500}
# The command does not wait for the keeper, the notification, or news of the progress.
BACKGROUND = {"warmUp", "renew", "close", "finish", "notify", "progress", "wait"}
# A function repeats these calls when their answers have become old, which the recording's pauses cause.
ABOUT_THE_BUCKET = {"GetCallerIdentity", "HeadBucket", "GetBucketLocation"}
ABOUT_NEIGHBOURS = re.compile(r"ListObjectsV2|ListObjectsV2 cdkd/|(Get|Put)Object ebb/index/.*")


def add_dead_previews(emulator: Emulator, bucket: str, count: int) -> None:
    """Writes to MiniStack without boto3, which would take several times as long."""
    now = datetime.now(UTC)
    with closing(HTTPConnection(emulator.ministack.removeprefix("http://"))) as s3:
        for number in range(count):
            hour = now - timedelta(hours=3 * (count - number))
            events = [f"deployments/{hour:%Y%m%dT%H}{run:02}00000Z-{number:08x}.jsonl" for run in range(10)]
            # Events that are newer than their index would look like a cancelled deployment.
            for file in (*events, "deployments/index.json", "retained.json"):
                s3.request("PUT", f"/{bucket}/cdkd/Preview-{number}/us-east-1/{file}", b"{}")
                answer = s3.getresponse()
                if (error := answer.read()) or answer.status != 200:
                    raise SystemExit(f"S3 answered {answer.status}: {error!r}")


def purpose(trip: Trip) -> str:
    payload = json.loads(trip.request) if trip.action == "Invoke" else {}
    return payload.get("action") or payload.get("question") or trip.action


def is_awaited(trip: Trip) -> bool:
    if trip.action == "DescribeExecution":
        return json.loads(trip.answer).get("status") not in (None, "RUNNING")
    return purpose(trip) not in BACKGROUND


def counted_rounds(trip: Trip) -> list[list[str]]:
    knows_neighbours = purpose(trip) == "plan" and json.loads(trip.request).get("step")
    return [calls for calls in trip.rounds
            if not all(call in ABOUT_THE_BUCKET or (knows_neighbours and ABOUT_NEIGHBOURS.fullmatch(call)) for call in calls)]


def length(chain: list[Trip]) -> int:
    return sum(1 + len(counted_rounds(trip)) for trip in chain)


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


def measure(programs: Path, previews: int) -> dict[str, Any]:
    found = {}
    with Emulator() as emulator, tempfile.TemporaryDirectory() as home:
        bucket = seed.state_bucket(emulator)
        emulator.deploy(HERE.parents[1] / "infra/template.yaml", {}, programs)
        ebb = Command(programs / "ebb", emulator.endpoint, Path(home))
        run(ebb, "destroy", "--yes", stacks.services(emulator, "WarmUp", RESOURCES).name)
        add_dead_previews(emulator, bucket, previews)
        stack = stacks.services(emulator, "Shop", RESOURCES)
        stack.write()  # a real state has earlier versions, which Ebb reads
        for words, left in ((["plan"], RESOURCES), (["destroy", "--yes"], 0)):
            with emulator.round_trips() as trips:
                run(ebb, *words, stack.name)
            if len(stack.survivors()) != left:
                raise SystemExit(f"After ebb {words[0]}, AWS has {stack.survivors()}")
            if not any(trip.rounds for trip in trips):
                raise SystemExit("No call of a function had the trace ID of its invocation, so the count would be too low.")
            chain = longest_chain(trips)
            found[words[0]] = {"round_trips": length(chain), "chain": [{purpose(trip): counted_rounds(trip)} for trip in chain]}
            print(f"ebb {' '.join(words)} among {previews} dead previews: {length(chain)} sequential round trips", flush=True)
    return found


def main() -> None:
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= DEAD_PREVIEWS.keys():
        raise SystemExit(__doc__)
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    for name in sys.argv[2:] or DEAD_PREVIEWS:
        found = measure(Path(sys.argv[1]).resolve(), DEAD_PREVIEWS[name])
        (results / f"trips-{name}.json").write_text(json.dumps(found, indent=2) + "\n")


if __name__ == "__main__":
    main()
