"""Faults that tests inject: by a rule, the proxy returns an error, waits, holds the call, or closes the connection.

A rule is a JSON object:

| field | meaning |
| --- | --- |
| `service`, `action` | boto3's name of the service and the API's name of the action; default: all |
| `match` | a text, or a list of texts, that the path, the query or the body must contain |
| `agent` | the caller: `rust`, `cli`, `strict`, `cloudcontrol` or `boto3`; default: all |
| `spare` | actions to which the rule does not apply |
| `code`, `message`, `status` | the error to return; without `code` and `drop`, the rule only delays or holds the call |
| `times` (1), `forever` (false), `skip` (0) | how many calls fail, and how many matching calls succeed before |
| `probability` (1), `seed` (0) | the probability with which a matching call fails; with the same seed, the same calls fail |
| `delay_ms` (0) | wait before the call continues |
| `hold` (false) | the call waits until the rule is released or removed; if its caller has given up by then, it has no effect |
| `after` (false) | fail after the call took effect, as with a lost reply |
| `drop` (false) | close the connection without an answer |
"""

from __future__ import annotations

import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field, fields
from typing import Any

from .holds import Gate
from .protocol import Call


@dataclass
class Fault:
    """One rule, and how often it matched a call."""

    service: str = "*"
    action: str = "*"
    match: str | list[str] = field(default_factory=list)
    agent: str = "*"
    spare: list[str] = field(default_factory=list)
    code: str = ""
    message: str = "Injected by the emulator."
    status: int = 400
    times: int = 1
    forever: bool = False
    skip: int = 0
    probability: float = 1
    seed: int = 0
    delay_ms: int = 0
    hold: bool = False
    after: bool = False
    drop: bool = False
    id: int = 0
    seen: int = 0
    fired: int = 0

    def __post_init__(self) -> None:
        if not 0 < self.probability <= 1:
            raise ValueError("the probability of a fault must be above 0 and at most 1")
        self._random = random.Random(self.seed)

    @classmethod
    def of(cls, rule: dict[str, Any]) -> Fault:
        unknown = set(rule) - {f.name for f in fields(cls)} | set(rule) & {"id", "seen", "fired"}
        if unknown:
            raise ValueError(f"a fault has no field {', '.join(sorted(unknown))}")
        return cls(**rule)

    def meets(self, call: Call) -> bool:
        texts = [self.match] if isinstance(self.match, str) else self.match
        return (
            self.service in ("*", call.service)
            and self.action in ("*", call.action)
            and self.agent in ("*", call.agent)
            and call.action not in self.spare
            and all(call.contains(text) for text in texts if text)
        )

    def falls(self) -> bool:
        """Decide at random whether a matching call fails."""
        return self.probability == 1 or self._random.random() < self.probability


class Faults:
    """The rules, and the faults that happened."""

    def __init__(self) -> None:
        self._rules: list[Fault] = []
        self._fired: list[dict[str, Any]] = []
        self._gates: dict[int, Gate] = {}
        self._count = 0
        self._lock = threading.Lock()

    def add_faults(self, rules: list[dict[str, Any]]) -> list[int]:
        """Add rules; returns their ids. If one rule has an unknown field, none is added."""
        added = [Fault.of(rule) for rule in rules]
        with self._lock:
            for fault in added:
                self._count += 1
                fault.id = self._count
                if fault.hold:
                    self._gates[fault.id] = Gate()
            self._rules.extend(added)
        return [fault.id for fault in added]

    def gate(self, id: int) -> Gate:
        """Where the calls of a rule with `hold` wait."""
        return self._gates[id]

    def take(self, call: Call, applies: Callable[[Fault], bool] = lambda _: True) -> Fault | None:
        """The rule that makes `call` fail, if any. Records the fault."""
        if not self._rules:
            return None
        with self._lock:
            for fault in self._rules:
                if not (fault.forever or fault.fired < fault.times) or not applies(fault) or not fault.meets(call):
                    continue
                if fault.hold and self._gates[fault.id].is_open:
                    continue
                fault.seen += 1
                if fault.seen <= fault.skip or not fault.falls():
                    continue
                fault.fired += 1
                self._fired.append(
                    {"id": fault.id, "time": round(time.time(), 4), "service": call.service, "action": call.action,
                     "path": call.target[:300], "code": fault.code, "status": fault.status, "agent": call.agent}
                )
                return fault
        return None

    def fired(self) -> dict[str, Any]:
        with self._lock:
            return {
                "fired": list(self._fired),
                "rules": [{f.name: getattr(r, f.name) for f in fields(r)} for r in self._rules],
            }

    def remove_faults(self, ids: list[int] | None = None) -> None:
        """Remove these rules, or all, and release their calls, but keep the record of the faults."""
        with self._lock:
            self._rules = [rule for rule in self._rules if ids is not None and rule.id not in ids]
            for id, gate in self._gates.items():
                if ids is None or id in ids:
                    gate.open()
