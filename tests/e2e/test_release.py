"""`make release`, with the programs of the other tests in place of those that take an hour to build."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from app import ROOT
from shell import refused, succeeded
from test_commands import commands


def make_release(*arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["make", "release", *arguments], cwd=ROOT, env={**os.environ, **variables}, capture_output=True, text=True, check=False)


def test_a_release_installs_uses_and_removes_ebb_without_a_checkout() -> None:
    printed = succeeded(make_release(EBB_PROFILE="dev"))
    assert "installs Ebb, tears down 84 resources" in printed, printed
    assert [command for command in commands("Install from a release") if "\n$ " + command.replace('"', "") not in printed] == []


def test_a_release_is_compiled_without_a_wrapper_from_the_lock_file(tmp_path: Path) -> None:
    calls = tmp_path / "calls"
    cargo = tmp_path / "cargo"
    cargo.write_text(f'#!/bin/sh\n[ "$1" = --version ] && echo cargo 9.0.0 && exit\n'
                     f'echo "wrapper=${{RUSTC_WRAPPER-unset}} bootstrap=$RUSTC_BOOTSTRAP $*" >> {calls}; exit 1\n')
    cargo.chmod(0o755)
    # An environment of its own, in which the cross compiler counts as installed.
    venv, real = tmp_path / "venv", Path(os.environ["EBB_VENV"])
    (venv / "installed/infra").mkdir(parents=True)
    (venv / "bin").symlink_to(real / "bin")
    for name in ("requirements.txt", "cross-compiler.txt"):
        (venv / "installed/infra" / name).write_bytes((ROOT / "infra" / name).read_bytes())
    host = "arm64" if os.uname().machine in ("arm64", "aarch64") else "x86_64"
    variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "RUSTC_WRAPPER": "sccache", "RUSTC_BOOTSTRAP": "1", "EBB_VENV": str(venv),
                 "ARCHITECTURES": host}
    refused(subprocess.run(["infra/build", "release"], cwd=ROOT, env={**os.environ, **variables}, capture_output=True, text=True, check=False))
    assert calls.read_text().startswith("wrapper= bootstrap= zigbuild --locked --profile dist")


def test_an_unknown_architecture_is_refused_before_the_build() -> None:
    assert "ARCHITECTURES: riscv is neither arm64 nor x86_64" in refused(make_release("ARCHITECTURES=x86_64 riscv"))
