"""Runs the script of the GitHub Action against the emulator."""

from __future__ import annotations

import json
import subprocess
import sys

from app import ARTIFACTS, ROOT
from emulator.certificates import one_certificate


def action(app, folder, **inputs):
    """Runs the action's script. Returns its exit code, outputs and job summary."""
    summary, outputs = folder / "summary", folder / "outputs"
    for file in (summary, outputs):
        file.write_text("")
    given = {"if-exists": "true", **{name.replace("_", "-"): value for name, value in inputs.items()}}
    environment = {**app.emulator.environment(), "AWS_EC2_METADATA_DISABLED": "true", "HOME": str(folder), "PATH": str(ARTIFACTS),
                   "EBB_INPUTS": json.dumps(given), "GITHUB_STEP_SUMMARY": str(summary), "GITHUB_OUTPUT": str(outputs), **one_certificate()}
    done = subprocess.run([sys.executable, "-B", ROOT / ".github/actions/teardown/teardown.py"], env=environment, cwd=folder, check=False)
    return done.returncode, dict(line.split("=", 1) for line in outputs.read_text().splitlines()), summary.read_text()
