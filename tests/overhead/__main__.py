"""Measures the time of a teardown that is not spent in AWS calls, but in Ebb and the Step Functions engine of the emulator. Also
measures how long a person waits for the dashboard.

    python tests/overhead [folder of the binaries] [rounds]

Default: the release profile's folder under CARGO_TARGET_DIR, and the faster of two rounds. Prints a table and writes
bench/overhead.json in the target directory. docs/development/performance.md explains the numbers.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

import stacks  # noqa: E402
from emulator import Emulator, seed  # noqa: E402
from memory import peaks  # noqa: E402
from teardown import Measured, tear_down, trace  # noqa: E402
from widget import measure  # noqa: E402

ROOT = HERE.parents[1]
SIZES = (50, 200, 500)
BINARIES = ("planner", "worker", "lock-keeper", "finalizer", "console")


def main() -> None:
    target = Path(os.environ.get("CARGO_TARGET_DIR", "target"))
    folder = Path(sys.argv[1]) if len(sys.argv) > 1 else target / "release"
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 2
    if missing := [name for name in BINARIES if not (folder / name).exists()]:
        raise SystemExit(f"overhead: {', '.join(missing)} not built in {folder}")
    load = os.getloadavg()[0]
    with Emulator(strict=False) as emulator:
        seed.state_bucket(emulator)
        outputs = emulator.deploy(ROOT / "infra/template.yaml", {"MaxResources": "1000"}, folder)
        trace(emulator)
        tear_down(emulator, outputs, stacks.independent(emulator, "Warm", 60))
        tear_down(emulator, outputs, stacks.services(emulator, "Hundred", 100))
        memory = peaks(emulator)
        print(f"{'stack':<16} {'resources':>9} {'seconds':>8} {'AWS':>8} {'waited':>8} {'waves':>6} {'overhead':>10} {'a wave':>9} {'a resource':>11}")
        vpc = fastest(emulator, outputs, "vpc mix", stacks.vpc_mix, rounds)
        wide = fastest(emulator, outputs, "independent", lambda emulator, name: stacks.independent(emulator, name, 200), rounds)
        sized = {n: fastest(emulator, outputs, f"services {n}", lambda emulator, name, n=n: stacks.services(emulator, name, n), rounds) for n in SIZES}
        most_memory = peaks(emulator)
        widget = measure(emulator)
    measured: dict[str, object] = {
        "profile": folder.name, "rounds": rounds, "cpus": os.cpu_count(), "load_before": round(load, 2),
        "vpc_mix_seconds": round(vpc.seconds, 2), "vpc_mix_waited_seconds": round(vpc.waited_seconds, 2),
        "independent_200_seconds": round(wide.seconds, 2),
    }
    measured |= {f"peak_kib_warm_{name.replace('-', '_')}": kib for name, kib in sorted(memory.items())}
    print("\npeak memory, warm, with a stack of 100: " + ", ".join(f"{name} {kib} KiB" for name, kib in sorted(memory.items())))
    measured |= {f"peak_kib_all_{name.replace('-', '_')}": kib for name, kib in sorted(most_memory.items())}
    print("peak memory after all these stacks: " + ", ".join(f"{name} {kib} KiB" for name, kib in sorted(most_memory.items())))
    for size, one in sized.items():
        measured |= {f"seconds_{size}": round(one.seconds, 2), f"waves_{size}": one.waves,
                     f"overhead_ms_per_wave_{size}": round(one.overhead_ms / one.waves, 1),
                     f"overhead_ms_per_resource_{size}": round(one.overhead_ms / one.resources, 2)}
    measured |= widget
    small, large = sized[SIZES[0]], sized[SIZES[-1]]
    measured["overhead_per_resource_500_over_50"] = round(
        (large.overhead_ms / large.resources) / (small.overhead_ms / small.resources), 3)
    (target / "bench").mkdir(parents=True, exist_ok=True)
    (target / "bench" / "overhead.json").write_text(json.dumps(measured, indent=2) + "\n")


def fastest(emulator: Emulator, outputs: dict[str, str], title: str, make: stacks.Maker, rounds: int) -> Measured:
    """Runs this number of teardowns; prints and returns the fastest, because other processes can only make it slower."""
    name = "".join(word.capitalize() for word in title.split())
    runs = [tear_down(emulator, outputs, make(emulator, f"{name}R{number}")) for number in range(rounds)]
    best = min(runs, key=lambda run: run.seconds)
    print(f"{title:<16} {best.resources:>9} {best.seconds:>8.2f} {best.aws_seconds:>8.2f} {best.waited_seconds:>8.2f} {best.waves:>6} "
          f"{best.overhead_ms:>7.0f} ms {best.overhead_ms / best.waves:>6.0f} ms {best.overhead_ms / best.resources:>8.1f} ms", flush=True)
    return best


main()
