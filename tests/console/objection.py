"""In a browser, a person with only the operator's policy keeps a preview, saves two tables of another, and stops a sweep."""

from __future__ import annotations

import json
from pathlib import Path

from browser import LEFTOVERS, Page, opened
from server import served

from app import ACCOUNT, REGION
from objecting import Night, Person, deleting_sweep, installed


def agree(page: Page, question: str) -> None:
    """Press the button whose question begins like this, and answer yes."""
    selector = f"cwdb-action[confirmation^={json.dumps(question)}]"
    page.wait(f"!!document.querySelector({json.dumps(selector)})")
    page.run(f"document.querySelector({json.dumps(selector)}).previousElementSibling.click()")
    page.see(f"(account {ACCOUNT})", "#question")
    page.click("Yes", "#question")


def object_in_browser(pictures: Path) -> None:
    pictures.mkdir(parents=True, exist_ok=True)
    with installed() as app, opened() as browser, served(app.emulator, invoke=Person(app.emulator, f"ebb-{REGION}-operator").invoke) as address:
        night = Night(app, "Preview")
        with night.notice():
            page = Page(browser, address)
            page.see("6 stacks will be deleted tomorrow")
            page.click("Keep", row="Preview-1-Web")
            page.see("Keep Preview-1-Web", "#popup")
            page.fill(who="Ana", why="demo")
            page.click("Keep", "#popup")
            page.see("is kept until", "#popup")
            page.close()
            browser.screenshot(pictures / "notice.png")
            page.click("Preview-2-Web")
            agree(page, "Save Sessions")
            page.see("Back to the stack", "#popup")
            browser.screenshot(pictures / "saved.png")
            page.click("Back to the stack", "#popup")
            page.see("Saved for good", "#popup")
            browser.screenshot(pictures / "stack.png")
        with night.notice(tidy=True):
            page.close()
            page.see("The leftovers of 3 stacks will be deleted tomorrow")
            agree(page, f"Save {night.swept.contents.physical('Data/Orders')} ")
            page.see("leftover table Orders", "#popup")
            page.close()
            page.see("Is saved", LEFTOVERS)
            browser.screenshot(pictures / "tidy.png")
        night.check()
        with deleting_sweep(app, "scratch"):
            page.see("Deleting 2 stacks")
            browser.screenshot(pictures / "deleting.png")
            agree(page, "Stop the sweep scratch")
            page.see("It starts no more teardowns", "#popup")
    print(f"The preview and both tables are still there. The pictures are in {pictures}.")
