"""Prints headlines, lines and tables."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Iterable, Sequence

_STYLES = {"bold": "1", "dim": "2", "red": "31", "green": "32", "yellow": "33", "cyan": "36"}


class Screen:
    """The output."""

    def __init__(self) -> None:
        self.terminal = sys.stdout.isatty() and os.environ.get("TERM") != "dumb"
        self.colours = self.terminal and "NO_COLOR" not in os.environ
        self.began = time.monotonic()

    def paint(self, text: str, style: str) -> str:
        return f"\033[{_STYLES[style]}m{text}\033[0m" if self.colours and style else text

    def headline(self, text: str) -> None:
        self.line()
        self.line(self.paint(text, "bold"))

    def line(self, text: str = "") -> None:
        sys.stdout.write(text + "\n")
        sys.stdout.flush()

    def table(self, heads: Sequence[str], rows: Iterable[Sequence[str]]) -> None:
        """Print a table with aligned columns: numbers to the right, texts to the left."""
        body = [list(row) for row in rows]
        widths = [max(len(row[n]) for row in [list(heads), *body]) for n in range(len(heads))]
        numeric = [all(row[n].replace(".", "").isdigit() for row in body) for n in range(len(heads))]

        def laid_out(row: Sequence[str]) -> str:
            cells = [cell.rjust(w) if right else cell.ljust(w) for cell, w, right in zip(row, widths, numeric)]
            return ("  " + "   ".join(cells)).rstrip()

        self.line(self.paint(laid_out(heads), "dim"))
        for row in body:
            self.line(laid_out(row))
