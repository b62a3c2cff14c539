"""The running parts of one emulator, which one `Emulator` after the other can use."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

from .. import open_files
from ..control import ask

# The folder in an emulator's directory for the copies of the functions, which are hundreds of megabytes for each deployment.
PROGRAMS = "programs"
_TESTS = Path(__file__).resolve().parents[2]


class Processes:
    def __init__(self, strict: bool, iam: bool, wait_scale: float) -> None:
        """Returns once every part answers."""
        open_files.raise_limit()
        # The settings that no reset changes.
        self.kind = (strict, iam)
        # To make a boto3 client takes longer than most calls.
        self.clients: dict[tuple[str, str, str], Any] = {}
        options = [*(["--strict"] * strict), *(["--iam"] * iam), "--wait-scale", str(wait_scale)]
        self.supervisor = subprocess.Popen(
            [sys.executable, "-P", "-m", "emulator.supervisor", *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
            start_new_session=True, env={**os.environ, "PYTHONPATH": str(_TESTS), "PYTHONDONTWRITEBYTECODE": "1"},
        )
        try:
            line = self.supervisor.stdout.readline()
            if not line:
                raise RuntimeError("the emulator did not start (see above)")
        except BaseException:
            self.end()
            raise
        self.parts: dict[str, Any] = json.loads(line)

    def empty_or_end(self, wait_scale: float) -> bool:
        """Returns whether the processes still run. They are then as after a start with this scale."""
        try:
            left = ask("POST", f"{self.parts['endpoint']}/_emulator/reset?wait-scale={wait_scale}")
        except OSError as error:
            left = [str(error)]
        if left:
            print(f"The emulator is not used again, because a reset did not end this: {', '.join(left)}", file=sys.stderr)
            self.end()
        shutil.rmtree(Path(self.parts["directory"], PROGRAMS), ignore_errors=True)
        return not left

    def end(self) -> None:
        self.supervisor.stdin.close()
        try:
            self.supervisor.wait(30)
        except subprocess.TimeoutExpired:
            self.supervisor.kill()
            self.supervisor.wait()
        # Only on Linux does the supervisor find the processes of the functions. They are in its group.
        if sys.platform != "linux":
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(self.supervisor.pid, signal.SIGKILL)
