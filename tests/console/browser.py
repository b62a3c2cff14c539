"""A headless browser that uses the page of `make console` like a person."""

from __future__ import annotations

import json
import sys
import time
from pathlib import Path

from chromium import Chromium, find

IMAGES = Path(__file__).resolve().parents[2] / "docs/images"
LEFTOVERS = "section:nth-child(4)"


class Page:
    """The page in the browser. A place is a CSS selector."""

    def __init__(self, browser: Chromium, address: str, width: int = 1400) -> None:
        self.browser = browser
        browser.open(address, width)
        self.wait("document.body.dataset.refreshed")

    def run(self, script: str) -> object:
        """Evaluate JavaScript; returns its value."""
        answer = self.browser.call("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in answer:
            raise RuntimeError(f"{script}: {answer['exceptionDetails']}")
        return answer["result"].get("value")

    def wait(self, script: str, seconds: float = 60) -> None:
        """Wait until the script returns a true value."""
        until = time.monotonic() + seconds
        while not self.run(script):
            if time.monotonic() > until:
                raise TimeoutError(f"{script}\n{self.run('document.body.innerText')}")
            time.sleep(0.2)

    def see(self, text: str, place: str = "main", seconds: float = 60) -> None:
        """Wait for a text."""
        self.wait(f"document.querySelector({json.dumps(place)}).innerText.includes({json.dumps(text)})", seconds)
        print(f"  seen: {text}", flush=True)

    def click(self, label: str, place: str = "main", row: str = "") -> None:
        """Click a button or link with this label; `row`: in the row of the table with this text."""
        inside = f"[...document.querySelectorAll('tr')].find((row) => row.innerText.includes({json.dumps(row)}))" if row else f"document.querySelector({json.dumps(place)})"
        self.run(f"[...{inside}.querySelectorAll('a, button')].find((button) => button.textContent === {json.dumps(label)}).click()")

    def fill(self, **fields: str) -> None:
        """Fill in fields of the popup."""
        for name, value in fields.items():
            self.run(f"document.querySelector('#popup [name={name}]').value = {json.dumps(value)}")

    def close(self) -> None:
        """Close the popup, and wait for the refresh that follows."""
        self.run("delete document.body.dataset.refreshed")
        self.click("Close", "#popup")
        self.wait("document.body.dataset.refreshed")


def opened() -> Chromium:
    program = find()
    if not program:
        sys.exit("Chromium is not installed. Install it (`apt-get install chromium`), or set CHROMIUM to the path of a browser.")
    return Chromium(program)


def walk(address: str) -> int:
    """Look, keep, tear down with a wrong and with the right name, watch it finish, dismiss a leftover, stop."""
    with opened() as browser:
        page = Page(browser, address)
        page.see("2 stacks will be deleted tomorrow at")
        page.see("of 84 deleted")

        page.click("Keep", row="Preview-PR-1202-fix-login")
        page.see("Keep Preview-PR-1202-fix-login", "#popup")
        page.fill(days="14", who="Ana <b>", why="<img src=x onerror=alert(1)>")
        page.click("Keep", "#popup")
        page.see("Preview-PR-1202-fix-login in us-east-1 is kept until", "#popup")
        page.close()
        page.see("Ana <b>: <img src=x onerror=alert(1)>")

        page.click("LedgerData")
        page.see("What is in it", "#popup")
        page.close()

        page.click("Tear down", row="Preview-PR-1207-dark-mode")
        page.see("Tear down Preview-PR-1207-dark-mode?", "#popup")
        page.fill(confirm="preview-pr-1207-dark-mode")
        page.click("Tear down", "#popup")
        page.see("Nothing was changed: you typed preview-pr-1207-dark-mode", "#popup")
        page.fill(confirm="Preview-PR-1207-dark-mode")
        page.click("Tear down", "#popup")
        page.see("has started", "#popup")
        page.close()
        page.wait(r"/Preview-PR-1207-dark-mode us-east-1 · 0+\s+Deleted/.test(document.body.innerText)")
        page.click("Report", "section:nth-child(3)")
        page.see("Time line", "#popup")
        page.close()

        page.see("Finished-Orders", LEFTOVERS)
        page.click("Dismiss", LEFTOVERS)
        page.see("That hides it and saves it for good", "#question")
        page.click("Yes", "#question")
        page.see("Resources 0", LEFTOVERS)

        page.click("Stop", row="Shop")
        page.see("Stop the teardown of Shop", "#question")
        page.click("Yes", "#question")
        page.see("Stopped the teardown of Shop", "#popup")
        page.close()
        page.wait(r"/Shop us-east-1 · 0+\s+Stopped/.test(document.body.innerText)")
    print("The page works.")
    return 0


def pictures(address: str) -> int:
    """Make the picture of the dashboard."""
    with opened() as browser:
        page = Page(browser, address, 1400)
        page.wait("document.body.innerText.match(/[2-9][0-9] of 84 deleted/g)?.length === 2", 300)
        browser.screenshot(IMAGES / "dashboard.png")
    return 0
