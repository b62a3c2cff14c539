"""What public recordings of real AWS show, and for each fact a probe that brings the emulator into the same situation.

`facts.tsv` has the facts with their sources. A probe returns the answer of the fact's operation or lets it raise its error, and
`test_recorded.py` compares code and status. If the situation says more, the probe asserts that itself.
"""

from __future__ import annotations

import csv
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from emulator.seed import StackBuilder

Probe = Callable[[StackBuilder], Any]
PROBES: dict[tuple[str, str, str], Probe] = {}


@dataclass(frozen=True)
class Fact:
    """One row. `difference` is empty if the emulator agrees, and otherwise says why it need not."""

    service: str
    operation: str
    situation: str
    code: str
    status: str
    source: str
    difference: str

    @property
    def key(self) -> tuple[str, str, str]:
        return self.service, self.operation, self.situation


def facts() -> list[Fact]:
    with Path(__file__).with_name("facts.tsv").open(newline="") as rows:
        return [Fact(**row) for row in csv.DictReader(rows, delimiter="\t", quoting=csv.QUOTE_NONE, restval="")]


def shows(service: str, operation: str, situation: str) -> Callable[[Probe], Probe]:
    """Register the probe of a fact."""

    def register(probe: Probe) -> Probe:
        PROBES[service, operation, situation] = probe
        return probe

    return register
