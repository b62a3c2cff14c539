"""Calls that AWS refuses, but MiniStack allows: one module for each group of services.

`@refuses(service, action)` registers a rule. It checks the existing resources and raises a `refusal` of `aws-errors.json`. If the
check itself fails, MiniStack answers the call.
`@watches` registers a watcher. It gets successful calls and saves data that MiniStack does not keep.
`@answers` registers an answerer. It answers an action that MiniStack does not have, or does what MiniStack leaves out.
"""

from __future__ import annotations

from typing import Any
from collections.abc import Callable

from ..aws_errors import REFUSALS
from ..clients import Clients
from ..protocol import Call, Reply


class Refused(Exception):
    """An error of AWS."""

    def __init__(self, code: str, message: str, status: int = 400) -> None:
        super().__init__(f"{code}: {message}")
        self.code, self.message, self.status = code, message, status


def refusal(name: str, *values: object) -> Refused:
    """The error of the row with this `refusal`. The values replace each `{}` in its words."""
    error = REFUSALS[name]
    return Refused(error.code, error.words.format(*values), error.status)


class Aws:
    """Clients for the account and region of the request, and the data that the watchers saved."""

    def __init__(self, clients: Clients, call: Call, memory: dict[str, Any]) -> None:
        self._clients, self._call, self.memory = clients, call, memory

    @property
    def account(self) -> str:
        """The access key of the root of the request's account."""
        return self._clients.account(self._call.access_key)

    @property
    def region(self) -> str:
        return self._call.region

    def __call__(self, service: str) -> Any:
        return self._clients.get(service, self._call.access_key, self._call.region)


Rule = Callable[[Aws, dict[str, Any]], None]
Watcher = Callable[[Aws, dict[str, Any], bytes], None]
Answerer = Callable[[Aws, dict[str, Any]], Reply | None]
RULES: dict[tuple[str, str], Rule] = {}
WATCHERS: dict[tuple[str, str], Watcher] = {}
ANSWERERS: dict[tuple[str, str], Answerer] = {}


def refuses(service: str, *actions: str) -> Callable[[Rule], Rule]:
    """Register a rule for actions of a service."""

    def register(rule: Rule) -> Rule:
        for action in actions:
            RULES[service, action] = rule
        return rule

    return register


def watches(service: str, *actions: str) -> Callable[[Watcher], Watcher]:
    """Register a watcher for actions of a service."""

    def register(watcher: Watcher) -> Watcher:
        for action in actions:
            WATCHERS[service, action] = watcher
        return watcher

    return register


def answers(service: str, action: str) -> Callable[[Answerer], Answerer]:
    """Register an answerer for an action of a service."""

    def register(answerer: Answerer) -> Answerer:
        ANSWERERS[service, action] = answerer
        return answerer

    return register


def check(clients: Clients, call: Call, memory: dict[str, Any]) -> None:
    """Raise `Refused` when AWS would refuse `call`."""
    rule = RULES.get((call.service, call.action))
    if rule is None:
        return
    try:
        rule(Aws(clients, call, memory), call.parameters)
    except Refused:
        raise
    except Exception:  # the resource does not exist or cannot be read, so MiniStack answers
        return


def answer(clients: Clients, call: Call, memory: dict[str, Any]) -> Reply | None:
    """The answer to a call that MiniStack does not support. `None` if MiniStack answers it."""
    answerer = ANSWERERS.get((call.service, call.action))
    return answerer(Aws(clients, call, memory), call.parameters) if answerer else None


def watch(clients: Clients, call: Call, reply: Reply, memory: dict[str, Any]) -> None:
    """Pass a successful call to its watcher."""
    watcher = WATCHERS.get((call.service, call.action))
    if watcher is not None and reply.status < 300:
        watcher(Aws(clients, call, memory), call.parameters, reply.body)


from . import compute, ec2, empty_lists, executions, iam, interfaces, lambda_interfaces, logs, managed, messaging, parameters, parents, sns, storage  # noqa: E402,F401  (they register themselves)
