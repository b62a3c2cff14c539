"""A night: one sweep tears down the previews of an account that has many custom domains. README.md has the method.

The night runs without AWS's rate limits and with them, each time on a new emulator. It fails unless AWS has the same resources
after both, and Ebb has given the same results. With CDKD=<command>, a loop of `cdkd destroy` then takes the same stacks.
Prints the times, the calls and the throttles, and writes bench/night.json in the target directory.
"""

from __future__ import annotations

import argparse
import json
import os
import shlex
import sys
import time
from collections import Counter
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import asdict, dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

from beside_cdkd import DELAY_MS, cdkd_destroy  # noqa: E402

from emulator import Emulator, seed, until  # noqa: E402
from emulator.seed import previews  # noqa: E402

WITHOUT_LIMITS, WITH_LIMITS, ALL_AT_ONCE, CDKD_LOOP = "no limits", "limits", "30 at once", "cdkd loop"
STATE = "its state"
# With these calls, the emulator finds the rules for the events of executions.
OF_THE_EMULATOR = ("ListRules", "ListTargetsByRule", "TestEventPattern")


@dataclass(frozen=True)
class Account:
    """The previews on an emulator, and what has to stay of those that a person has changed."""

    emulator: Emulator
    stacks: list[seed.StackBuilder]
    must_stay: dict[str, list[str]]


@dataclass(frozen=True)
class Ended:
    """How long a tool took, and its result for each stack."""

    seconds: float
    results: dict[str, str]


@dataclass(frozen=True)
class Night:
    """`calls` include the throttled ones. `survivors` has the stacks of which AWS still has a resource or the state."""

    seconds: float
    results: dict[str, str]
    calls: dict[str, int]
    state_reads: int
    throttles: dict[str, int]
    survivors: dict[str, list[str]]


def prepare(emulator: Emulator, stacks: int, domains: int) -> Account:
    """Makes the previews. Every tenth has a mapping that a person made, a protected table, or a record that a person changed."""
    seed.state_bucket(emulator)
    zone, names = previews.shared_zone(emulator), previews.custom_domains(emulator, domains)
    made = [previews.preview(emulator, f"Preview-{number:03}", zone) for number in range(1, stacks + 1)]
    mapped, protected, repointed = made[4::30], made[14::30], made[24::30]
    for stack in mapped:
        previews.map_by_hand(stack, names[-1])
    for stack in protected:
        stack.client("dynamodb").update_table(TableName=stack.physical("Table"), DeletionProtectionEnabled=True)
    for stack in repointed:
        previews.point_record(stack, zone, "elsewhere.example.com")
    for stack in made:
        stack.write()
    refused = {stack.name: [*stack.rows, STATE] for stack in mapped + protected}
    return Account(emulator, made, refused | {stack.name: ["Record", STATE] for stack in repointed})


def measure(account: Account, has_limits: bool, tool: Callable[[], Ended]) -> Night:
    emulator = account.emulator
    with emulator.rate_limits() if has_limits else nullcontext():
        # The first rule that matches counts, so the emulator's own calls are neither delayed nor counted.
        emulator.add_faults(*({"service": "events", "action": action, "forever": True} for action in OF_THE_EMULATOR))
        (delay,) = emulator.add_faults({"delay_ms": DELAY_MS, "forever": True})
        ended = tool()
        made = [call for call in emulator.fired() if call["id"] == delay]
        throttles = emulator.throttles()
        emulator.remove_faults()
    listed = emulator.client("s3").get_paginator("list_objects_v2").paginate(Bucket=seed.builder.STATE_BUCKET, Prefix="cdkd/")
    with_state = {item["Key"].split("/")[1] for page in listed for item in page.get("Contents", []) if item["Key"].endswith("/state.json")}
    survivors = {stack.name: stack.survivors() + [STATE] * (stack.name in with_state) for stack in account.stacks}
    calls = Counter(f"{call['service']}:{call['action']}" for call in made)
    state_reads = sum(call["action"] == "GetObject" and "/state.json" in call["path"] for call in made)
    return Night(round(ended.seconds, 1), ended.results, dict(calls), state_reads, throttles,
                 {name: left for name, left in survivors.items() if left})


def sweep(account: Account, machine: str) -> Ended:
    """Starts a sweep as a schedule does. The result of a stack includes its message, which names what refused it."""
    request = {"name": "night", "confirm": "night", "select": {"names": ["Preview-*"]}}
    execution = account.emulator.start(machine, request)
    # Not through the proxy, so that these polls are not counted and use no quota.
    engine = account.emulator.direct_client("stepfunctions")
    found = until(lambda: (one := engine.describe_execution(executionArn=execution))["status"] != "RUNNING" and one, seconds=3600, every=1)
    output = json.loads(found.get("output") or found["cause"])
    bucket, _, key = output["locations"][0]["report"]["json"].removeprefix("s3://").partition("/")
    report = json.load(account.emulator.direct_client("s3").get_object(Bucket=bucket, Key=key)["Body"])
    results = {row["stack"]: row["result"] if row["result"] == "Deleted" else f"{row['result']}: {row.get('message')}" for row in report["stacks"]}
    return Ended((found["stopDate"] - found["startDate"]).total_seconds(), results)


