"""The list of Python files that the checks skip can only shrink."""

import subprocess
from pathlib import Path


def listed(text: str) -> set[Path]:
    return {Path(line) for line in text.splitlines() if line and not line.startswith("#")}


def added(unchecked: Path) -> set[Path]:
    """The files of the list that an earlier commit's list did not have. So a file that has left it cannot come back."""
    now = listed(unchecked.read_text())
    commits = git("log", "--format=%H", "--diff-filter=AM", "--", str(unchecked)).split()
    return {file for commit in commits for file in now - listed(git("show", f"{commit}:./{unchecked}"))}


def git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout
