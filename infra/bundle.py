"""Adds to a packed folder what installs and uses Ebb without a checkout: `bundle.py FOLDER COMMAND…`

The installer gets the same place as in a checkout, so every command of the docs works in both. Each COMMAND is a build of `ebb`.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import sys
from pathlib import Path

from package import built_for
from render import PARTS

HERE = Path(__file__).resolve().parent
# What only a build needs.
NOT_INSTALLER = ("__pycache__", "*.asl.json", "*.txt", "build", "bundle.py", "cdk", "check.py", "dependencies.py", "github_subjects.py",
                 "package.py", "policies", "protect_tag.py", "README.md", "render.py", "*.source.*", "teardown_machine.py", *PARTS)
# The messages of the installer and of the command name pages of the docs, and the reference leaves the Action's inputs to its README.
DOCUMENTS = ("README.md", "CHANGELOG.md", "SECURITY.md", "LICENSE", ".github/actions/teardown/README.md", "infra/cdk/README.md")
# The construct has to fit the template of its version.
CONSTRUCT = ("infra/cdk/ebb.ts", "infra/cdk/app.ts")
# SHA256SUMS names what infra/deploy downloads and uploads, so the other files cannot be in it.
ALL_SUMS = "SHA256SUMS-all"
LINK = re.compile(r"!?\[([^\]]*)\]\((?![a-z]+:)([^)#\s]+)[^)\s]*\)")
LAUNCHER = """#!/bin/sh
# Starts the command that was built for this machine. To install it, link this file into a folder of your PATH.
machine="$(uname -s | sed 's/Linux/linux/; s/Darwin/macos/')-$(uname -m | sed 's/aarch64/arm64/')"
self="$0"
# Older macOS has no `readlink -f`.
while [ -L "$self" ]; do
    target="$(readlink "$self")"
    case "$target" in /*) self="$target" ;; *) self="$(dirname "$self")/$target" ;; esac
done
release="$(dirname "$self")"
command="$release/bin/ebb-$machine"
fail() { echo "$1" >&2; exit 1; }
[ -f "$release/infra/deploy" ] || fail "This file works only in its release. Link it with ln -s, or copy the release's bin/ebb-$machine."
[ -f "$command" ] || fail "This release has no ebb for $machine. In a checkout: make install"
[ -x "$command" ] || fail "$command may not be executed. Allow it with chmod +x."
exec "$command" "$@"
"""


def main(folder: Path, commands: list[Path]) -> None:
    shutil.copytree(HERE, folder / "infra", ignore=shutil.ignore_patterns(*NOT_INSTALLER))
    shutil.copytree(HERE.parent / "events", folder / "events")
    shutil.copytree(HERE.parent / "docs", folder / "docs")
    for name in (*DOCUMENTS, *CONSTRUCT):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(HERE.parent / name, folder / name)
    (folder / "bin").mkdir()
    for command in commands:
        system, architecture = built_for(command.name, command.read_bytes())
        shutil.copy(command, folder / f"bin/ebb-{system}-{architecture}")
    (folder / "ebb").write_text(LAUNCHER)
    (folder / "ebb").chmod(0o755)
    for page in [*folder.glob("*/**/*.md"), *(folder / name for name in DOCUMENTS)]:
        drop_dead_links(page)
    files = sorted(path for path in folder.rglob("*") if path.is_file())
    (folder / ALL_SUMS).write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.relative_to(folder)}\n" for path in files))


def drop_dead_links(page: Path) -> None:
    """A link to a file that only a checkout has becomes its text."""
    text = LINK.sub(lambda link: link[0] if (page.parent / link[2]).exists() else link[1], page.read_text(encoding="utf-8"))
    page.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), [Path(command) for command in sys.argv[2:]])
