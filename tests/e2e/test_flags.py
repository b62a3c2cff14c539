"""Each flag of `ebb` sets its field of the request, and each input of the Action reaches `ebb`."""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pytest
import yaml

from app import REGION, ROOT, App
from emulator import Emulator
from emulator.command import Command
from other_account import OTHER, STATE, TARGET
from stored_stacks import PARAMETERS, other_bucket

ACTION = ROOT / ".github/actions/teardown"
DECLARED = yaml.safe_load((ACTION / "action.yml").read_text())
# Nothing listens there.
NOWHERE = "http://127.0.0.1:1"

SWITCHES = {"--remove-protection": "removeProtection", "--delete-data": "deleteData", "--delete-retained": "deleteRetained",
            "--delete-logs": "deleteLogs", "--skip-guarded": "skipGuarded", "--skip-final-snapshot": "skipFinalSnapshot",
            "--purge-events": "purgeEvents", "--trust-region": "trustRegion"}
SHARED = f"{' '.join(SWITCHES)} --lock-wait 1m --resource-timeout 45m --stack-region {REGION} --state-prefix team --external-id orders"
OPTIONS = dict.fromkeys(SWITCHES.values(), True) | {"lockWait": 60, "resourceTimeout": ["45m"]}


@pytest.fixture(scope="module")
def app():
    with Emulator() as emulator:
        app = App.deployed(emulator, **PARAMETERS)
        other_bucket(app)
        yield app


@pytest.mark.parametrize(("words", "fields"), [
    (f"plan OldNone --if-exists --retain-resource A --confirm-resource B --allow-nested-child --role-arn {TARGET['roleArn']} --state-bucket {STATE}",
     OPTIONS | {"stack": "OldNone", "region": REGION, "ifExists": True, "retainResources": ["A"], "confirmResources": ["B"], "allowNestedChild": True,
                "target": TARGET | {"externalId": "orders"}, "bucket": STATE, "prefix": "team"}),
    (f"sweep OldNone* --dry-run --name all --older-than 3d --due-tag due --lifetime-tag ttl --tag env=dev --exclude *-x --limit 3 --total-limit 5 "
     f"--account {OTHER} --role-name ebb-target",
     OPTIONS | {"name": "all", "dryRun": True, "totalLimit": 5, "accountIds": [OTHER], "roleName": "ebb-target",
      "externalId": "orders", "prefix": "team",
      "select": {"names": ["OldNone*"], "olderThan": "3d", "dueTag": "due", "lifetimeTag": "ttl", "tags": {"env": "dev"}, "exclude": ["*-x"],
                 "regions": [REGION], "limit": 3}}),
], ids=["plan", "sweep"])
def test_each_flag_sets_its_field_of_the_request(app, ebb, words, fields):
    execution = ebb(*words.split(), *SHARED.split(), "--json").json["execution"]
    request = app.emulator.describe(execution)["input"]
    assert {name: request.get(name) for name in fields} == fields


def test_the_action_passes_its_inputs_to_its_step_and_takes_its_outputs_from_there():
    assert [step["env"]["EBB_INPUTS"] for step in DECLARED["runs"]["steps"] if step.get("id") == "teardown"] == ["${{ toJSON(inputs) }}"]
    outputs = {name: one["value"] for name, one in DECLARED["outputs"].items()}
    assert outputs == {name: f"${{{{ steps.teardown.outputs.{name} }}}}" for name in outputs}


def test_every_input_of_the_action_reaches_ebb(tmp_path):
    """A stand-in for `ebb` answers with what it was given. `test_previews_action.py` has the inputs that do not work with `stack`."""
    stand_in = tmp_path / "ebb"
    stand_in.write_text('#!/bin/sh\necho "{\\"result\\": \\"$* $EBB_EXTERNAL_ID\\"}"\n')
    stand_in.chmod(0o755)
    inputs = {name: "true" if "default" in one else f"the-{name}" for name, one in DECLARED["inputs"].items()
              if name not in ("previews", "grace", "delete-everything")}
    files = {"GITHUB_OUTPUT": str(tmp_path / "outputs"), "GITHUB_STEP_SUMMARY": str(tmp_path / "summary")}
    environment = Command(stand_in, NOWHERE, tmp_path).having(EBB_INPUTS=json.dumps(inputs), GITHUB_API_URL=NOWHERE, **files).environment()
    subprocess.run([sys.executable, "-B", ACTION / "teardown.py"], env=environment, check=True)
    given = re.match(r"result=(.*)", (tmp_path / "outputs").read_text())[1].split()
    others = {"stack": "the-stack", "dry-run": "plan", "app-region": "--region=the-app-region", "external-id": "the-external-id"}
    assert {others.get(name, f"--{name}" if value == "true" else f"--{name}={value}") for name, value in inputs.items()} - set(given) == set()
