"""Compiles an AWS client without the operations and types that this repository does not use: `aws_client.py RUSTC ARGUMENT…`

`.ci/rustc` calls this program. The clients have thousands of operations, and compiling them took most of the time of a first build.
All their files are generated and formatted in the same way. So it is enough to follow the paths that begin with `crate::`. If the copy
does not compile, the whole client is compiled.
"""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
# An item in one of these files is left out if it needs a module that is left out. All other modules are kept or left out whole.
LISTS = ("client", "error_meta", "lens", "operation", "protocol_serde", "schema_serde", "serde_util", "type_registry", "types", "types::builders",
         "types::error", "types::error::builders", "waiters")
CHILD = re.compile(r"^(?:pub(?:\(crate\))? )?mod (\w+);", re.MULTILINE)
COMMENT = re.compile(r"^ *//.*\n", re.MULTILINE)
IMPLEMENTED = re.compile(r"^impl crate::[\w:]+", re.MULTILINE)
TYPE = re.compile(r"^pub use crate::(types::[\w:]+)::(\w+);", re.MULTILINE)


def names(pattern: str, texts: Iterable[str]) -> set[str]:
    return {name for text in texts for name in re.findall(pattern, text)}


@cache
def sources() -> list[str]:
    return [path.read_text() for folder in ("functions", "tests") for path in (ROOT / folder).rglob("*.rs")]


@cache
def called() -> set[str]:
    return names(r"\.(\w+)\(", sources())


@cache
def used(client: str) -> set[str]:
    """The names that may be operations or types of a client, such as `aws-sdk-ec2-1.274.0`."""
    crate = client.rpartition("-")[0].replace("-", "_")
    return called() | names(r"[A-Z]\w+", (text for text in sources() if crate in text))


def items(text: str) -> Iterator[str]:
    """The items of a file that rustfmt has formatted."""
    item = ""
    for line in text.splitlines(keepends=True):
        item += line
        end = line.rstrip()
        if end == "}" or end.endswith(";") and (not line[0].isspace() or "{" not in item):
            yield item
            item = ""


def code(path: Path) -> str:
    """The text of a file without its comments, which link to everything else."""
    return COMMENT.sub("", path.read_text())


def copy_used(source: Path, copy: Path, wanted: set[str]) -> None:
    """Copy the modules of a client that the wanted operations and types need. The file `left-out` lists the others."""
    files = {"::".join(path.relative_to(source).with_suffix("").parts): path for path in source.rglob("*.rs")}
    lists = {module: list(items(code(files.pop(module)))) for module in LISTS if module in files}
    # `types::Tag` is in the module `types::_tag`. Nothing needs the registry, which names all types.
    homes = {f"{module}::{name}": home for module, found in lists.items() for item in found for home, name in TYPE.findall(item)}
    homes["type_registry::REGISTRY"] = "type_registry"

    def needs(text: str) -> Iterator[str]:
        """The modules that a text names."""
        for path in names(r"\bcrate::([\w:]+)", [text]):
            parts = path.split("::")
            while parts and (name := "::".join(parts)) not in files and name not in homes:
                parts.pop()
            if parts:
                yield homes.get(name, name)

    # No path names a module of `schema_serde`. It implements methods for one type, so it stays with that type.
    schemas: dict[str, list[str]] = {}
    for module, path in files.items():
        if module.startswith("schema_serde::") and (implemented := IMPLEMENTED.search(path.read_text())):
            for home in needs(implemented[0]):
                schemas.setdefault(home, []).append(module)

    common = [module for module in files if module.partition("::")[0] not in LISTS]
    wanted = wanted | names(r"\.(\w+)\(", (code(files[module]) for module in common))
    operations = {module.partition("::")[2] for module in files if re.fullmatch(r"operation::\w+", module)}
    types = {name.rpartition("::")[2]: home for name, home in homes.items()}
    todo = common + [f"{part}::{name}" for name in operations & wanted for part in ("client", "operation")]
    todo += [types[name] for name in types.keys() & wanted]
    todo += [module for found in lists.values() for item in found if re.search(r"^pub(\(crate\))? (enum|struct) ", item, re.M) for module in needs(item)]
    kept: set[str] = set()
    while todo:
        module = todo.pop()
        if module in files and module not in kept:
            kept.add(module)
            text = code(files[module])
            todo += [f"{module}::{child}" for child in CHILD.findall(text)]
            todo += needs(text)
            todo += schemas.get(module, [])
            todo.append(module.replace("operation::", "client::"))  # the method that starts the operation

    def stays(module: str, item: str) -> bool:
        if child := CHILD.search(item):
            return f"{module}::{child[1]}" in kept | lists.keys()
        return kept.issuperset(needs(item))

    shutil.rmtree(copy, ignore_errors=True)
    texts = {module: "".join(item for item in found if stays(module, item)) for module, found in lists.items()}
    for module, text in [*texts.items(), *((module, code(files[module])) for module in kept)]:
        path = copy / (module.replace("::", "/") + ".rs")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        os.utime(path, (0, 0))  # Cargo compiles a crate again if a source file is newer than the last start of the compiler.
    left_out = {name for name in operations if f"operation::{name}" not in kept} | {name for name, home in types.items() if home not in kept}
    (copy / "left-out").write_text("\n".join(sorted(left_out)))


def forget_outdated() -> None:
    """Make cargo compile those clients again of which this repository now uses more. It does so when a source file is missing."""
    for file in list(TARGET.glob("clients/*/left-out")):
        copy = file.parent
        if used(copy.name.partition("@")[0]).intersection(file.read_text().split()):
            # First, or an interruption could leave the sources without their list.
            (copy / "lib.rs").unlink(missing_ok=True)
            shutil.rmtree(copy)


def main(rustc: list[str]) -> int:
    """Compile the copy of a client. Cargo reads what rustc says, and starts with other crates as soon as the client's metadata exists."""
    (library,) = (argument for argument in rustc if argument.endswith("/src/lib.rs"))
    source = Path(library).parent
    # Each compilation has its own copy. If clippy made a shared one again, cargo would take the outdated client of the tests for fresh.
    compilation = hashlib.sha256(os.fsencode("\0".join(rustc))).hexdigest()[:16]
    copy = TARGET / "clients" / f"{source.parent.name}@{compilation}"
    copy_used(source, copy, used(source.parent.name))
    command = [str(copy / "lib.rs") if argument == library else argument for argument in rustc]
    # A client only sends requests. Without optimisation it compiles in a third of the time, also for `make deploy`.
    command += ["-C", "opt-level=0", "-C", "debug-assertions=off"]
    # Rustc takes part in cargo's job server, whose pipe is an open file of this process.
    with subprocess.Popen(command, stderr=subprocess.PIPE, close_fds=False) as compiler:
        output = b""
        for line in compiler.stderr or ():
            output += line
            if b'"artifact"' in line:
                sys.stderr.buffer.write(output)
                sys.stderr.flush()
                output = b""
    if compiler.returncode:
        copy.with_name(f"{source.parent.name}.log").write_bytes(output)
        shutil.rmtree(copy)
        return subprocess.run(rustc, close_fds=False).returncode
    sys.stderr.buffer.write(output)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else forget_outdated())
