"""`make release`, with the programs of the other tests in place of those that take more than an hour to build."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from app import ROOT
from aws_cli import aws_cli
from emulator import Emulator
from pages import GUIDES, commands_in
from shell import on, refused, succeeded


def make_release(*arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["make", "release", *arguments], cwd=ROOT, env={**os.environ, **variables}, capture_output=True, text=True, check=False)


def run(*command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.fixture(scope="module")
def printed() -> str:
    return succeeded(make_release(EBB_PROFILE="dev"))


@pytest.fixture(scope="module")
def release(printed: str) -> Path:
    return Path(re.findall(r"^The release in (.+) installs", printed, re.M)[0])


def test_a_release_follows_the_readme_and_the_guide_without_a_checkout(printed: str) -> None:
    assert "installs Ebb, follows the guide, tears down 84 resources" in printed, printed
    written = commands_in("".join((ROOT / page).read_text() for page in ["README.md", *GUIDES]))
    for_a_clone = [["make", "demo"], ["make", "test"], ["make", "deploy"], ["make", "install"]]
    assert [command.split()[:2] for command in written if f"\n$ {command}" not in printed] == for_a_clone


def test_the_programs_of_the_tests_do_not_replace_a_real_release(release: Path) -> None:
    assert re.fullmatch(r"ebb-[0-9.]+-dev", release.name)


def test_a_release_has_its_licence_and_the_pages_that_its_installer_names(release: Path) -> None:
    installer = "".join(path.read_text() for path in (release / "infra").iterdir() if path.is_file())
    pages = set(re.findall(r"docs/[a-z/-]+\.md", installer))
    assert pages and [name for name in ("LICENSE", "README.md", "infra/cdk/ebb.ts", *pages) if not (release / name).exists()] == []
    assert "AWS::SQS::Queue" in (release / "docs/reference/supported-types.txt").read_text().split()


def test_links_and_checksums_cover_the_folder(release: Path) -> None:
    files = [path for path in release.rglob("*") if path.is_file() and path != release / "SHA256SUMS-all"]
    sums = {f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.relative_to(release)}" for path in files}
    assert set((release / "SHA256SUMS-all").read_text().splitlines()) == sums
    links = [page.parent / link for page in release.rglob("*.md") for link in re.findall(r"\]\((?!https?:)([^)#]+)", page.read_text())]
    assert links and [link for link in links if not link.exists()] == []


def test_the_command_works_through_links_and_a_copy_says_what_to_do(release: Path, tmp_path: Path) -> None:
    (tmp_path / "a b").mkdir()
    (tmp_path / "absolute").symlink_to(release / "ebb")
    (tmp_path / "a b/ebb").symlink_to("../absolute")
    assert "Usage: ebb " in succeeded(run(tmp_path / "a b/ebb", "--help"))
    assert "Link it with ln -s" in refused(run(shutil.copy(release / "ebb", tmp_path)))


def test_a_release_without_its_checksums_is_not_taken_for_a_checkout(release: Path, tmp_path: Path) -> None:
    shutil.copytree(release / "infra", tmp_path / "infra")
    with aws_cli() as tools, Emulator() as emulator:
        done = on(emulator)(str(tmp_path / "infra/deploy"), PATH=f"{tools}:{os.environ['PATH']}")
    assert f"{tmp_path} cannot be read as a release of Ebb" in refused(done) and "SHA256SUMS" in done.stderr


def test_a_release_is_compiled_without_a_wrapper_from_the_lock_file(tmp_path: Path) -> None:
    calls = tmp_path / "calls"
    cargo = tmp_path / "cargo"
    cargo.write_text(f'#!/bin/sh\n[ "$1" = --version ] && echo cargo 9.0.0 && exit\n'
                     f'echo "wrapper=${{RUSTC_WRAPPER-unset}} bootstrap=$RUSTC_BOOTSTRAP $*" >> {calls}; exit 1\n')
    cargo.chmod(0o755)
    # On a Mac, the real one would download the standard library for Linux.
    (tmp_path / "rustup").symlink_to(shutil.which("true"))
    # An environment of its own, in which the cross compiler counts as installed.
    venv, real = tmp_path / "venv", Path(os.environ["EBB_VENV"])
    (venv / "installed/infra").mkdir(parents=True)
    for name in ("bin", "lib", "pyvenv.cfg"):
        (venv / name).symlink_to(real / name)
    for name in ("requirements.txt", "cross-compiler.txt"):
        (venv / "installed/infra" / name).write_bytes((ROOT / "infra" / name).read_bytes() + (ROOT / ".ci/pins/requirements.txt").read_bytes())
    host = "arm64" if os.uname().machine in ("arm64", "aarch64") else "x86_64"
    variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "RUSTC_WRAPPER": "sccache", "RUSTC_BOOTSTRAP": "1", "EBB_VENV": str(venv),
                 "ARCHITECTURES": host}
    refused(subprocess.run(["infra/build", "release"], cwd=ROOT, env={**os.environ, **variables}, capture_output=True, text=True, check=False))
    assert calls.read_text().startswith("wrapper= bootstrap= zigbuild --locked --profile dist")


def test_an_unknown_architecture_is_refused_before_the_build() -> None:
    assert "ARCHITECTURES: riscv is neither arm64 nor x86_64" in refused(make_release("ARCHITECTURES=x86_64 riscv"))
