"""The printed workflow deletes what its previews have made, leaves what people have brought or protected, and calls only for that."""

from __future__ import annotations

import contextlib
import io
import json
import signal
import subprocess
from pathlib import Path

import boto3

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App
from emulator import Emulator
from emulator.command import Command
from mails import Mailbox
from preview_team import Team as Repository
from preview_team import new_team

from ..account import Account
from ..cdkd import NOWHERE, Cdkd, environment, run
from ..deployment import require
from ..ordinary.team import Team

ORIGINS = "origins"
# The numbers of the pull requests, as in `app.js`.
_API, _OPEN_API, _SHARED_LOGS, _IMPORTED, _GUARDED, _LONG, _REPLACED, _BASE, _STACKED, _RESCUED, _LATER_API = range(1, 12)
_DESTROYED, _SECOND_LIFE, _HANDED_OVER, _CANCELLED, _KILLED, _SAVED = range(12, 18)
_ALL = range(1, 18)
_OPEN = (_OPEN_API, _STACKED, _LATER_API)
_PUSHES = 25
_TO_NEXT_SIGNAL = 3
_NOTICE_IN_MILLISECONDS = 7 * 86_400_000


def play_origins(cdkd: Cdkd) -> str:
    """Returns what was done."""
    with Emulator(wait_scale=0.02) as emulator:
        account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        cdkd(account.variables, "bootstrap", "--yes")
        topic = account.client("sns").create_topic(Name="ebb-results")["TopicArn"]
        parameters = {"Previews": "Own-pr-{number}-*", "AllowStacks": "", "ResultTopicArn": topic}
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS))
        folder = cdkd.folder / ORIGINS
        run(["node", "app.js", str(folder)], environment(NOWHERE) | {"CDK_VALIDATION": "false"}, Path(__file__).parent)
        team = Team(app, Command(ARTIFACTS / "ebb", emulator.endpoint, folder), account, cdkd)
        with new_team(app, folder / "jobs", "Own", delete_data="false", delete_everything="true") as repository:
            story = _Story(team, repository, Mailbox(emulator, topic), folder)
            story.deploy_and_change()
            story.end_with_cdkd()
            story.cut_deployments_off()
            story.merge()
            story.end_the_needs()
            story.take_the_ways_out()
    return f"of {len(_ALL)} previews, only saved, imported, rescued and protected data has stayed, and none has sent a second mail"


