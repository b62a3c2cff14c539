"""Lets a real cdkd deploy the apps of `apps.js` on the emulator, and Ebb tear them down.

    CDKD=<command> python tests/interop [app…]

Without CDKD, it installs the newest cdkd from npm. `make interop` also builds the functions and installs the packages of package.json.
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "e2e")]

from cdkd import NOWHERE, Cdkd, FailedError, environment, run  # noqa: E402
from lives import APPS, Lives  # noqa: E402

from app import ARTIFACTS, ROOT, App  # noqa: E402
from emulator import Emulator  # noqa: E402


def main(chosen: list[str], folder: Path) -> int:
    """Returns how many apps have failed."""
    if unknown := set(chosen) - set(APPS):
        raise FailedError(f"there is no app {', '.join(sorted(unknown))}. The apps are {', '.join(APPS)}")
    cdkd = Cdkd.find(os.environ.get("CDKD", ""), folder)
    print(f"cdkd {cdkd.version}", flush=True)
    run(["node", str(HERE / "apps.js"), str(folder / "out"), *chosen], environment(NOWHERE), folder)
    # The emulator passes it on to functions. CDK's handlers expect the AWS clients in their runtime.
    os.environ["NODE_PATH"] = str(HERE / "node_modules")
    failed = 0
    with Emulator(wait_scale=0.1) as emulator:
        cdkd(emulator.environment(), "bootstrap", "--yes")
        ebb = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", {"AllowDeleteRetained": "*"}, ARTIFACTS))
        for name in chosen:
            try:
                print(f"ok      {name}: {Lives(ebb, cdkd, folder / 'out' / name, APPS[name]).run()}", flush=True)
            except FailedError as error:
                print(f"FAILED  {name}: {error}", flush=True)
                failed += 1
    return failed


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="ebb-interop-") as temporary:
        try:
            sys.exit(1 if main(sys.argv[1:] or list(APPS), Path(temporary)) else 0)
        except FailedError as failure:
            sys.exit(f"interop: {failure}")
