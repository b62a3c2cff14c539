"""Compares the schemas that a package of cdkd reads with those that Ebb knows.

The sample apps can miss a new schema, because cdkd writes some only for states with certain secrets.
"""

from __future__ import annotations

import re
from pathlib import Path

VERSION_RS = Path(__file__).resolve().parents[2] / "functions/model/src/cdkd/state/version.rs"
# The package does not export the list. cdkd's own tests read it from the files of `dist`, too: see
# tests/integration/schema-v16-to-v17-migration/verify.sh in https://github.com/go-to-k/cdkd.
NAME = "STATE_SCHEMA_VERSIONS_READABLE"
DEFINITION = re.compile(rf"\b{NAME}(?:\$\d+)?\s*=(?!=)([^;]*)")
NUMBERS = re.compile(r"\s*\[\s*\d+(\s*,\s*\d+)*\s*,?\s*\]\s*")


def problem(package: Path) -> str | None:
    """Why Ebb may not know every schema of the cdkd in the folder `package`."""
    known = re.search(r"\bconst NEWEST_VERSION: u64 = (\d+);", VERSION_RS.read_text(encoding="utf-8"))
    if not known:
        return f"{VERSION_RS} does not define NEWEST_VERSION. Correct tests/interop/schemas.py."
    files = [file for file in package.glob("dist/**/*") if file.suffix in (".js", ".mjs", ".cjs")]
    lists = [found for file in files for found in DEFINITION.findall(file.read_text(encoding="utf-8"))]
    if not lists or not all(NUMBERS.fullmatch(found) for found in lists):
        return f"It is unknown which schemas cdkd reads, because its package has no list of numbers {NAME}. Correct tests/interop/schemas.py."
    newest = max(int(number) for found in lists for number in re.findall(r"\d+", found))
    if newest > int(known[1]):
        return f'cdkd reads schema {newest}, and Ebb knows those up to {known[1]}. See "Follow a change of cdkd" in CONTRIBUTING.md.'
    return None
