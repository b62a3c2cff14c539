"""The README's commands on a computer that is not like that of CI: another Python, another Rust, programs that are not for Linux."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from scripts import ROOT, run, script

# The first bytes of a program for Apple silicon.
MACH_O = bytes.fromhex("cffaedfe0c000001") + bytes(24)
PACK_ON_A_MAC = """
import pathlib, platform, sys
import bundle, package
sys.platform, platform.machine = "darwin", lambda: "arm64"
folder = pathlib.Path(sys.argv[1])
(folder / "packed").mkdir()
package.pack(folder / "packed", f"{folder}/{{}}")
bundle.main(folder / "packed", [folder / "ebb"])
"""
# It notes that it has made an environment, whose Python does nothing.
PYTHON = """[ "$1 $2" = "-m venv" ] || exit 0
mkdir -p "$3/bin" && cp "$0" "$3/bin/python" && echo "$0" > "$3/made-by"
"""


def pack_on_a_mac(folder: Path, profile: str) -> subprocess.CompletedProcess[str]:
    for name in ("planner", "worker", "lock-keeper", "finalizer", "console", "ebb"):
        (folder / name).write_bytes(MACH_O)
    return run(sys.executable, "-B", "-c", PACK_ON_A_MAC, folder, PYTHONPATH=str(ROOT / "infra"), EBB_PROFILE=profile)


def test_the_programs_of_a_mac_are_packed_for_the_emulator(tmp_path: Path) -> None:
    done = pack_on_a_mac(tmp_path, "dev")
    assert "warning: worker runs only on this machine's emulator" in done.stdout, done.stderr
    assert (tmp_path / "packed/worker-arm64.zip").exists() and (tmp_path / "packed/bin/ebb-macos-arm64").read_bytes() == MACH_O


def test_the_packed_guide_still_links_to_the_inputs_of_the_action(tmp_path: Path) -> None:
    pack_on_a_mac(tmp_path, "dev")
    readme = ".github/actions/teardown/README.md"
    assert f"](../../{readme}#inputs-and-outputs)" in (tmp_path / "packed/docs/guide/pipelines.md").read_text()
    assert "## Inputs and outputs" in (tmp_path / "packed" / readme).read_text()


def test_the_programs_of_a_mac_are_not_packed_for_lambda(tmp_path: Path) -> None:
    assert "planner is not a Linux executable" in pack_on_a_mac(tmp_path, "release").stderr
    assert list((tmp_path / "packed").iterdir()) == []


@pytest.mark.parametrize("as_argument", [False, True])
def test_the_variable_python_chooses_the_python_of_a_new_environment(tmp_path: Path, as_argument: bool) -> None:
    python, venv = script(tmp_path / "chosen", PYTHON), tmp_path / "venv"
    arguments, variables = ([f"PYTHON={python}"], {}) if as_argument else ([], {"PYTHON": str(python)})
    done = run("make", "setup", *arguments, EBB_VENV=str(venv), **variables)
    assert (done.returncode, (venv / "made-by").read_text()) == (0, f"{python}\n"), done.stderr
    assert f"{venv}/bin/python -B infra/render.py" in run("make", "--dry-run", "templates", *arguments, EBB_VENV=str(venv), **variables).stdout


def setup_with_system_pythons(folder: Path, *names: str, **variables: str) -> tuple[str, str]:
    """Runs a copy of .ci/setup, whose /usr/bin has only these Pythons. Returns which one made the environment, and the warnings."""
    (folder / ".ci").mkdir()
    for name in ("Cargo.toml", "infra", ".ci/folder", ".ci/pins"):
        (folder / name).symlink_to(ROOT / name)
    (folder / ".ci/setup").write_text((ROOT / ".ci/setup").read_text().replace("/usr/bin/python", f"{folder}/usr/bin/python"))
    for name in ("pyenv/python3.11", *(f"usr/bin/{name}" for name in names)):
        script(folder / name, PYTHON)
    variables |= {"EBB_VENV": str(folder / "venv"), "PATH": f"{folder}/pyenv:{os.environ['PATH']}"}
    done = run("bash", folder / ".ci/setup", "infra/requirements.txt", **variables)
    assert done.returncode == 0, done.stderr
    return (folder / "venv/made-by").read_text().strip().removeprefix(f"{folder}/"), done.stderr


@pytest.mark.parametrize("name", ["python3.11", "python3.13"])
def test_the_python_of_the_distribution_comes_before_that_of_the_path(tmp_path: Path, name: str) -> None:
    assert setup_with_system_pythons(tmp_path, name) == (f"usr/bin/{name}", "")


def test_a_chosen_python_that_does_not_work_is_named(tmp_path: Path) -> None:
    warning = "warning: PYTHON=python2.1 is not Python 3.11 or newer with venv, so python3.11 is used\n"
    assert setup_with_system_pythons(tmp_path, PYTHON="python2.1") == ("pyenv/python3.11", warning)


@pytest.mark.parametrize(("version", "is_too_old"), [("1.9.0", True), ("1.94.1", True), ("1.100.0", False), ("1.101.0-nightly", False)])
def test_versions_of_rust_are_compared_as_numbers(tmp_path: Path, version: str, is_too_old: bool) -> None:
    script(tmp_path / "cargo", f"echo cargo {version}")
    done = run(".ci/setup", EBB_VENV=str(tmp_path / "venv"), PYTHON=sys.executable, PATH=f"{tmp_path}:{os.environ['PATH']}")
    assert (done.returncode, "rustup update" in done.stderr) == (int(is_too_old), is_too_old), done.stderr
