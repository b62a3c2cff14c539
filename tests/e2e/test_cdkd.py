"""What cdkd's users expect, and what happens when cdkd moves on: advice, timeouts, construct paths, old and new forms of the state."""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pytest

import fleet
from app import REGION, ROOT, error, message, outcome
from emulator import seed
from in_bucket import reports
from outcomes import DELETED

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

# With only a stack's name, this command of cdkd drops the stack's records in every region.
DROPS_A_STACK = re.compile(r"state\W+orphan")
NEWER = {"version": 20, "minReaderVersion": 17}
DUE = {"teardown-after": "2020-01-01"}


def sweep(app, names, **fields):
    return app.sweep({"name": "night", "confirm": "night", "select": {"stacks": names, "dueTag": "teardown-after"}, **fields})


def contents(app, stack):
    viewer = Dashboard(app.emulator, app.outputs["DashboardName"])
    return " ".join(viewer.press(viewer.show("Stacks", find=stack.name), stack.name).text.split())


def test_no_text_names_the_command_that_drops_a_stack():
    listed = subprocess.run(["git", "ls-files", "-z", ":!tests/released"], cwd=ROOT, capture_output=True, text=True, check=True)
    files = [ROOT / name for name in listed.stdout.split("\0") if name]
    assert ROOT / "docs/reference/troubleshooting.md" in files and ROOT / "functions/model/src/cause/reason.rs" in files
    # With the path of a construct, such as Shop/Orders, the command drops only that construct.
    command = re.compile(r"cdkd\s+(state\s+orphan|orphan(?! \w+/))")
    naming = {str(file.relative_to(ROOT)) for file in files if file.is_file() and command.search(file.read_text(errors="replace"))}
    # It is the way out only for a stack that CloudFormation has, and these files give it with --stack-region.
    # These only say what Ebb does after someone has run it.
    naming -= {"docs/rules/origin.md", "functions/engine/src/leftovers/retained_by_cdkd.rs", "functions/model/src/cdkd/history/destroyed.rs",
               "tests/mutants/mutants.toml"}
    assert naming <= {
        "docs/reference/results.md", "docs/rules/data-loss.md", "docs/rules/teardowns.md", "functions/model/src/cause/refusal.rs",
        "functions/render/src/command/other_tools.rs", "tests/e2e/test_cloudformation.py", "tests/tests/ways_out/cloudformation.rs",
    }


