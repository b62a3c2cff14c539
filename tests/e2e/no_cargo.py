"""Keeps the tests from compiling. A build in the shared folder would replace the programs that other tests are running."""

from __future__ import annotations

import os
import shlex
import shutil
from dataclasses import dataclass
from pathlib import Path

import pytest

# `--version`, `metadata` and `tree` only read, and do not use the build folder.
_CARGO = """#!/bin/sh
case "$1" in --version | metadata | tree) exec {real} "$@" ;; esac
echo "cargo $*" >> {log}
echo "A test must not start cargo $1. Let make build what it needs before pytest starts." >&2
exit 1
"""


@dataclass(frozen=True)
class NoCargo:
    """A command `cargo` that refuses to compile, and records who tried."""

    log: Path

    @staticmethod
    def install(folder: Path, patch: pytest.MonkeyPatch) -> NoCargo:
        cargo, log = folder / "cargo", folder / "refused"
        cargo.write_text(_CARGO.format(real=shlex.quote(shutil.which("cargo") or "false"), log=shlex.quote(str(log))))
        cargo.chmod(0o755)
        log.touch()
        patch.setenv("PATH", str(folder), prepend=os.pathsep)
        patch.setenv("CARGO", str(cargo))
        # infra/build then packs the programs as they are.
        patch.setenv("EBB_PREBUILT", "1")
        return NoCargo(log)

    def take_refused(self) -> list[str]:
        """The refused commands since the last call."""
        refused = self.log.read_text().splitlines()
        self.log.write_text("")
        return refused
