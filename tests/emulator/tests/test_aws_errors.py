"""The emulator's rules take the code and the words of each refusal from `aws-errors.json`."""

from __future__ import annotations

import ast
import re
from pathlib import Path

from emulator.aws_errors import REFUSALS
from emulator.rules import refusal

EMULATOR = Path(__file__).resolve().parents[1]
RULES = sorted(path for path in (EMULATOR / "rules").glob("*.py") if path.name != "__init__.py")
IN_MINISTACK = "".join((EMULATOR / name).read_text() for name in ("ministack_listeners.py", "ministack_refusals.py"))


def calls(tree: ast.AST, *functions: str) -> list[ast.Call]:
    return [node for node in ast.walk(tree) if isinstance(node, ast.Call) and ast.unparse(node.func).split(".")[-1] in functions]


def test_no_rule_writes_an_error_of_its_own() -> None:
    own = [f"{path.name}:{call.lineno}" for path in RULES for call in calls(ast.parse(path.read_text()), "Refused", "error_reply")]
    own += re.findall(r'_error\(f?".*|"Error(?:Code|Message)": f?".*', IN_MINISTACK)
    assert own == [], 'give a row of aws-errors.json a "refusal", and raise refusal(name)'


def test_the_rules_and_the_rows_name_the_same_refusals() -> None:
    """A rule that fails lets its call pass, so nothing else would show a misspelt name or a missing value."""
    used = set(re.findall(r'REFUSALS\["(.+?)"\]', IN_MINISTACK))
    for path in RULES:
        for call in calls(ast.parse(path.read_text()), "refusal"):
            name = ast.literal_eval(call.args[0])
            assert len(call.args) - 1 == REFUSALS[name].words.count("{}"), f"{path.name}:{call.lineno}"
            used.add(name)
    assert used == set(REFUSALS)


def test_a_rule_takes_only_rows_of_its_service() -> None:
    for path in RULES:
        for rule in ast.parse(path.read_text()).body:
            for call in calls(rule, "refusal"):
                services = {ast.literal_eval(decorator.args[0]) for decorator in calls(rule, "refuses", "answers")}
                assert services <= {REFUSALS[ast.literal_eval(call.args[0])].service}, f"{path.name}:{call.lineno}"


def test_a_refusal_has_the_code_the_words_and_the_status_of_its_row() -> None:
    refused = refusal("user-missing", "ann")
    assert (refused.code, refused.message, refused.status) == ("NoSuchEntity", "The user with name ann cannot be found.", 404)
