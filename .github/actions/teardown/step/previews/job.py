"""Finds the previews that a job is for, deletes one after the other, and reports a row for each."""

from __future__ import annotations

from dataclasses import dataclass

from ..command import Ended, Json
from ..inputs import InputError, Inputs
from ..report import annotate, report_teardowns, summary, text, write_outputs, write_summary
from . import github
from .listing import NotListed, Stack, list_stacks
from .patterns import Patterns
from .preview import Preview
from .verdict import Verdict


@dataclass(frozen=True)
class _Row:
    number: int
    stacks: list[Stack]
    verdict: Verdict


def delete_previews(inputs: Inputs) -> int:
    """Returns the exit code of the step."""
    _check(inputs)
    patterns = Patterns(inputs.text("previews"))
    closed = github.closed_number()
    try:
        stacks = list_stacks(patterns, None, inputs)
    except NotListed as error:
        report_teardowns(Ended(1, [{"result": error.result, "exitCode": 1, "message": str(error)}]))
        return 1
    if not stacks:
        warning = f"No stack fits {patterns}. If there are previews, compare the patterns with the names in ebb list. Case matters."
        annotate("warning", warning)
        write_summary(f"<p>Warning: {text(warning)}</p>\n\n")
    numbers = {number for stack in stacks for number in stack.numbers} if closed is None else {closed}
    rows = []
    for number in sorted(numbers):
        preview = Preview(number, [stack for stack in stacks if number in stack.numbers], patterns, inputs, is_close=closed is not None)
        verdict = preview.delete()
        _log(number, verdict)
        rows.append(_Row(number, preview.stacks, verdict))
    return _report(rows)


def _check(inputs: Inputs) -> None:
    """A wrong input fails every job, and not only the one that first has something to delete."""
    if inputs.text("stack"):
        raise InputError("The inputs stack and previews are both set. Set only one of them.")
    if inputs.text("app-account"):
        raise InputError("The input previews does not work with app-account, because another account may not list or sweep stacks. "
                         "Name the stacks in the input stack.")
    inputs.option_flags()
    inputs.lock_wait_seconds()
    inputs.is_on("dry-run")
    inputs.is_on("if-exists")


def _log(number: int, verdict: Verdict) -> None:
    """Only an annotation escapes the message, which can have names from a lock or a keep."""
    headline = f"The preview of pull request {number} {verdict.headline}."
    if verdict.level:
        annotate(verdict.level, f"{headline} {verdict.message}")
    else:
        print(headline, flush=True)


def _report(rows: list[_Row]) -> int:
    verdicts = [row.verdict for row in rows]
    failures = [verdict for verdict in verdicts if verdict.code]
    deletes = [verdict for verdict in verdicts if verdict.result != "NothingToDo"]
    first = next(iter(failures + deletes), None)
    code = first.code if first else 0
    if rows:
        write_summary(_table(rows) + "".join(map(_details, rows)))
    write_outputs(first.result if first else "NothingToDo", code, [_entry(row) for row in rows])
    return code


def _table(rows: list[_Row]) -> str:
    lines = ["<table>", "<tr><th>Pull request</th><th>Stacks</th><th>Its preview</th></tr>"]
    for row in rows:
        stacks = "<br>".join(text(str(stack)) for stack in row.stacks)
        words = "<br>".join(map(text, filter(None, [row.verdict.headline, row.verdict.message])))
        lines.append(f"<tr><td>{row.number}</td><td>{stacks}</td><td>{words}</td></tr>")
    return "\n".join(lines) + "\n</table>\n\n"


def _details(row: _Row) -> str:
    """The row has the headline and the next step. Those of the sweep know neither of the preview's other stacks nor of the job."""
    sweep = row.verdict.sweep
    if sweep is None:
        return ""
    if "view" in sweep:
        # After a success, the message would only count the stacks of other previews, and name an age that no one has set.
        message = "" if row.verdict.outcome in ("deleted", "wouldBeDeleted") else sweep["view"]["message"]
        sweep = sweep | {"view": sweep["view"] | {"nextStep": None, "message": message}}
    return summary(sweep, f"The preview of pull request {row.number} {row.verdict.headline}")


def _entry(row: _Row) -> Json:
    """Without the output of the sweep, which names every stack of the account. GitHub limits the outputs of a job to 1 MB."""
    verdict = row.verdict
    entry: Json = {
        "number": row.number,
        "outcome": verdict.outcome,
        "result": verdict.result,
        "exitCode": verdict.code,
        "message": f"The preview {verdict.headline}. {verdict.message}".strip(),
        "stacks": [{"stack": stack.name, "region": stack.region} for stack in row.stacks],
    }
    if verdict.sweep and "execution" in verdict.sweep:
        entry["execution"] = verdict.sweep["execution"]
    return entry
