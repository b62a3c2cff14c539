"""Checks the schedules against Ebb's parameters, and says what they will delete. The installed app answers, so the rules exist once."""

from __future__ import annotations

import json
from typing import Any

from aws import stop
from invoke import NoAnswer, query

Settings = dict[str, str]
# They decide whether the schedule deletes something, and what.
NAMES = ("ScheduleExpression", "ScheduleTimezone", "ScheduleState", "ScheduleStarts", "ScheduleInput", "ScheduleNoticeHours", "ScheduleWindowMinutes")
# The two parts of a schedule, with values that the app accepts. They stand in for a part that a command leaves as it is.
ANY_TIME = {"ScheduleExpression": "rate(1 day)", "ScheduleTimezone": "UTC", "ScheduleWindowMinutes": "0"}
ANY_REQUEST = {"ScheduleStarts": "teardown", "ScheduleInput": '{"stack": "Any", "dryRun": true}', "ScheduleNoticeHours": "0"}
# The template's default.
NO_INPUT = "{}"


def checked(app: str, installed: Settings, given: Settings, *, can_ask: bool) -> Settings:
    """The given settings, with the ScheduleStarts that their input needs. Ends the program if what they change could never work.

    Only an app with this protocol number can be asked. Without one, `print_preview` warns of mistakes after the deployment.
    """
    settings = with_machine(installed, given)
    values = installed | settings
    if not is_on(values) or changes(installed, given).isdisjoint(NAMES):
        return settings
    if values.get("ScheduleNoticeHours", "0") != "0" and values.get("ScheduleStarts") != "sweep":
        refuse("only a sweep can announce what it will delete: add ScheduleNoticeHours=0")
    if not is_on(installed) and values.get("ScheduleInput", NO_INPUT) == NO_INPUT:
        refuse("the schedule has no input, so each start would fail: add ScheduleInput, or ScheduleState=DISABLED until you have one")
    if not can_ask:
        return settings
    try:
        reply = ask(app, "checkSchedule", values | stand_ins(installed, given))
    except NoAnswer:
        return settings
    if "error" in reply:
        refuse(reply["error"]["message"])
    return settings


def refuse(why: str) -> None:
    stop(f"Nothing was changed: {why}\nThe schedule's parameters are {', '.join(NAMES)}.")


def stand_ins(installed: Settings, given: Settings) -> Settings:
    """Stand-ins for the parts that must not fail this command, so that a script can repeat its values.

    Nobody has checked a schedule that was off. So it is new as a whole when it is switched on.
    """
    new = changes(installed, given) if is_on(installed) else set(NAMES)
    time = {} if new & ANY_TIME.keys() else ANY_TIME
    request = {} if new & ANY_REQUEST.keys() else ANY_REQUEST
    return time | request


def changes(installed: Settings, given: Settings) -> set[str]:
    """The names of the settings that get another value."""
    return {name for name, value in given.items() if value.strip() != installed.get(name, "").strip()}


def print_preview(app: str, installed: Settings, given: Settings) -> None:
    """Prints the next start and what it would delete. Call it after the update, so that new guardrails count."""
    # The preview warns of a notice without a topic.
    is_about_notice = bool(given.keys() & {"ResultTopicArn", "Mail"}) and (installed | given).get("ScheduleNoticeHours", "0") != "0"
    if is_on(installed) and not is_on(installed | given):
        print(*running_sweeps(app), sep="\n")
    if (given.keys().isdisjoint(NAMES) and not is_about_notice) or not is_on(installed | given):
        return
    try:
        reply = ask(app, "previewSchedule", installed | given)
    except NoAnswer as why:
        print(f"\nThe schedule was not checked: {why}")
        return
    print("", *reply["answer"]["lines"] if "answer" in reply else [f"Warning: {reply['error']['message']}"], sep="\n")


def print_refused_schedules(app: str, installed: Settings, given: Settings) -> None:
    """Names the schedules that Ebb will refuse with its new parameters. Without Mail, nothing else would tell anyone."""
    if not installed or (installed | given).get("Paused") == "true" or changes(installed, given) <= set(NAMES):
        return
    try:
        reply = query(app, {"question": "schedules"})
    except NoAnswer as why:
        reply = {"error": {"message": str(why)}}
    if "error" in reply:
        print(f"\nThe schedules were not checked: {reply['error']['message']}")
    for one in reply.get("answer", {}).get("schedules", []):
        if one["enabled"] and one.get("problem"):
            print(f"\nWarning: Ebb will refuse the schedule {one['name']}: {one['problem']}")


def running_sweeps(app: str) -> list[str]:
    """For each sweep that runs: what it still deletes, and the command that stops it."""
    try:
        sweeps = query(app, {"question": "schedules"}).get("answer", {}).get("sweeps")
    except NoAnswer:
        sweeps = None
    if sweeps is None:
        return ["A sweep that has announced its stacks still deletes them after its notice. `ebb stop` stops it."]
    return [line for sweep in sweeps for line in sweep["lines"]]


def is_on(values: Settings) -> bool:
    """Switching a schedule off always works, whatever is wrong with it."""
    return bool(values.get("ScheduleExpression")) and values.get("ScheduleState") != "DISABLED"


def with_machine(installed: Settings, given: Settings) -> Settings:
    if "ScheduleInput" not in given or "ScheduleStarts" in given:
        return given
    # With a notice, CloudFormation accepts only a sweep. So another machine would fail a command that repeats its input.
    if "ScheduleInput" not in changes(installed, given) and (installed | given).get("ScheduleNoticeHours", "0") != "0":
        return given
    text = given["ScheduleInput"]
    # The default is no request, and the app says what is wrong with a text that is no object. Neither needs another machine.
    if not request_in(text) or machine_of(text) == installed.get("ScheduleStarts", "teardown"):
        return given
    return given | {"ScheduleStarts": machine_of(text)}


def machine_of(text: str) -> str:
    """ScheduleStarts for an input. The app has the same rule, and tests/schedule-inputs.json tests both."""
    fields = request_in(text).keys()
    return "sweep" if "stack" not in fields and fields & {"name", "select", "accounts", "accountIds"} else "teardown"


def request_in(text: str) -> dict[str, Any]:
    """Empty if the text has none. An input with a notice has its request in a field."""
    try:
        whole = json.loads(text)
    except ValueError:
        return {}
    request = whole.get("request", whole) if isinstance(whole, dict) else None
    return request if isinstance(request, dict) else {}


def ask(app: str, question: str, values: Settings) -> dict[str, Any]:
    text, hours, starts = values.get("ScheduleInput", NO_INPUT), values.get("ScheduleNoticeHours", "0"), values.get("ScheduleStarts", "teardown")
    payload = {
        "question": question, "expression": values["ScheduleExpression"], "timezone": values.get("ScheduleTimezone", "UTC"), "starts": starts,
        "windowMinutes": int(values.get("ScheduleWindowMinutes", "0")),
        "input": text if hours == "0" else f'{{"noticeHours": {hours}, "request": {text}}}',
    }
    return query(app, payload)
