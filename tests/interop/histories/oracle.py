"""`Oracle`: judges what Ebb has done to a preview, by what AWS says, what the states record and what `ebb leftovers` lists."""

from __future__ import annotations

from collections.abc import Iterator, Set
from dataclasses import dataclass
from typing import Any

from .assembly import BUCKET_POLICY
from .census import Resource
from .preview import Preview

Entry = dict[str, Any]


@dataclass(frozen=True)
class Oracle:
    preview: Preview
    # What existed before Ebb began.
    before: set[Resource]
    # What no surviving file of cdkd identifies. Ebb can neither list it nor know its key.
    unknown: set[Resource]
    # What Ebb need not list, and why.
    excused: dict[Resource, str]

    @staticmethod
    def of(preview: Preview) -> Oracle:
        """Looks at the preview before its teardown, which changes cdkd's files."""
        before, begun = preview.existing(), preview.files.begun()
        unknown = {one for one in before - preview.files.identified() if (one.type, preview.awaited.get(one)) not in begun}
        parts = {one for one in before - preview.files.recorded() if one.type == BUCKET_POLICY}
        excused = (
            dict.fromkeys(unknown, "no file of cdkd identifies it")
            | dict.fromkeys(parts, "it is a part of its bucket")
            | dict.fromkeys(preview.of_earlier_lives, "`cdkd destroy` has ended the life that made it")
        )
        return Oracle(preview, before, unknown, excused)

    def problems(self, entries: list[Entry], may_delete: Set[Resource]) -> Iterator[str]:
        existing, recorded = self.preview.existing(), self.preview.files.recorded()
        deleted = self.before - existing
        deleted_ids = {one.id for one in deleted}
        orphans = {_resource(entry) for entry in entries if entry["kind"] == "orphan" and entry["physicalId"]}
        unlisted = {one for one in existing - recorded if not any(self._names(entry, one) for entry in entries)}
        found = {
            "stays, and nothing names it": unlisted - self.excused.keys(),
            "has lost its key": {one for one in existing - self.unknown if one.key in deleted_ids},
            "is deleted, although no state or journal of the stack recorded it": deleted - may_delete,
            "is listed as an orphan, but is gone": orphans - existing,
            "is listed as an orphan, but a state records it": orphans & recorded,
            "is listed as an orphan, but is of an earlier life": orphans & self.preview.of_earlier_lives,
            "is listed as an orphan, but is only a part": {one for one in orphans if one.type == BUCKET_POLICY},
        }
        yield from (f"{one} {what}" for what, resources in found.items() for one in sorted(resources))

    def _names(self, entry: Entry, resource: Resource) -> bool:
        if entry["physicalId"]:
            return _resource(entry) == resource
        # Ebb tells several resources of one logical ID apart by what follows an `@`.
        return entry["type"] == resource.type and entry["id"].partition("@")[0] == self.preview.awaited.get(resource)


def _resource(entry: Entry) -> Resource:
    return Resource(entry["type"], entry["physicalId"])
