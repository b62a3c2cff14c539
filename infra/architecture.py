"""Which processor the functions get. A release may lack the zips of one processor, and infra/deploy uploads only those of one."""

from __future__ import annotations

from aws import AwsError, aws, stop
from printed import command


def print_replacement(wanted: str, packed: str) -> None:
    if wanted != packed:
        print(f"There are no functions for {wanted} in this folder, so Ebb gets those for {packed}.", flush=True)


def refuse_without_code(app: str, installed: dict[str, str], settings: dict[str, str]) -> None:
    """CloudFormation would notice the missing zips only during the update, and roll back."""
    wanted = settings.get("Architecture")
    if wanted in (None, installed.get("Architecture")):
        return
    after = installed | settings
    try:
        aws("s3api", "head-object", "--bucket", after["ArtifactBucket"], "--key", f"{after['ArtifactPrefix']}planner-{wanted}.zip")
    except AwsError as error:
        # After any other error CloudFormation may still be able to read the zips.
        if "(404)" in str(error):
            stop(f"The installation has no functions for {wanted}. Nothing was changed.\n"
                 f"Install them from a checkout, or from the folder of a built version that has planner-{wanted}.zip:"
                 + command(app, "infra/deploy", f"Architecture={wanted}"))
