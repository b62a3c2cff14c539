"""Runs a test command while `cargo test` runs: `test.py COMMAND…`. Prints the output of `cargo test` first, then that of the command.

The simulation uses the processor while end-to-end tests wait.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys

CARGO_TEST = ("nice", os.environ.get("CARGO", "cargo"), "test", "--workspace", "--no-fail-fast", "--quiet")


def main(command: list[str]) -> int:
    unbuffered = {**os.environ, "PYTHONUNBUFFERED": "1"}
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0, env=unbuffered) as tests:
        if failed := subprocess.run(CARGO_TEST).returncode:
            tests.send_signal(signal.SIGINT)
            return failed
        while output := tests.stdout.read(4096) if tests.stdout else b"":
            sys.stdout.buffer.write(output)
            sys.stdout.flush()
    return tests.returncode


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
