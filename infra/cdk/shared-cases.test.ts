// The construct has rules that the installer or the command `ebb` has, too. The same files in tests/ test each copy.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { App, Stack } from "aws-cdk-lib";
import { Template } from "aws-cdk-lib/assertions";
import { Ebb, EbbProps, machineFor } from "./ebb";

const release = process.env.RELEASE ?? "";
const cases = (name: string) => JSON.parse(readFileSync(join(__dirname, `../../tests/${name}.json`), "utf8"));

function add(props: Omit<EbbProps, "release">, name = "ebb", region?: string): Stack {
  const stack = new Stack(new App(), name, { env: { region } });
  new Ebb(stack, "Ebb", { release, guardrails: { allowStacks: ["Dev*"] }, ...props });
  return stack;
}

test("the stack's name leaves room for the names of the roles", () => {
  const { longestName } = cases("parameter-limits");
  for (const [region, length] of [...Object.entries<number>(longestName), [undefined, longestName["us-east-1"]]]) {
    add({}, "x".repeat(length), region);
    assert.throws(() => add({}, "x".repeat(length + 1), region), new RegExp(`at most ${length} characters`));
  }
});

test("the target roles fit into the variables of a function", () => {
  const { longestTargetRoles } = cases("parameter-limits");
  const role = "arn:aws:iam::210987654321:role/ebb-target";
  const roles = (length: number) => ({ parameters: { AllowedTargetRoles: [role, role.padEnd(length - role.length - 1, "x")] } });
  add(roles(longestTargetRoles));
  assert.throws(() => add(roles(longestTargetRoles + 1)), /Use a pattern/);
});

test("a parameter takes the values that the installer takes", () => {
  const { allowed, refused } = cases("parameter-limits");
  const set = (name: string, value: string | string[]) => add({ previews: ["Shop-pr-{number}"], parameters: { [name]: value } });
  for (const name of Object.keys(allowed)) {
    for (const value of allowed[name]) set(name, value);
    for (const value of refused[name]) assert.throws(() => set(name, value), new RegExp(`${name}: .* is not allowed`), `${name}=${value}`);
  }
});

test("previews takes the patterns that the functions take", () => {
  const { valid, wrong } = cases("preview-patterns");
  add({ previews: valid });
  for (const pattern of wrong) assert.throws(() => add({ previews: [valid[0], pattern] }), /Previews: .* is not allowed/, pattern);
});

test("two patterns overlap as they do for the functions", () => {
  const { overlapping, apart } = cases("preview-patterns");
  for (const pair of [...overlapping, ...apart]) {
    const synthesize = () => add({ previews: pair[0].split(" "), repository: "acme/shop", otherRepositories: { "acme/blog": [pair[1]] } });
    if (apart.includes(pair)) synthesize();
    else assert.throws(synthesize, /a stack can fit both/, pair.join(" and "));
  }
});

test("an input starts the machine for which it was written", () => {
  for (const [machine, inputs] of Object.entries<Record<string, unknown>[]>(cases("schedule-inputs"))) {
    for (const input of inputs) assert.equal(machineFor(input), machine, JSON.stringify(input));
  }
});

test("a schedule has the target and the stamp that `ebb schedule add` gives it", () => {
  const shared = cases("schedule-target");
  const schedules = shared.cases.map(({ input }: any, n: number) => ({
    name: `${n}`,
    expression: "rate(1 day)",
    noticeHours: input.noticeHours,
    input: input.request ?? input,
  }));
  const { Resources } = Template.fromStack(add({ schedules }, shared.app, shared.region)).toJSON();
  const { app, region, account } = shared;
  // What CloudFormation gives for a reference to one of the resources that a schedule names.
  const resolve = (_: string, value: any): unknown => {
    const id = value.Ref ?? value["Fn::GetAtt"]?.[0];
    if (!id) return value;
    const { StateMachineName, RoleName, QueueName, Name } = Resources[id].Properties;
    const text = (name: any) => (name["Fn::Sub"] ?? `\${${name.Ref}}`).replace("${AWS::StackName}", app).replace("${AWS::Region}", region);
    if (StateMachineName) return `arn:aws:states:${region}:${account}:stateMachine:${text(StateMachineName)}`;
    if (RoleName) return `arn:aws:iam::${account}:role/${text(RoleName)}`;
    return QueueName ? `arn:aws:sqs:${region}:${account}:${text(QueueName)}` : text(Name);
  };
  for (const [n, { starts, input, Comment }] of shared.cases.entries()) {
    const { Properties } = Object.values<any>(Resources).find((one) => one.Properties.Name === `${n}`);
    const { GroupName, Target } = JSON.parse(JSON.stringify(Properties), resolve);
    assert.equal(GroupName, shared.group);
    assert.deepEqual({ ...Target, Input: JSON.parse(Target.Input) }, { ...shared.target, Arn: shared.machines[starts], Input: { ...input, Comment } });
  }
});
