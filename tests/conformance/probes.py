"""Records answers of AWS that Ebb depends on, that a successful teardown does not produce, and that no public recording shows.

The probes call AWS directly and judge nothing: whatever AWS answers is evidence. Each deletes what it has created. The names begin with
the run's mark, so the clean-up finds what an interrupted probe has left.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from botocore.exceptions import ClientError

from interop.account import Account
from interop.deployment import require

from . import census
from .census import Resource
from .installation import PATIENCE
from .scrub import scrub

Answer = dict[str, Any]
_OTHER_ETAG = f'"{"0" * 32}"'
# Step Functions creates this rule to learn when a child execution ends.
_RULE_FOR_CHILDREN = "StepFunctionsGetEventsForStepFunctionsExecutionRule"


@dataclass
class Probes:
    account: Account
    mark: str
    # By probe, then by case.
    answers: dict[str, dict[str, Answer]] = field(default_factory=dict)

    def failed_delete(self) -> None:
        """Cloud Control deletes most types for Ebb. It can delete neither a bucket that has an object, nor one that does not exist."""
        answers = self.answers.setdefault("cloudControlDelete", {})
        with self._bucket("full") as bucket:
            self.account.client("s3").put_object(Bucket=bucket, Key="object", Body=b"")
            answers["bucketNotEmpty"] = self._delete_with_cloud_control(bucket)
        answers["missingBucket"] = self._delete_with_cloud_control(f"{self.mark.lower()}-{self.account.id}-missing")

    def conditional_delete(self) -> None:
        """Ebb releases a lock with DeleteObject and If-Match."""
        with self._bucket("plain") as bucket:
            self._delete_conditionally(bucket, "conditionalDelete", is_versioned=False)
        with self._bucket("versioned") as bucket:
            self.account.client("s3").put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
            self._delete_conditionally(bucket, "conditionalDeleteWithVersions", is_versioned=True)

    def failed_child(self) -> None:
        """A teardown waits for its segments, and a sweep for its teardowns, with `startExecution.sync:2`. Ebb reads the Cause of a failure."""
        answers = self.answers.setdefault("failedChild", {})
        partition = self.account.session.get_partition_for_region(self.account.region)
        with contextlib.ExitStack() as created:
            role = created.enter_context(self._role(partition))
            child = created.enter_context(self._machine("Child", role, {"Type": "Fail", "Error": "ChildError", "Cause": "the cause"}))
            call = {"Type": "Task", "Resource": f"arn:{partition}:states:::states:startExecution.sync:2", "End": True,
                    "Parameters": {"StateMachineArn": child, "Input": {"number": 1}}}
            parent = created.enter_context(self._machine("Parent", role, call))
            # Until IAM has spread the role's policy, the parent fails before it starts the child.
            ended = self.account.settled(lambda: self._execute(parent), lambda ended: "ChildError" in ended.get("cause", ""))
        answers["sync2"] = {"status": ended["status"], "error": ended.get("error"), "cause": self._form_of_cause(ended.get("cause", ""))}
        require("ChildError" in ended.get("cause", ""), "the parent execution does not name the error of its child", answers["sync2"])

    def _delete_with_cloud_control(self, bucket: str) -> Answer:
        control = self.account.client("cloudcontrol")
        try:
            token = control.delete_resource(TypeName=census.BUCKET, Identifier=bucket)["ProgressEvent"]["RequestToken"]
        except ClientError as error:
            return self._refusal(error)
        event = self.account.settled(lambda: control.get_resource_request_status(RequestToken=token)["ProgressEvent"],
                                     lambda event: event["OperationStatus"] not in ("PENDING", "IN_PROGRESS"), PATIENCE)
        return {"operationStatus": event["OperationStatus"], "errorCode": event.get("ErrorCode"),
                "message": scrub(event.get("StatusMessage", "")), "fields": sorted(event)}

    def _delete_conditionally(self, bucket: str, probe: str, *, is_versioned: bool) -> None:
        s3, answers = self.account.client("s3"), self.answers.setdefault(probe, {})
        # S3 needs a while until versioning applies to every write.
        etag = self.account.settled(lambda: s3.put_object(Bucket=bucket, Key="lock", Body=b"1"),
                                    lambda put: not is_versioned or "VersionId" in put)["ETag"]
        answers["otherETag"] = self._delete_object(bucket, "lock", _OTHER_ETAG)
        answers["sameETag"] = self._delete_object(bucket, "lock", etag)
        answers["deletedKey"] = self._delete_object(bucket, "lock", etag)
        answers["missingKey"] = self._delete_object(bucket, "missing", etag)

    def _delete_object(self, bucket: str, key: str, etag: str) -> Answer:
        s3 = self.account.client("s3")
        try:
            deleted = s3.delete_object(Bucket=bucket, Key=key, IfMatch=etag)
            answer = {"httpStatus": deleted["ResponseMetadata"]["HTTPStatusCode"], "deleteMarker": deleted.get("DeleteMarker", False)}
        except ClientError as error:
            answer = self._refusal(error)
        return answer | {"existsAfterwards": key in self.account.listed("s3", "list_objects_v2", "Contents[].Key", Bucket=bucket)}

    @staticmethod
    def _refusal(error: ClientError) -> Answer:
        found = error.response
        return {"httpStatus": found["ResponseMetadata"]["HTTPStatusCode"], "code": found["Error"]["Code"],
                "message": scrub(found["Error"].get("Message", ""))}

    def _execute(self, machine: str) -> Answer:
        states = self.account.client("stepfunctions")
        execution = states.start_execution(stateMachineArn=machine)["executionArn"]
        return self.account.settled(lambda: states.describe_execution(executionArn=execution), lambda found: found["status"] != "RUNNING", PATIENCE)

    @staticmethod
    def _form_of_cause(cause: str) -> Answer | str:
        """The values that the probe has chosen itself, and the JSON type of each other field, which may name the account."""
        try:
            fields = json.loads(cause)
        except ValueError:
            return scrub(cause)
        types = {str: "a string", dict: "an object", list: "an array", bool: "a boolean", int: "a number", float: "a number", type(None): "null"}
        return {name: value if name in ("Status", "Error", "Cause", "Input") else types[type(value)] for name, value in fields.items()}

    @contextlib.contextmanager
    def _deleting(self, resource: Resource) -> Iterator[None]:
        try:
            yield
        finally:
            refusal = census.delete(self.account, resource)
        require(not refusal, f"{resource} could not be deleted", refusal)

    @contextlib.contextmanager
    def _bucket(self, suffix: str) -> Iterator[str]:
        name, region = f"{self.mark.lower()}-{self.account.id}-{suffix}", self.account.region
        place = {} if region == "us-east-1" else {"CreateBucketConfiguration": {"LocationConstraint": region}}
        self.account.client("s3").create_bucket(Bucket=name, **place)
        with self._deleting(Resource(census.BUCKET, name)):
            yield name

    @contextlib.contextmanager
    def _role(self, partition: str) -> Iterator[str]:
        iam, name, place = self.account.client("iam"), f"{self.mark}Probe", f"{self.account.region}:{self.account.id}"
        trust = _policy({"Principal": {"Service": "states.amazonaws.com"}, "Action": "sts:AssumeRole"})
        arn = iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust)["Role"]["Arn"]
        with self._deleting(Resource(census.ROLE, name)):
            iam.put_role_policy(RoleName=name, PolicyName="probe", PolicyDocument=_policy(
                {"Action": ["states:StartExecution", "states:DescribeExecution", "states:StopExecution"],
                 "Resource": [f"arn:{partition}:states:{place}:{kind}:{self.mark}Child*" for kind in ("stateMachine", "execution")]},
                {"Action": ["events:PutRule", "events:PutTargets", "events:DescribeRule"],
                 "Resource": f"arn:{partition}:events:{place}:rule/{_RULE_FOR_CHILDREN}"}))
            yield arn

    @contextlib.contextmanager
    def _machine(self, suffix: str, role: str, state: Answer) -> Iterator[str]:
        states, name = self.account.client("stepfunctions"), f"{self.mark}{suffix}"
        definition = json.dumps({"StartAt": "Only", "States": {"Only": state}})

        def create() -> str | ClientError:
            try:
                return str(states.create_state_machine(name=name, definition=definition, roleArn=role)["stateMachineArn"])
            except ClientError as error:
                return error

        # Step Functions uses the role to create its rule, and is denied that while the role is new.
        made = self.account.settled(create, lambda made: isinstance(made, str) or made.response["Error"]["Code"] != "AccessDeniedException")
        if isinstance(made, ClientError):
            raise made
        with self._deleting(Resource(census.STATE_MACHINE, name)):
            yield made


def _policy(*statements: Answer) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement} for statement in statements]})
