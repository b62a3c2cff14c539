"""Runs the Rust tests and the Python tests of one tier side by side: `python .ci/suite quick|slow PART CARGO_OPTIONS PYTEST…`

The simulation uses the processor while end-to-end tests wait.
"""

from __future__ import annotations

import os
import sys
import time
from collections import Counter

import parts
import tiers
from runs import CARGO, PYTEST, Run

PRINT_EVERY = 1 if sys.stdout.isatty() else 20
# On a terminal, each line replaces the last line of progress.
ERASE = "\r\x1b[K" if sys.stdout.isatty() else ""


def main(tier_name: str, part_name: str, cargo_options: str, *pytest: str) -> int:
    tier = tiers.named(tier_name)
    part = parts.chosen(part_name, list(tier.files))
    began = time.monotonic()
    runs = [Run(PYTEST, [*pytest, "--verbose", *(argument for file in part.paths for argument in tier.files[file])])]
    if part.has_cargo_test:
        runs.append(Run(CARGO, [os.environ.get("CARGO", "cargo"), "test", *cargo_options.split(), *tier.cargo_arguments]))
    if not follow(runs, began):
        return 130

    counts: Counter[str] = sum((run.counts for run in runs), Counter())
    # By the exit codes, because a crash counts no test as failed.
    failed = [run.runner.name for run in runs if run.process.wait()]
    ending = f"FAILED in {' and '.join(failed)}" if failed else "passed"
    command = f"{tier.command} PART={part_name}" if part_name else tier.command
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    print(f"{command} {ending} after {since(began)} of tests. The other tier is: {tier.other_command}")
    return 1 if failed else 0


def follow(runs: list[Run], began: float) -> bool:
    """Shows the progress, and the report of each run when it ends. Returns false after Ctrl-C."""
    running, printed = list(runs), began
    try:
        while running:
            time.sleep(0.1)
            for run in list(running):
                while run.news:
                    say(run.news.pop(0))
                if run.process.poll() is not None:
                    say(run.report())
                    running.remove(run)
            if running and time.monotonic() - printed >= PRINT_EVERY:
                printed = time.monotonic()
                print(f"{ERASE}testing: {since(began)}, {', '.join(run.progress() for run in runs)}", end="" if ERASE else "\n", flush=True)
    except KeyboardInterrupt:
        # The terminal has interrupted the runners, too. Pytest then reports the failures so far.
        for run in running:
            say(run.report())
        return False
    return True


def say(text: str) -> None:
    print(ERASE + text, end="\n" if text else "", flush=True)


def since(began: float) -> str:
    minutes, seconds = divmod(round(time.monotonic() - began), 60)
    return f"{minutes} min {seconds} s"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
