"""Runs the demo and the doctor's teardown with the functions that `make deploy` installs. `make demo-arm64` starts it.

    python tests/demo/arm64.py FOLDER     with the arm64 zips in this folder
    python tests/demo/arm64.py --check    only checks that this machine can run them, which is worth knowing before they are built
"""

from __future__ import annotations

import os
import platform
import shlex
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

from scenarios import teardown  # noqa: E402
from screen import Screen  # noqa: E402
from stage import stage  # noqa: E402

from emulator.deploy import FUNCTIONS  # noqa: E402


def launcher() -> list[str]:
    """The words that start an arm64 program on this machine."""
    if platform.system() != "Linux":
        sys.exit("The functions for Lambda run only on Linux. `make demo` runs them as programs for this machine.")
    if platform.machine() == "aarch64":
        return []
    qemu = shutil.which("qemu-aarch64")
    libraries = Path(os.environ.get("QEMU_LD_PREFIX", "/usr/aarch64-linux-gnu"))
    if not qemu or not (libraries / "lib/ld-linux-aarch64.so.1").exists():
        sys.exit(f"This needs qemu-aarch64, and the C library for arm64 in {libraries} or in QEMU_LD_PREFIX. On Debian and Ubuntu:\n"
                 "  sudo apt-get install qemu-user libc6-arm64-cross")
    # Lambda's Graviton2 has these cores. By default, qemu would also accept instructions that they lack.
    return [qemu, "-cpu", "neoverse-n1", "-L", str(libraries)]


def unpack(zips: Path, functions: Path, start: list[str]) -> None:
    """Gives each function a script that starts the `bootstrap` of its zip."""
    for name in FUNCTIONS:
        with zipfile.ZipFile(zips / f"{name}-arm64.zip") as archive:
            program = archive.extract("bootstrap", functions / f"{name}-arm64")
            os.chmod(program, archive.getinfo("bootstrap").external_attr >> 16)
        (functions / name).write_text(f"#!/bin/sh\nexec {shlex.join([*start, program])}\n")


def main(arguments: list[str]) -> int:
    if len(arguments) != 1:
        sys.exit(__doc__)
    start = launcher()
    if arguments == ["--check"]:
        return 0
    screen = Screen()
    with tempfile.TemporaryDirectory() as functions:
        unpack(Path(arguments[0]), Path(functions), start)
        with stage(screen, wait_scale=1, functions=Path(functions)) as built:
            proof = teardown(built)
            code = built.ebb("doctor", "--teardown")
            proof.that("the doctor found no fault, and its stack is deleted", code == 0, code)
    screen.headline(f"{proof.failed} checks failed" if proof.failed else "All checks passed with the arm64 functions")
    return 1 if proof.failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
