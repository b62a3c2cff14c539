"""Runs `cargo build` with the given arguments and prints which crate is compiled, how much is done and about how long it takes.

Cargo's own progress bar counts crates, but the largest crate takes a thousand times longer than the smallest. This program counts
kilobytes of crate archives, which are about proportional to the compile times. Of the AWS clients, only a part is compiled.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import aws_client

CARGO = os.environ.get("CARGO", "cargo")
# Kilobytes of crate archives that one core compiles in a second. The first estimate uses this number.
TYPICAL_SPEED = 100
PRINT_EVERY = 0.5 if sys.stderr.isatty() else 20


def packages(arguments: list[str]) -> dict[str, tuple[str, int]]:
    """The name and the size in kilobytes of each package that the build needs, by package id. Downloads the packages."""
    # The variable lets stable cargo list what it will compile. Set for a build, it would let unstable code pass.
    graph = json.loads(output("env", "RUSTC_BOOTSTRAP=1", CARGO, "build", "--unit-graph", "-Zunstable-options", "--locked", *arguments))
    cache = Path(os.environ.get("CARGO_HOME", Path.home() / ".cargo")) / "registry/cache"
    archives = {path.stem: path.stat().st_size for path in cache.glob("*/*.crate")}
    found = {}
    for id in {unit["pkg_id"] for unit in graph["units"]}:
        source, _, name = id.replace("@", "-").rpartition("#")
        if source.startswith("path+file://"):
            # Not compressed, but these crates take longer for their size.
            size = 8 * sum(file.stat().st_size for file in Path(source.removeprefix("path+file://")).glob("src/**/*.rs"))
        else:
            size = archives.get(name, 0) // (2 if name.startswith("aws-sdk-") else 1)
        found[id] = name, size // 1024 + 1
    return found


def output(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


class Progress:
    def __init__(self, arguments: list[str]) -> None:
        found = packages(arguments)
        self.names = {id: name for id, (name, _) in found.items()}
        self.left = {id: size for id, (_, size) in found.items()}
        self.compiled, self.started, self.printed = 0, time.monotonic(), 0.0

    def finished(self, id: str, fresh: bool) -> None:
        size = self.left.pop(id, 0)
        if not fresh:
            self.compiled += size
            self.show(self.names.get(id, ""))

    def show(self, name: str) -> None:
        now = time.monotonic()
        if now - self.printed < PRINT_EVERY:
            return
        self.printed = now
        left, seconds = sum(self.left.values()), now - self.started
        speed = TYPICAL_SPEED * (os.cpu_count() or 1)
        if self.compiled > left / 10:
            speed = self.compiled / seconds
        done = min(100 * self.compiled // max(self.compiled + left, 1), 99)
        line = f"compiling: {done} %, about {max(round(left / speed / 60), 1)} min left ({name})"
        print(f"\r{line:<78}" if sys.stderr.isatty() else line, end="" if sys.stderr.isatty() else "\n", file=sys.stderr, flush=True)


def main() -> int:
    aws_client.forget_outdated()
    try:
        progress = Progress(sys.argv[1:])
    except (subprocess.CalledProcessError, ValueError, KeyError, TypeError, AttributeError):
        # --unit-graph is unstable, so a newer cargo may lack it, or print another form.
        print("Cargo does not say what it will compile, so there is no estimate of the time.", file=sys.stderr)
        return subprocess.run([CARGO, "build", "--locked", *sys.argv[1:]], check=False).returncode
    command = [CARGO, "build", "--quiet", "--locked", "--message-format=json-render-diagnostics", *sys.argv[1:]]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as cargo:
        for line in cargo.stdout or ():
            message = json.loads(line)
            if message["reason"] == "compiler-artifact" and "custom-build" not in message["target"]["kind"]:
                progress.finished(message["package_id"], message["fresh"])
    if progress.printed and sys.stderr.isatty():
        print(f"\r{'':<78}\r", end="", file=sys.stderr)
    return cargo.returncode


if __name__ == "__main__":
    sys.exit(main())
