"""Shorter ways for what the strict engine does most."""

from __future__ import annotations

import copy
import functools
import importlib
import sys
from collections import defaultdict
from types import SimpleNamespace
from typing import Any

from ..status.in_strict import wait_for_end

_ATOMS = frozenset({str, int, float, bool, type(None)})


def apply() -> None:
    _copy_json_directly()
    _wait_for_nested_executions()
    _start_no_idle_map_workers()
    _remember_actions()
    _load_redshift_without_ec2()


def _start_no_idle_map_workers() -> None:
    """A Map would start `MaxConcurrency` threads, also for one item."""
    from moto.stepfunctions.parser.asl.component.state.exec.state_map.iteration.inline_iteration_component import InlineIterationComponent

    evaluate = InlineIterationComponent._eval_body

    def with_fewer_workers(self: Any, env: Any) -> None:
        given = env.stack[-1]
        given.max_concurrency = min(given.max_concurrency, len(given.input_items))
        evaluate(self, env)

    InlineIterationComponent._eval_body = with_fewer_workers


def _remember_actions() -> None:
    """Moto inspects all methods of a service for each request."""
    from moto.core import responses

    responses.method_names_from_class = functools.cache(responses.method_names_from_class)


def _load_redshift_without_ec2() -> None:
    """Each teardown of a key asks Redshift. That would load moto's EC2 for seconds, although all networks are in MiniStack."""
    ec2 = SimpleNamespace(describe_security_groups=list)
    stand_ins = {
        "moto.ec2": SimpleNamespace(ec2_backends=defaultdict(lambda: defaultdict(lambda: ec2))),
        "moto.ec2.models.security_groups": SimpleNamespace(SecurityGroup=object),
    }
    sys.modules.update(stand_ins)
    importlib.import_module("moto.redshift.models")
    for name in stand_ins:
        del sys.modules[name]


def _copy_json_directly() -> None:
    """The interpreter copies the data of a state about ten times."""
    for name, module in list(sys.modules.items()):
        if name.startswith("moto.stepfunctions.parser.asl.") and vars(module).get("copy") is copy:
            module.copy = SimpleNamespace(deepcopy=_copied, copy=copy.copy)


def _copied(value: Any) -> Any:
    kind = type(value)
    if kind is dict:
        return {key: inner if type(inner) in _ATOMS else _copied(inner) for key, inner in value.items()}
    if kind is list:
        return [_copied(inner) for inner in value]
    return value if kind in _ATOMS else copy.deepcopy(value)


def _wait_for_nested_executions() -> None:
    """Moto asks its own server for a nested execution twice a second, and leaves a thread behind that waits for a task token."""
    from moto.stepfunctions.parser.asl.component.state.exec.state_task.service.state_task_service_sfn import StateTaskServiceSfn

    StateTaskServiceSfn._build_sync_resolver = _after_the_end(StateTaskServiceSfn._build_sync_resolver)
    StateTaskServiceSfn._build_sync2_resolver = _after_the_end(StateTaskServiceSfn._build_sync2_resolver)
    StateTaskServiceSfn._eval_sync = lambda self, sync_resolver, **_: sync_resolver()


def _after_the_end(build: Any) -> Any:
    def build_waiting(self: Any, env: Any, **more: Any) -> Any:
        arn = env.stack[-1]["ExecutionArn"]
        describe = build(self, env=env, **more)

        def result() -> Any:
            while env.is_running():
                # Not for ever, because a stop of the parent wakes nothing.
                if wait_for_end(arn, 0.25):
                    return describe()
            return None

        return result

    return build_waiting
