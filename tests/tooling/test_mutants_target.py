"""`make mutants` reuses the compiled dependencies, however Cargo arranges them."""

import os
import runpy
from pathlib import Path

import pytest

link_dependencies = runpy.run_path(str(Path(__file__).resolve().parents[1] / "mutants/copy_of.py"))["link_dependencies"]
# The files of dependencies, and those of Ebb. A name without an extension is a program.
CARGO_1_95 = ({"deps/libserde-1a.rlib", ".fingerprint/serde-1a/lib-serde.json", "build/serde-2b/build-script-build"},
              {"deps/libebb_core-3c.rlib", ".fingerprint/ebb-core-3c/lib-ebb_core.json", "deps/planner-4d", "planner"})
CARGO_1_100 = ({"build/serde/1a/out/libserde-1a.rlib", "build/serde/1a/fingerprint/lib-serde.json", "build/serde/2b/out/build_script_build"},
               {"build/ebb-core/3c/out/libebb_core-3c.rlib", "build/ebb-planner/4d/fingerprint/bin-planner.json", "planner"})


@pytest.mark.parametrize(("dependencies", "own"), [CARGO_1_95, CARGO_1_100])
def test_only_the_dependencies_are_taken_over(tmp_path: Path, dependencies: set[str], own: set[str]) -> None:
    for name in dependencies | own:
        path = tmp_path / "debug" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch(0o644 if path.suffix else 0o755)
    link_dependencies(tmp_path, tmp_path / "mutants")
    place = tmp_path / "mutants/debug"
    assert {str(path.relative_to(place)) for path in place.rglob("*") if path.is_file()} == dependencies


def test_the_sources_of_the_aws_clients_are_taken_over_with_their_times(tmp_path: Path) -> None:
    """Cargo compiles a client again if one of its sources is missing, or is newer than its library."""
    source = tmp_path / "clients/aws-sdk-ec2-1.294.0@8e154f0fee59a059/lib.rs"
    source.parent.mkdir(parents=True)
    source.touch()
    os.utime(source, (0, 0))
    for _ in range(2):
        link_dependencies(tmp_path, tmp_path / "mutants")
    assert (tmp_path / "mutants" / source.relative_to(tmp_path)).stat().st_mtime == 0
