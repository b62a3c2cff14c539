"""Adds to a packed folder what installs and uses Ebb without a checkout: `bundle.py FOLDER COMMAND…`

The installer gets the same place as in a checkout, so every command of the docs works in both. Each COMMAND is `ebb`, built for Linux.
"""

from __future__ import annotations

import shutil
import sys
from pathlib import Path

from package import ARCHITECTURES

HERE = Path(__file__).resolve().parent
# What only a build needs.
NOT_INSTALLER = ("__pycache__", "*.asl.json", "*.txt", "build", "bundle.py", "cdk", "check.py", "dependencies.py", "package.py", "policies",
                 "render.py", "templates.py")
LAUNCHER = """#!/bin/sh
# Starts the command that was built for this machine. To install it, copy that file into a folder of your PATH as `ebb`.
machine="$(uname -s | sed 's/Linux/linux/; s/Darwin/macos/')-$(uname -m | sed 's/aarch64/arm64/')"
command="$(dirname "$0")/bin/ebb-$machine"
[ -x "$command" ] || { echo "This release has no ebb for $machine. In a checkout: cargo install --locked --path functions/cli" >&2; exit 1; }
exec "$command" "$@"
"""


def main(folder: Path, commands: list[Path]) -> None:
    shutil.copytree(HERE, folder / "infra", ignore=shutil.ignore_patterns(*NOT_INSTALLER))
    shutil.copytree(HERE.parent / "events", folder / "events")
    (folder / "bin").mkdir()
    for command in commands:
        with command.open("rb") as program:
            architecture = ARCHITECTURES[int.from_bytes(program.read(20)[18:], "little")]
        shutil.copy(command, folder / f"bin/ebb-linux-{architecture}")
    (folder / "ebb").write_text(LAUNCHER)
    (folder / "ebb").chmod(0o755)


if __name__ == "__main__":
    main(Path(sys.argv[1]), [Path(command) for command in sys.argv[2:]])
