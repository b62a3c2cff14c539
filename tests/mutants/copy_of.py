"""Makes the copy of the checkout for the mutants, and its target directory with the compiled dependencies."""

from __future__ import annotations

import io
import os
import shutil
import subprocess
import tarfile
from pathlib import Path


def copy_tree(root: Path, tree: Path, revision: str | None) -> None:
    """Copies the files of the checkout, or of a commit, to `tree`. Unchanged files keep their time, so Cargo does not build them again."""
    files = _of_commit(root, revision) if revision else _of_checkout(root)
    for name, body in files.items():
        path = tree / name
        if path.is_file() and path.read_bytes() == body:
            continue
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(body)
    for path in [path for path in tree.rglob("*") if path.is_file()]:
        if str(path.relative_to(tree)) not in files:
            path.unlink()


def _of_checkout(root: Path) -> dict[str, bytes]:
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.run(command, cwd=root, check=True, capture_output=True, text=True).stdout.split("\0")
    return {name: (root / name).read_bytes() for name in names if name and (root / name).is_file()}


def _of_commit(root: Path, revision: str) -> dict[str, bytes]:
    archive = subprocess.run(["git", "archive", revision], cwd=root, check=True, capture_output=True).stdout
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        return {member.name: tar.extractfile(member).read() for member in tar if member.isfile()}


def link_dependencies(target: Path, mutants: Path) -> None:
    """Reuses the dependencies that the checkout's builds have compiled, wherever Cargo has put them. Libraries are hard links, because Cargo
    and rustc replace them and do not write into them. Other files are copied. Ebb's crates and programs are compiled again."""
    for folder, folders, names in os.walk(target / "debug"):
        folders[:] = [name for name in folders if not _is_ebbs(name) and name != "incremental"]
        place = mutants / Path(folder).relative_to(target)
        place.mkdir(parents=True, exist_ok=True)
        for name in names:
            source, to = os.path.join(folder, name), place / name
            if to.exists() or _is_ebbs(name):
                continue
            if to.suffix in (".a", ".rlib", ".rmeta", ".so", ".dylib"):
                _link(source, to)
            elif name.startswith("build") or not os.access(source, os.X_OK):  # the only programs of dependencies are build scripts
                shutil.copy2(source, to)
    # Cargo looks for the sources of a trimmed AWS client in its own target directory, and compiles the client again if they are missing.
    for client in (target / "clients").glob("*@*"):
        if not (mutants / "clients" / client.name).exists():
            shutil.copytree(client, mutants / "clients" / client.name)
    for name in (".rustc_info.json", "CACHEDIR.TAG"):
        if (target / name).is_file() and not (mutants / name).exists():
            mutants.mkdir(exist_ok=True)
            shutil.copy2(target / name, mutants / name)


def _is_ebbs(name: str) -> bool:
    return name.removeprefix("lib").startswith(("ebb-", "ebb_"))


def _link(source: str, to: Path) -> None:
    try:
        os.link(source, to)
    except OSError:
        # Another file system, or one without hard links.
        shutil.copy2(source, to)
