"""Says what the sweep of a preview has done, or would do."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..command import Json, message_of
from . import rules
from .listing import Stack
from .verdict import Verdict, failed

_WAY_OUT = ("Remove the cause, set an input such as delete-data or remove-protection, or use ebb destroy. "
            "After a deployment more than six hours past the close, this job leaves the preview to you.")


@dataclass(frozen=True)
class Swept:
    # The stacks of the preview before its sweep.
    judged: list[Stack]
    code: int
    output: Json

    def as_planned(self) -> Verdict:
        """For a dry run."""
        if self.code == 0 and self.output["counts"]["chosen"] == len(self.judged):
            return self._success("wouldBeDeleted", "would be deleted", "DryRun")
        return replace(self._failure(self.judged), headline="would stay, and needs attention")

    def as_found(self, left: list[Stack], *, is_reopened: bool) -> Verdict:
        """`left` are the stacks that the preview has now."""
        gone = _without(self.judged, left)
        deleted = f"The sweep has deleted {', '.join(map(str, gone))}." if gone else "The sweep has deleted no whole stack."
        if is_reopened:
            return Verdict("reopened", "was reopened during its teardown", f"{deleted} Deploy the whole preview again.", "warning",
                           result="Deleted" if gone else "NothingToDo")
        if self.code == 0 and not left:
            return self._success("deleted", "is deleted", "Deleted")
        kept = rules.reason_of_keep(left) if self.code == 0 else None
        if kept and gone and not kept.code:
            message = f"The keep came during the teardown. {deleted} The first run after the keep deletes the rest."
            return replace(kept, message=message, level="warning")
        return kept or self._failure(left)

    def _success(self, outcome: str, headline: str, result: str) -> Verdict:
        """Something can stay in AWS that no state records, such as the table of a cancelled deployment."""
        warnings = [group["text"].rstrip(".") for group in self.output.get("warningGroups", []) if group["kind"] == "NotDeleted"]
        if not warnings:
            return Verdict(outcome, headline, result=result)
        return Verdict(outcome, f"{headline}, but something stays in AWS", f"Ebb warns: {'. '.join(warnings)}.", "warning", result)

    def _failure(self, left: list[Stack]) -> Verdict:
        sentences = self._problems()
        if sentences:
            sentences.append(_WAY_OUT)
        sentences += [*self._too_young(), rules.ambiguities(left)]
        for stack in _without(left, self.judged):
            if "~" in stack.name:
                sentences.append(f"The nested stack {stack} has outlived its parent. Delete it with ebb destroy and --allow-nested-child.")
            else:
                sentences.append(f"{stack} was created meanwhile. Run the job again.")
        # Without any, Ebb has refused the whole sweep, or the command has failed.
        causes = " ".join(filter(None, sentences)) or message_of(self.output)
        return failed(self.output["result"] if self.code else "Refused", causes, self.code or 1)

    def _problems(self) -> list[str]:
        """The sweep's own message has only counts."""
        sentences = []
        for group in self.output.get("view", {}).get("problems", []):
            for entry in group["entries"]:
                sentences.append(f"{group['title']}: {entry['stacks']}{entry['text']}. {' '.join(entry['details'])}".strip())
        return sentences

    def _too_young(self) -> list[str]:
        """That is no problem for a sweep. Only a stack that it was asked for can have this code."""
        young = [one for one in self.output.get("excluded", []) if one["code"] == "TooYoung"]
        return [f"{one['stack']} ({one['region']}) was deployed again meanwhile. Run the job again." for one in young]


def _without(stacks: list[Stack], others: list[Stack]) -> list[Stack]:
    places = {(other.name, other.region) for other in others}
    return [stack for stack in stacks if (stack.name, stack.region) not in places]
