"""The strict engine's part of a reset. Moto's own reset lets executions run on."""

from __future__ import annotations

import re
import threading
from datetime import UTC, datetime
from types import SimpleNamespace

from .. import strict_redrives
from ..wait_scale import Scale
from .threads import still_working

_PERMANENT = re.compile("process_request_thread")
_is_resetting = threading.Event()


def apply() -> None:
    """Lets a reset end the pause before a retry, which a stop does not."""
    from moto.stepfunctions.parser.asl.component.common.retry import retrier_decl

    retrier_decl.time = SimpleNamespace(sleep=_is_resetting.wait)


def reset(scale: Scale, factor: float) -> list[str]:
    """Returns what still runs."""
    stop_executions()
    _is_resetting.set()
    left = still_working(_PERMANENT)
    _is_resetting.clear()
    _forget()
    scale.start_again(factor)
    return left


def stop_executions() -> None:
    from moto.stepfunctions.parser.models import stepfunctions_parser_backends

    for regions in list(stepfunctions_parser_backends.values()):
        for backend in list(regions.values()):
            for execution in backend._get_executions("RUNNING"):
                execution.stop(datetime.now(UTC), "", "")


def _forget() -> None:
    from moto.moto_api._internal.models import moto_api_backend
    from moto.stepfunctions.parser.utils import TMP_THREADS

    moto_api_backend.reset()
    TMP_THREADS.clear()
    strict_redrives.forget()
