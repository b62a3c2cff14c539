import assert from "node:assert/strict";
import { test } from "node:test";
import { App, Stack } from "aws-cdk-lib";
import { Match, Template } from "aws-cdk-lib/assertions";
import { Ebb, EbbProps } from "./ebb";

const release = process.env.RELEASE ?? "";

function template(props: Omit<EbbProps, "release">): Template {
  const stack = new Stack(new App(), "ebb");
  new Ebb(stack, "Ebb", { release, ...props });
  return Template.fromStack(stack);
}

test("settings reach the functions and the schedule, and the code comes from the app's assets", () => {
  const ebb = template({
    guardrails: { allowStacks: ["Dev*", "Preview*"], paused: true },
    schedule: { expression: "rate(1 day)", starts: "sweep", noticeHours: 24, input: { name: "nightly" } },
    parameters: { MaxConcurrency: 7 },
  });
  const variables = { EBB_ALLOW_STACKS: { "Fn::Join": [",", ["Dev*", "Preview*"]] }, EBB_PAUSED: "true", EBB_MAX_STACKS: { Ref: "MaxStacks" } };
  ebb.hasResourceProperties("AWS::Lambda::Function", {
    Environment: { Variables: Match.objectLike(variables) },
    Code: { S3Key: Match.stringLikeRegexp("^[0-9a-f]{64}\\.zip$") },
  });
  ebb.hasResourceProperties("AWS::StepFunctions::StateMachine", { DefinitionSubstitutions: Match.objectLike({ MaxConcurrency: "7" }) });
  const scheduled = { "Fn::Sub": '{"noticeHours": 24, "request": {"name":"nightly"}}' };
  ebb.hasResourceProperties("AWS::Scheduler::Schedule", { ScheduleExpression: "rate(1 day)", Target: Match.objectLike({ Input: { "Fn::If": ["GivesNotice", scheduled, '{"name":"nightly"}'] } }) });
});

test("each schedule of the list is in Ebb's group and starts the machine of its input", () => {
  const sweep = { name: "due", confirm: "due", select: { dueTag: "until" } };
  const nightly = { name: "nightly", expression: "cron(0 22 * * ? *)", noticeHours: 24, input: sweep };
  const demo = { name: "demo", expression: "rate(7 days)", enabled: false, input: { stack: "Demo", confirm: "Demo" } };
  const ebb = template({ schedules: [nightly, demo] });
  const has = (properties: object, machine: string, input: object) =>
    ebb.hasResourceProperties("AWS::Scheduler::Schedule", {
      ...properties,
      GroupName: { Ref: "ScheduleGroup" },
      Target: Match.objectLike({ Arn: { Ref: machine }, Input: JSON.stringify(input) }),
    });
  has({ Name: "nightly", State: "ENABLED" }, "SweepStateMachine", { noticeHours: 24, request: sweep });
  has({ Name: "demo", State: "DISABLED" }, "TeardownStateMachine", demo.input);
  assert.throws(() => template({ schedules: [demo, demo] }), /"demo" is the name of two schedules/);
  assert.throws(() => template({ schedules: [{ ...demo, input: { stack: "Demo" } }] }), /`confirm` repeats its `stack`/);
  assert.throws(() => template({ schedules: [{ ...demo, noticeHours: 1 }] }), /only a sweep/);
});

test("deleteRetained and a history without end reach the functions", () => {
  const ebb = template({ guardrails: { allowDeleteRetained: ["Preview-*"] }, parameters: { HistoryDays: 0 } });
  const variables = { EBB_ALLOW_DELETE_RETAINED: { "Fn::Join": [",", ["Preview-*"]] }, EBB_HISTORY_DAYS: "0" };
  ebb.hasResourceProperties("AWS::Lambda::Function", { Environment: { Variables: Match.objectLike(variables) } });
  assert.throws(() => template({ parameters: { HistoryDays: 7 } }), /HistoryDays: "7" is not allowed/);
});

test("a setting that the template does not allow is an error", () => {
  assert.throws(() => template({ guardrails: { denyStacks: ["Prod stacks"] } }), /DenyStacks: "Prod stacks" is not allowed/);
  assert.throws(() => template({ parameters: { MaxStack: 3 } }), /MaxStack is not a parameter/);
});
