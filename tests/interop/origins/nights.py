"""The printed workflow deletes what its previews have made, leaves what people have brought or protected, and calls only for that."""

from __future__ import annotations

import contextlib
import io
import json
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
_API, _OPEN_API, _SHARED_LOGS, _IMPORTED, _GUARDED, _LONG, _REPLACED, _BASE, _STACKED, _RESCUED, _LATER_API = _ALL = range(1, 12)
_OPEN = (_OPEN_API, _STACKED, _LATER_API)
_PUSHES = 25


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
            story.merge()
            story.end_the_needs()
            story.take_the_ways_out()
    return f"of {len(_ALL)} previews, only imported, rescued and protected data has stayed, and has sent one mail each"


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
        self._cdkd("later", "deploy", _stack(_LONG), _stack(_REPLACED), "--force-stateful-recreation")
        self._cdkd("first", "orphan", f"{_stack(_RESCUED)}/Rescued")

    def merge(self) -> None:
        merged = [number for number in _ALL if number not in _OPEN]
        for number in merged:
            self._repository.pull(number, closed_days_ago=0, is_merged=True, opened_days_ago=1)
            self._job("pull_request", number, calls_for={number} & {_IMPORTED, _GUARDED, _RESCUED})
        self._job("schedule")
        self._require_data({"legacy", "legacy-inbox", "protected-by-hand", "shared-by-hand", "stacked-base", "rescued"})
        require(self._network(), "the imported database must have its network", self._team.existing())
        policy = self._client("s3").get_bucket_policy(Bucket="shared-by-hand")["Policy"]
        require("111111111111" in policy, "the shared bucket must have its policy", policy)
        require(self._roles(_API), "the log role that is in force must stay", self._team.existing())

    def end_the_needs(self) -> None:
        self._cdkd("first", "deploy", _stack(_LATER_API))
        self._repository.pull(_STACKED, closed_days_ago=0, is_merged=True, opened_days_ago=1)
        self._job("pull_request", _STACKED)
        self._team.paste("ebb sweep 'Own-pr-*' --only-leftovers --delete-data --delete-retained --exclude 'Own-pr-8-*' --exclude 'Own-pr-1-*' --yes")
        self._job("schedule")
        self._require_data({"legacy", "legacy-inbox", "protected-by-hand", "shared-by-hand", "rescued"})
        require(self._roles(_API) == [], "a log role that the setting no longer names must go", self._roles(_API))

    def take_the_ways_out(self) -> None:
        self._team.paste(f"ebb leftovers delete {_stack(_IMPORTED)} --delete-data --delete-retained --confirm-resource Legacy --confirm-resource Inbox "
                         "--skip-final-snapshot --yes")
        self._client("dynamodb").delete_table(TableName="rescued")
        self._client("s3").delete_bucket_policy(Bucket="shared-by-hand")
        self._job("schedule", remove_protection="true")
        self._require_data(set())
        require(not self._network(), "the network must go after its database", self._network())

    def _cdkd(self, assembly: str, *arguments: str) -> None:
        self._team.cdkd(self._team.account.variables, *arguments, "--yes", "--app", str(self._folder / assembly))

    def _job(self, event: str, number: int | None = None, calls_for: frozenset[int] | set[int] = frozenset(), **inputs: str) -> None:
        """The job must succeed, and only the previews `calls_for` may send a mail that asks for a person."""
        self._team.app.wait_for_mails()
        self._mailbox.take_all()
        # `run` prints the job's log, which would bury the results.
        with contextlib.redirect_stdout(io.StringIO()):
            job = self._repository.run(event, number, previews="Own-pr-{number}-*", **inputs)
        self._team.app.wait_for_mails()
        require(job.code == 0, f"the job for {number or 'all previews'} has failed", job.log)
        calls = [subject for subject, kind in self._mailbox.take_kinds() if kind != "routine"]
        require(len(calls) == len(calls_for), f"the job for {number or 'all previews'} has sent the mails {calls}", job.log)

    def _require_data(self, expected: set[str]) -> None:
        account = self._team.account
        found = set(account.listed("dynamodb", "list_tables", "TableNames"))
        found |= {bucket["Name"] for bucket in self._client("s3").list_buckets()["Buckets"] if not bucket["Name"].startswith(("cdkd-", "ebb-"))}
        found |= {database["DBInstanceIdentifier"] for database in self._client("rds").describe_db_instances()["DBInstances"]}
        found |= {url.rpartition("/")[2] for url in self._client("sqs").list_queues(QueueNamePrefix="legacy").get("QueueUrls", [])}
        found |= {one.id for one in self._team.existing() if one.type in ("AWS::KMS::Key", "AWS::Logs::LogGroup")}
        require(found == expected | {"/team/all"}, f"only {sorted(expected)} and the shared log group may be left", sorted(found))

    def _network(self) -> list[str]:
        groups = [group["DBSubnetGroupName"] for group in self._client("rds").describe_db_subnet_groups()["DBSubnetGroups"]]
        return groups + [vpc["VpcId"] for vpc in self._client("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]

    def _roles(self, number: int) -> list[str]:
        return [role["RoleName"] for role in self._client("iam").list_roles()["Roles"] if role["RoleName"].startswith(_stack(number))]


def _stack(number: int) -> str:
    return f"Own-pr-{number}-App"
