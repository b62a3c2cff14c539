"""Measures the memory of the functions' processes while the emulator keeps them warm."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

from emulator import Emulator


def processes(emulator: Emulator) -> Iterator[tuple[str, Path]]:
    """The name of a function, and a folder in /proc, for each of its processes."""
    endpoint = emulator.environment()["AWS_ENDPOINT_URL"]
    for process in Path("/proc").glob("[0-9]*"):
        try:
            pairs = (process / "environ").read_bytes().decode(errors="replace").split("\0")
        except OSError:  # it has ended, or belongs to another user
            continue
        environment = dict(pair.split("=", 1) for pair in pairs if "=" in pair)
        name = environment.get("AWS_LAMBDA_FUNCTION_NAME", "")
        if environment.get("AWS_ENDPOINT_URL") == endpoint and name.startswith("ebb-"):
            yield name.removeprefix("ebb-"), process


def peaks(emulator: Emulator) -> dict[str, int]:
    """The peak memory of each function's processes, in KiB."""
    found: dict[str, int] = {}
    for function, process in processes(emulator):
        with contextlib.suppress(OSError):  # it has ended
            peak = next(int(line.split()[1]) for line in (process / "status").read_text().splitlines() if line.startswith("VmHWM:"))
            found[function] = max(found.get(function, 0), peak)
    return found
