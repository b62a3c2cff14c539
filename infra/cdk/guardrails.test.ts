import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { App, Aws, Fn, Stack } from "aws-cdk-lib";
import { Annotations, Match, Template } from "aws-cdk-lib/assertions";
import { Ebb, EbbProps } from "./ebb";

const release = process.env.RELEASE ?? "";

function stack(props: Omit<EbbProps, "release">): Stack {
  const made = new Stack(new App(), "ebb");
  new Ebb(made, "Ebb", { release, ...props, guardrails: { allowStacks: ["Dev*"], ...props.guardrails } });
  return made;
}

function warnings(of: Stack): string[] {
  return Annotations.fromStack(of).findWarning("*", Match.stringLikeRegexp("ebb:guardrails")).map((warning) => String(warning.entry.data));
}

function hasList(of: Stack, variable: string, values: string[]): void {
  const Variables = Match.objectLike({ [variable]: { "Fn::Join": [",", values] } });
  Template.fromStack(of).hasResourceProperties("AWS::Lambda::Function", { Environment: { Variables } });
}

test("denyOptions reaches the functions, and takes only options", () => {
  hasList(stack({ guardrails: { denyOptions: ["deleteData", "removeProtection"] } }), "EBB_DENY_OPTIONS", ["deleteData", "removeProtection"]);
  assert.throws(() => stack({ guardrails: { denyOptions: ["delete-data"] } }), /DenyOptions: "delete-data" is not allowed/);
});

test("acceptSchemaUpTo reaches the functions, and takes only a whole number", () => {
  const Variables = Match.objectLike({ EBB_ACCEPT_SCHEMA_UP_TO: "19" });
  Template.fromStack(stack({ guardrails: { acceptSchemaUpTo: 19 } })).hasResourceProperties("AWS::Lambda::Function", { Environment: { Variables } });
  assert.throws(() => stack({ guardrails: { acceptSchemaUpTo: 19.5 } }), /AcceptSchemaUpTo: .* is not allowed/);
});

test("a pattern that matches no type gets a warning", () => {
  const { valid, wrong } = JSON.parse(readFileSync(join(__dirname, "../../tests/deny-types.json"), "utf8"));
  const warned = warnings(stack({ guardrails: { denyTypes: [...valid, ...wrong] } }));
  assert.deepEqual(warned.map((warning) => warning.split(" ")[1]).sort(), wrong.sort());
});

test("parameters do not replace what the guardrails deny", () => {
  const both = stack({ guardrails: { denyStacks: ["Prod*"] }, parameters: { DenyStacks: "Staging*" } });
  hasList(both, "EBB_DENY_STACKS", ["Prod*", "Staging*"]);
  assert.match(warnings(both).join(), /DenyStacks is in guardrails and in parameters. Both count/);
});

test("IAM gets the key and the value of protectTag apart", () => {
  const template = Template.fromStack(stack({ guardrails: { protectTag: "env=prod" } })).toJSON();
  const [, variables] = template.Resources.DeleteRole3.Properties.Policies.at(-1).PolicyDocument["Fn::Sub"];
  const [condition, withValue] = variables.OwnTag["Fn::If"];
  const { Key, Value } = withValue["Fn::Sub"][1];
  assert.deepEqual([Key["Fn::Select"][0], Value["Fn::Select"][0]], [0, 1]);
  for (const part of [Key, Value, template.Conditions[condition]]) assert.match(JSON.stringify(part), /"env=prod/);
});

test("a protectTag that only the deployment knows is in no condition", () => {
  const template = Template.fromStack(stack({ guardrails: { protectTag: Fn.importValue("shared-tag") } })).toJSON();
  assert.doesNotMatch(JSON.stringify(template.Conditions), /shared-tag/);
  assert.match(JSON.stringify(template.Resources.DeleteRole3), /shared-tag/);
});

test("a topic that can never get a message is refused", () => {
  const { region, usable, malformed, elsewhere } = JSON.parse(readFileSync(join(__dirname, "../../tests/topic-arns.json"), "utf8"));
  const add = (parameters: EbbProps["parameters"], env: { region?: string } = { region }) =>
    new Ebb(new Stack(new App(), "ebb", { env }), "Ebb", { release, parameters, guardrails: { allowStacks: ["Dev*"] } });
  add({ ResultTopicArn: usable[0], AlarmTopicArn: usable[1] });
  // Without a fixed region, only the deployment knows where Ebb runs.
  add({ ResultTopicArn: elsewhere[0] }, {});
  const withReferences = [`arn:${Aws.PARTITION}:sns:eu-west-1:${Aws.ACCOUNT_ID}:results`, `arn:aws:sns:${Aws.REGION}:${Aws.ACCOUNT_ID}:results.fifo`];
  for (const name of ["ResultTopicArn", "AlarmTopicArn"]) {
    for (const arn of [...malformed, ...elsewhere, ...withReferences]) assert.throws(() => add({ [name]: arn }), /standard SNS topic/, arn);
  }
});
