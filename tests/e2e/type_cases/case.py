"""The test case of a type."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from emulator.seed.builder import StackBuilder
from emulator.seed.exists import CHECKS, Check, listed, read

__all__ = ["Case", "listed", "made", "read", "record", "with_snapshot"]


@dataclass(frozen=True)
class Case:
    """One type on the emulator.

    `make` creates a resource with the service's API, adds it to the stack and returns its logical id. `service` and `there` check whether it
    exists; types that `seed.exists` supports do not need them. `options` are the options of the run. `again`: the result of a second delete, when
    the resource does not exist. `calls`: whether the worker calls AWS. `minutes`: how many minutes ago the first call of the worker was, for what
    the worker does after a while only.
    """

    type: str
    make: Callable[[StackBuilder], str]
    service: str = ""
    there: Check | None = None
    options: dict[str, bool] = field(default_factory=dict)
    again: str = "deleted"
    calls: bool = True
    minutes: int = 0

    def __post_init__(self) -> None:
        if self.there:
            CHECKS[self.type] = (self.service, self.there)


def made(stack: StackBuilder, kind: str, physical: str, properties: dict[str, Any] | None = None, **fields: Any) -> str:
    """Add a resource with the last word of its type as its logical id. It depends on the resources that its properties name."""
    logical, as_json = kind.rpartition("::")[2], json.dumps(properties or {})
    while logical in stack.rows:
        logical += "X"
    needs = [other for other, row in stack.rows.items() if row["physicalId"] in as_json]
    return stack.add(logical, kind, physical, properties or {}, needs=needs, **fields)


def with_snapshot(found: bool, taken: Any) -> bool:
    """Returns `found`. If the resource does not exist any more, checks that it has a final snapshot."""
    assert found or taken, "it was deleted without a final snapshot"
    return found


def record(kind: str, physical: str = "recorded") -> Case:
    """A type without a real resource."""
    return Case(kind, lambda stack: made(stack, kind, physical), "sts", lambda *_: True, calls=False)