class _Story:
    def __init__(self, team: Team, repository: Repository, mailbox: Mailbox, folder: Path) -> None:
        self._team, self._repository, self._mailbox, self._folder = team, repository, mailbox, folder
        self._client = team.account.client

    def deploy_and_change(self) -> None:
        for number in _ALL:
            self._repository.pull(number, opened_days_ago=1)
        self._client("logs").create_log_group(logGroupName="/team/all")
        # The account's setting names the role of the API that is deployed last.
        self._cdkd("first", "deploy", *(_stack(number) for number in _ALL if number not in (_API, _LATER_API)))
        self._cdkd("first", "deploy", _stack(_API))
        self._client("rds").create_db_instance(DBInstanceIdentifier="legacy", Engine="postgres", DBInstanceClass="db.t4g.micro", AllocatedStorage=20,
                                               MasterUsername="ana", MasterUserPassword="not-a-password", DBSubnetGroupName="legacy-subnets")
        inbox = self._client("sqs").create_queue(QueueName="legacy-inbox")["QueueUrl"]
        self._cdkd("later", "import", _stack(_IMPORTED), "--resource", "Legacy=legacy", "--resource", f"Inbox={inbox}")
        self._client("dynamodb").update_table(TableName="protected-by-hand", DeletionProtectionEnabled=True)
        policy = json.loads(self._client("s3").get_bucket_policy(Bucket="shared-by-hand")["Policy"])
        policy["Statement"].append({"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::111111111111:root"}, "Action": "s3:GetObject",
                                    "Resource": "arn:aws:s3:::shared-by-hand/*"})
        self._client("s3").put_bucket_policy(Bucket="shared-by-hand", Policy=json.dumps(policy))
        # It copies the protection into the state's `observedProperties`.
        self._team.cdkd(self._team.account.variables, "state", "refresh-observed", _stack(_GUARDED), "--yes")
        for _ in range(_PUSHES - 2):
            self._cdkd("first", "deploy", _stack(_LONG))
        self._client("logs").create_log_group(logGroupName="/aws/lambda/long-handler")
        self._cdkd("later", "deploy", _stack(_LONG), _stack(_REPLACED), _stack(_SAVED), "--force-stateful-recreation")
        self._cdkd("first", "orphan", f"{_stack(_RESCUED)}/Rescued")

    def end_with_cdkd(self) -> None:
        self._team.cdkd(self._team.account.variables, "state", "destroy", _stack(_DESTROYED), _stack(_HANDED_OVER), "--yes")
        self._cdkd("first", "destroy", _stack(_SECOND_LIFE))
        self._cdkd("first", "deploy", _stack(_SECOND_LIFE))
        self._team.cdkd(self._team.account.variables, "state", "orphan", _stack(_HANDED_OVER), "--yes")
        listed = self._team.paste(f"ebb leftovers {_stack(_DESTROYED)} --json").out
        require("destroyed-uploads" in listed and "AWS::KMS::Key" in listed, "what cdkd has retained must be listed", listed)

    def cut_deployments_off(self) -> None:
        """GitHub cancels a job with SIGINT and SIGTERM, and a runner that dies sends neither."""
        for number, signals in [(_CANCELLED, [signal.SIGINT, signal.SIGTERM]), (_KILLED, [signal.SIGKILL])]:
            command = [*self._team.cdkd.command, "deploy", _stack(number), "--yes", "--app", str(self._folder / "later")]
            with self._team.app.emulator.hold(service="dynamodb", action="DescribeTable", match=_stack(number)) as wait:
                process = subprocess.Popen(command, cwd=self._team.cdkd.folder, env=self._team.account.variables, stdin=subprocess.DEVNULL,
                                           stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                wait.wait()
                for one in [*signals, signal.SIGKILL]:
                    process.send_signal(one)
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        process.wait(_TO_NEXT_SIGNAL)
            if self._team.app.lock(_stack(number)):
                self._team.paste(f"ebb unlock {_stack(number)} --yes")

    def merge(self) -> None:
        self._team.paste(f"ebb save {_stack(_SAVED)} saved")
        for number in _ALL:
            if number not in _OPEN:
                self._repository.pull(number, closed_days_ago=0, is_merged=True, opened_days_ago=1)
            # These two were closed before Ebb came, so a night finds them.
            if number not in (*_OPEN, _DESTROYED, _HANDED_OVER):
                self._job("pull_request", number, calls_for={number} & {_IMPORTED, _GUARDED, _RESCUED, _SECOND_LIFE})
        self._job("schedule", calls_for={_DESTROYED, _HANDED_OVER})
        self._job("schedule")
        self._client("s3").head_bucket(Bucket="destroyed-uploads")
        require(self._roles(_API), "the log role that is in force must stay", self._team.existing())
        role = self._client("iam").get_role(RoleName=self._roles(_DESTROYED)[0])["Role"]["Arn"]
        self._client("apigateway").update_account(patchOperations=[{"op": "replace", "path": "/cloudwatchRoleArn", "value": role}])
        self._let_the_notices_end()
        self._job("schedule")
        self._require_data({"legacy", "legacy-inbox", "protected-by-hand", "shared-by-hand", "stacked-base", "rescued", "handed-over"})
        require(self._network(), "the imported database must have its network", self._team.existing())
        policy = self._client("s3").get_bucket_policy(Bucket="shared-by-hand")["Policy"]
        require("111111111111" in policy, "the shared bucket must have its policy", policy)
        require(self._roles(_DESTROYED), "a log role that cdkd has retained must stay while it is in force", self._team.existing())

    def end_the_needs(self) -> None:
        self._cdkd("first", "deploy", _stack(_LATER_API))
        self._repository.pull(_STACKED, closed_days_ago=0, is_merged=True, opened_days_ago=1)
        self._job("pull_request", _STACKED)
        self._job("schedule")
        # The guide's `tidy`, without its wait.
        self._team.paste("ebb sweep 'Own-pr-*' --only-leftovers --delete-data --delete-retained --yes")
        self._require_mails("tidy", 0, "")
        self._require_data({"legacy", "legacy-inbox", "protected-by-hand", "shared-by-hand", "rescued", "handed-over"})
        roles = self._roles(_API) + self._roles(_DESTROYED)
        require(roles == [], "a log role that the setting no longer names must go", roles)

    def take_the_ways_out(self) -> None:
        self._team.paste(f"ebb leftovers delete {_stack(_IMPORTED)} --delete-data --delete-retained --confirm-resource Legacy "
                         "--confirm-resource Inbox --confirm-resource Subnets --skip-final-snapshot --yes")
        self._team.paste(f"ebb leftovers delete {_stack(_HANDED_OVER)} --delete-data --delete-retained --confirm-resource Orders --yes")
        self._client("dynamodb").delete_table(TableName="rescued")
        self._client("s3").delete_bucket_policy(Bucket="shared-by-hand")
        self._job("schedule", remove_protection="true")
        self._require_data(set())
        require(not self._network(), "the network must go after its database", self._network())

    def _cdkd(self, assembly: str, *arguments: str) -> None:
        self._team.cdkd(self._team.account.variables, *arguments, "--yes", "--app", str(self._folder / assembly))

    def _job(self, event: str, number: int | None = None, calls_for: frozenset[int] | set[int] = frozenset(), **inputs: str) -> None:
        """The job must succeed, and only the previews `calls_for` may cause a mail that is no routine."""
        self._team.app.wait_for_mails()
        self._mailbox.take_all()
        # `run` prints the job's log, which would bury the results.
        with contextlib.redirect_stdout(io.StringIO()):
            job = self._repository.run(event, number, previews="Own-pr-{number}-*", **inputs)
        require(job.code == 0, f"the job for {number or 'all previews'} has failed", job.log)
        self._require_mails(f"the job for {number or 'all previews'}", len(calls_for), job.log)

    def _require_mails(self, sender: str, expected: int, log: str) -> None:
        self._team.app.wait_for_mails()
        calls = [subject for subject, kind in self._mailbox.take_kinds() if kind != "routine"]
        require(len(calls) == expected, f"{sender} has sent the mails {calls}", log)

    def _let_the_notices_end(self) -> None:
        for number in (_DESTROYED, _SECOND_LIFE):
            key = f"ebb/leftovers/cdkd/{_stack(number)}/{REGION}.json"
            stored = json.loads(self._team.app.read(key) or "{}")
            for entry in stored["entries"]:
                if "announcedAt" in entry:
                    entry["announcedAt"] -= _NOTICE_IN_MILLISECONDS
            self._team.app.put(key, stored)

    def _require_data(self, expected: set[str]) -> None:
        account = self._team.account
        found = set(account.listed("dynamodb", "list_tables", "TableNames"))
        found |= {bucket["Name"] for bucket in self._client("s3").list_buckets()["Buckets"] if not bucket["Name"].startswith(("cdkd-", "ebb-"))}
        found |= {database["DBInstanceIdentifier"] for database in self._client("rds").describe_db_instances()["DBInstances"]}
        found |= {url.rpartition("/")[2] for url in self._client("sqs").list_queues(QueueNamePrefix="legacy").get("QueueUrls", [])}
        found |= {one.id for one in self._team.existing() if one.type in ("AWS::KMS::Key", "AWS::Logs::LogGroup")}
        require(found == expected | {"saved", "/team/all"}, f"only {sorted(expected)}, the saved table and the shared logs may be left",
                sorted(found))

    def _network(self) -> list[str]:
        groups = [group["DBSubnetGroupName"] for group in self._client("rds").describe_db_subnet_groups()["DBSubnetGroups"]]
        return groups + [vpc["VpcId"] for vpc in self._client("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]

    def _roles(self, number: int) -> list[str]:
        return [role["RoleName"] for role in self._client("iam").list_roles()["Roles"] if role["RoleName"].startswith(_stack(number))]


def _stack(number: int) -> str:
    return f"Own-pr-{number}-App"
