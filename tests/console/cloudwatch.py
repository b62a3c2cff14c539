"""`Dashboard`: shows the widgets of a deployed dashboard and presses their buttons, as the CloudWatch console does."""

from __future__ import annotations

import json
from html.parser import HTMLParser
from typing import Any

from emulator import Emulator


class Answer(HTMLParser):
    """The HTML that a widget's function returned: its text and its buttons."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.html, self.text = html, ""
        self.buttons: list[tuple[str, dict[str, Any], str | None]] = []
        self._last, self._action, self._hidden = "", None, False
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag == "cwdb-action":
            self._action = dict(attrs)
        self._hidden = tag == "style"
        if tag in ("a", "button", "p", "div", "li", "td", "tr", "b", "h2", "h3", "label"):
            self.text += " "

    def handle_data(self, data: str) -> None:
        if self._action is not None:
            self.buttons.append((self._last, json.loads(data), self._action.get("confirmation")))
        elif not self._hidden:
            self._last = data
            self.text += data

    def handle_endtag(self, tag: str) -> None:
        self._action, self._hidden = None, False

    def button(self, label: str, stack: str = "") -> dict[str, Any]:
        """What the button with this label sends. `stack`: the row of this stack."""
        found = [action for text, action, _ in self.buttons if text == label and stack in ("", action.get("stack"))]
        assert found, f"no button {label} {stack}: {[text for text, *_ in self.buttons]}"
        return found[0]


class Dashboard:
    """A dashboard of the deployed app."""

    def __init__(self, emulator: Emulator, name: str) -> None:
        self.emulator = emulator
        body = emulator.client("cloudwatch").get_dashboard(DashboardName=name)["DashboardBody"]
        self.widgets = [widget["properties"] for widget in json.loads(body)["widgets"]]

    def show(self, title: str, **fields: str) -> Answer:
        """What a widget shows."""
        widget = next(widget for widget in self.widgets if widget["title"] == title)
        return self.call(widget["params"], fields, widget["params"])

    def press(self, answer: Answer, label: str, stack: str = "", **fields: str) -> Answer:
        """Press a button after filling in the fields beside it."""
        answer = self.call(answer.button(label, stack), fields, self.widgets[0]["params"])
        # On a busy machine, a plan takes longer than the function waits.
        return self.press(answer, "Show the plan") if "still making the plan" in answer.text else answer

    def call(self, event: dict[str, Any], fields: dict[str, str], params: dict[str, Any]) -> Answer:
        context = {"theme": "light", "forms": {"all": fields}, "params": params}
        return Answer(self.emulator.invoke(self.widgets[0]["endpoint"], {**event, "widgetContext": context}))
