"""The committed settings let rust-analyzer compile as make does."""

import json
import os
import re
import shutil
import sys
from pathlib import Path

import pytest
from scripts import ROOT, run, script


def settings(home):
    """With the variables that the extension for VS Code substitutes."""
    text = re.sub(r"^ *//.*", "", (ROOT / ".vscode/settings.json").read_text(), flags=re.M)
    return json.loads(text.replace("${userHome}", str(home)).replace("${workspaceFolder}", str(ROOT)))["rust-analyzer.server.extraEnv"]


def test_the_editor_has_the_variables_of_make(tmp_path):
    (tmp_path / "show").write_text("show:\n\t@env\n")
    done = run("env", "-i", f"HOME={tmp_path}", f"PATH={os.environ['PATH']}", "make", "-f", "Makefile", "-f", tmp_path / "show", "show")
    assert settings(tmp_path) == dict(re.findall(r"^((?:CARGO|EBB|RUST)\w+)=(.*)", done.stdout, re.M))


@pytest.mark.parametrize("python", ["tools/python3", ".cache/ebb/venv/bin/python", None])
def test_the_wrapper_trims_before_and_after_make_setup_and_compiles_without_python(tmp_path, python):
    rustc = script(tmp_path / "tools/rustc", 'echo "$3"')
    (tmp_path / "tools/bash").symlink_to(shutil.which("bash"))
    if python:
        script(tmp_path / python, f'exec "{sys.executable}" "$@"')
    whole = tmp_path / "aws-sdk-tiny-1.0.0/src/lib.rs"
    whole.parent.mkdir(parents=True)
    whole.touch()
    given = settings(tmp_path) | {"HOME": tmp_path, "PATH": rustc.parent}
    done = run("env", "-i", *(f"{name}={value}" for name, value in given.items()), given["RUSTC_WRAPPER"],
               rustc, "--crate-name", "aws_sdk_tiny", whole)
    assert done.returncode == 0, done.stderr
    assert Path(done.stdout.strip()).is_relative_to(tmp_path / ".cache/ebb/target/clients" if python else whole)
