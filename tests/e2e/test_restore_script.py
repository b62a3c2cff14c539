"""The script of `ebb restore`, without the work of cdkd. `make interop` runs it with the real cdkd.

Here `cdkd` only notes its arguments. The real one also exits with 0 and writes no state if someone answers its question with no.
"""

import json
import re
import sys

import pytest

from app import REGION, ROOT, App
from aws_cli import aws_cli
from emulator import Emulator, seed
from emulator.command import Command, Ran, Terminal
from pages import sh_commands
from stored_objections import push_unchanged

GROUP = "/aws/lambda/"
# In two runs of the script: its checks read the mark, each run saves the data, and the second one ends that.
REQUESTS_FOR_A_MARK = 19
CDKD = f"""#!{sys.executable} -IS
import json, os, sys
print(json.dumps(sys.argv[1:]), file=open("cdkd.calls", "a"))
sys.exit(int(os.environ.get("CDKD_EXIT", 0)))
"""


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowDeleteRetained="*")


@pytest.fixture
def ebb(ebb, tmp_path):
    cdkd = tmp_path / "node_modules/.bin/cdkd"
    cdkd.parent.mkdir(parents=True)
    cdkd.write_text(CDKD)
    cdkd.chmod(0o755)
    return type(ebb)(ebb.program, ebb.endpoint, tmp_path, ebb.variables)


