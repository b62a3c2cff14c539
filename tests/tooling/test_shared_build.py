"""The demo and the tests share their compiled crates. One other feature of a small crate would compile all above it twice."""

import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def features(*arguments):
    """Each crate of a build, with the features that it gets there."""
    command = ["cargo", "tree", "--locked", "--prefix=none", "--format={p} {f}", *arguments]
    lines = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    return {line.removesuffix(" (*)").strip() for line in lines if line}


def test_the_demo_compiles_only_its_smaller_worker_again():
    [names] = re.findall(r"^OF_DEMO := \$\(addprefix --package=ebb-,(.*)\)$", (ROOT / "Makefile").read_text(), re.MULTILINE)
    of_demo = features(*(f"--package=ebb-{name}" for name in names.split()), "--no-default-features", "--edges=normal,no-proc-macro")
    other = of_demo - features("--workspace", "--edges=normal,dev,no-proc-macro")
    assert {line.split()[0] for line in other} == {"ebb-providers", "ebb-worker"}, f"add it to tests/testing/Cargo.toml: {other}"
