"""What `make interop` and `make conformance` install, and when the weekly check fails. npm and its package are stand-ins."""

from __future__ import annotations

import json
import os
import shlex
from pathlib import Path

import pytest
from scripts import script

from interop import schemas
from interop.cdkd import Cdkd, FailedError

DESCRIPTION = {"name": "@cdkd/cli", "version": "1.2.3"}
NPM = """case "$*" in
"view --json @cdkd/cli@latest") printf %s {view} ;;
install*" @cdkd/cli@1.2.3") cp -R {modules} node_modules ;;
*) exit 1 ;;
esac"""


@pytest.fixture(autouse=True)
def _stand_ins_first(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)


def install(folder: Path, view: str = json.dumps(DESCRIPTION), node: str = "v24.1.0", code: str = "") -> Cdkd:
    modules = folder / "published"
    script(modules / ".bin/cdkd", "echo 1.2.3")
    (modules / "@cdkd/cli/dist").mkdir(parents=True)
    (modules / "@cdkd/cli/package.json").write_text('{"engines": {"node": ">=22.12.0"}}')
    (modules / "@cdkd/cli/dist/provider-w6eMUqXF.js").write_text(code)
    script(folder / "bin/npm", NPM.format(view=shlex.quote(view), modules=shlex.quote(str(modules))))
    script(folder / "bin/node", f"echo {node}")
    return Cdkd.find("", folder)


def readable(*versions: int | str) -> str:
    """The list as cdkd's bundler prints it."""
    listed = ",\n".join(f"\t{version}" for version in versions)
    return f"const STATE_SCHEMA_VERSIONS_READABLE = [\n{listed}\n];\nif (!STATE_SCHEMA_VERSIONS_READABLE.includes(v)) refuse(99);\n"


@pytest.mark.parametrize("node", ["v22.12.0", "v24.1.0"])
def test_the_newest_cdkd_is_installed(tmp_path: Path, node: str) -> None:
    assert install(tmp_path, node=node).version == "1.2.3"


@pytest.mark.parametrize("node", ["v20.20.2", "v22.9.0"])
def test_the_newest_cdkd_needs_its_version_of_node(tmp_path: Path, node: str) -> None:
    with pytest.raises(FailedError, match=f"needs Node 22.12.0 or newer, and this is Node {node}"):
        install(tmp_path, node=node)


def test_a_deprecated_package_is_refused_and_an_own_cdkd_still_runs(tmp_path: Path) -> None:
    with pytest.raises(FailedError, match="@cdkd/cli is deprecated: Use @cdkd/next"):
        install(tmp_path, json.dumps(DESCRIPTION | {"deprecated": "Use @cdkd/next"}))
    own = Cdkd.find(str(tmp_path / "published/.bin/cdkd"), tmp_path)
    assert (own.version, own.package) == ("1.2.3", None)


@pytest.mark.parametrize("view", ["", "{}", "[]", "npm notice", json.dumps([DESCRIPTION, DESCRIPTION])])
def test_a_package_that_npm_does_not_describe_is_refused(tmp_path: Path, view: str) -> None:
    with pytest.raises(FailedError, match="It is unknown whether @cdkd/cli is deprecated"):
        install(tmp_path, view)


@pytest.mark.parametrize(("code", "said"), [
    (readable(*range(1, 19)), None),
    (readable(*range(1, 9)), None),
    (readable(*range(1, 20)), "cdkd reads schema 19, and Ebb knows those up to 18"),
    (readable(1, 100, 2), "cdkd reads schema 100"),
    (readable(18) + readable(19).replace(" =", "$1 ="), "cdkd reads schema 19"),
    (readable(17, 18, "NEWEST"), "It is unknown which schemas"),
    (readable(17, 18).replace("]", "].concat(NEWER)"), "It is unknown which schemas"),
    (readable(), "It is unknown which schemas"),
    ("const a=[1,2,3];", "It is unknown which schemas"),
])
def test_the_check_passes_only_if_ebb_knows_every_schema(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, code: str, said: str | None) -> None:
    (tmp_path / "version.rs").write_text("pub const NEWEST_VERSION: u64 = 18;\n")
    monkeypatch.setattr(schemas, "VERSION_RS", tmp_path / "version.rs")
    problem = schemas.problem(install(tmp_path, code=code).package)
    assert problem.startswith(said) if said else problem is None


def test_the_check_finds_the_newest_schema_in_ebbs_source(tmp_path: Path) -> None:
    assert schemas.problem(install(tmp_path, code=readable(18)).package) is None
