"""Writes sample reports and makes the README's pictures of them (`docs/images`)."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from chromium import Chromium, find

ROOT = Path(__file__).parents[2]
PICTURES = (("report-partial", "report-partial", 1200),)


def main() -> int:
    program = find()
    if not program:
        print("Chromium is not installed. Install it (`apt-get install chromium`), or set CHROMIUM to the path of a browser.", file=sys.stderr)
        return 1
    pages = Path(os.environ["CARGO_TARGET_DIR"]) / "pages"
    subprocess.run(["cargo", "run", "--quiet", "-p", "ebb-render", "--example", "pages", "--", pages], cwd=ROOT, check=True)
    with Chromium(program) as browser:
        for name, page, width in PICTURES:
            browser.open(pages / f"{page}.html", width)
            browser.screenshot(ROOT / "docs/images" / f"{name}.png")
            print(f"docs/images/{name}.png")
    return 0


if __name__ == "__main__":
    sys.exit(main())
