"""Breaks a rule in the copy, runs the test that must fail, and restores the file."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

from features import PACKAGE

# A timeout counts as a failed test.
TEST_SECONDS = 240
BUILD_SECONDS = 3600
# Only for a soak, because each mutant is compiled once and its tests run once.
OPTIMISED = f"--config={Path(__file__).resolve().parents[2]}/.ci/optimised.toml"


class Broken(Exception):
    """The mutant could not be tested."""


class Bench:
    """A copy of the checkout with its own target directory."""

    def __init__(self, tree: Path, target: Path) -> None:
        self.tree = tree
        self.environment = {**os.environ, "CARGO_TARGET_DIR": str(target), "CARGO_TERM_COLOR": "never", "INSTA_UPDATE": "no"}
        self.unbroken: dict[str, str] = {}

    def run_unbroken(self, commands: set[str]) -> None:
        """Check that each command runs tests, and that they pass without a mutant."""
        self.unbroken |= {command: self._unbroken(command) for command in sorted(commands)}

    def _unbroken(self, command: str) -> str:
        self._build(command)
        passed, output = self._cargo(command.split(), TEST_SECONDS)
        if not passed:
            return f"cargo {command} fails without any mutant: {_first_failure(output)}"
        ran = sum(int(n) for found in re.findall(r"^running (\d+) tests?$|^(\d+) seeds, ", output, re.MULTILINE) for n in found if n)
        return "" if ran else f"cargo {command} runs no test"

    def noticed(self, mutant) -> str:
        """The name of the test that failed, or an empty text if all passed."""
        if why := self.unbroken[mutant.command]:
            raise Broken(why)
        path = self.tree / mutant.file
        sound = path.read_text()
        path.write_text(mutant.applied(sound))
        try:
            self._build(mutant.command)
            passed, output = self._cargo(mutant.command.split(), TEST_SECONDS)
        finally:
            # Cargo builds a file again if its time is new.
            path.write_text(sound)
        return "" if passed else _first_failure(output)

    def _build(self, command: str) -> None:
        passed, output = self._cargo(_building(command), BUILD_SECONDS)
        if not passed:
            errors = re.findall(r"^error.*(?:\n.*-->.*)?", output, re.MULTILINE)
            raise Broken("it does not compile: " + " ".join((errors or [output[-300:]])[0].split()))

    def _cargo(self, arguments: list[str], seconds: int) -> tuple[bool, str]:
        command = ["cargo", *(["test", "-p", PACKAGE, *arguments[1:]] if arguments[0] == "test" else [OPTIMISED, *arguments])]
        with subprocess.Popen(
            command, cwd=self.tree, env=self.environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            start_new_session=True,
        ) as process:
            try:
                output, _ = process.communicate(timeout=seconds)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, 9)
                return False, f"test of {seconds} s ... FAILED"
            except BaseException:
                os.killpg(process.pid, 9)
                raise
        return process.returncode == 0, output


def _building(command: str) -> list[str]:
    """The command that builds the tests of `command`: its package and target, without test names and arguments."""
    verb, *words = command.split()
    targets = {"--lib": 1, "--test": 2, "--bin": 2}
    end = next((at + targets[word] for at, word in enumerate(words) if word in targets), len(words))
    return [*(("test", "--no-run") if verb == "test" else ("build",)), *words[:end]]


def _first_failure(output: str) -> str:
    failed = re.findall(r"^test (.+?) \.\.\. FAILED$", output, re.MULTILINE)
    # A soak prints the seed and the broken invariant.
    failed = failed or [" ".join(found) for found in re.findall(r"^(seed \d+) broke.*\n +[\d.]+ s +(.+)$", output, re.MULTILINE)]
    if not failed:
        return "test process ended: " + " ".join(output[-200:].split())
    return failed[0] + (f" and {len(failed) - 1} more" if len(failed) > 1 else "")
