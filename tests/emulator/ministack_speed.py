"""Work that MiniStack would repeat for each request, with the same result."""

from __future__ import annotations

import functools
from typing import Any

from ministack.core import iam_evaluator


def apply() -> None:
    parse = iam_evaluator.parse_policy_document
    parse_text = functools.cache(parse)

    def parse_once(document: str | dict[str, Any]) -> list[Any]:
        """Ebb's roles have long policies, and MiniStack reads them all to name the caller of a request."""
        return list(parse_text(document) if isinstance(document, str) else parse(document))

    iam_evaluator.parse_policy_document = parse_once