def cdkd_loop(account: Account, cdkd: list[str]) -> Ended:
    """One `cdkd destroy` after the other, as a cron job runs them. A failure does not end the loop."""
    results, began = {}, time.monotonic()
    for stack in account.stacks:
        done = cdkd_destroy(cdkd, account.emulator, [stack.name])
        if done.returncode and stack.name not in account.must_stay:
            raise SystemExit(f"cdkd destroy {stack.name} failed: {done.stdout}{done.stderr}")
        results[stack.name] = f"exit code {done.returncode}" if done.returncode else "Deleted"
    return Ended(time.monotonic() - began, results)


def run(title: str, arguments: argparse.Namespace) -> tuple[Night, list[str]]:
    """One night on a new emulator, and the stacks of which AWS has something else than it should."""
    with Emulator() as emulator:
        account = prepare(emulator, arguments.stacks, arguments.domains)
        if title == CDKD_LOOP:
            night = measure(account, True, lambda: cdkd_loop(account, shlex.split(os.environ["CDKD"])))
            # cdkd makes no check before it deletes, so the stacks that a person has changed may end in any way.
            return night, sorted(night.survivors.keys() - account.must_stay.keys())
        parameters = {"MaxStacks": str(arguments.stacks)} | ({"SweepConcurrency": "30"} if title == ALL_AT_ONCE else {})
        outputs = emulator.deploy(arguments.checkout / "infra/template.yaml", parameters, arguments.programs)
        night = measure(account, title != WITHOUT_LIMITS, lambda: sweep(account, outputs["SweepStateMachineArn"]))
    return night, [stack.name for stack in account.stacks if night.survivors.get(stack.name) != account.must_stay.get(stack.name)]


def show(nights: dict[str, Night]) -> None:
    def line(title: str, cell: Callable[[Night], object]) -> None:
        print(f"{title:<46}" + "".join(f"{cell(night)!s:>16}" for night in nights.values()))

    def calls(prefix: str) -> Callable[[Night], str]:
        def cell(night: Night) -> str:
            made, throttled = (sum(count for name, count in of.items() if name.startswith(prefix)) for of in (night.calls, night.throttles))
            return f"{made} ({throttled})" if throttled else str(made)

        return cell

    print(f"\n{'calls (of which throttled)':<46}" + "".join(f"{title:>16}" for title in nights))
    for name in sorted({name for night in nights.values() for name in night.calls}):
        line(name, lambda night, name=name: f"{night.calls.get(name, 0)}" + (f" ({night.throttles[name]})" if name in night.throttles else ""))
    print()
    line("all calls", calls(""))
    line("calls of API Gateway", calls("apigateway"))
    line("reads of states", lambda night: night.state_reads)
    line("stacks that are deleted", lambda night: len(night.results.keys() - night.survivors.keys()))
    line("seconds", lambda night: night.seconds)
    if CDKD_LOOP in nights:
        line("as a share of the loop's time", lambda night: f"{night.seconds / nights[CDKD_LOOP].seconds:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path, help="the folder of the functions")
    parser.add_argument("--checkout", type=Path, default=HERE.parents[1], help="their source, if they are of another version")
    parser.add_argument("--stacks", type=int, default=30)
    parser.add_argument("--domains", type=int, default=30)
    arguments = parser.parse_args()
    print(f"A night: {arguments.stacks} previews, {arguments.domains} custom domains, {DELAY_MS} ms for each call")
    nights, faults = {}, []
    for title in (WITHOUT_LIMITS, WITH_LIMITS, ALL_AT_ONCE, *[CDKD_LOOP] * bool(os.environ.get("CDKD"))):
        night, wrong = run(title, arguments)
        nights[title] = night
        print(f"{title}: {night.seconds} s", flush=True)
        faults += [f"{title}: of {name}, AWS has {night.survivors.get(name, 'nothing')}. {night.results.get(name)}" for name in wrong]
    show(nights)
    without, within = nights[WITHOUT_LIMITS].results, nights[WITH_LIMITS].results
    faults += [f"{name}: without limits {result}, but with them {within.get(name)}" for name, result in without.items() if result != within.get(name)]
    folder = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "night.json").write_text(json.dumps({title: asdict(night) for title, night in nights.items()}, indent=2) + "\n")
    if faults:
        raise SystemExit("\n".join(faults))
    print("\nWith the limits, the night has the same results as without them.")


if __name__ == "__main__":
    main()
