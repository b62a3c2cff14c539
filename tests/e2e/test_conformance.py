"""`make conformance` refuses an account that is in use, and its clean-up deletes only what the run has made. No test here needs cdkd."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import boto3
import pytest

from app import ACCOUNT, REGION, ROOT, STATE_BUCKET
from conformance import bootstrap_key, census, evidence, guard, ledger, trail
from conformance.cleanup import Cleanup
from conformance.ledger import Ledger
from conformance.probes import Probes
from conformance.steps import Steps
from emulator import Emulator, seed
from interop.account import Account
from interop.cdkd import Cdkd, FailedError, environment

MARK = "Ebbtest12345678"
ASKED = "Type the account's ID to go on"
TRUST = json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": {"AWS": ACCOUNT}, "Action": "sts:AssumeRole"}]})
STATE = json.dumps({"stackName": "Shop", "resources": {}})
Program = Callable[..., tuple[int, str]]


@pytest.fixture
def account(emulator: Emulator, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Account:
    monkeypatch.chdir(tmp_path)
    return Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0.5)


@pytest.fixture
def program(account: Account) -> Program:
    """Runs the program with an input and variables. Its cdkd is a command that does nothing, and it finds no AWS CLI."""
    def run(answer: str = "", **variables: str) -> tuple[int, str]:
        given = account.variables | {"ACCOUNT": ACCOUNT, "CDKD": f"{sys.executable} -c pass", "PATH": os.devnull} | variables
        done = subprocess.run([sys.executable, "-B", ROOT / "tests/conformance"], env=given, input=answer, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    return run


def put(emulator: Emulator, bucket: str, key: str, body: str = STATE) -> None:
    emulator.client("s3").put_object(Bucket=bucket, Key=key, Body=body)


@pytest.mark.parametrize(("variables", "cause"), [
    ({"ACCOUNT": ""}, "ACCOUNT must be the 12 digits"),
    ({"ACCOUNT": "210987654321"}, f"those of account {ACCOUNT}, not of 210987654321"),
    ({"SLOW": "yes"}, "SLOW must be 1 or 0"),
    ({"AWS_PROFILE": "sandbox"}, "Set either AWS_PROFILE or keys"),
    ({"AWS_SESSION_TOKEN": "test", "AWS_CREDENTIAL_EXPIRATION": "2020-01-01T00:00:00Z"}, "The credentials do not work. Sign in"),
])
def test_wrong_arguments_and_credentials_are_refused(emulator: Emulator, program: Program, variables: dict[str, str], cause: str) -> None:
    code, said = program(ACCOUNT, **variables)
    assert (code, emulator.journal()) == (1, []) and cause in said and ASKED not in said, said


def test_credentials_that_end_before_the_run_are_refused() -> None:
    variables = {"AWS_SESSION_TOKEN": "test", "AWS_CREDENTIAL_EXPIRATION": (datetime.now(UTC) + timedelta(hours=4)).isoformat()}
    with pytest.raises(guard.RefusedError, match="the run can take 5 hours. Use a profile"):
        guard.check_credentials(variables, hours=5)
    assert guard.check_credentials(variables, hours=2) == []
    assert "must last 2 hours" in guard.check_credentials({"AWS_SESSION_TOKEN": "test"}, hours=2)[0]


def test_it_says_what_it_creates_and_goes_on_only_with_the_id_of_the_account(emulator: Emulator, program: Program) -> None:
    code, said = program("yes\n", SLOW="1")
    assert code == 1 and all(text in said for text in ("MySQL database", "about 1 USD", ASKED, f"add CONFIRM={ACCOUNT}")), said
    assert "KMS key alias/cdkd-noecho-mac" in said.partition(ASKED)[0]
    code, said = program(CONFIRM=ACCOUNT, AWS_SESSION_TOKEN="test", AWS_CREDENTIAL_EXPIRATION="2999-01-01T00:00:00Z")
    assert code == 1 and "MySQL" not in said and ASKED not in said and "The run needs the AWS CLI" in said, said
    assert emulator.journal() == [] and os.listdir() == []


@pytest.mark.parametrize(("bucket", "key"), [
    (STATE_BUCKET, "cdkd/Shop/eu-west-1/state.json"),
    (STATE_BUCKET, "team/a/Shop/us-east-1/state.json"),
    (f"{STATE_BUCKET}-eu-west-1", "cdkd/Shop/state.json"),
    ("our-states", "cdkd/Shop/us-east-1/state.json"),
])
def test_a_stack_of_cdkd_is_refused_wherever_its_state_is(emulator: Emulator, account: Account, bucket: str, key: str) -> None:
    put(emulator, seed.state_bucket(emulator, "website"), "app/state.json", '{"theme": "dark"}')
    put(emulator, seed.state_bucket(emulator, bucket), key)
    with pytest.raises(guard.RefusedError, match=f"stacks of cdkd: s3://{bucket}/{key}.\n"):
        guard.check_unused(account)
    emulator.client("s3").delete_object(Bucket=bucket, Key=key)
    assert guard.check_unused(account) == []


@pytest.mark.parametrize("role", ["tidy-eu-west-1-lock-keeper", "ebb-lock-keeper", "ebb-target"])
def test_an_ebb_of_any_name_and_region_is_refused(emulator: Emulator, account: Account, role: str) -> None:
    emulator.client("iam").create_role(RoleName=role, AssumeRolePolicyDocument=TRUST)
    with pytest.raises(guard.RefusedError, match=f"the role {role}"):
        guard.check_unused(account)
    emulator.client("iam").delete_role(RoleName=role)
    assert guard.check_unused(account) == []


def test_the_program_refuses_a_part_of_ebb_before_it_asks(emulator: Emulator, program: Program) -> None:
    emulator.client("cloudformation").create_stack(StackName="ebb-artifacts", TemplateBody=(ROOT / "infra/artifacts.yaml").read_text())
    code, said = program(ACCOUNT)
    assert code == 1 and "the stack ebb-artifacts" in said and "make undeploy" in said and ASKED not in said, said


def test_a_state_bucket_that_cannot_be_read_is_refused(emulator: Emulator, account: Account) -> None:
    seed.state_bucket(emulator)
    emulator.add_faults({"service": "s3", "action": "ListObjectsV2", "code": "AccessDenied", "status": 403})
    with pytest.raises(guard.RefusedError, match="unknown whether the account is unused"):
        guard.check_unused(account)


def test_the_origin_is_aws_only_if_aws_has_got_every_call(emulator: Emulator, account: Account) -> None:
    aws = {"https://iam.amazonaws.com", "https://sts.eu-west-1.amazonaws.com"}
    for endpoints, origin in ((aws, "aws"), ({emulator.endpoint}, "emulator"), (aws | {emulator.endpoint}, "unknown"),
                              ({"https://sts.amazonaws.com.example.com"}, "unknown"), ({emulator.ministack}, "unknown"), (set(), "unknown")):
        account.endpoints = endpoints
        assert guard.origin(account) == origin, endpoints


def test_the_trail_has_every_page_and_the_errors_of_iam_from_another_region(emulator: Emulator, account: Account) -> None:
    account.region, account.lag = "eu-west-1", 0
    history = trail.Trail(account, datetime.now(UTC))
    arn = emulator.client("iam").create_role(RoleName="ebb-eu-west-1-worker", AssumeRolePolicyDocument=TRUST)["Role"]["Arn"]
    keys = emulator.client("sts").assume_role(RoleArn=arn, RoleSessionName="worker")["Credentials"]
    worker = Account(ACCOUNT, "eu-west-1", boto3.Session(keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]), account.variables, 0)
    for n in range(60):
        census.delete(worker, census.Resource(census.PARAMETER, f"/missing/{n}"))
    census.delete(worker, census.Resource("AWS::IAM::Role", "missing"))
    census.delete(account, census.Resource(census.PARAMETER, "/of/the/administrator"))
    emulator.add_faults({"service": "cloudtrail", "code": "ThrottlingException"})
    assert history.catch_up(MARK)
    found = trail.errors(history.events(["ebb-eu-west-1-worker"]), set(), set())
    assert [(one["operation"], one["code"], one["count"]) for one in found] == [
        ("ListAttachedRolePolicies", "NoSuchEntity", 1), ("DeleteParameter", "ParameterNotFound", 60)]


def small(emulator: Emulator, name: str) -> seed.StackBuilder:
    stack = seed.StackBuilder(emulator, name)
    seed.queue(stack, "Jobs")
    seed.table(stack, "Carts")
    seed.bucket(stack, "Files", objects=2)
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    ec2 = emulator.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.1.0.0/16", TagSpecifications=[{"ResourceType": "vpc", "Tags": [{"Key": "Name", "Value": f"{name}/Vpc"}]}])
    stack.add("Vpc", "AWS::EC2::VPC", vpc["Vpc"]["VpcId"], {})
    stack.add("Subnet", "AWS::EC2::Subnet", ec2.create_subnet(VpcId=vpc["Vpc"]["VpcId"], CidrBlock="10.1.1.0/24")["Subnet"]["SubnetId"], {})
    stack.add("Key", "AWS::KMS::Key", emulator.client("kms").create_key(Description=name)["KeyMetadata"]["KeyId"], {})
    return stack


def clean_up(account: Account, begun: Ledger) -> list[str]:
    left = Cleanup(account, begun, Cdkd([sys.executable, "-c", "pass"], "none", Path())).run()
    assert left is not None
    return [str(resource) for resource in left]


def test_the_clean_up_deletes_what_the_run_has_made_and_only_lists_what_others_have(emulator: Emulator, account: Account) -> None:
    earlier = small(emulator, "Earlier")
    put(emulator, seed.state_bucket(emulator), "ebb/runs/earlier.json")
    begun = Ledger.begin(account, MARK)
    own = small(emulator, f"{MARK}Shop")
    own.write()
    for key in ("ebb/runs/own.json", "notes.txt"):
        put(emulator, STATE_BUCKET, key)
    put(emulator, seed.state_bucket(emulator, f"cdkd-assets-{ACCOUNT}-{REGION}"), "code.zip")
    emulator.client("ssm").put_parameter(Name="/meanwhile", Value="1", Type="String")

    assert clean_up(account, begun) == ["AWS::SSM::Parameter /meanwhile"]
    assert own.survivors() == [] and earlier.survivors() == list(earlier.rows)
    assert account.keys("") == ["ebb/runs/earlier.json", "notes.txt"]
    assert not ledger.path_of(account.id).exists()


def test_the_state_of_a_stack_that_someone_deploys_during_the_run_stays(emulator: Emulator, account: Account) -> None:
    begun = Ledger.begin(account, MARK)
    put(emulator, seed.state_bucket(emulator), "cdkd/Shop/us-east-1/state.json")
    assert clean_up(account, begun) == [f"AWS::S3::Bucket {STATE_BUCKET}"]
    assert account.keys("") == ["cdkd/Shop/us-east-1/state.json"]


def test_an_ebb_that_the_run_has_not_installed_stays(emulator: Emulator, account: Account, capsys: pytest.CaptureFixture[str]) -> None:
    begun = Ledger.begin(account, MARK)
    emulator.client("cloudformation").create_stack(StackName="ebb-artifacts", TemplateBody=(ROOT / "infra/artifacts.yaml").read_text())
    assert "AWS::CloudFormation::Stack ebb-artifacts" in clean_up(account, begun)
    assert "unknown whether this run has made the stack ebb-artifacts" in capsys.readouterr().out


def test_the_next_command_finishes_a_clean_up_that_has_failed(emulator: Emulator, account: Account, program: Program) -> None:
    account.lag = 0
    begun = Ledger.begin(account, MARK)
    seed.state_bucket(emulator)
    own = seed.StackBuilder(emulator, f"{MARK}Shop")
    seed.table(own, "Carts")
    emulator.add_faults({"service": "dynamodb", "action": "DeleteTable", "code": "AccessDeniedException", "forever": True})
    assert clean_up(account, begun) == [f"AWS::DynamoDB::Table {own.physical('Carts')}", f"AWS::S3::Bucket {STATE_BUCKET}"]
    emulator.remove_faults()

    code, said = program(ACCOUNT, AWS_REGION="eu-west-1")
    assert code == 1 and f"again with AWS_REGION={REGION}" in said, said
    code, said = program(ACCOUNT)
    assert code == 0 and "Nothing is left" in said, said
    assert own.survivors() == [] and emulator.client("s3").list_buckets()["Buckets"] == [] and os.listdir() == []


def bootstrap(emulator: Emulator, *, with_alias: bool = True) -> str:
    """Creates the key as `cdkd bootstrap` does in AWS."""
    kms, tag = emulator.client("kms"), {"TagKey": "cdkd:purpose", "TagValue": "noecho-value-mac"}
    key = kms.create_key(KeySpec="HMAC_256", KeyUsage="GENERATE_VERIFY_MAC", Tags=[tag])["KeyMetadata"]["KeyId"]
    if with_alias:
        kms.create_alias(AliasName="alias/cdkd-noecho-mac", TargetKeyId=key)
    return key


def state_and_aliases(emulator: Emulator, key: str) -> tuple[str, list[str]]:
    kms = emulator.client("kms")
    aliases = [alias["AliasName"] for alias in kms.list_aliases()["Aliases"] if alias.get("TargetKeyId") == key]
    return kms.describe_key(KeyId=key)["KeyMetadata"]["KeyState"], aliases


@pytest.mark.parametrize("cdkd", ["succeeded", "was killed", "was killed before the alias"])
def test_the_clean_up_deletes_the_key_that_the_bootstrap_has_made(emulator: Emulator, account: Account, cdkd: str) -> None:
    begun = Ledger.begin(account, MARK)
    key = bootstrap(emulator, with_alias="alias" not in cdkd)
    other = emulator.client("kms").create_key()["KeyMetadata"]["KeyId"]
    if cdkd == "succeeded":
        bootstrap_key.record(account, begun)
    assert clean_up(account, Ledger.unfinished(account)) == [f"AWS::KMS::Key {other}"]
    assert state_and_aliases(emulator, key) == ("PendingDeletion", []) and not ledger.path_of(account.id).exists()


@pytest.mark.parametrize("made", ["before the run", "after its bootstrap"])
def test_a_key_of_cdkd_that_the_run_has_not_made_stays(emulator: Emulator, account: Account, made: str) -> None:
    earlier = bootstrap(emulator) if made == "before the run" else None
    begun = Ledger.begin(account, MARK)
    bootstrap_key.record(account, begun)
    key = earlier or bootstrap(emulator)
    assert clean_up(account, begun) == ([] if earlier else [f"AWS::KMS::Key {key}"])
    assert state_and_aliases(emulator, key) == ("Enabled", ["alias/cdkd-noecho-mac"])


def test_the_clean_up_is_not_finished_while_the_key_of_the_bootstrap_exists(emulator: Emulator, account: Account) -> None:
    begun = Ledger.begin(account, MARK)
    key = bootstrap(emulator)
    emulator.add_faults({"service": "kms", "action": "ScheduleKeyDeletion", "code": "AccessDeniedException"})
    assert clean_up(account, begun) == [f"AWS::KMS::Key {key}"] and ledger.path_of(account.id).exists()
    assert clean_up(account, begun) == [] and state_and_aliases(emulator, key) == ("PendingDeletion", [])


def test_the_probes_record_answers_without_names_and_leave_nothing(emulator: Emulator, account: Account) -> None:
    begun = Ledger.begin(account, MARK)
    steps = Steps(account, begun, Cdkd([], "none", Path()), Path(), slow=False)
    steps.probes.failed_delete()
    steps.probes.conditional_delete()
    steps.probes.failed_child()
    answers = evidence.collect(steps, datetime.now(UTC), [], [], waits=False)["answers"]
    assert {case: (one["operationStatus"], one["errorCode"]) for case, one in answers["cloudControlDelete"].items()} == {
        "bucketNotEmpty": ("FAILED", "GeneralServiceException"), "missingBucket": ("FAILED", "NotFound")}
    for probe, has_versions in (("conditionalDelete", False), ("conditionalDeleteWithVersions", True)):
        assert list(answers[probe]) == ["otherETag", "sameETag", "deletedKey", "missingKey"]
        assert (answers[probe]["otherETag"]["httpStatus"], answers[probe]["otherETag"]["existsAfterwards"]) == (412, True)
        assert answers[probe]["sameETag"] == {"httpStatus": 204, "deleteMarker": has_versions, "existsAfterwards": False}
    child = answers["failedChild"]["sync2"]
    assert (child["error"], child["cause"]["Error"], child["cause"]["ExecutionArn"]) == ("States.TaskFailed", "ChildError", "a string")
    assert ACCOUNT not in json.dumps(answers) and MARK.lower() not in json.dumps(answers).lower()
    assert begun.new(account) == []


def test_the_clean_up_deletes_what_a_probe_could_not(emulator: Emulator, account: Account) -> None:
    begun = Ledger.begin(account, MARK)
    emulator.add_faults({"service": "stepfunctions", "action": "DeleteStateMachine", "code": "AccessDeniedException"})
    with pytest.raises(FailedError, match="could not be deleted"):
        Probes(account, MARK).failed_child()
    assert [str(one) for one in begun.new(account)] == [f"AWS::StepFunctions::StateMachine {MARK}Parent"]
    assert clean_up(account, begun) == []
