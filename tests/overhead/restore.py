"""Counts the calls with which the script of `ebb restore` brings back a preview whose stacks have left tables.

    python tests/overhead/restore.py <folder of the binaries> [STACKSxTABLES…]

`8x25` is a preview of eight stacks with 25 tables each. It prints the counts, and writes bench/restore.json in the target
directory. README.md has the method.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections import Counter
from contextlib import redirect_stdout
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "e2e")]

from app import App  # noqa: E402
from emulator import Emulator, seed  # noqa: E402
from emulator.command import Command  # noqa: E402
from stored_objections import push_unchanged  # noqa: E402

SIZES = ("8x3", "8x25")
STATE_VERSION = 14
# The script finds these two programs before all others. This process does the work of cdkd, which waits for it at a pipe.
CDKD = '#!/bin/sh\necho "cdkd $*"\nread -r _ <cdkd.done\n'
EBB = '#!/bin/sh\necho >>ebb.starts\nexec "$EBB_PROGRAM" "$@"\n'


def swept(app: App, name: str, tables: int) -> seed.StackBuilder:
    """Makes a stack with retained tables, and tears it down."""
    stack = seed.StackBuilder(app.emulator, name)
    for number in range(tables):
        seed.table(stack, f"Table{number}", deletionPolicy="Retain")
    stack.write()
    app.tear_down(name)
    return stack


def install_programs(folder: Path) -> None:
    programs = folder / "node_modules/.bin"
    programs.mkdir(parents=True)
    for name, text in (("cdkd", CDKD), ("ebb", EBB)):
        (programs / name).write_text(text)
        (programs / name).chmod(0o755)
    os.mkfifo(folder / "cdkd.done")


def do_as_cdkd(app: App, stacks: list[seed.StackBuilder], arguments: list[str]) -> None:
    """An import writes the state with all tables, and a deployment writes its events."""
    for stack in stacks:
        if stack.name not in arguments or "--dry-run" in arguments:
            continue
        if arguments[0] == "import":
            stack.write()
        elif arguments[0] == "deploy":
            push_unchanged(app, stack)


def run_script(app: App, stacks: list[seed.StackBuilder], ebb: Command, file: str) -> None:
    """Fails unless the script restores the stacks and ends all its savings."""
    lines = []
    environment = ebb.having(EBB_PROGRAM=str(ebb.program)).environment()
    with subprocess.Popen(["sh", file, "--yes"], cwd=ebb.home, env=environment, stdout=subprocess.PIPE, text=True) as script:
        for line in script.stdout or ():
            lines.append(line)
            if line.startswith("cdkd "):
                do_as_cdkd(app, stacks, line.split()[1:])
                (ebb.home / "cdkd.done").write_text("\n")
    if script.returncode != 0 or "No data stays saved.\n" not in lines or app.keys("ebb/retained/"):
        raise SystemExit(f"The script has not restored the preview:\n{''.join(lines)}")


def measure(programs: Path, stack_count: int, tables: int) -> dict[str, object]:
    with Emulator(wait_scale=0.02) as emulator, tempfile.TemporaryDirectory() as home:
        seed.state_bucket(emulator)
        app = App(emulator, emulator.deploy(HERE.parents[1] / "infra/template.yaml", {}, programs))
        stacks = [swept(app, f"Preview-{number}", tables) for number in range(stack_count)]
        app.wait_for_keepers()
        ebb = Command(programs / "ebb", emulator.endpoint, Path(home))
        install_programs(ebb.home)
        with redirect_stdout(None):
            file = ebb("restore", "Preview-*", "--json").json["file"]
        counting = emulator.add_faults(*({"agent": agent, "forever": True} for agent in ("rust", "cli")))
        run_script(app, stacks, ebb, file)
        calls = Counter(f"{call['service']}:{call['action']}" for call in emulator.fired() if call["id"] in counting)
        starts = len((ebb.home / "ebb.starts").read_text())
    print(f"{stack_count} stacks with {stack_count * tables} tables: {starts} starts of ebb, {calls.total()} calls", flush=True)
    return {"stacks": stack_count, "tables": stack_count * tables, "starts": starts, "calls": calls.total(), "by_action": dict(calls)}


def main() -> None:
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    rows = []
    for size in sys.argv[2:] or SIZES:
        stacks, _, tables = size.partition("x")
        rows.append(measure(Path(sys.argv[1]), int(stacks), int(tables)))
    results = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    results.mkdir(parents=True, exist_ok=True)
    (results / "restore.json").write_text(json.dumps(rows, indent=2) + "\n")


if __name__ == "__main__":
    main()
