"""Runs the repository's own commands, with shell scripts in place of the tools that they call."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OF_MAKE = ("PART", "PYTHON", "EBB_BUILD")


def script(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


def run(*command: str | Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """The command gets nothing of what the user has told `make test`."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "PYTEST_")) and name not in OF_MAKE}
    return subprocess.run(command, cwd=ROOT, env=inherited | variables, capture_output=True, text=True, check=False)
