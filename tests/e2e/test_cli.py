"""The command `ebb` in the account of the app. AWS's APIs judge what it has done."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator

import pytest

from app import REGION, App
from emulator import Emulator, seed, until


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, DenyStacks="Prod*")


def tiny(app, title, **fields):
    stack = seed.StackBuilder(app.emulator, title)
    seed.queue(stack, "Jobs")
    seed.parameter(stack, "Setting")
    stack.write(**fields)
    return stack


def slow(app, title):
    """A stack, and a delete that its teardown waits for."""
    stack = tiny(app, title)
    for number in range(8):
        seed.parameter(stack, f"Step{number}", needs=[f"Step{number - 1}" if number else "Setting"])
    stack.write()
    return stack, app.hold_delete(stack, "Step5")


def is_whole(stack):
    return stack.survivors() == list(stack.rows)


def foreign_lock(app, stack):
    now = int(time.time() * 1000)
    app.put(f"cdkd/{stack.name}/{REGION}/lock.json", {"owner": "jo@build:7", "timestamp": now, "expiresAt": now + 900_000, "operation": "deploy"})


# ---- destroy and plan


def test_the_plan_names_what_goes_with_its_contents(app, ebb, small):
    stack = small(app)
    assert "Lost for good\n  Carts  DynamoDB::Table, with its contents\n" in ebb("plan", stack.name).out
    assert "with its contents" not in ebb("plan", stack.name, "--retain-resource", "Carts").out


def test_a_pipeline_closes_twice(app, ebb):
    stack, other = tiny(app, "Preview-101"), tiny(app, "Preview-102")
    unasked = ebb("destroy", stack.name)
    assert (unasked.code, unasked.err) == (1, "error: nothing was changed: to tear down Preview-101 without a terminal, add --yes\n")
    assert "Delete 2 resources" in unasked.out and is_whole(stack)

    first = ebb("destroy", stack.name, "--yes", "--if-exists")
    assert (first.code, first.err, stack.survivors(), app.state(stack.name)) == (0, "", [], None)
    assert "  deleted   Jobs (SQS::Queue" in first.out and "Preview-101: Deleted. 2 resources deleted." in first.out and "\x1b" not in first.out

    second = ebb("destroy", stack.name, "--yes", "--if-exists", "--json")
    assert (second.code, second.json["result"], second.json["exitCode"]) == (0, "NothingToDo", 0)
    strict = ebb("destroy", stack.name, "--yes")
    assert strict.code == 1 and "StackNotFound" in strict.out and other.name not in strict.out and is_whole(other)

    saved = ebb.shell(first.command("To save the report") + " --json")
    assert "Preview-101" in (ebb.home / saved.json["file"]).read_text()
    assert ebb("watch", stack.name, "--json").json["result"] == "Deleted", "it finds a teardown that has ended"


def test_a_refusal_exits_with_1_and_its_printed_command_ends_the_stack(app, ebb):
    stack = tiny(app, "Filled")
    seed.bucket(stack, "Uploads", objects=1)
    stack.write()
    planned = ebb("plan", stack.name, "--json")
    assert (planned.code, planned.json["result"], planned.json["exitCode"]) == (1, "DryRun", 1)
    assert ebb("plan", stack.name, "--skip-guarded").code == 2
    refused = ebb("destroy", stack.name, "--yes")
    assert refused.code == 1 and "Filled: Refused." in refused.out and is_whole(stack)
    command = refused.command("To delete it too")
    assert command == "ebb destroy Filled --delete-data"
    assert f"{command} --stack-region {REGION}" in [one["command"] for one in planned.json["nextCommands"]]
    assert refused.out.startswith("Started the teardown of Filled.\nFilled: Refused.")
    assert refused.out.count("the bucket is not empty") == 1
    page = app.read(ebb("destroy", stack.name, "--yes", "--json").json["report"]["html"].split("/", 3)[3]).decode()
    assert page.count('<div class="card bad">') == 1 and "had not started" not in page, "only the bucket is a problem"
    assert ebb.shell(f"{command} --yes").code == 0 and stack.survivors() == []


def test_a_stack_that_is_left_in_part_exits_with_2(app, ebb):
    stack = tiny(app, "Stuck")
    app.emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": "Stuck-Jobs", "forever": True,
                             "code": "AccessDenied", "status": 403})
    left = ebb("destroy", stack.name, "--yes", "--json")
    assert (left.code, left.json["result"], stack.survivors()) == (2, "Partial", ["Jobs"])
    assert "deleted in part" in ebb("list", "stuck").out
    (retaining,) = (one["command"] for one in left.json["nextCommands"] if "--retain-resource Jobs" in one["command"])
    assert ebb.shell(f"{retaining} --yes").code == 0 and (stack.survivors(), app.state(stack.name)) == (["Jobs"], None)
    (leftover,) = ebb("leftovers", "Stuck", "--json").json["leftovers"]
    assert (leftover["stack"], leftover["physicalId"]) == ("Stuck", stack.physical("Jobs"))
    assert stack.physical("Jobs") in ebb("leftovers", "--verbose").out


def test_several_stacks_go_in_the_order_of_their_imports_and_a_guardrail_holds(app, ebb):
    base = tiny(app, "Base", outputs={"Shared": "value"}, exportNames=["Shared"])
    user = tiny(app, "User", imports=[{"sourceStack": "Base", "sourceRegion": REGION, "exportName": "Shared"}])
    prod = tiny(app, "ProdDb")
    ran = ebb("destroy", "Base", "ProdDb", "User", "--yes", "--json")
    ends = [(end["stack"], end["result"]) for end in map(json.loads, ran.out.splitlines())]
    assert (ran.code, ends) == (1, [("ProdDb", "Refused"), ("User", "Deleted"), ("Base", "Deleted")])
    assert base.survivors() == user.survivors() == [] and is_whole(prod)


def test_on_a_terminal_it_asks_for_the_name_and_runs_only_the_plan_that_it_has_shown(app, ebb):
    stack = tiny(app, "Asked")
    for typed, meanwhile, said in (("asked", None, "you typed asked, not Asked"), ("Asked", stack.write, "deployed again")):
        with ebb.on_terminal("destroy", stack.name) as terminal:
            terminal.shows("To tear down Asked, type Asked: ")
            if meanwhile:
                meanwhile()
            terminal.type(f"{typed}\n")
            ended = terminal.end()
        assert ended.code == 1 and said in " ".join(ended.out.split()) and is_whole(stack)
    with ebb.on_terminal("destroy", stack.name) as terminal:
        terminal.shows("type Asked: ")
        terminal.type("Asked\n")
        assert terminal.end().code == 0 and b"\x1b[32m" in terminal.raw
    assert stack.survivors() == []


def test_ctrl_c_stops_watching_and_says_how_to_stop_the_teardown(app, ebb):
    stack, delete = slow(app, "Slow")
    with ebb.on_terminal("destroy", stack.name, "--yes") as terminal:
        terminal.shows("of 10 deleted")
        delete.wait()
        terminal.type("\x03")
        ended = terminal.end()
    execution = app.emulator.executions(app.outputs["TeardownStateMachineArn"])
    (running,) = (one["executionArn"] for one in execution if one["status"] == "RUNNING")
    assert ended.code == 130 and "The teardown of Slow continues in AWS." in ended.out
    assert "being deleted" in ebb("list", "Slow").out
    assert "ebb stop" in ebb("unlock", stack.name, "--yes").err and app.lock(stack.name)
    assert ebb.shell(ended.command("To stop it")).code == 0 and app.emulator.wait(running)["status"] == "ABORTED"
    watched = ebb.shell(ended.command("To follow it"))
    assert watched.code == 130 and ebb("stop", stack.name).code == 1
    until(lambda: app.lock(stack.name) is None)
    delete.release()
    app.wait_for_segments(running)
    assert stack.survivors()
    started = ebb.shell(watched.command("To continue") + " --yes --no-wait --json")
    assert (started.code, started.json["result"]) == (0, "Started")
    assert ebb("watch", started.json["execution"]).code == 0 and stack.survivors() == []


# ---- keep, unlock, list, sweep


def test_a_kept_stack_is_refused_until_it_is_released(app, ebb):
    stack = tiny(app, "Demo")
    assert ebb("keep", "Dmeo", "--for", "7d").code == 1 and not app.keys("ebb/kept/cdkd/Dmeo")
    assert ebb("keep", stack.name, "--for", "7d", "--who", "Ana", "--why", "load test").code == 0
    days = (json.loads(app.read(f"ebb/kept/cdkd/Demo/{REGION}.json"))["until"] / 1000 - time.time()) / 86400
    assert 6.99 < days <= 7
    assert ebb("keep", stack.name, "--for", "1d", "--json").json["result"] == "KeptLonger"
    assert "kept until" in ebb("list", "demo").out
    refused = ebb("destroy", stack.name, "--yes")
    assert refused.code == 1 and "load test" in refused.out and is_whole(stack)
    assert ebb.shell(refused.command("To release it")).code == 0
    assert ebb("release", stack.name, "--json").json["result"] == "NothingToDo"
    assert ebb("plan", stack.name).code == 0


def test_a_lock_is_removed_only_if_it_is_the_one_that_was_shown(app, ebb):
    stack = tiny(app, "Locked")
    foreign_lock(app, stack)
    (listed,) = ebb("list", stack.name, "--json").json["stacks"]
    assert (listed["resources"], listed["status"][0]["lock"]["owner"]) == (2, "jo@build:7")
    with ebb.on_terminal("destroy", stack.name) as terminal:
        unasked = terminal.end()
    assert unasked.code == 1 and "Refused. The stack is locked by jo@build:7" in unasked.out and "type Locked" not in unasked.out
    held = ebb("destroy", stack.name, "--yes")
    assert held.code == 1 and "LockHeld" in held.out and is_whole(stack)
    assert ebb("unlock", stack.name).code == 1 and app.lock(stack.name)
    with ebb.on_terminal("unlock", stack.name) as terminal:
        terminal.shows("type Locked: ")
        foreign_lock(app, stack)
        terminal.type("Locked\n")
        assert "its holder still runs" in terminal.end().out and app.lock(stack.name)
    assert ebb.shell(held.command("To remove the lock") + " --yes").code == 0 and app.lock(stack.name) is None


def test_a_sweep_leaves_a_stack_that_is_deployed_while_it_asks(app, ebb):
    same, changed = tiny(app, "Asked-1"), tiny(app, "Asked-2")
    with ebb.on_terminal("sweep", "Asked-*") as terminal:
        terminal.shows("type 2 stacks: ")
        seed.table(changed, "Orders")
        changed.write(lastModified=int(time.time() * 1000))
        terminal.type("2 stacks\n")
        ended = terminal.end()
    assert same.survivors() == [] and is_whole(changed) and "Not chosen\n  Asked-2\n    It was deployed on" in ended.out


def test_a_sweep_deletes_only_the_stacks_that_it_has_shown(app, ebb):
    shown = [tiny(app, f"Old-{number}") for number in (1, 2)]
    assert "add --yes" in ebb("sweep", "Old-*").err and all(map(is_whole, shown))
    with ebb.on_terminal("sweep", "Old-*") as terminal:
        terminal.shows("type 2 stacks: ")
        later = tiny(app, "Old-3")
        terminal.type("2 stacks\n")
        ended = terminal.end()
    assert ended.code == 0 and [stack.survivors() for stack in shown] == [[], []] and is_whole(later)
    assert ebb.shell(ended.command("To save the report") + " -o sweep.html").code == 0 and "Old-2" in (ebb.home / "sweep.html").read_text()
    assert ebb("sweep", "Old-*", "--older-than", "1d", "--dry-run", "--json").json["counts"]["chosen"] == 0
    assert ebb("sweep", "Old-*", "--yes", "--json").json["result"] == "Deleted" and later.survivors() == []


# ---- doctor


def samples(app):
    """Everything that `ebb doctor --teardown` has made and that still exists."""
    client = app.emulator.direct_client
    names = [*client("sqs").list_queues().get("QueueUrls", []), *(one["Name"] for one in client("ssm").describe_parameters()["Parameters"]),
             *(group["Name"] for group in client("scheduler").list_schedule_groups()["ScheduleGroups"]), *app.keys("cdkd/")]
    # As after cdkd's destroy, events and the list of retained resources outlive a stack.
    return [name for name in names if "Doctor" in name and "/deployments/" not in name]


def statuses(ran):
    return {check["check"]: check["status"] for check in ran.json["checks"]}


def test_the_doctor_lets_ebb_tear_down_a_stack_of_its_own(app, ebb):
    tiny(app, "Bystander")
    mark = app.emulator.mark()
    ran = ebb("doctor", "--teardown", "--json")
    found = statuses(ran)
    assert (ran.code, found["conditional writes"], found["states"], found["mails"], found["teardown"]) == (0, "ok", "ok", "warning", "ok")
    assert samples(app) == [] and app.keys("ebb/selftest/") == []
    deletes = {(call["agent"], call["action"]) for call in app.changes(mark) if call["action"].startswith("Delete")}
    assert deletes == {("rust", "DeleteQueue"), ("rust", "DeleteParameter"), ("rust", "DeleteResource")}
    (own_delete,) = [call for call in app.emulator.journal(agent="cli", since=mark) if call["action"].startswith("Delete")]
    assert "/retained.json" in str(own_delete)


@pytest.mark.parametrize(("fault", "flags", "said"), [
    ({"service": "sqs", "action": "DeleteQueue", "agent": "rust"}, [], "ended with the result Partial"),
    ({"service": "scheduler", "action": "CreateScheduleGroup"}, [], "you may not call scheduler:CreateScheduleGroup"),
    (None, ["--stack-prefix", "ProdDoctor"], "--stack-prefix"),
])
def test_the_doctor_cleans_up_after_a_failure(app, ebb, fault, flags, said):
    if fault:
        app.emulator.add_faults({**fault, "forever": True, "code": "AccessDenied", "status": 403})
    ran = ebb("doctor", "--teardown", "--json", *flags)
    assert (ran.code, statuses(ran)["teardown"], statuses(ran)["clean-up"]) == (1, "failed", "ok")
    assert said in ran.err and samples(app) == []


def test_the_doctor_cleans_up_after_ctrl_c(app, ebb):
    create = app.emulator.hold(service="ssm", action="PutParameter", match="-Second")
    with ebb.on_terminal("doctor", "--teardown") as terminal:
        terminal.shows("Making the stack")
        create.wait()
        assert samples(app)
        terminal.type("\x03")
        terminal.shows("Cleaning up first")
        create.release()
        assert terminal.end().code == 130
    assert samples(app) == []


def test_the_doctor_names_what_is_wrong(app, ebb):
    sqs, key = app.emulator.client("sqs"), f"cdkd/Newer/{REGION}/state.json"
    queue = sqs.get_queue_url(QueueName="ebb-undelivered")["QueueUrl"]
    sqs.send_message(QueueUrl=queue, MessageBody="{}")
    app.put(key, {"version": 999, "stackName": "Newer", "region": REGION, "resources": {}})
    ran = ebb("doctor", "--json")
    sqs.purge_queue(QueueUrl=queue)
    app.emulator.direct_client("s3").delete_object(Bucket=seed.builder.STATE_BUCKET, Key=key)
    assert (ran.code, statuses(ran)["states"], statuses(ran)["deliveries"]) == (1, "failed", "failed") and "Newer in us-east-1" in ran.err
    missing = ebb("doctor", "--teardown", "--state-bucket", "no-such-bucket", "--json")
    assert (missing.code, statuses(missing)["state bucket"], samples(app)) == (1, "failed", [])


# ---- signing in, and errors


def test_each_common_error_is_one_sentence_with_the_fix(app, ebb):
    def error(ran):
        assert (ran.code, ran.out, ran.err.count("\n")) == (1, "", 1)
        return ran.err.removeprefix("error: ").strip()

    nobody = ebb.having(AWS_ACCESS_KEY_ID=None, AWS_SECRET_ACCESS_KEY=None)
    assert error(nobody("list")) == "no AWS credentials were found: sign in (`aws login` or `aws sso login`), or name a profile with --profile"
    assert error(ebb.having(AWS_REGION=None)("list")).startswith("no AWS region is set: ")
    assert error(ebb("list", "--app-name", "other")).startswith("there is no Ebb named other in account 000000000000 and region us-east-1: install")
    app.emulator.add_faults({"service": "stepfunctions", "action": "StartExecution", "agent": "cli", "code": "AccessDeniedException"})
    denied = error(ebb("destroy", "Any", "--yes"))
    assert denied == "you may not call states:StartExecution: attach the policy ebb-us-east-1-pipeline to your user or role"


def test_wrong_arguments_exit_with_1_and_start_nothing(app, ebb):
    mark = app.emulator.mark()
    for arguments, said in (
        (["destroy", "Shop", "--delete-dta"], "--delete-dta"),
        (["destroy", "Shop", "Preview-*", "--yes"], "not a pattern"),
        (["destroy", "Shop_1", "--yes"], "\"Shop_1\" is not a stack's name"),
        (["destroy", "Shop", "--yes", "--role-arn", "admin"], "--role-arn is not a role's ARN"),
        (["keep", "Shop", "--for", "3m"], "minutes or months"),
        (["sweep", "--yes"], "say which stacks"),
        (["sweep", "--older-than", "soon", "--yes"], "--older-than"),
    ):
        ran = ebb(*arguments, "--json")
        assert (ran.code, ran.json["result"]) == (1, "InvalidRequest") and said in ran.json["message"]
    assert ebb("destroy", "Preview-*", "--json").json["nextCommands"][0]["command"].startswith("ebb sweep 'Preview-*'")
    assert app.emulator.journal(agent="cli", since=mark) == []


def test_a_profile_with_a_credential_process_wins_over_the_environment(app, ebb):
    (ebb.home / ".aws").mkdir()
    (ebb.home / "keys.json").write_text(json.dumps({"Version": 1, "AccessKeyId": "test", "SecretAccessKey": "test"}))
    (ebb.home / ".aws/config").write_text(f"[profile team]\nregion = {REGION}\ncredential_process = cat {ebb.home}/keys.json\n"
                                          f"[profile broken]\nregion = {REGION}\ncredential_process = false\n")
    elsewhere = ebb.having(AWS_ACCESS_KEY_ID="999999999999", AWS_REGION=None)
    assert elsewhere("list", "--profile", "team", "--json").json["account"] == "000000000000"
    assert ebb.having(AWS_ACCESS_KEY_ID=None, AWS_SECRET_ACCESS_KEY=None, AWS_PROFILE="team")("list").code == 0
    assert elsewhere("list", "--profile", "broken").err.startswith("error: your AWS credentials cannot be loaded")


def test_keys_beside_a_profile_in_the_environment_win_with_a_warning(app, ebb):
    (ebb.home / ".aws").mkdir()
    (ebb.home / ".aws/config").write_text("[profile sandbox]\naws_access_key_id = 999999999999\naws_secret_access_key = test\n")
    both = ebb.having(AWS_PROFILE="sandbox")
    as_json, as_text = both("list", "--json"), both("list")
    assert json.loads(as_json.out)["account"] == "000000000000" and "AWS_PROFILE" not in as_text.out
    assert as_json.err.count("are both set") == as_text.err.count("are both set") == 1
    assert "AWS_PROFILE" not in ebb("list").err


def test_a_shell_completes_commands(app, ebb):
    completed = ebb.shell("""bash -c 'source <(ebb completions bash); COMP_WORDS=(ebb des) COMP_CWORD=1; _ebb ebb des ebb; echo "${COMPREPLY[@]}"'""")
    assert completed.out == "destroy\n"
