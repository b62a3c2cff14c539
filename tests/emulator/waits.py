"""The Wait states of the strict engine. Their time passes in the proxy, so that a test can hold them, or end them early."""

from __future__ import annotations

import json
import threading

from .faults import Faults
from .protocol import Call

# The service of a Wait state in a rule. No service of AWS has this name.
WAIT_STATE = "wait-state"


class Waits:
    """The Wait states in which executions are."""

    def __init__(self, faults: Faults) -> None:
        self._faults = faults
        self._ends: dict[threading.Event, str] = {}
        self._are_over = False
        self._lock = threading.Lock()

    def wait(self, call: Call) -> None:
        """Returns when the state is over. The body of `call` has the name of the `state`, its `seconds`, the `execution` and its `input`."""
        state = json.loads(call.body)
        call.service, call.action, execution = WAIT_STATE, state["state"], state["execution"]
        if fault := self._faults.take(call, lambda rule: rule.hold and rule.service == WAIT_STATE):
            self._faults.gate(fault.id).stop(call, {"execution": execution})
            return
        end = threading.Event()
        with self._lock:
            if self._are_over:
                return
            self._ends[end] = execution
        end.wait(state["seconds"])
        with self._lock:
            del self._ends[end]

    def end_all(self) -> None:
        """End all Wait states, also later ones."""
        with self._lock:
            self._are_over = True
            for end in self._ends:
                end.set()

    def end(self, execution: str) -> None:
        """End the Wait states in which the execution is now, except those that a rule holds."""
        with self._lock:
            for end, waiting in self._ends.items():
                if waiting == execution:
                    end.set()
