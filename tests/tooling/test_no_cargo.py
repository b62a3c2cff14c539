"""A test that starts a build fails, even if it ignores the exit code of the build."""

import os
import subprocess
import sys

from scripts import ROOT

TESTS = """
import subprocess

def test_builds():
    subprocess.run(["sh", "-c", "cargo build --help"])

def test_asks_for_the_version():
    assert subprocess.check_output(["cargo", "--version"]).startswith(b"cargo ")
"""


def test_only_the_test_that_starts_a_build_fails(tmp_path):
    (tmp_path / "test_two.py").write_text(TESTS)
    (tmp_path / "conftest.py").write_text((ROOT / "tests/e2e/conftest.py").read_text())
    variables = {**os.environ, "PYTHONPATH": f"{ROOT}/tests{os.pathsep}{ROOT}/tests/e2e"}
    done = subprocess.run([sys.executable, "-B", "-m", "pytest", "-q"], cwd=tmp_path, env=variables, capture_output=True, text=True, check=False)
    assert done.returncode == 1 and "2 passed, 1 error" in done.stdout, done.stdout
    assert "ERROR test_two.py::test_builds" in done.stdout and "cargo build --help" in done.stdout
