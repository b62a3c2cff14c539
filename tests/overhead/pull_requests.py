"""Measures `ebb previews delete`: a night of closed previews, and one close among many open ones. README.md has the method.

With CDKD=<command>, a loop of `cdkd state destroy` takes the same previews. Writes bench/previews.json in the target directory.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shlex
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "e2e")]

import critical_path  # noqa: E402
import trips  # noqa: E402
from beside_cdkd import DELAY_MS, cdkd_destroy  # noqa: E402
from memory import processes  # noqa: E402
from night import Account, Ended, measure  # noqa: E402

from emulator import Emulator, seed  # noqa: E402
from emulator.command import Command  # noqa: E402
from emulator.seed import previews  # noqa: E402
from github_api import GitHub  # noqa: E402

DELETE = ("previews", "delete", "Shop-pr-{number}", "--yes")
FEW, MANY = 50, 500
# The first one only warms the functions up.
CLOSES = 4
PARTS = ("time", "trips", "processor")


@dataclass(frozen=True)
class Repository:
    account: Account
    github: GitHub
    ebb: Command

    def merge(self, number: int) -> None:
        self.github.close(number, is_merged=True)


@contextmanager
def repository(programs: Path, whole: int, small: int = 0) -> Iterator[Repository]:
    """Open pull requests from 1 on. The first previews have ten resources, and the others one."""
    with Emulator() as emulator, GitHub() as github, tempfile.TemporaryDirectory() as home:
        seed.state_bucket(emulator)
        zone, stacks = previews.shared_zone(emulator), []
        for number in range(1, whole + small + 1):
            github.open(number, datetime.now(UTC) - timedelta(days=1))
            if number <= whole:
                stacks.append(stack := previews.preview(emulator, f"Shop-pr-{number}", zone))
            else:
                seed.parameter(stack := seed.StackBuilder(emulator, f"Shop-pr-{number}"), "Setting")
            stack.write()
        emulator.deploy(HERE.parents[1] / "infra/template.yaml", {"MaxStacks": str(max(whole, 50))}, programs)
        ebb = Command(programs / "ebb", emulator.endpoint, Path(home)).having(**github.variables())
        yield Repository(Account(emulator, stacks, {}), github, ebb)


@contextmanager
def all_merged(programs: Path, count: int) -> Iterator[Repository]:
    with repository(programs, count) as made:
        for number in range(1, count + 1):
            made.merge(number)
        yield made


def require_gone(stacks: list[seed.StackBuilder]) -> None:
    if left := {stack.name: survivors for stack in stacks if (survivors := stack.survivors())}:
        raise SystemExit(f"AWS still has {left}")


def seconds_of_night(programs: Path, count: int, tool: Callable[[Repository], None]) -> float:
    with all_merged(programs, count) as made:
        def timed() -> Ended:
            began = time.monotonic()
            tool(made)
            return Ended(time.monotonic() - began, {})

        night = measure(made.account, True, timed)
    if night.survivors:
        raise SystemExit(f"AWS still has {night.survivors}")
    return night.seconds


def cdkd_loop(made: Repository) -> None:
    for stack in made.account.stacks:
        done = cdkd_destroy([*shlex.split(os.environ["CDKD"]), "state"], made.account.emulator, [stack.name], yes="--yes")
        if done.returncode:
            raise SystemExit(f"cdkd state destroy {stack.name} failed: {done.stdout}{done.stderr}")


def round_trips_of_night(programs: Path, count: int) -> int:
    with all_merged(programs, count) as made:
        with made.account.emulator.round_trips() as recorded:
            trips.run(made.ebb, *DELETE)
        require_gone(made.account.stacks)
    return critical_path.measure(recorded, [], is_cold=True).round_trips


def processor_seconds(emulator: Emulator) -> float:
    """What the warm functions, and the commands that have ended, have used so far."""
    ticks = 0
    for _, process in processes(emulator):
        with suppress(OSError):  # it has ended
            # After the name come the fields from 3 on. utime and stime are 14 and 15: https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html
            ticks += sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:13]))
    commands = resource.getrusage(resource.RUSAGE_CHILDREN)
    return ticks / os.sysconf("SC_CLK_TCK") + commands.ru_utime + commands.ru_stime


def processor_seconds_of_close(programs: Path, among: int) -> float:
    with repository(programs, CLOSES, among - CLOSES) as made:
        # A night stores a record for each open preview.
        trips.run(made.ebb, *DELETE)
        used = []
        for number in range(1, CLOSES + 1):
            made.merge(number)
            before = processor_seconds(made.account.emulator)
            trips.run(made.ebb, *DELETE, f"--number={number}")
            used.append(processor_seconds(made.account.emulator) - before)
        require_gone(made.account.stacks)
    return median(used[1:])


def figures(programs: Path, count: int, parts: list[str]) -> Iterator[tuple[str, float]]:
    if "time" in parts:
        yield "seconds", (seconds := seconds_of_night(programs, count, lambda made: trips.run(made.ebb, *DELETE)))
        if os.environ.get("CDKD"):
            yield "seconds_of_cdkd_loop", (loop := seconds_of_night(programs, count, cdkd_loop))
            yield "share_of_cdkd_loop", seconds / loop
    if "trips" in parts:
        yield "sequential_round_trips", round_trips_of_night(programs, count)
    if "processor" in parts:
        yield f"processor_seconds_among_{FEW}", (few := processor_seconds_of_close(programs, FEW))
        yield f"processor_seconds_among_{MANY}", (many := processor_seconds_of_close(programs, MANY))
        yield f"processor_{MANY}_over_{FEW}", many / few


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path, help="the folder of the functions and the command")
    parser.add_argument("--previews", type=int, default=30, help="how many the night deletes")
    parser.add_argument("--only", choices=PARTS, action="append")
    arguments = parser.parse_args()
    print(f"A night of {arguments.previews} merged pull requests, {DELAY_MS} ms for each call")
    found = {}
    for name, value in figures(arguments.programs.resolve(), arguments.previews, arguments.only or list(PARTS)):
        found[name] = round(value, 2)
        print(f"{name.replace('_', ' '):<32}{found[name]:>10}", flush=True)
    folder = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "previews.json").write_text(json.dumps(found, indent=2) + "\n")


if __name__ == "__main__":
    main()
