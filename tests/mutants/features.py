"""Lets Cargo reuse the checkout's dependencies for the tests of a single crate.

With `-p ebb-store`, Cargo switches on only the features that this crate needs, and compiles the AWS clients again for each such set.
So the copy gets one more package, which needs all that the workspace needs. Each command names it, too. It has no library and no
tests, so Cargo counts its features and never builds it.
"""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

PACKAGE = "all-features"


def add_package(tree: Path) -> None:
    command = ["cargo", "metadata", "--no-deps", "--format-version=1"]
    members = json.loads(subprocess.run(command, cwd=tree, check=True, capture_output=True).stdout)["packages"]
    sources = {member["name"]: f"path = {json.dumps(str(Path(member['manifest_path']).parent))}" for member in members}
    features: dict[str, set[str]] = {name: set() for name in sources}
    with_defaults = set(sources)
    for needed in (needed for member in members for needed in member["dependencies"] if needed["kind"] == "dev"):
        sources.setdefault(needed["name"], f"version = {json.dumps(needed['req'])}")
        features.setdefault(needed["name"], set()).update(needed["features"])
        if needed["uses_default_features"]:
            with_defaults.add(needed["name"])
    lines = [f'[package]\nname = "{PACKAGE}"\nedition = "2024"\n\n[dependencies]']
    for name, source in sources.items():
        defaults, named = json.dumps(name in with_defaults), json.dumps(sorted(features[name]))
        lines.append(f"{name} = {{ {source}, default-features = {defaults}, features = {named} }}")
    folder, workspace = tree / PACKAGE, tree / "Cargo.toml"
    workspace.write_text(workspace.read_text().replace("\nmembers = [", f'\nmembers = ["{PACKAGE}",'))
    (folder / "src").mkdir(parents=True, exist_ok=True)
    (folder / "src/main.rs").write_text("fn main() {}\n")
    (folder / "Cargo.toml").write_text("\n".join(lines) + "\n")
