"""No code decides by the words of Ebb's own messages, because these change freely. Only `migrate` reads those of old records."""

import re

import pytest
from scripts import ROOT

FUNCTIONS = ROOT / "functions"
SENTENCE = r"\b(?:\w*_)?(?:message|warning|reason|why|note|step|effect|advice|gist|headline)"
CUTS = r"contains|starts_with|ends_with|strip_prefix|strip_suffix|r?split(?:_once)?|replacen?"
SEARCHED = re.compile(SENTENCE + rf"(?:\.\w+\(\))*\s*\.(?:{CUTS})\(")
COMPARED = re.compile(SENTENCE + r'\s*[=!]=\s*(?:"[^"]* [^"]*"|[\w:]+\.next_step\(\))')
WITHOUT_CAUSE = re.compile(r"RunResult::(?:Refused|LockHeld)\s*\.because\(")
# AWS and serde have no other way to tell their causes.
READS_OTHERS = ("providers/", "runtime/src/lambda.rs", "store/src/bucket/s3/errors.rs")
# These only choose how a sentence is printed: with a capital letter and a full stop, with flags in place of JSON, or
# with short names in place of IDs.
ONLY_PRINTS = (
    "model/src/request/flags.rs",
    "render/src/actions/mod.rs",
    "model/src/text/mod.rs",
    "model/src/request/label.rs",
    "engine/src/sweep/summary/short_names.rs",
)
# This puts one ID of a resource in the place of another, and decides nothing.
FILLS_IN = ["engine/src/marks/holder/mod.rs: why.replace("]


def sources():
    """The path and the text of each file, without tests and comments."""
    for file in sorted(FUNCTIONS.glob("*/src/**/*.rs")):
        name = str(file.relative_to(FUNCTIONS))
        if not re.search(r"tests?(/|\.rs)|testing|fuzz|migrate", name):
            code = re.split(r"#\[cfg\(test\)\]\nmod \w+ \{", file.read_text())[0]
            yield name, re.sub(r"^\s*//.*", "", code, flags=re.MULTILINE)


def test_no_code_searches_a_message():
    found = [
        f"{name}: {match[0]}"
        for name, code in sources()
        if not name.startswith(READS_OTHERS + ONLY_PRINTS)
        for match in [*SEARCHED.finditer(code), *COMPARED.finditer(code)]
    ]
    assert found == FILLS_IN, "give the cause a Refusal or a WarningKind; sentences of earlier releases belong in the engine's migrate/words.rs"


def test_every_refusal_has_a_cause():
    assert [name for name, code in sources() if WITHOUT_CAUSE.search(code)] == [], "make it with Refusal::because"


def test_no_state_machine_searches_a_text():
    assert [file.name for file in (ROOT / "infra").glob("*.asl.json") if "StringMatches" in file.read_text()] == []


@pytest.mark.parametrize(
    "line",
    ['output.message.starts_with("Kept: ")', "warning.starts_with(LOCKED)", 'stack.reason\n  .contains("x")',
     "step == RunResult::Partial.next_step()", 'output.message.split("; ")', 'advice.rsplit_once(", or set ")', "message.replacen(a, b, 1)"],
)
def test_the_search_finds_a_decision_by_words(line):
    assert SEARCHED.search(line) or COMPARED.search(line)
