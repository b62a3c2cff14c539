"""Core's folders are rooms, and imports between them point one way: the way that functions/README.md draws."""

import re
from pathlib import Path

import pytest
from rust_imports import code, first_names
from scripts import ROOT

CORE = ROOT / "functions/core/src"


def drawn() -> list[str]:
    """The rooms of the table in the docs, from the top. Each may import from those after it."""
    section = (ROOT / "functions/README.md").read_text().split("### The rooms of core")[1].split("\n#")[0]
    return re.findall(r"^\| `(\w+)` \|", section, re.MULTILINE)


def is_test(file: Path) -> bool:
    """Whether the module, or one around it, is compiled only for tests. A test may use every room."""
    module = file.parent if file.stem == "mod" else file.with_suffix("")
    if module == CORE:
        return False
    parent = next(path for path in (module.parent / "mod.rs", module.parent / "lib.rs", module.parent.with_suffix(".rs")) if path.exists())
    declared = re.search(rf"#\[cfg\(test\)\]\n(pub\S* )?mod {module.name};", parent.read_text())
    return bool(declared) or parent.stem != "lib" and is_test(parent)


def room_of_names() -> dict[str, str]:
    """The rooms themselves, and the names that lib.rs re-exports from them. What comes from another crate is in the lowest room."""
    rooms = {room: room for room in drawn()}
    for room, names in re.findall(r"^pub use (\w+)::([^;]*);", code((CORE / "lib.rs").read_text()), re.MULTILINE):
        rooms |= dict.fromkeys(re.findall(r"(\w+)\s*(?:[,}]|$)", names), room if room in rooms else drawn()[-1])
    return rooms


def forbidden(text: str, room: str, depth: int) -> set[str]:
    allowed, rooms = drawn()[drawn().index(room):], room_of_names()
    return {name for name in first_names(code(text), depth) if rooms.get(name) not in allowed}


def test_every_file_of_core_is_in_a_room_that_the_docs_draw():
    assert sorted(path.name for path in CORE.iterdir()) == sorted([*drawn(), "lib.rs"])
    arrows = re.search(r"### The rooms of core.*?flowchart \w+\n(.*?)```", (ROOT / "functions/README.md").read_text(), re.DOTALL)
    assert re.findall(r"\w{2,}", arrows[1]) == drawn()


def test_a_room_imports_only_from_the_rooms_below_it():
    found = {}
    for file in CORE.glob("*/**/*.rs"):
        parts = file.relative_to(CORE).parts
        if not is_test(file) and (names := forbidden(file.read_text(), parts[0], len(parts) - (file.stem == "mod"))):
            found["/".join(parts)] = names
    assert found == {}


@pytest.mark.parametrize(("line", "names"), [
    ("use crate::sweep::Tree;", {"sweep"}),
    ("use crate::{Millis, RunRecord, base::{json, text}};", {"RunRecord"}),
    ("fn f() { crate::teardown::plan::begin() }", {"teardown"}),
    ("use super::super::stays::kept;", {"stays"}),
    ("use crate::plan::begin;", {"plan"}),
    ("use crate::{Row, base::text};\nuse super::keys; // crate::sweep", set()),
])
def test_the_check_sees_each_way_to_import(line, names):
    assert forbidden(line, "cdkd", 2) == names
