"""The modules of the command `ebb` form no circle, so that each can be read after those that it uses. No emulator runs."""

import re
from graphlib import TopologicalSorter
from pathlib import Path

from scripts import ROOT

SOURCE = ROOT / "functions/cli/src"


def test_no_module_of_the_command_uses_one_that_uses_it():
    modules = {path.stem for path in SOURCE.iterdir()}
    uses = {module: set() for module in modules}
    for path in SOURCE.rglob("*.rs"):
        if path.stem == "tests":
            continue
        own = Path(path.relative_to(SOURCE).parts[0]).stem
        code = re.sub(r"^\s*//.*", "", path.read_text().split("#[cfg(test)]\nmod tests {")[0], flags=re.MULTILINE)
        named = {name for group in re.findall(r"\bcrate::(\w+|\{[^;]*\})", code) for name in re.findall(r"\w+", group)}
        uses[own] |= named & modules - {own}
    assert "teardown" in uses["commands"] and "args" in uses["teardown"]
    TopologicalSorter(uses).prepare()