def torn_down(app, ebb, name, *, has_logs=False):
    stack = seed.StackBuilder(app.emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.table(stack, "Sessions")
    if has_logs:
        seed.log_group(stack, "ApiLogs", GROUP + name)
        stack.rows["ApiLogs"]["deletionPolicy"] = "Retain"
    stack.write(version=14)
    assert ebb("destroy", name, "--yes").code == 0
    app.wait_for_keepers()
    return stack


def torn_down_with_tables(app: App, name: str, count: int) -> seed.StackBuilder:
    """Leaves the tables `Table0`, `Table1` and so on."""
    stack = seed.StackBuilder(app.emulator, name)
    for number in range(count):
        seed.table(stack, f"Table{number}", deletionPolicy="Retain")
    stack.write(version=14)
    app.tear_down(name)
    app.wait_for_keepers()
    return stack


def write_script(ebb: Command, name: str) -> str:
    """Returns the command that runs the script without a terminal."""
    return ebb("restore", name).command("Read the script") + " --yes"


def record_table(stack: seed.StackBuilder) -> None:
    """Writes a state with only the old table."""
    stack.rows = {"Orders": stack.rows["Orders"]}
    stack.write(version=14)


def restored(app: App, ebb: Command, stack: seed.StackBuilder) -> str:
    """Lets a script finish, with the work of cdkd between its two runs. Returns its command."""
    run = write_script(ebb, stack.name)
    assert "cdkd has not imported" in ebb.shell(run).err
    record_table(stack)
    push_unchanged(app, stack)
    finished = ebb.shell(run)
    assert finished.code == 0 and "No data stays saved" in finished.out
    return run


def finish(app: App, ebb: Command, stack: seed.StackBuilder, run: str) -> Ran:
    """Does the work of cdkd for all resources of the stack, and runs the script again."""
    stack.write(version=14)
    push_unchanged(app, stack)
    return ebb.shell(run)


def survivors_of_all_deletes(app: App, stack: seed.StackBuilder) -> list[str]:
    for options in ({}, {"onlyLeftovers": True}):
        app.tear_down(stack.name, ifExists=True, deleteData=True, deleteRetained=True, **options)
        app.wait_for_keepers()
    return stack.survivors()


def calls(ebb):
    return [json.loads(line) for line in (ebb.home / "cdkd.calls").read_text().splitlines()]


def saved(ebb, stack):
    return [one["id"] for one in ebb("leftovers", stack.name, "--json").json["leftovers"] if one["cause"] == "retainResources"]


def test_it_checks_then_saves_and_deploys_nothing_while_an_import_remains(app, ebb):
    stack = torn_down(app, ebb, "Shop")
    context = "note=it's $(touch made), \"a\"\n# Progress: finished"
    written = ebb("restore", "Sh*p", "-c", "pr=42", "-c", context)
    assert re.search(r"Comes back with its data\n  Shop: table Orders\n\nComes back empty\n  Shop: table Sessions\n", written.out)
    run, script = written.command("Read the script") + " --yes", (ebb.home / "restore-Sh-p.sh").read_text()
    again = ebb("restore", "Sh*p")
    assert again.code == 1 and "exists already" in again.err
    assert (ebb.home / "restore-Sh-p.sh").read_text() == script

    refused = ebb.having(CDKD_EXIT="1").shell(run)
    assert refused.code == 1 and "Nothing was changed" in refused.err and "ebb restore Shop" in refused.err
    assert saved(ebb, stack) == []

    for _ in ("first run", "second run"):
        declined = ebb.shell(run)
        assert declined.code == 1 and "cdkd has not imported" in declined.err and "is not finished" in declined.err
        assert saved(ebb, stack) == ["Shop/Orders"]
    assert [(call[0], "--dry-run" in call) for call in calls(ebb)] == [("import", True)] * 2 + [("import", False)] * 2
    assert all(call[-4:] == ["-c", "pr=42", "-c", context] for call in calls(ebb))
    assert not (ebb.home / "made").exists()


def test_the_commands_of_the_guide_write_and_run_the_script(app, ebb):
    stack = torn_down(app, ebb, "Shop-pr-42-Data")
    show, write, run = sh_commands("docs/guide/get-a-stack-back.md")
    listed, written = ebb.shell(show), ebb.shell(write)
    assert listed.code == 0 and "Orders" in listed.out and written.code == 0
    with Terminal(["/bin/sh", "-c", f"cd && {run}"], ebb.environment()) as terminal:
        ran = terminal.end()
    assert "cdkd has not imported" in ran.out and saved(ebb, stack) == ["Shop-pr-42-Data/Orders"]
    assert calls(ebb)[-1][-2:] == ["-c", "pr=42"] and "--yes" not in calls(ebb)[-1]


def test_without_a_terminal_it_changes_nothing_unless_it_gets_a_yes(app: App, ebb: Command) -> None:
    stack = torn_down(app, ebb, "Piped")
    run = write_script(ebb, stack.name)
    script = (ebb.home / "restore-Piped.sh").read_text()
    for wrong in ("sh restore-Piped.sh", "sh restore-Piped.sh --dry-run", f"{run} --dry-run"):
        stopped = ebb.shell(wrong)
        assert stopped.code == 1 and "Nothing was changed" in stopped.err and "--yes" in stopped.err
    assert "as an argument of sh" in ebb.shell("sh -s -- --yes <restore-Piped.sh").err
    assert saved(ebb, stack) == [] and not (ebb.home / "cdkd.calls").exists()
    assert (ebb.home / "restore-Piped.sh").read_text() == script

    assert "cdkd has not imported" in ebb.shell(run).err and saved(ebb, stack) == ["Piped/Orders"]
    assert calls(ebb)[-1][0] == "import" and "--yes" in calls(ebb)[-1]


def test_the_yes_is_for_no_deployment(app: App, ebb: Command) -> None:
    """`cdkd deploy --yes` would agree to replace resources."""
    stack = torn_down(app, ebb, "Whole")
    restored(app, ebb, stack)
    assert ["--yes" in call for call in calls(ebb) if call[0] == "deploy"] == [False, False]


def test_it_ends_its_own_saving_but_not_one_that_a_colleague_makes_in_the_same_second(app: App, ebb: Command) -> None:
    stack = torn_down_with_tables(app, "Racing", 2)
    run = write_script(ebb, stack.name)
    # The script finds this program first. The colleague saves right after the script has.
    wrapper = ebb.home / "node_modules/.bin/ebb"
    colleague = f'case "$*" in *--undo*) ;; save* | *"--check saved"*=*) {ebb.program} save Racing Table0 ;; esac'
    wrapper.write_text(f'#!/bin/sh\n{ebb.program} "$@" || exit\n{colleague}\n')
    wrapper.chmod(0o755)
    assert "cdkd has not imported" in ebb.shell(run).err
    wrapper.unlink()
    assert survivors_of_all_deletes(app, stack) == ["Table0", "Table1"]
    finished = finish(app, ebb, stack, run)
    assert survivors_of_all_deletes(app, stack) == ["Table0"]
    assert finished.code == 0 and "needs:\n  Racing: table Table0\nTo see" in finished.out


def test_a_new_script_ends_the_saving_of_the_one_that_it_replaces(app: App, ebb: Command) -> None:
    stack = torn_down_with_tables(app, "Replaced", 1)
    assert "cdkd has not imported" in ebb.shell(write_script(ebb, stack.name)).err
    stack.write(version=14)
    (ebb.home / "restore-Replaced.sh").unlink()
    run = write_script(ebb, stack.name)
    assert "cdkd has not deployed" in ebb.shell(run).err
    push_unchanged(app, stack)
    finished = ebb.shell(run)
    assert survivors_of_all_deletes(app, stack) == [] and "No data stays saved" in finished.out


def test_it_finishes_if_the_name_of_one_table_is_the_logical_id_of_another(app: App, ebb: Command) -> None:
    stack = seed.StackBuilder(app.emulator, "Twins")
    seed.table(stack, "Orders", deletionPolicy="Retain")
    properties = stack.rows["Orders"]["properties"] | {"TableName": "Orders"}
    arn = stack.client("dynamodb").create_table(**properties)["TableDescription"]["TableArn"]
    stack.add("Twin", "AWS::DynamoDB::Table", "Orders", properties, attributes={"Arn": arn}, deletionPolicy="Retain")
    stack.write(version=14)
    app.tear_down(stack.name)
    app.wait_for_keepers()
    run = write_script(ebb, stack.name)
    assert "cdkd has not imported" in ebb.shell(run).err and sorted(saved(ebb, stack)) == ["Twins/Orders", "Twins/Twin"]
    assert finish(app, ebb, stack, run).code == 0 and survivors_of_all_deletes(app, stack) == []


def test_a_further_table_costs_only_requests_for_its_mark(app: App, ebb: Command) -> None:
    counts = []
    for name, tables in (("Few", 2), ("Many", 12)):
        stack = torn_down_with_tables(app, name, tables)
        run = write_script(ebb, name)
        rules = app.emulator.add_faults(
            {"agent": "cli", "action": "Invoke", "forever": True},
            {"agent": "rust", "match": "/ebb/retained/", "forever": True},
        )
        assert "cdkd has not imported" in ebb.shell(run).err
        assert "No data stays saved" in finish(app, ebb, stack, run).out
        fired = [call["id"] for call in app.emulator.fired()]
        app.emulator.remove_faults(rules)
        counts.append([fired.count(rule) for rule in rules])
    (few_questions, few_marks), (questions, marks) = counts
    assert questions == few_questions > 0
    assert 0 < marks - few_marks <= 10 * REQUESTS_FOR_A_MARK


def test_it_imports_nothing_while_ebb_cannot_tell_that_the_saved_data_is_safe(app: App, ebb: Command) -> None:
    stack = torn_down_with_tables(app, "Unsafe", 2)
    run = write_script(ebb, stack.name)
    reading = {"service": "s3", "action": "GetBucketLifecycle"}
    rules = app.emulator.add_faults({**reading, "code": "AccessDenied", "status": 403, "forever": True})
    for _ in ("first run", "second run"):
        assert "is not finished" in ebb.shell(run).err and len(saved(ebb, stack)) == 2
        assert all("--dry-run" in call for call in calls(ebb))
    app.emulator.remove_faults(rules)
    assert "No data stays saved" in finish(app, ebb, stack, run).out


def test_it_does_not_continue_after_a_later_teardown_has_left_another_table(app: App, ebb: Command) -> None:
    old = torn_down(app, ebb, "Twice")
    run = write_script(ebb, old.name)
    assert "cdkd has not imported" in ebb.shell(run).err
    newer = seed.StackBuilder(app.emulator, old.name)
    seed.table(newer, "Newer", deletionPolicy="Retain", constructPath="Twice/Orders/Resource")
    newer.rows = {"Orders": newer.rows["Newer"]}
    newer.write(version=14)
    push_unchanged(app, newer)
    assert ebb("destroy", newer.name, "--yes").code == 0
    app.wait_for_keepers()

    before = calls(ebb)
    stopped = ebb.shell(run)
    assert calls(ebb) == before
    assert stopped.code == 1 and "has left other data" in stopped.err and "write a new one" in stopped.err

    (ebb.home / "restore-Twice.sh").unlink()
    assert "cdkd has not imported" in ebb.shell(write_script(ebb, old.name)).err
    assert json.dumps({"Orders": newer.physical("Orders")}, separators=(",", ":")) in calls(ebb)[-1]


def test_it_continues_after_a_teardown_of_what_it_has_imported(app: App, ebb: Command) -> None:
    stack = torn_down(app, ebb, "Swept")
    run = write_script(ebb, stack.name)
    assert "cdkd has not imported" in ebb.shell(run).err
    record_table(stack)
    assert "cdkd has not deployed" in ebb.shell(run).err
    assert ebb("destroy", stack.name, "--yes").code == 0
    app.wait_for_keepers()
    assert "cdkd has not imported" in ebb.shell(run).err


@pytest.mark.parametrize("name", ["Closed", "Reopened", "Purged"])
def test_it_reports_no_success_after_the_restored_stack_was_deleted(app: App, ebb: Command, name: str) -> None:
    stack = torn_down(app, ebb, name)
    run = restored(app, ebb, stack)
    again = ebb.shell(run)
    assert again.code == 0 and "has succeeded already" in again.out

    if name == "Purged":
        stack.rows["Orders"]["deletionPolicy"] = "Delete"
        stack.write(version=14)
    assert ebb("destroy", name, "--yes", *(["--purge-events"] if name == "Purged" else [])).code == 0
    app.wait_for_keepers()
    if name == "Reopened":
        empty = seed.StackBuilder(app.emulator, name)
        seed.parameter(empty, "Setting")
        empty.write(version=14)
        push_unchanged(app, empty)
    before = calls(ebb)
    stopped = ebb.shell(run)
    assert stopped.code == 1 and "write a new one" in stopped.err and calls(ebb) == before


def test_it_runs_without_the_lines_of_a_resource_that_is_gone(app: App, ebb: Command) -> None:
    stack = torn_down(app, ebb, "Edited")
    run, file = write_script(ebb, stack.name), ebb.home / "restore-Edited.sh"
    file.write_text("".join(line for line in file.read_text().splitlines(keepends=True) if stack.physical("Orders") not in line))
    assert "cdkd has not deployed Edited" in ebb.shell(run).err
    assert [call[0] for call in calls(ebb)] == ["list", "deploy", "deploy"] and saved(ebb, stack) == []


def test_it_notes_its_progress_in_a_file_without_a_last_line_break(app: App, ebb: Command) -> None:
    stack = torn_down(app, ebb, "Cut")
    run, file = write_script(ebb, stack.name), ebb.home / "restore-Cut.sh"
    for _ in ("first run", "second run"):
        file.write_text(file.read_text().rstrip())
        assert "cdkd has not imported" in ebb.shell(run).err
    record_table(stack)
    push_unchanged(app, stack)
    file.write_text(file.read_text().rstrip())
    assert "No data stays saved" in ebb.shell(run).out
    assert "has succeeded already" in ebb.shell(run).out


def test_it_stops_at_an_old_log_group_and_its_delete_spares_a_newer_one(app, ebb):
    stack = torn_down(app, ebb, "Logs", has_logs=True)
    assert "delete-log-group" not in ebb("leftovers", stack.name, "--json").out
    run = write_script(ebb, stack.name)
    with aws_cli() as folder:
        shell = ebb.having(PATH=f"{folder}:{ebb.program.parent}:/usr/bin:/bin").shell
        stopped = shell(run)
        assert stopped.code == 1 and saved(ebb, stack) == [] and "ApiLogs" in stack.survivors()
        delete = stopped.command("The deployment needs the name")
        assert shell(delete.replace(":000000000000:", ":222222222222:")).code == 1 and "ApiLogs" in stack.survivors()
        assert shell(delete).code == 0 and "ApiLogs" not in stack.survivors()
        assert "cdkd has not imported" in shell(run).err
        stack.client("logs").create_log_group(logGroupName=GROUP + stack.name)
        assert shell(delete).code == 1 and "ApiLogs" in stack.survivors()


def test_what_a_failed_deployment_has_created_does_not_hold_the_old_log_group(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Halfway")
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.log_group(stack, "ApiLogs", GROUP + stack.named("Api"))
    stack.rows["ApiLogs"]["deletionPolicy"] = "Retain"
    stack.write(version=14)
    assert ebb("destroy", stack.name, "--yes").code == 0
    app.wait_for_keepers()
    group, stack.rows = stack.rows["ApiLogs"], {}
    seed.role(stack, "Role")
    seed.function(stack, "Api", "Role")
    seed.parameter(stack, "Link")
    stack.rows["Link"]["properties"]["Value"] = f"arn:aws:logs:{REGION}:000000000000:log-group:{GROUP}{stack.named('Api')}:*"
    stack.write(version=14)
    journal = json.loads((ROOT / "tests/states/buckets/cancelled/cdkd/Shop-pr-7-Api/us-east-1/rollback-journal.json").read_text())
    (segment,), link = journal["segments"], stack.rows["Link"]
    segment["operations"][0] |= {"logicalId": "Link", **{field: link[field] for field in ("resourceType", "physicalId", "properties")}}
    segment["failedOperations"] = []
    app.put(f"cdkd/{stack.name}/{REGION}/rollback-journal.json", journal | {"stackName": stack.name})
    child = seed.StackBuilder(app.emulator, f"{stack.name}~Child")
    child.rows = {"Link": link}
    of_parent = {"version": 14, "parentStack": stack.name, "parentLogicalId": "Child", "parentRegion": REGION}
    child.write(**of_parent)
    run = write_script(ebb, stack.name)
    with aws_cli() as folder:
        stopped = ebb.having(PATH=f"{folder}:{ebb.program.parent}:/usr/bin:/bin").shell(run)
    assert stopped.code == 1 and "delete-log-group" in stopped.out

    # A nested stack that has imported the group holds it.
    child.rows = {"Imported": group}
    child.write(**of_parent)
    (script,) = ebb.home.glob("*.sh")
    script.unlink()
    write_script(ebb, stack.name)
    assert "delete-log-group" not in script.read_text()


def test_an_old_log_group_has_no_delete_while_ebb_may_not_read_other_stacks(app, ebb):
    torn_down(app, ebb, "Unsure", has_logs=True)
    seed.StackBuilder(app.emulator, "Hidden").write(prefix="closed")
    app.emulator.add_faults(
        {"service": "s3", "action": "ListObjectsV2", "match": "closed", "agent": "rust", "code": "AccessDenied", "status": 403, "forever": True}
    )
    written = ebb("restore", "Unsure")
    assert "Ebb may not list" in written.out + written.err
    (script,) = ebb.home.glob("*.sh")
    assert "delete-log-group" not in script.read_text()
    script.unlink()
    app.emulator.remove_faults()
    write_script(ebb, "Unsure")
    assert "delete-log-group" in script.read_text()


@pytest.mark.parametrize(("name", "cause"), [("Saved", "someone has saved it"), ("Needed", "Monitoring")])
def test_a_saved_or_needed_log_group_has_its_cause_and_no_delete(app, ebb, name, cause):
    stack = torn_down(app, ebb, name, has_logs=True)
    if name == "Saved":
        assert ebb("save", name, "ApiLogs").code == 0
    else:
        other = seed.StackBuilder(app.emulator, "Monitoring")
        seed.parameter(other, "Link")
        other.rows["Link"]["properties"]["Value"] = f"arn:aws:logs:{REGION}:000000000000:log-group:{GROUP}{name}:*"
        other.write()
    run = write_script(ebb, name)
    with aws_cli() as folder:
        stopped = ebb.having(PATH=f"{folder}:{ebb.program.parent}:/usr/bin:/bin").shell(run)
    assert stopped.code == 1 and cause in stopped.out and "delete-log-group" not in stopped.out
    assert "ApiLogs" in stack.survivors()


def test_a_stack_of_which_nothing_is_left_is_not_taken_for_deployed(app: App, ebb: Command) -> None:
    checked = ebb("restore", "Traceless", "--check", "deployed")
    assert checked.code == 1 and "cdkd has not deployed Traceless" in checked.err


def test_a_living_or_unknown_stack_gets_no_script(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Living")
    seed.table(stack, "Orders")
    stack.write()
    for name, why in (("Living", "no stack of that name is deleted"), ("Unknown", "knows no stack Unknown")):
        ran = ebb("restore", name)
        assert ran.code == 1 and why in ran.err
    assert not list(ebb.home.glob("*.sh"))


@pytest.mark.parametrize("verb", ["restore", "leftovers"])
def test_a_pattern_that_is_longer_than_any_name_is_refused(app: App, ebb: Command, verb: str) -> None:
    refused = ebb(verb, "A" * 100_000 + "*")
    assert refused.code == 1 and "at most 512 characters" in refused.err
