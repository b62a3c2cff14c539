"""Adds the page `/_emulator/reset` to MiniStack. Its own reset forgets the data, but lets threads run on, such as those of executions."""

from __future__ import annotations

import asyncio
import json
import logging
import re
import threading
from typing import Any

from ministack import app
from ministack.services import scheduler, stepfunctions

from .threads import still_working

# The pool for requests, and the loops that look for work in the data.
_PERMANENT = re.compile("^ministack-worker|^asyncio_|reaper$|scheduler|_poll_loop")
_is_resetting = threading.Event()


def apply() -> None:
    own_page = app._handle_admin_reset

    async def page(path: str, method: str, query: dict[str, list[str]]) -> Any:
        if path != "/_emulator/reset":
            return await own_page(path, method, query)
        left = await asyncio.to_thread(_reset, float(query["wait-scale"][0]))
        return 200, {"Content-Type": "application/json"}, json.dumps(left).encode()

    app._handle_admin_reset = page
    stepfunctions._scaled_sleep = _sleep_or_end


def _sleep_or_end(seconds: float) -> None:
    """A Wait state or the pause before a retry, on MiniStack's own engine. A reset ends the execution's thread."""
    if _is_resetting.wait(seconds * stepfunctions._SFN_WAIT_SCALE):
        raise SystemExit


def _reset(wait_scale: float) -> list[str]:
    _is_resetting.set()
    # A call that was on its way may have started another function.
    app._reset_all_state()
    left = still_working(_PERMANENT)
    left += _forget_data()
    scheduler._schedule_last_fired.clear()
    _is_resetting.clear()
    stepfunctions._SFN_WAIT_SCALE = wait_scale
    return left


def _forget_data() -> list[str]:
    """Returns the errors, which MiniStack only logs. After one, the next test could find the data of this one."""
    errors: list[str] = []

    def note(record: logging.LogRecord) -> bool:
        if record.levelno >= logging.WARNING and record.funcName == "_reset_all_state":
            errors.append(record.getMessage())
        return True

    app.logger.addFilter(note)
    try:
        app._reset_all_state()
    finally:
        app.logger.removeFilter(note)
    return errors
