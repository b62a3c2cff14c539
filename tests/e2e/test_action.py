"""How the GitHub Action gets `ebb`, with a local server for the releases and a stand-in for `gh`. test_three_parameters.py has the served one."""

from __future__ import annotations

import hashlib
import os
import platform
import subprocess
import sys
import threading
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml

from app import ROOT

ACTION = ROOT / ".github/actions/teardown"
VERSION = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
NAME = f"ebb-{platform.system().lower().replace('darwin', 'macos')}-{platform.machine().replace('aarch64', 'arm64')}"
COMMIT = "1a" * 20
# It knows one attestation: of the file `signed`, by the release workflow, from COMMIT, which has the version's tag.
GH = f"""#!/bin/sh
[ "$1 $2" = "attestation verify" ] && cmp -s "$3" "$HOME/signed" && shift 3 || exit 1
signer="--repo acme/ebb --signer-workflow acme/ebb/.github/workflows/release.yml"
[ "$*" = "$signer --source-digest {COMMIT}" ] || [ "$*" = "$signer --source-ref refs/tags/v{VERSION}" ]
"""
PROGRAM = b'#!/bin/sh\ntouch "$HOME/ran"\n'


@dataclass
class Runner:
    home: Path
    url: str

    @property
    def release(self) -> Path:
        return self.home / f"server/acme/ebb/releases/download/v{VERSION}"

    def publish(self, program: bytes) -> None:
        self.release.mkdir(parents=True, exist_ok=True)
        (self.release / NAME).write_bytes(program)
        (self.release / "SHA256SUMS-all").write_text(f"{hashlib.sha256(program).hexdigest()}  bin/{NAME}\n")

    def download(self, **variables: str) -> str:
        """Runs the step as action.yml has it. Returns its log."""
        (step,) = (one for one in yaml.safe_load((ACTION / "action.yml").read_text())["runs"]["steps"] if one.get("id") == "release")
        context = {"github.action_repository": "acme/ebb", "github.action_ref": COMMIT, "github.token": "token", "toJSON(inputs)": "{}"}
        environment = {name: context[value.strip("${} ")] for name, value in step["env"].items()} | {
            "PATH": str(self.home / "bin"), "HOME": str(self.home), "RUNNER_TEMP": str(self.home / "temp"), "GITHUB_SERVER_URL": self.url,
            "GITHUB_OUTPUT": str(self.home / "outputs"), "GITHUB_ACTION_PATH": str(ACTION), **variables}
        return subprocess.run(["/bin/sh", "-c", step["run"]], env=environment, capture_output=True, text=True, check=True).stdout

    def has_nothing(self) -> bool:
        """Nothing has run, no file is left, and the next steps build the command."""
        return not any([(self.home / "ran").exists(), (self.home / "outputs").exists(), *map(Path.is_file, self.home.glob("temp/**/*"))])


@pytest.fixture
def runner(tmp_path: Path) -> Iterator[Runner]:
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python3").symlink_to(os.path.realpath(sys.executable))
    for tool in ("cmp", "touch"):
        (tmp_path / "bin" / tool).symlink_to(f"/usr/bin/{tool}")
    (tmp_path / "bin/gh").write_text(GH)
    (tmp_path / "bin/gh").chmod(0o755)
    (tmp_path / "signed").write_bytes(PROGRAM)
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=str(tmp_path / "server"))) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield Runner(tmp_path, f"http://127.0.0.1:{server.server_port}")
        server.shutdown()


@pytest.mark.parametrize("ref", [COMMIT, f"v{VERSION}"])
def test_a_verified_release_is_used(runner: Runner, ref: str) -> None:
    runner.publish(PROGRAM)
    assert "::warning" not in runner.download(EBB_REF=ref)
    installed = runner.home / "temp/ebb/bin/ebb"
    assert installed.read_bytes() == PROGRAM and os.access(installed, os.X_OK) and (runner.home / "outputs").read_text() == "downloaded=true\n"


def test_without_a_release_the_action_builds_the_command(runner: Runner) -> None:
    assert "The action builds ebb" in runner.download() and runner.has_nothing()
    runner.publish(PROGRAM)
    assert "The action builds ebb" in runner.download(EBB_REPOSITORY="") and runner.has_nothing()
    steps = yaml.safe_load((ACTION / "action.yml").read_text())["runs"]["steps"]
    assert "!steps.release.outputs.downloaded" in next(step["if"] for step in steps if step.get("name") == "Build ebb")


@pytest.mark.parametrize("fault", ["damaged", "replaced with its checksum", "of another commit", "no gh"])
def test_a_download_that_is_not_verified_never_runs(runner: Runner, fault: str) -> None:
    runner.publish(PROGRAM + b"# other\n" if fault == "replaced with its checksum" else PROGRAM)
    if fault == "damaged":
        (runner.release / "SHA256SUMS-all").write_text(f"{'0' * 64}  bin/{NAME}\n")
    if fault == "no gh":
        (runner.home / "bin/gh").unlink()
    log = runner.download(EBB_REF="2b" * 20 if fault == "of another commit" else COMMIT)
    assert "\n::warning::The released ebb is not used" in log and runner.has_nothing()


def test_the_built_command_is_cached_before_a_teardown_can_fail_the_job() -> None:
    steps = yaml.safe_load((ACTION / "action.yml").read_text())["runs"]["steps"]
    restore, build, save, teardown = steps[-4:]
    assert (restore["uses"].split("@")[0], save["uses"].split("@")[0]) == ("actions/cache/restore", "actions/cache/save")
    assert save["if"] == build["if"] and save["with"]["path"] == restore["with"]["path"] and teardown["id"] == "teardown"
