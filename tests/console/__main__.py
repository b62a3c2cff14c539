"""`make console`: shows the dashboards on an emulated AWS, with stacks to keep, tear down and stop.

With `--test`, a headless browser uses the page. With `--pictures`, it makes the pictures for the README.
"""

from __future__ import annotations

import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "screenshots"), str(HERE.parent / "e2e")]

from server import served  # noqa: E402
from stage import TARGET, stage  # noqa: E402


def main() -> int:
    print("Starting an emulated AWS with Ebb and some stacks. This takes about a minute.", flush=True)
    if "--test" in sys.argv:
        from objection import object_in_browser

        object_in_browser(TARGET / "console")
    with stage() as emulator, served(emulator) as address:
        if "--test" in sys.argv or "--pictures" in sys.argv:
            from browser import pictures, walk

            return pictures(address) if "--pictures" in sys.argv else walk(address)
        print(f"\n  {address}\n\nThe page does what CloudWatch does with the dashboards. End with Ctrl-C.", flush=True)
        while True:
            time.sleep(3600)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
