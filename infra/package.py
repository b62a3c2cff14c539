#!/usr/bin/env python3
"""Makes the folder that infra/deploy installs from.

    package.py FOLDER [COMMAND 'DIRECTORY/{}' …]

Each DIRECTORY holds the functions, built for one architecture. COMMAND is the `ebb` that the installation serves.

The folder gets {function}-{architecture}.zip, the command, the state machines, the rendered templates, the list of dependencies,
the upgrade steps of the changelog, and SHA256SUMS over all of them. The names have the architecture that the executables really have.
"""
import hashlib
import json
import os
import pathlib
import platform
import re
import shutil
import sys
import zipfile

import dependencies
import deny_types
import render
import upgrade_steps

HERE = pathlib.Path(__file__).resolve().parent
FUNCTIONS = ("planner", "worker", "lock-keeper", "finalizer", "console")
ARCHITECTURES = {62: "x86_64", 183: "arm64"}  # e_machine of an ELF header
GLIBC = 34  # provided.al2023 has glibc 2.34


def built_for(name, program):
    """The system and the architecture of a program, as the names of a release have them."""
    if os.environ.get("EBB_PROFILE") == "dev":  # These are built for this machine, which may be a Mac.
        return "macos" if sys.platform == "darwin" else "linux", "arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64"
    if program[:4] != b"\x7fELF":
        sys.exit(f"{name} is not a Linux executable: build it with `make build`")
    return "linux", ARCHITECTURES[int.from_bytes(program[18:20], "little")]


def pack(folder, pattern):
    for function in FUNCTIONS:
        program = pathlib.Path(pattern.replace("{}", function)).read_bytes()
        system, architecture = built_for(function, program)
        if system != "linux":
            print(f"warning: {function} runs only on this machine's emulator. `make build` makes one that runs on Lambda.")
        newest = max((int(minor) for minor in re.findall(rb"\0GLIBC_2\.(\d+)\0", program)), default=0)
        if newest > GLIBC:
            print(f"warning: {function} needs glibc 2.{newest}, Lambda has 2.{GLIBC}. It may not start there; `make build` makes one that does.")
        path = folder / f"{function}-{architecture}.zip"
        write_zip(path, program)
        print(f"  {path.name:24} {path.stat().st_size / 1e6:5.1f} MB")


def write_zip(path, program):
    """Writes the zip of a function. The same program always gives the same zip, because the code's key in the bucket has a hash of it."""
    entry = zipfile.ZipInfo("bootstrap", (2020, 1, 1, 0, 0, 0))
    entry.external_attr = 0o755 << 16
    entry.compress_type = zipfile.ZIP_DEFLATED
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr(entry, program, compresslevel=1 if os.environ.get("EBB_PROFILE") == "dev" else 9)


def main(folder, command: str | None = None, *patterns):
    folder = pathlib.Path(folder)
    folder.mkdir(parents=True, exist_ok=True)
    own = {f"{function}-{architecture}.zip" for function in FUNCTIONS for architecture in ARCHITECTURES.values()}
    foreign = sorted({path.name for path in folder.glob("*.zip")} - own)
    if foreign:
        # It cannot stay there either, because infra/deploy uploads every file of the folder.
        sys.exit(f"Ebb has not made {folder / foreign[0]}. Move that file, or set CARGO_TARGET_DIR to a folder that does not exist yet.")
    for old in folder.glob("*.zip"):
        old.unlink()
    for pattern in patterns:
        pack(folder, pattern)
    if command:
        shutil.copy(command, folder / render.COMMAND)
        print(f"  {render.COMMAND:24} {(folder / render.COMMAND).stat().st_size / 1e6:5.1f} MB")
    for definition in HERE.glob("*.asl.json"):
        shutil.copy(definition, folder)
    render.main(folder)
    steps = upgrade_steps.steps_in((HERE.parent / "CHANGELOG.md").read_text(encoding="utf-8"))
    (folder / upgrade_steps.FILE).write_text(json.dumps(steps, indent=1))
    (folder / deny_types.FILE).write_text("\n".join(deny_types.known_types()) + "\n")
    (folder / "DEPENDENCIES.md").write_text(dependencies.page())
    sums = [f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in sorted(folder.iterdir()) if path.name != "SHA256SUMS"]
    (folder / "SHA256SUMS").write_text("".join(sums))
    print(f"packed in {folder}")


if __name__ == "__main__":
    main(*sys.argv[1:])
