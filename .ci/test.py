"""Runs a test command while `cargo test` runs: `test.py PART COMMAND…`. Prints the output of `cargo test` first, then that of the command.

The command gets the paths of the part (parts.py). The simulation uses the processor while end-to-end tests wait.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import parts

CARGO_TEST = ("nice", os.environ.get("CARGO", "cargo"), "test", "--workspace", "--no-fail-fast", "--quiet")


def main(part: parts.Part, command: list[str]) -> int:
    unbuffered = {**os.environ, "PYTHONUNBUFFERED": "1"}
    with subprocess.Popen([*command, *part.paths], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0, env=unbuffered) as tests:
        if part.has_cargo_test and (failed := subprocess.run(CARGO_TEST).returncode):
            tests.send_signal(signal.SIGINT)
            return failed
        while output := tests.stdout.read(4096) if tests.stdout else b"":
            sys.stdout.buffer.write(output)
            sys.stdout.flush()
    return tests.returncode


if __name__ == "__main__":
    try:
        sys.exit(main(parts.chosen(sys.argv[1]), sys.argv[2:]))
    except KeyboardInterrupt:
        sys.exit(130)
