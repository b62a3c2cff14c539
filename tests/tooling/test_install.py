"""`make install` and `make demo-arm64`. Cargo and Python are stand-ins, except where a test says otherwise."""

import os
import platform
import re
import sys

import pytest
from scripts import run, script


@pytest.fixture
def make(tmp_path):
    for tool in ("cargo", "python", "python3"):
        script(tmp_path / "bin" / tool, f'[ "$1" != --version ] || exec echo {tool} 9.0.0\necho "ran $*"\n[ "$2" != "$FAILS" ]')
    script(tmp_path / "target/debug/ebb", "echo new")
    own = {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "EBB_VENV": str(tmp_path), "CARGO_TARGET_DIR": str(tmp_path / "target"),
           "CARGO_HOME": str(tmp_path), "CARGO_INSTALL_ROOT": ""}
    return lambda *words, **variables: run("make", *words, **own, **variables)


def test_it_replaces_an_installed_command_only_after_a_good_build(make, tmp_path):
    ebb = script(tmp_path / "bin/ebb", "echo old")
    assert make("install", FAILS=".ci/compile.py").returncode != 0 and run(ebb).stdout == "old\n"
    assert make("install").stdout.endswith(f"Installed {ebb}.\n") and run(ebb).stdout == "new\n"


def test_it_says_so_if_the_shell_would_not_find_that_command(make, tmp_path):
    done = make("install", f"CARGO_INSTALL_ROOT={tmp_path}/my tools")
    assert f"put {tmp_path}/my tools/bin at the start of your PATH" in done.stdout
    assert run(tmp_path / "my tools/bin/ebb").stdout == "new\n"


def test_it_compiles_a_part_of_what_the_demo_compiles(make):
    demo, install = (re.search(r"compile\.py (.*)", make(goal).stdout)[1] for goal in ("demo", "install"))
    assert install == demo.replace("--bins", "--bin ebb")


@pytest.mark.skipif((platform.system(), platform.machine()) != ("Linux", "x86_64"), reason="only there does the demo use qemu")
def test_with_the_real_python_the_arm64_demo_names_what_is_missing(tmp_path):
    def check():
        return run(sys.executable, "-B", "tests/demo/arm64.py", "--check", PATH=str(tmp_path), QEMU_LD_PREFIX=str(tmp_path))

    for needed in ("qemu-aarch64", "lib/ld-linux-aarch64.so.1"):
        assert "apt-get install qemu-user libc6-arm64-cross" in check().stderr
        script(tmp_path / needed, "")
    assert check().returncode == 0
