"""The manual gives each word one meaning. CONTRIBUTING.md has the rules, and this finds the slips that a pattern can find."""

from __future__ import annotations

import re

import pytest

from app import ROOT
from pages import MAPS

# The pages about upgrades compare releases, and quote the words of older ones.
UPGRADES = ("upgrading.md", "older-versions.md")
PAGES = ["README.md", *MAPS, *(str(page.relative_to(ROOT)) for page in sorted(ROOT.glob("docs/**/*.md")) if page.name not in UPGRADES)]
THING = r"(?:resource|table|bucket|key|database|network|leftover|subnet)s?"
# Each slip, with a sentence that has it and what to write instead.
SLIPS = [
    (r"\b(?:Ebb|installation|app|lock)'s owner|\bowner of the (?:installation|lock)", "Ask Ebb's owner.", "administrator, or a lock's holder"),
    (r"\b(?:go|goes|going|went) on\b", "The teardown goes on.", "continue"),
    (rf"\b(?:{THING}|stacks?) (?:can |cannot |would |still )?go(?:es)?\b(?! into)", "The stack can go.", "is deleted"),
    (r"\bend(?:s|ed)? (?:the|a|its) (?:stack|keep|mark)\b|\b(?:stack|keep|mark) (?:ends|has ended)\b(?! as)", "It ends the stack.", "delete, expire"),
    (rf"\bkeeps? (?:the|a|its|their) {THING}\b|\bkept by its `?DeletionPolicy", "A snapshot keeps its key.", "retain"),
    (rf"\bholds (?:the|a|its) {THING}\b", "An interface holds the subnet.", "block"),
    (rf"\bholders? of (?:the|a|that) (?:mark|{THING})\b|\blast holder\b", "The table is the holder of that mark.", "dependent"),
    (r"\b(?:earlier|older|newer|new) releases?\b", "An earlier release wrote it.", "version"),
]


def prose(page: str) -> str:
    """Without blocks of code, which quote screens and commands."""
    return re.sub(r"^```.*?^```", "", (ROOT / page).read_text(), flags=re.M | re.S)


@pytest.mark.parametrize(("pattern", "example", "instead"), SLIPS, ids=[example for _, example, _ in SLIPS])
def test_no_page_uses_a_word_in_another_sense(pattern: str, example: str, instead: str) -> None:
    assert re.search(pattern, example, re.I)
    found = [(page, slip) for page in PAGES for slip in re.findall(pattern, prose(page), re.I)]
    assert found == [], f"write instead: {instead}"
