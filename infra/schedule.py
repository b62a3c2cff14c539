"""Checks the schedule of Ebb's parameters, and says what it will delete. The installed app answers, so the rules exist once."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

from aws import AwsError, aws, stop

Settings = dict[str, str]
# They decide whether the schedule deletes something, and what.
NAMES = ("ScheduleExpression", "ScheduleTimezone", "ScheduleState", "ScheduleStarts", "ScheduleInput", "ScheduleNoticeHours", "ScheduleWindowMinutes")


class NoAnswer(Exception):
    """The app cannot be asked: it is older, or not installed yet, or the caller may not call it."""


def checked(app: str, installed: Settings, given: Settings) -> Settings:
    """The given settings, with the ScheduleStarts that a new input needs. Ends the program if the schedule could never work."""
    if "ScheduleInput" in given and "ScheduleStarts" not in given:
        given = given | machine_of(given["ScheduleInput"], installed)
    if not is_changed_and_on(installed, given):
        return given
    try:
        reply = ask(app, "checkSchedule", installed | given)
    except NoAnswer:
        return given
    if "error" in reply:
        stop(f"Nothing was changed: {reply['error']['message']}\nThe schedule's parameters are {', '.join(NAMES)}.")
    return given


def print_preview(app: str, installed: Settings, given: Settings) -> None:
    """Prints the next start and what it would delete. Call it after the update, so that new guardrails count."""
    if not is_changed_and_on(installed, given):
        return
    try:
        reply = ask(app, "previewSchedule", installed | given)
    except NoAnswer as why:
        print(f"\nThe schedule was not checked: {why}")
        return
    print("", *reply["answer"]["lines"] if "answer" in reply else [f"Warning: {reply['error']['message']}"], sep="\n")


def is_changed_and_on(installed: Settings, given: Settings) -> bool:
    """Switching a schedule off always works, whatever is wrong with it."""
    values = installed | given
    return any(name in given for name in NAMES) and bool(values.get("ScheduleExpression")) and values.get("ScheduleState") != "DISABLED"


def machine_of(text: str, installed: Settings) -> Settings:
    """ScheduleStarts for an input, if that changes it. The app refuses an input that is neither kind of request."""
    try:
        request = json.loads(text)
    except ValueError:
        return {}
    if not isinstance(request, dict) or not request.keys() & {"stack", "name"}:
        return {}
    starts = "teardown" if "stack" in request else "sweep"
    return {} if starts == installed.get("ScheduleStarts", "teardown") else {"ScheduleStarts": starts}


def ask(app: str, question: str, values: Settings) -> dict[str, Any]:
    text, hours, starts = values.get("ScheduleInput", "{}"), values.get("ScheduleNoticeHours", "0"), values.get("ScheduleStarts", "teardown")
    if hours != "0" and starts != "sweep":
        return {"error": {"message": "only a sweep can announce what it will delete: add ScheduleNoticeHours=0"}}
    payload = {
        "question": question, "expression": values["ScheduleExpression"], "timezone": values.get("ScheduleTimezone", "UTC"), "starts": starts,
        "windowMinutes": int(values.get("ScheduleWindowMinutes", "0")),
        "input": text if hours == "0" else f'{{"noticeHours": {hours}, "request": {text}}}',
    }
    with tempfile.TemporaryDirectory() as folder:
        request, answer = Path(folder, "question.json"), Path(folder, "answer.json")
        request.write_text(json.dumps(payload))
        try:
            aws("lambda", "invoke", "--function-name", f"{app}-query", "--payload", f"fileb://{request}", str(answer))
        except AwsError as error:
            raise NoAnswer("this Ebb is older than the installer" if "ResourceNotFound" in str(error) else str(error)) from error
        reply: dict[str, Any] = json.loads(answer.read_text())
    if not reply.keys() & {"answer", "error"}:
        raise NoAnswer(f"{app}-query failed: {reply.get('errorMessage')}")
    return reply