def test_pasted_advice_gives_up_only_the_resource_that_it_names(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Stuck"))
    twin = seed.StackBuilder(fast_app.emulator, stack.name, "eu-west-1")
    for one in (stack, twin):
        seed.queue(one, "Jobs")
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Seed", "Handler", mode="fail", needs=["Jobs"])
    stack.write()
    other_region = twin.write()
    before = fast_app.read(other_region)

    found = fast_app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial")
    report, page = reports(fast_app, found)
    texts = [json.dumps(found["cause"]), json.dumps(report), page, fast_app.notification(found["executionArn"])["text"]]
    assert all("retainResources" in text for text in texts[:2]) and all("--retain-resource Seed" in text for text in texts[2:])
    assert not any(DROPS_A_STACK.search(text) for text in texts)

    again, retaining = (one["input"] for one in report["nextInputs"])
    assert error(fast_app.run(again)) == ("FAILED", "Partial")
    assert set(stack.survivors()) <= set(fast_app.state(stack.name)["resources"]), "what exists is still recorded"
    ended = fast_app.run(retaining)
    assert outcome(ended) == DELETED and stack.survivors() == ["Seed"]
    assert f"{stack.name}/Seed" in [left["id"] for left in reports(fast_app, ended)[0]["leftovers"]]
    assert fast_app.read(other_region) == before and twin.survivors() == ["Jobs"]


def test_a_delete_fails_after_the_time_that_the_request_gives_its_type(app, name):
    stack = seed.StackBuilder(app.emulator, name("Slow"))
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Patient", "Handler", mode="later", Seconds=5)
    seed.custom_resource(stack, "Hanging", "Handler", mode="silent", kind="Custom::Hanging")
    stack.write()

    wrong = app.tear_down(stack.name, resourceTimeout="1h30m")
    assert error(wrong) == ("FAILED", "InvalidRequest") and "`resourceTimeout` must be a number with s, m or h" in message(wrong)

    # The value for all types does not shorten the time of a custom resource.
    values = ["2s", "Custom::Hanging=2s"]
    found = app.tear_down(stack.name, resourceTimeout=values)
    assert error(found) == ("FAILED", "Partial"), found
    [left] = found["cause"]["left"]
    assert (left["id"], left["code"], left["constructPath"]) == (f"{stack.name}/Hanging", "ResourceTimeout", f"{stack.name}/Hanging/Resource")
    assert left["reason"].startswith("not deleted after 2.0 s")
    assert "Patient" not in stack.survivors() and "Hanging" in stack.survivors() and "Hanging" in app.state(stack.name)["resources"]
    assert found["cause"]["nextInputs"][0]["input"]["resourceTimeout"] == values


def test_a_sweep_gives_its_timeout_to_its_teardowns(app, name):
    stack = fleet.stack(app.emulator, name("Busy"), tags=DUE)
    app.emulator.add_faults({"service": "ssm", "action": "DeleteParameter", "match": f"/{stack.name}/", "forever": True, "status": 500,
                             "code": "InternalServerError"})
    found = sweep(app, [stack.name], resourceTimeout="1s")
    assert fleet.results(found) == {stack.name: "Partial"} and stack.survivors() == ["First"]
    [key] = [key for key in app.keys(f"ebb/runs/cdkd/{stack.name}/") if key.endswith(".report.json")]
    assert {row["id"]: row.get("code") for row in json.loads(app.read(key))["resources"]}[f"{stack.name}/First"] == "ResourceTimeout"


def test_plan_report_and_dashboard_show_construct_paths(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Paths"))
    seed.table(stack, "Orders3F2A", protected=True)
    seed.parameter(stack, "Imported")
    path = stack.rows["Orders3F2A"]["constructPath"] = f"{stack.name}/Storage/<Orders>/Resource"
    del stack.rows["Imported"]["constructPath"]
    stack.write()

    assert f"Orders3F2A ({path})" in contents(fast_app, stack)
    plan = fast_app.run({"stack": stack.name, "dryRun": True})
    assert [(row["id"], row["constructPath"]) for row in plan["output"]["plan"]["guarded"]] == [(f"{stack.name}/Orders3F2A", path)]
    found = fast_app.tear_down(stack.name, removeProtection=True)
    assert outcome(found) == DELETED and stack.survivors() == []
    for report, page in (reports(fast_app, plan), reports(fast_app, found)):
        paths = {row["id"]: row.get("constructPath") for row in report["resources"]}
        assert paths == {f"{stack.name}/Orders3F2A": path, f"{stack.name}/Imported": None}
        assert "Storage/&lt;Orders&gt;/Resource" in page and "<Orders>" not in page


def test_a_newer_state_is_read_and_never_changed(fast_app, name):
    due = fleet.stack(fast_app.emulator, name("NewerDue"), tags=DUE, **NEWER)
    later = fleet.stack(fast_app.emulator, name("NewerLater"), tags={"teardown-after": "2999-01-01"}, **NEWER)
    protected = fleet.stack(fast_app.emulator, name("NewerKept"), tags=DUE | {"ebb:protect": "true"}, **NEWER)
    before = fast_app.versions("cdkd/Newer")

    found = fast_app.tear_down(due.name)
    assert error(found) == ("FAILED", "UnsupportedVersion") and "does not change it" in message(found)
    assert outcome(sweep(fast_app, [later.name, protected.name])) == ("SUCCEEDED", "NothingToDo"), "their tags were read"
    found = sweep(fast_app, [due.name, later.name])
    assert error(found) == ("FAILED", "Partial") and fleet.left(found) == {due.name: "UnsupportedVersion", later.name: "NotDue"}
    shown = contents(fast_app, due)
    assert "SQS::Queue" in shown and "schema version 20" in shown
    assert fast_app.versions("cdkd/Newer") == before and fleet.deleted([due, later, protected]) == [] and due.survivors() == list(due.rows)


def test_a_newer_nested_stack_keeps_its_parent_whole(fast_app, name):
    parent = seed.StackBuilder(fast_app.emulator, name("Parent"))
    child = seed.StackBuilder(fast_app.emulator, f"{parent.name}~Child")
    seed.queue(parent, "Jobs")
    parent.add("Child", "AWS::CloudFormation::Stack", f"arn:cdkd-local:{REGION}:000000000000:nested-stack/{parent.name}/Child", {})
    parent.write()
    links = {"parentStack": parent.name, "parentLogicalId": "Child", "parentRegion": REGION}
    child.write(**links, **NEWER)
    found = fast_app.tear_down(parent.name)
    assert error(found) == ("FAILED", "UnsupportedVersion") and child.name in message(found)
    assert seed.exists(fast_app.emulator, parent.rows["Jobs"])
    child.write(**links, version=19, minReaderVersion=17)
    assert outcome(fast_app.tear_down(parent.name)) == DELETED and not seed.exists(fast_app.emulator, parent.rows["Jobs"])


def test_plan_and_report_name_unknown_fields_without_their_values(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Unknown"))
    seed.parameter(stack, "First", keepUntil="hunter2")
    stack.write(pendingHooks=["hunter2"])
    for found in (fast_app.run({"stack": stack.name, "dryRun": True}), fast_app.tear_down(stack.name)):
        report, page = reports(fast_app, found)
        assert found["output"]["unknownFields"] == report["unknownFields"] == ["pendingHooks", "resources.*.keepUntil"]
        assert "resources.*.keepUntil" in page and "warnings" not in found["output"]
        assert "hunter2" not in json.dumps([found["output"], report, page])
    assert stack.survivors() == []


@pytest.mark.parametrize("version", [8, 11, 13, 16, 19])
def test_a_state_keeps_its_form_until_it_is_deleted(fast_app, name, version):
    stack = seed.StackBuilder(fast_app.emulator, name("Form"))
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "First", needs=["Jobs"])
    stack.write(version=version)
    before = fast_app.state(stack.name)
    fast_app.emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": stack.named("Jobs"), "forever": True, "code": "InvalidAddress"})
    assert error(fast_app.tear_down(stack.name)) == ("FAILED", "Partial")
    state = fast_app.state(stack.name)
    assert (state["version"], state["resources"]) == (version, {"Jobs": before["resources"]["Jobs"]})
    assert state.get("retiredNameGenerations") == ({"First": 0} if version >= 13 else None)
    fast_app.emulator.remove_faults()
    found = fast_app.tear_down(stack.name)
    assert outcome(found) == DELETED and stack.survivors() == [] and "warnings" not in found["output"]
