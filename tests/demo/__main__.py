"""`python tests/demo [stuck|held|expired|stop|shared|defaults]`: shows how Ebb tears down a stack on an emulated AWS.

Exit status 0 only if all checks at the end pass.
"""

from __future__ import annotations

import argparse
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

from follow import COUNTED  # noqa: E402
from scenarios import SCENARIOS, STACKS  # noqa: E402
from screen import Screen  # noqa: E402
from stage import stage  # noqa: E402


def main() -> int:
    parser = argparse.ArgumentParser(prog="make demo", description=__doc__)
    parser.add_argument("scenario", nargs="?", default="", choices=sorted(SCENARIOS), metavar="SCENARIO",
                        help="what happens: " + ", ".join(sorted(filter(None, SCENARIOS))) + "; default: a plain teardown")
    scenario = parser.parse_args().scenario
    screen = Screen()
    # This scenario shows how long a stop takes, so its waits are as long as on AWS.
    with stage(screen, wait_scale=1 if scenario == "stop" else 0.1, make=STACKS.get(scenario)) as built:
        proof = SCENARIOS[scenario](built)
        duration = time.monotonic() - screen.began
        screen.headline(f"All checks passed, {duration:.0f} s in total" if not proof.failed else f"{proof.failed} of these checks failed")
        screen.table(("run", "ended", *COUNTED, "seconds", "waves"), built.runs)
    return 1 if proof.failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
