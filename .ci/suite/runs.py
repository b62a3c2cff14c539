"""Starts `cargo test` or pytest, and counts the tests in its output while it runs."""

from __future__ import annotations

import os
import re
import subprocess
import threading
from collections import Counter
from dataclasses import dataclass

OUTCOMES = {"ok": "passed", "PASSED": "passed", "XPASS": "passed", "FAILED": "failed", "ERROR": "failed", "SKIPPED": "skipped", "XFAIL": "skipped"}


@dataclass(frozen=True)
class Runner:
    name: str
    # The line at the end of a test.
    result: re.Pattern[str]
    # Lines that say nothing once the run is over.
    noise: re.Pattern[str]


CARGO = Runner(
    "Rust",
    re.compile(r"test (?P<test>.+) \.\.\. (?P<outcome>ok|FAILED)$"),
    re.compile(r"test .+ \.\.\. ignored|test result: ok|running \d+ test| +(Running|Doc-tests|Finished) |all doctests ran"),
)
# With --verbose, and with several processes.
PYTEST = Runner(
    "Python",
    re.compile(rf"\[gw\d+\] \[ *(?P<percent>\d+)%\] (?P<outcome>{'|'.join(OUTCOMES)}) (?P<test>.+)"),
    re.compile(r"tests/\S+\.py::"),
)


class Run:
    def __init__(self, runner: Runner, command: list[str]) -> None:
        self.runner = runner
        self.counts: Counter[str] = Counter()
        # Lines that should not wait for the report.
        self.news: list[str] = []
        self._percent: str | None = None
        self._report: list[str] = []
        plain = {**os.environ, "PYTHONUNBUFFERED": "1", "PY_COLORS": "0", "CARGO_TERM_COLOR": "never", "CARGO_TERM_QUIET": "false"}
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", env=plain)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self) -> None:
        for line in self.process.stdout or ():
            if result := self.runner.result.match(line):
                outcome = OUTCOMES[result["outcome"]]
                self.counts[outcome] += 1
                self._percent = result.groupdict().get("percent")
                if outcome == "failed":
                    self.news.append(f"failed: {result['test'].strip()}")
            elif " has been running for over " in line:
                # Rust tests have no time limit, so only this names one that hangs.
                self.news.append(line.strip())
            elif not self.runner.noise.match(line):
                self._report.append(line)

    def progress(self) -> str:
        text = f"{self.runner.name} {self.counts['passed']} passed"
        if self.process.poll() is not None:
            return f"{text} (ended)"
        return f"{text} ({self._percent} %)" if self._percent else text

    def report(self) -> str:
        """What the runner has said besides the results, such as the details of failures."""
        # Not for ever: a process that a test has left behind may still hold the pipe.
        self._reader.join(30)
        return re.sub(r"\n{3,}", "\n\n", "".join(self._report)).strip()
