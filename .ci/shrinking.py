"""The list of Python files that the checks skip can only shrink."""

import subprocess
from pathlib import Path


def listed(text: str) -> set[Path]:
    return {Path(line) for line in text.splitlines() if line and not line.startswith("#")}


def added(unchecked: Path) -> set[Path]:
    """The files of the list that an earlier commit's list did not have. So a file that has left it cannot come back."""
    now = listed(unchecked.read_text())
    commits = git("log", "--format=%H", "--diff-filter=AM", "--", str(unchecked)).split()
    found = set()
    for commit in commits:
        earlier = listed(git("show", f"{commit}:./{unchecked}"))
        found |= {file for file in now - earlier if earlier.isdisjoint(earlier_names(file))}
    return found


def earlier_names(file: Path) -> set[Path]:
    """The names from which commits have moved the file without any change, as when its crate gets another name."""
    return listed(git("log", "--follow", "--find-renames=100%", "--format=", "--name-only", "--", str(file)))


def git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout
