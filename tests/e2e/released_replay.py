"""Repeats the executions, commands and calls of a release by their names, and compares today's answers with the recordings."""

from __future__ import annotations

import json
import re
from contextlib import contextmanager

from github_action import action
from released_recordings import RELEASED, UNIQUE, differences, ending, load, report_of, steady

# Parts of names that come from chance or from the clock.
RANDOM = re.compile(
    r"((?<=emulator-)|(?<=@left-)|(?<=/Key@seen-))[0-9a-f]{12}|(?<=-final-)\d{8}-\d{6}|\d{4}-\d\d-\d\dT[\d:.]+Z|(?<=localhost%3A)\d+"
    r"|(?<=creationTime<`)\d+|\w{3}, \d+ \w{3} \d{4} at \d\d:\d\d UTC")
# The ID of a leftover in a command. It depends on the run that has listed it.
ENTRY = re.compile(r"\w+@left-[0-9a-f]{12}")
TIMES = {"awsDeletesAt", "createdBefore", "deletedAt", "deployedAt", "endedAt", "expectedLastModified", "lastPushAt", "unusedSince", "wantedAt"}
# The field of each object that has sentences for people. Elsewhere, such a name can have data.
SENTENCE_OF = {
    "next": "why", "stuck": "why", "risks": "why", "saving": "problems", "chosen": "limit", "withoutData": "obstacles", "request": "overrides",
    "data": "nextTeardown", "json": "problems",
}


def is_sentence(parent, key):
    return parent == "warningKinds" or SENTENCE_OF.get(parent) == key


def comparable(value, name=""):
    if isinstance(value, dict):
        if value.get("type") in ("AWS::KMS::Key", "AWS::SQS::Queue") and "identities" in value:
            value = value | {"identities": [type(one).__name__ for one in value["identities"]]}  # They are hashes of a random ID or port.
        return {key: bool(member) if is_sentence(name, key) else comparable(member, key) for key, member in value.items()}
    if isinstance(value, list):
        items = [comparable(item, name) for item in value]
        # The teardowns of a sweep end in any order.
        return sorted(items, key=lambda run: (run.get("stack", ""), run.get("sweep", ""))) if name == "runs" else items
    if name in TIMES | {"described", "digest"}:
        return type(value).__name__
    if name == "executionName" and isinstance(value, str):
        value = re.sub(r"-[0-9a-f]{10}$", "-", value)  # `ebb` has started it.
    return RANDOM.sub("", value) if isinstance(value, str) else value


def missed(then, now):
    return list(differences(comparable(steady(then)), comparable(steady(now))))


def key_of_report(answer):
    return report_of({"output": answer["json"]} if "json" in answer else answer)


class Recordings:
    """What a release has answered. `answers` has all that is compared, under names such as "command history"."""

    def __init__(self, release):
        folder = self.folder = RELEASED / release
        self.outputs = load(release, "command/outputs.json")
        self.calls = load(release, "command/calls.json") if (folder / "command/calls.json").exists() else {}
        self.actions = load(release, "command/action.json") if (folder / "command/action.json").exists() else {}
        self.executions, self.notifications = (
            {path.stem: json.loads(path.read_text()) for path in (folder / kind).iterdir()} for kind in ("executions", "notifications"))
        self.answers = (
            {f"command {name}": {"exitCode": one["exitCode"], "json": one["lines"]} for name, one in self.outputs.items()}
            | {f"call {name}": one["reply"] for name, one in self.calls.items()}
            | {f"action {name}": {"exitCode": one["exitCode"], "outputs": one["outputs"]} for name, one in self.actions.items()}
            | {f"execution {name}": ending(one) for name, one in self.executions.items()}
            | {f"notification {name}": one for name, one in self.notifications.items()}
        )


class Replay:
    """`found` has today's answer for each recording, and `ids` today's ID for each recorded one."""

    def __init__(self, recorded, app, ebb):
        self.recorded, self.app, self.ebb, self.ids, self.found = recorded, app, ebb, {}, {}

    def todays(self, recorded):
        return json.loads(UNIQUE.sub(lambda found: self.ids.get(found[0], found[0]), json.dumps(recorded)))

    def note_entries(self, name):
        """Lets later commands name the leftovers of this answer by today's IDs."""
        then, now = (ENTRY.findall(json.dumps(answers[name])) for answers in (self.recorded.answers, self.found))
        self.ids |= dict(zip(dict.fromkeys(then), dict.fromkeys(now), strict=True))

    def executions(self, *names):
        for name in names:
            self._wait(name, self._start(name))

    @contextmanager
    def running(self, name, held_at):
        """Repeats an execution, which stays in the Wait state `held_at` during the block."""
        with self.app.emulator.hold_wait(held_at) as held:
            execution = self._start(name)
            held.wait()
            yield
        self._wait(name, execution)

    def _start(self, name):
        then = self.recorded.executions[name]
        machine = "SweepStateMachineArn" if ":ebb-sweep:" in then["executionArn"] else "TeardownStateMachineArn"
        return self.app.emulator.start(self.app.outputs[machine], self.todays(then["input"]), then["executionArn"].rpartition(":")[2])

    def _wait(self, name, execution):
        then, now = self.recorded.executions[name], self.app.emulator.wait(execution)
        self.found[f"execution {name}"] = now
        self.ids |= {then["output"][key]: now["output"][key] for key in ("runId", "sweepId") if key in then.get("output", {})}
        if name in self.recorded.notifications:
            self.found[f"notification {name}"] = self.app.notification(now["executionArn"])

    def commands(self, *names, **variables):
        for name in names:
            arguments = [self.ids.get(word, word) for word in self.recorded.outputs[name]["arguments"]]
            ran = self.ebb.having(**variables)(*arguments)
            self.found[f"command {name}"] = {"exitCode": ran.code, "json": [json.loads(line) for line in ran.out.splitlines()]}

    def action(self, name):
        code, outputs, _ = action(self.app, self.ebb.home, **self.recorded.actions[name]["with"])
        self.found[f"action {name}"] = {"exitCode": code, "outputs": outputs | {"json": json.loads(outputs["json"])}}

    def call(self, name, **payload):
        then = self.recorded.calls[name]
        self.found[f"call {name}"] = self.app.emulator.invoke(then["function"], self.todays(then["payload"]) | payload)
        return self.found[f"call {name}"].get("answer")

    def differences(self):
        """What a program for the release would miss today. Every recording must have been repeated."""
        assert self.found.keys() == self.recorded.answers.keys()
        return [f"{name}: {one}" for name, then in self.recorded.answers.items() for one in missed(then, self.found[name])]

    def missed_in_report(self, recorded_key, todays_key, correct=None):
        then, now = json.loads((self.recorded.folder / "bucket" / recorded_key).read_text()), json.loads(self.app.read(todays_key))
        if correct:
            correct(then)
        for run in (report["run"] for report in (then, now) if "run" in report):
            run["lockOwner"] = run["lockOwner"].rpartition("-")[0]  # `ebb` ends the name of its execution with random digits.
        return missed(then, now)
