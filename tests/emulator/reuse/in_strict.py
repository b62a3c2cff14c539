"""The strict engine's part of a reset. Moto's own reset lets executions run on."""

from __future__ import annotations

import re
from datetime import UTC, datetime

from .. import strict_redrives
from ..wait_scale import Scale
from .threads import still_working

_PERMANENT = re.compile("process_request_thread")


def reset(scale: Scale, factor: float) -> list[str]:
    """Returns what still runs."""
    stop_executions()
    left = still_working(_PERMANENT)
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
