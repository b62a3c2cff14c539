"""Counts the sequential round trips, states and cold starts of the commands for a small stack, and models their time on AWS.

With CDKD=<command>, it also counts `cdkd destroy`. Writes bench/trips-{bucket}.json in the target directory. README.md has the method.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, redirect_stdout
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, timedelta
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "e2e")]

import critical_path  # noqa: E402
import stacks  # noqa: E402
from beside_cdkd import cdkd_destroy  # noqa: E402
from critical_path import Figures  # noqa: E402

from emulator import Emulator, seed  # noqa: E402
from emulator.command import Command  # noqa: E402
from emulator.round_trips import QUIET  # noqa: E402
from github_api import GitHub  # noqa: E402

RESOURCES = 10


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


def run(ebb: Command, *words: str) -> str:
    with redirect_stdout(None):
        ran = ebb(*words)
    if ran.code:
        raise SystemExit(f"ebb {' '.join(words)} failed:\n{ran.out}{ran.err}")
    return ran.out


def record(emulator: Emulator, command: Callable[[], object], is_cold: bool = True, quiet: float = QUIET) -> Figures:
    if is_cold:
        make_cold(emulator)
    began = time.time()
    with emulator.round_trips(quiet) as trips:
        command()
    if any(trip.action == "Invoke" for trip in trips) and not any(trip.rounds for trip in trips):
        raise SystemExit("No call of a function had the trace ID of its invocation, so the count would be too low.")
    return critical_path.measure(trips, critical_path.events_since(emulator, began), is_cold)


def require_survivors(stack: seed.StackBuilder, count: int) -> None:
    if len(survivors := stack.survivors()) != count:
        raise SystemExit(f"{stack.name} should have {count} resources, and AWS has {survivors}")


@dataclass(frozen=True)
class Installation:
    emulator: Emulator
    ebb: Command

    def record(self, *words: str, is_cold: bool = True) -> Figures:
        return record(self.emulator, lambda: run(self.ebb, *words), is_cold)

    def stack(self, name: str, has_table: bool = False) -> seed.StackBuilder:
        stack = stacks.services(self.emulator, name, RESOURCES)
        # A real state has earlier versions, which Ebb reads.
        if has_table:
            seed.table(stack, "Orders")  # only for data does Ebb read the leftovers of other stacks
            stack.write()
        else:
            stack.write()
        run(self.ebb, "plan", name)  # writes the indexes
        return stack


@contextmanager
def installation(programs: Path, bucket: str) -> Iterator[Installation]:
    with Emulator() as emulator, tempfile.TemporaryDirectory() as home:
        name = seed.state_bucket(emulator)
        emulator.deploy(HERE.parents[1] / "infra/template.yaml", {}, programs)
        if bucket == "previews":
            add_previews(emulator, name, programs)
        yield Installation(emulator, Command(programs / "ebb", emulator.endpoint, Path(home)))


# The name and the figures of each command that a case has recorded.
Rows = Iterator[tuple[str, Figures]]


def plan(at: Installation) -> Rows:
    stack = at.stack("Shop", has_table=True)
    yield "plan", at.record("plan", stack.name)
    require_survivors(stack, len(stack.rows))
    yield "list", at.record("list")


def destroy(at: Installation) -> Rows:
    stack = at.stack("Shop", has_table=True)
    yield "destroy", at.record("destroy", stack.name, "--yes")
    require_survivors(stack, 0)


def warm_destroy(at: Installation) -> Rows:
    run(at.ebb, "destroy", at.stack("Earlier").name, "--yes")
    stack = at.stack("Shop")
    yield "destroy, warm", at.record("destroy", stack.name, "--yes", is_cold=False)
    require_survivors(stack, 0)


def cdkd(at: Installation) -> Rows:
    if not os.environ.get("CDKD"):
        return
    stack = at.stack("Shop")
    # cdkd sends its calls of SQS to the queue's URL, which names the engine behind the proxy.
    rows = json.loads(re.sub(r"http://(localhost|127\.0\.0\.1):\d+", at.emulator.endpoint, json.dumps(stack.rows)))
    stack.write(resources=rows)
    yield "cdkd destroy", record(at.emulator, lambda: cdkd_destroy(shlex.split(os.environ["CDKD"]), at.emulator, [stack.name]))
    require_survivors(stack, 0)


def close(at: Installation) -> Rows:
    with GitHub() as github:
        github.open(1, datetime.now(UTC) - timedelta(days=1))
        stack = at.stack("Shop-pr-1")
        github.close(1, is_merged=True)
        workflow = Installation(at.emulator, at.ebb.having(**github.variables()))
        yield "close", workflow.record("previews", "delete", "Shop-pr-{number}", "--number=1", "--yes")
    require_survivors(stack, 0)


def keep(at: Installation, count: int) -> Rows:
    names = [at.stack(f"Shop{number}").name for number in range(count)]
    yield f"keep {count}", at.record("keep", *names, "--for=3d")
    yield f"release {count}", at.record("release", *names)


CASES: dict[str, Callable[[Installation], Rows]] = {
    "plan": plan, "destroy": destroy, "warm": warm_destroy, "cdkd": cdkd, "close": close,
    "keep-1": lambda at: keep(at, 1), "keep-10": lambda at: keep(at, 10),
}
# To fill the large bucket takes long, so it has fewer cases unless `--only` asks for others.
BUCKETS = {"empty": list(CASES), "previews": ["plan", "destroy"]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path, help="the folder of the functions and the command")
    parser.add_argument("--bucket", choices=BUCKETS, action="append")
    parser.add_argument("--only", choices=CASES, action="append")
    arguments = parser.parse_args()
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    for bucket in arguments.bucket or BUCKETS:
        print(f"{'bucket: ' + bucket:<18}{'round trips':>12}{'requests':>10}{'states':>8}{'cold starts':>13}{'modelled':>10}", flush=True)
        found = {}
        for case in arguments.only or BUCKETS[bucket]:
            with installation(arguments.programs.resolve(), bucket) as at:
                for name, one in CASES[case](at):
                    found[name] = asdict(one)
                    print(f"{name:<18}{one.round_trips:>12}{one.requests:>10}{one.states:>8}{one.cold_starts:>13}"
                          f"{one.modelled_ms / 1000:>8.2f} s", flush=True)
        (results / f"trips-{bucket}.json").write_text(json.dumps(found, indent=2) + "\n")


if __name__ == "__main__":
    main()
