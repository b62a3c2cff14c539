"""The stacks that the README and the guide name, and what AWS must show after their commands."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from reader import EBBS_ACCOUNT, OTHER_ACCOUNT, Reader, expect

import fleet
from app import ACCOUNT, REGION
from emulator import Emulator, seed, until
from mails import Mailbox
from transcripts import Step

MACHINES = ("TeardownStateMachineArn", "SweepStateMachineArn", "KeeperStateMachineArn", "NotifyStateMachineArn")
TOPICS = f"arn:aws:sns:{REGION}:{ACCOUNT}"
RESULTS = f"{TOPICS}:ebb-mail-results"
ROLE, GITHUB = "github-previews", f"arn:aws:iam::{ACCOUNT}:oidc-provider/token.actions.githubusercontent.com"
FORGOTTEN_HOURS = 35 * 24
QUIET = ("Shop-pr-41", "Shop-pr-42-Api", "Shop-pr-42-Data", "Shop-pr-43")


class OtherStack(seed.StackBuilder):
    def client(self, service: str) -> Any:
        return self.emulator.client(service, self.region, OTHER_ACCOUNT)


def wait_until_idle(emulator: Emulator) -> None:
    (installed,) = emulator.client("cloudformation").describe_stacks(StackName="ebb")["Stacks"]
    outputs = {output["OutputKey"]: output["OutputValue"] for output in installed["Outputs"]}
    for name in MACHINES:
        until(lambda name=name: all(execution["status"] != "RUNNING" for execution in emulator.executions(outputs[name])))


def with_leftovers(emulator: Emulator, name: str) -> tuple[seed.StackBuilder, Callable[[], bool]]:
    """A stack that leaves a table and the log group of a function. The function tells whether the group exists."""
    stack = seed.StackBuilder(emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.role(stack, "Role")
    seed.function(stack, "Api", "Role")
    logs, group = emulator.client("logs"), f"/aws/lambda/{stack.physical('Api')}"
    logs.create_log_group(logGroupName=group)
    stack.write()
    return stack, lambda: bool(logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"])


class Story:
    def __init__(self, reader: Reader, folder: Path) -> None:
        self.reader, self.folder, self.emulator = reader, folder, reader.emulator
        emulator, days_ago = self.emulator, int(time.time() * 1000) - FORGOTTEN_HOURS * fleet.HOUR
        self.orders, self.has_logs = with_leftovers(emulator, "OrdersApi")
        # The backstop has to empty its bucket.
        self.old = seed.StackBuilder(emulator, "Shop-pr-39")
        seed.bucket(self.old, "Uploads", objects=2)
        self.old.write(lastModified=days_ago)
        self.guarded = seed.StackBuilder(emulator, "Shop-pr-40")
        seed.table(self.guarded, "Users", protected=True)
        seed.table(self.guarded, "Carts", deletionPolicy="Retain")
        self.guarded.rows["Users"]["properties"]["Tags"] = [{"Key": "owner", "Value": "ana"}]
        self.guarded.write(lastModified=days_ago)
        # These are due after the guide's keeps have expired, so that `ebb list` has the same order on each day of the week.
        quiet = [fleet.stack(emulator, name, hours_old=10 * 24) for name in QUIET]
        self.untouched = [*quiet, fleet.stack(emulator, "ProdDb"), fleet.stack(emulator, "Scratch", tags={"ttl": "3d"})]

        self.closed = [fleet.stack(emulator, "Shop-pr-38-Data"), fleet.stack(emulator, "Shop-pr-38-Api", imports=["Shop-pr-38-Data"])]
        # A team that deploys its previews from GitHub has such a role. The installer has created the provider.
        trust = {"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Principal": {"Federated": GITHUB}}
        emulator.client("iam").create_role(RoleName=ROLE, AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))

        theirs = OtherStack(emulator, "Shop-pr-7")
        seed.parameter(theirs, "Setting")
        state = {"version": 11, "stackName": theirs.name, "region": REGION, "resources": theirs.rows, "outputs": {}, "lastModified": days_ago}
        theirs.client("s3").create_bucket(Bucket=f"cdkd-state-{OTHER_ACCOUNT}")
        theirs.client("s3").put_object(Bucket=f"cdkd-state-{OTHER_ACCOUNT}", Key=f"cdkd/Shop-pr-7/{REGION}/state.json", Body=json.dumps(state))
        self.their_parameters = lambda: theirs.client("ssm").describe_parameters()["Parameters"]

        # By the start of a command. Each is used once, in this order.
        self.checks: list[tuple[str, Callable[[str], None]]] = [
            ("ebb doctor", self.confirm_subscriptions),
            ("ebb plan OrdersApi", lambda _: expect(len(self.orders.survivors()) == 3, "the plan has deleted something")),
            ("ebb destroy OrdersApi", lambda _: expect(self.orders.survivors() == ["Orders"], "OrdersApi is not torn down")),
            ("ebb destroy Shop-pr-38", lambda _: expect(not any(one.survivors() for one in self.closed), "the closed preview is left")),
            ("ebb schedule add previews", self.first_week),
            ("ebb sweep --lifetime-tag", lambda said: expect("Scratch" in said, "the sweep does not choose Scratch")),
            ("ebb schedule disable", lambda _: expect(self.schedule()["State"] == "DISABLED", "the schedule is not disabled")),
            ("ebb schedule enable", lambda _: expect(self.schedule()["State"] == "ENABLED", "the schedule is not enabled")),
            ("ebb history", lambda said: expect("Shop-pr-40" in said and "Shop-pr-39" not in said, "the history names other failures")),
            ("ebb list 'Shop-pr-*'", lambda said: expect("Shop-pr-40" in said.partition("attention")[2], "Shop-pr-40 needs no attention")),
            ("ebb report", lambda _: expect("Users" in next(folder.glob("Shop-pr-40*.html")).read_text(), "the report lacks the table")),
            ("ebb destroy Shop-pr-40", self.nobody_hears_of_routine),
            ("ebb leftovers delete OrdersApi", lambda _: expect(not self.has_logs(), "the log group of OrdersApi is left")),
            ("ebb leftovers delete Shop-pr-40", lambda _: expect(self.guarded.survivors() == [], "the table of Shop-pr-40 is left")),
            ("ebb list --account", lambda said: expect("Shop-pr-7" in said and self.their_parameters(), "Shop-pr-7 is not listed")),
            ("ebb sweep 'Shop-pr-*'", lambda _: expect(self.their_parameters() == [], "Shop-pr-7 is not torn down")),
            ("ebb release", self.three_are_kept),
            ('infra/configure "AllowDeleteRetained=Shop-pr-*,OrdersApi"', self.only_a_confirmation_deletes_the_saved_table),
            ("ebb leftovers delete OrdersApi", lambda _: expect(self.orders.survivors() == [], "the confirmed table is left")),
            ("aws iam attach-role-policy", self.github_has_its_policy),
            ("infra/configure Mail=", self.own_topics_are_like_those_of_mail),
        ]

    def follow(self, steps: list[Step], *, compares_output: bool) -> None:
        outdated = []
        for step in steps:
            said = self.reader.runs(self.folder, step.command)
            if compares_output and not step.agrees_with(said.replace(ACCOUNT, EBBS_ACCOUNT)):
                outdated.append(step.command)
            if self.checks and step.command.startswith(self.checks[0][0]):
                self.checks.pop(0)[1](said)
        expect(not outdated, f"the manual shows other output for {outdated}")

    def end(self) -> None:
        expect(not self.checks, f"the manual no longer has {[start for start, _ in self.checks]}")
        expect(all(len(stack.survivors()) == 2 for stack in self.untouched), "a stack that no command names has lost a resource")

    def github_has_its_policy(self, _: str) -> None:
        iam = self.emulator.client("iam")
        (attached,) = iam.list_attached_role_policies(RoleName=ROLE)["AttachedPolicies"]
        expect(iam.get_policy(PolicyArn=attached["PolicyArn"])["Policy"]["PolicyName"] == f"ebb-{REGION}-pipeline", "GitHub has another policy")

    def only_a_confirmation_deletes_the_saved_table(self, _: str) -> None:
        self.reader.runs(self.folder, "ebb leftovers delete OrdersApi --delete-retained --delete-data --yes")
        expect(self.orders.survivors() == ["Orders"], "the saved table is gone without a confirmation")

    def schedule(self) -> dict[str, Any]:
        return self.emulator.client("scheduler").get_schedule(Name="previews", GroupName="ebb")

    def sweep_after_notice(self) -> None:
        notice = self.emulator.hold_wait("Wait for the end of the notice")
        sweep = self.emulator.fire_schedule("previews", "ebb")
        notice.wait()
        notice.release()
        self.emulator.wait(sweep)
        wait_until_idle(self.emulator)

    def filters(self, topic: str) -> dict[str, dict[str, list[str]]]:
        """The filter policies of a topic's subscriptions, by address."""
        sns = self.emulator.client("sns")
        found = sns.list_subscriptions_by_topic(TopicArn=topic)["Subscriptions"]
        attributes = {one["Endpoint"]: sns.get_subscription_attributes(SubscriptionArn=one["SubscriptionArn"])["Attributes"] for one in found}
        return {address: json.loads(one.get("FilterPolicy") or "{}") for address, one in attributes.items()}

    def confirm_subscriptions(self, _: str) -> None:
        """The guide's reader opens a link in each mail. On the emulator, its token is the address."""
        self.alarms_are_heard("ebb-mail-alarms", "team@example.com")
        for topic in (RESULTS, f"{TOPICS}:ebb-mail-alarms"):
            self.emulator.client("sns").confirm_subscription(TopicArn=topic, Token="team@example.com")

    def alarms_are_heard(self, name: str, address: str) -> None:
        topic, alarms = f"{TOPICS}:{name}", self.emulator.client("cloudwatch").describe_alarms(AlarmNamePrefix="ebb-")["MetricAlarms"]
        expect({tuple(one["AlarmActions"]) for one in alarms} == {(topic,)}, f"an alarm does not notify {name}")
        expect(self.filters(topic) == {address: {}}, "the alarms have no subscription without a filter")

    def own_topics_are_like_those_of_mail(self, _: str) -> None:
        self.alarms_are_heard("team-alarms", "you@example.com")
        expect(self.filters(f"{TOPICS}:team-results") == {"you@example.com": self.filter_of_mail}, "the reference has another filter than Mail")

    def first_week(self, _: str) -> None:
        # The emulator sends no mail, so a queue with the same filter stands in for each address.
        self.mailboxes = {address: Mailbox(self.emulator, RESULTS, name=address.partition("@")[0], policy=policy)
                          for address, policy in self.filters(RESULTS).items()}
        expect(set(self.mailboxes) == {"team@example.com", "ana@example.com"}, "the results have other subscriptions")
        self.filter_of_mail = self.filters(RESULTS)["team@example.com"]
        self.sweep_after_notice()
        expect(self.old.survivors() == [] and self.guarded.survivors() == ["Users", "Carts"], "the first week has deleted other things")
        for address, mailbox in self.mailboxes.items():
            kinds = [kind for _, kind in mailbox.take_kinds()]
            expect(sorted(kinds, key=str) == ["attention", "notice"], f"for a stack that is announced and then refused, {address} has got {kinds}")
        self.unfiltered = Mailbox(self.emulator, RESULTS)

    def three_are_kept(self, _: str) -> None:
        codes = [self.reader.tries(self.folder, f"ebb plan {name}").code for name in QUIET]
        expect(codes == [1, 1, 1, 0], "other stacks are kept")

    def nobody_hears_of_routine(self, _: str) -> None:
        expect(self.guarded.survivors() == ["Carts"], "Shop-pr-40 is not torn down")
        wait_until_idle(self.emulator)
        expect(any("Shop-pr-40" in subject for subject in until(self.unfiltered.take)), "the teardown has sent no message")
        mailed = [subject for mailbox in self.mailboxes.values() for subject in mailbox.take()]
        expect(not mailed, f"the guide's filters let {mailed} pass")
