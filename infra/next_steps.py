"""The commands that infra/deploy suggests at its end."""

from __future__ import annotations

import os
import shlex
import shutil
from pathlib import Path

from printed import configure
from repositories import patterns

STEPS = (
    ("Check the installation, and let Ebb delete a small test stack", "doctor --teardown"),
    ("List your stacks", "list"),
    ("See what a teardown of one of them would delete. This changes nothing", "plan YourStack"),
)


def print_next_steps(app: str, region: str, release: Path | None, values: dict[str, str]) -> None:
    """`release` is the folder of which the installer is a part. Its command fits the app, and an `ebb` in the PATH may be older."""
    if not any(patterns(values.get(name, "")) for name in ("AllowStacks", "Previews")):
        print("\nEbb may delete nothing yet. To delete the previews of closed pull requests, name their stacks and their repository:"
              + configure(app, {"Previews": "Shop-pr-{number}-*", "Repository": "acme/shop"})
              + "\nOr name the stacks that it may delete, separated by commas. A * stands for any characters:"
              + configure(app, {"AllowStacks": "Shop-pr-*,YourStack"}))
    program = "ebb"
    if release:
        program = "./ebb" if release.samefile(os.curdir) else shlex.quote(str(release / "ebb"))
    elif not shutil.which("ebb"):
        print("\nInstall the command ebb, unless you only use the workflow:\n  make install")
    flags = f"--region {region}" + ("" if app == "ebb" else f" --app-name {app}")
    print()
    for effect, words in STEPS:
        print(f"{effect}:\n  {program} {words} {flags}")
