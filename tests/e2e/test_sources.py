"""Cargo ignores a file that no `mod` declares, and says nothing about it. Tests in such a file never run."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def is_declared(file: Path) -> bool:
    module = file.parent if file.stem == "mod" else file.with_suffix("")
    parents = [module.parent / "mod.rs", module.parent / "lib.rs", module.parent.with_suffix(".rs")]
    # The macro `services!` has one name on each line.
    declaration = re.compile(rf"\bmod {module.name};|^    {module.name}$", re.MULTILINE)
    return any(parent.exists() and declaration.search(parent.read_text()) for parent in parents)


def test_every_rust_file_is_part_of_its_crate() -> None:
    files = [file for folder in ("functions", "tests") for file in (ROOT / folder).glob("**/src/**/*.rs")]
    modules = [file for file in files if file.stem not in ("lib", "main") and "bin" not in file.relative_to(ROOT).parts]
    assert modules
    assert [file for file in modules if not is_declared(file)] == []


def test_no_program_has_tests_of_its_own() -> None:
    """The programs have `test = false`, which saves the time to link them again. Put the code with its tests into the library."""
    programs = [file for pattern in ("functions/*/src/main.rs", "functions/*/src/bin/*.rs", "tests/src/bin/*.rs") for file in ROOT.glob(pattern)]
    assert programs and [file for file in programs if re.search(r"#\[.*\btest\b|^mod \w+;", file.read_text(), re.MULTILINE)] == []
