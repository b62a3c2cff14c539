"""A trimmed AWS client is compiled again when the code calls more of it, and only then.

The real cargo builds a tiny client in a folder of the test, so a Cargo that behaves differently fails here.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest
from scripts import ROOT

# Now, because the end-to-end tests put a cargo that refuses to build into the PATH of this process.
CARGO = shutil.which("cargo") or "cargo"
CLIENT = "aws-sdk-tiny-1.0.0"
OPERATIONS = ("delete_thing", "list_things")
FILES = {
    "Cargo.toml": """[package]\nname = "caller"\nedition = "2024"\n[lib]\npath = "functions/lib.rs"\n[dependencies]\naws-sdk-tiny = "1"\n""",
    # Cargo treats such a folder like the registry: it does not watch the files in it.
    ".cargo/config.toml": """[source.crates-io]\nreplace-with = "here"\n[source.here]\ndirectory = "vendor"\n""",
    f"vendor/{CLIENT}/.cargo-checksum.json": """{"files": {}}""",
    f"vendor/{CLIENT}/Cargo.toml": """[package]\nname = "aws-sdk-tiny"\nversion = "1.0.0"\nedition = "2021"\n""",
    f"vendor/{CLIENT}/src/lib.rs": "pub mod client;\npub mod operation;\nmod schema_serde;\n",
    f"vendor/{CLIENT}/src/client.rs": "pub struct Client;\nmod delete_thing;\nmod list_things;\n",
    f"vendor/{CLIENT}/src/operation.rs": "pub mod delete_thing;\npub mod list_things;\n",
    f"vendor/{CLIENT}/src/schema_serde.rs": "mod delete_thing;\nmod list_things;\n",
    **{f"vendor/{CLIENT}/src/operation/{name}.rs": "pub struct Input;\npub const USED: u8 = Input::ID;\n" for name in OPERATIONS},
    **{f"vendor/{CLIENT}/src/schema_serde/{name}.rs": f"impl crate::operation::{name}::Input {{ pub const ID: u8 = 1; }}\n" for name in OPERATIONS},
    **{f"vendor/{CLIENT}/src/client/{name}.rs": f"impl super::Client {{ pub fn {name}(&self) {{}} }}\n" for name in OPERATIONS},
}


@dataclass
class Project:
    root: Path

    def calls(self, *operations: str) -> None:
        calls = "".join(f"client.{operation}();" for operation in operations)
        (self.root / "functions/lib.rs").write_text(f"pub fn call(client: aws_sdk_tiny::client::Client) {{ {calls} }}")

    def run(self, *command: str | Path) -> subprocess.CompletedProcess[str]:
        own = {"CARGO_TARGET_DIR": "built", "EBB_VENV": sys.prefix, "RUSTC_WRAPPER": str(self.root / ".ci/rustc"), "CARGO_TERM_COLOR": "never"}
        inherited = {name: value for name, value in os.environ.items() if name == "CARGO_HOME" or not name.startswith(("CARGO", "MAKE"))}
        return subprocess.run(command, cwd=self.root, env=inherited | own, capture_output=True, text=True, check=False)

    def forget_outdated(self) -> None:
        done = self.run(sys.executable, "-B", ".ci/aws_client.py")
        assert done.returncode == 0, done.stderr

    def compiles_the_client(self, verb: str) -> bool:
        self.forget_outdated()
        done = self.run(CARGO, verb, "--offline")
        assert done.returncode == 0, done.stderr
        return "aws-sdk-tiny v1.0.0" in done.stderr


@pytest.fixture
def project(tmp_path: Path) -> Project:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "functions").mkdir()
    (tmp_path / ".ci").mkdir()
    for name in ("rustc", "aws_client.py"):
        shutil.copy(ROOT / ".ci" / name, tmp_path / ".ci")
    return Project(tmp_path)


def test_a_new_call_compiles_the_client_again_for_each_kind_of_build(project: Project) -> None:
    project.calls("delete_thing")
    assert [project.compiles_the_client(verb) for verb in ("build", "check", "build", "check")] == [True, True, False, False]
    project.calls("delete_thing", "list_things")
    assert "no method named `list_things`" in project.run(CARGO, "build", "--offline").stderr, "the client was not trimmed"
    assert [project.compiles_the_client(verb) for verb in ("check", "build", "check", "build")] == [True, True, False, False]
    project.calls("list_things")
    assert not project.compiles_the_client("build")
