"""The set-up of the manual, as its pages have it now."""

from __future__ import annotations

import json
import re
import shlex
from datetime import UTC, time, timedelta
from string import Template

from app import ROOT
from emulator import Emulator
from github_workflow import guide_workflow
from mails import Mailbox
from pages import commands_in

from ..cdkd import FailedError
from ..deployment import require

# In the order in which a team reads them.
_PAGES = ("README.md", "docs/guide/pipelines.md", "docs/guide/team.md")
BACKSTOP, TIDY = "previews", "tidy"


class Manual:
    def __init__(self) -> None:
        self._commands = [command for page in _PAGES for command in commands_in((ROOT / page).read_text(encoding="utf-8"))]
        # By name. A later page may repeat the command of an earlier one.
        self.schedules = {shlex.split(line)[3]: line for line in self._commands if line.startswith("ebb schedule add ")}
        require({BACKSTOP, TIDY} <= self.schedules.keys(), f"the manual must add the schedules {BACKSTOP} and {TIDY}", list(self.schedules))
        self.mailboxes: list[Mailbox] = []

    def set_up_mails(self, emulator: Emulator) -> dict[str, str]:
        """Makes the topics and their subscriptions, with a queue in place of each address. Returns the parameters of the installation."""
        topics: dict[str, str] = {}
        parameters: list[str] = []
        for line in self._commands:
            if made := re.match(r"(\w+)=\$\(aws sns create-topic --name (\S+)", line):
                topics[made[1]] = emulator.client("sns").create_topic(Name=made[2])["TopicArn"]
            elif line.startswith("aws sns subscribe "):
                self._subscribe(emulator, Template(line).substitute(topics))
            elif line.startswith("infra/configure "):
                parameters += shlex.split(Template(line).substitute(topics))[1:]
            elif installs := re.match(r'make deploy PARAMS="(.*)"', line):
                parameters += installs[1].split()
        return dict(one.split("=", 1) for one in parameters)

    def age(self, schedule: str) -> timedelta:
        return timedelta(days=int(_option(self.schedules[schedule], "--older-than").removesuffix("d")))

    def notice(self, schedule: str) -> timedelta:
        return timedelta(hours=int(_option(self.schedules[schedule], "--notice-hours")))

    def _subscribe(self, emulator: Emulator, line: str) -> None:
        attributes = json.loads(_option(line, "--attributes")) if "--attributes" in line else {}
        policy = json.loads(attributes.get("FilterPolicy", "{}"))
        self.mailboxes.append(Mailbox(emulator, _option(line, "--topic-arn"), name=str(len(self.mailboxes)), policy=policy))


def time_of_nightly_job() -> time:
    [schedule] = guide_workflow()["on"]["schedule"]
    if not (cron := re.fullmatch(r"(\d+) (\d+) \* \* \*", schedule["cron"])):
        raise FailedError(f"the guide's workflow must run every night, but has the schedule {schedule['cron']}")
    return time(int(cron[2]), int(cron[1]), tzinfo=UTC)


def _option(line: str, name: str) -> str:
    words = shlex.split(line)
    require(name in words, f"the manual's command must have {name}", line)
    return words[words.index(name) + 1]
