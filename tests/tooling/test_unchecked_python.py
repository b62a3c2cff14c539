"""`make python` skips a list of older files. No file can join it."""

import runpy
import subprocess
from pathlib import Path

from scripts import ROOT

added = runpy.run_path(str(ROOT / ".ci/shrinking.py"))["added"]


def test_the_list_can_only_shrink(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    unchecked = Path("unchecked.txt")

    def commit(text):
        unchecked.write_text(text)
        for arguments in (["init"], ["add", "."], ["-c", "user.name=T", "-c", "user.email=t@example.com", "commit", "-m", "List"]):
            subprocess.run(["git", *arguments], check=True, capture_output=True)

    commit("# old files\na.py\nb.py\n")
    commit("a.py\n")
    assert added(unchecked) == set()

    unchecked.write_text("a.py\nnew.py\n")
    assert added(unchecked) == {Path("new.py")}
    commit("a.py\nb.py\nnew.py\n")
    assert added(unchecked) == {Path("b.py"), Path("new.py")}

    # A file that has only moved stays in the list.
    for name, text, expected in (("a.py", "old", set()), ("moved.py", "old", set()), ("other.py", "new", {Path("other.py")})):
        for file in tmp_path.glob("*.py"):
            file.unlink()
        Path(name).write_text(text)
        commit(f"{name}\n")
        assert added(unchecked) == expected
