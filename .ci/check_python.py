"""Runs ruff on the Python files of the checkout, and mypy on those outside tests/. Skips the files of unchecked-python.txt.

Both tools find files by their extension, and would miss scripts such as infra/deploy. So this script finds the files.
"""

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import shrinking

ROOT = Path(__file__).resolve().parent.parent
UNCHECKED = Path(".ci/unchecked-python.txt")
# What git and the builds put into a checkout.
GENERATED = {".git", ".venv", "__pycache__", "cdk.out", "node_modules", "target"}


def main() -> int:
    os.chdir(ROOT)
    found = set(python_files())
    unchecked = shrinking.listed(UNCHECKED.read_text())
    # Otherwise, a new file could take over the name and with it the exception.
    gone = sorted(unchecked - found)
    for file in gone:
        print(f"{UNCHECKED}: {file} does not exist any more. Remove its line.", file=sys.stderr)
    added = sorted(shrinking.added(UNCHECKED))
    for file in added:
        print(f"{UNCHECKED}: {file} was added, but the list can only shrink. Remove its line, and correct the file.", file=sys.stderr)

    files = sorted(found - unchecked)
    passed = [not gone, not added, passes(["ruff", "check", "--quiet", "--no-cache", *sys.argv[1:]], files)]
    typed = [file for file in files if not file.is_relative_to("tests")]
    cache = Path(sys.prefix, "mypy-cache")
    # Each folder by itself, because mypy refuses two modules with the same name.
    for folder in sorted({file.parent for file in typed}):
        mypy = ["mypy", "--no-error-summary", f"--cache-dir={cache / folder}"]
        passed.append(passes(mypy, [file for file in typed if file.parent == folder]))
    return 0 if all(passed) else 1


def python_files() -> Iterator[Path]:
    for folder, folders, names in os.walk("."):
        folders[:] = [name for name in folders if name not in GENERATED]
        yield from filter(is_python, (Path(folder, name) for name in names))


def is_python(file: Path) -> bool:
    if file.suffix or not file.is_file():
        return file.suffix == ".py"
    with file.open("rb") as content:
        first_line = content.readline(200)
    return first_line.startswith(b"#!") and b"python" in first_line


def passes(tool: list[str], files: list[Path]) -> bool:
    return subprocess.run([sys.executable, "-m", *tool, *files], check=False).returncode == 0


if __name__ == "__main__":
    sys.exit(main())
