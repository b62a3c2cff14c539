import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { App, Aws, Fn, Stack } from "aws-cdk-lib";
import { Match, Template } from "aws-cdk-lib/assertions";
import { Asset } from "aws-cdk-lib/aws-s3-assets";
import { Ebb, EbbProps } from "./ebb";

const release = process.env.RELEASE ?? "";
const previews = ["Shop-pr-{number}", "Shop-pr-{number}-*"];
const repository = "acme/shop";
const mail = "team@example.com";

function add(props: Omit<EbbProps, "release">): Stack {
  const stack = new Stack(new App(), "ebb");
  new Ebb(stack, "Ebb", { release, ...props });
  return stack;
}

test("the three values reach the functions, the role and the subscriptions", () => {
  const ebb = Template.fromStack(add({ previews, repository: "acme/shop:trunk", mail }));
  const ifSet = (condition: string, value: string) => ({ "Fn::If": [condition, value, { Ref: "AWS::NoValue" }] });
  const variables = { EBB_PREVIEWS: ifSet("HasPreviews", previews.join()), EBB_REPOSITORY: ifSet("HasRepository", "acme/shop:trunk") };
  ebb.hasResourceProperties("AWS::Lambda::Function", { Environment: { Variables: Match.objectLike(variables) } });
  ebb.resourcePropertiesCountIs("AWS::SNS::Subscription", { Endpoint: mail }, 2);
  const { Conditions, Outputs, Resources } = ebb.toJSON();
  assert.deepEqual(Conditions.HasRepository, { "Fn::Not": [{ "Fn::Equals": ["acme/shop:trunk", ""] }] });
  assert.match(JSON.stringify(Resources.GitHubRole.Properties.AssumeRolePolicyDocument), /acme.*shop.*trunk/);
  assert.equal(Outputs.GitHubRoleArn.Condition, "HasRepository");
});

test("another repository reaches the functions and the role, and needs the first", () => {
  const otherRepositories = { "acme/blog:trunk": ["Blog-{number}", "Blog-{number}-*"] };
  const { Resources } = Template.fromStack(add({ previews, repository, otherRepositories })).toJSON();
  assert.match(JSON.stringify(Resources.PlannerFunction.Properties.Environment), /acme\/blog:trunk=Blog-\{number\} Blog-\{number\}-\*/);
  assert.match(JSON.stringify(Resources.GitHubRole.Properties.AssumeRolePolicyDocument), /blog.*trunk/);
  const long = Object.fromEntries([..."abc"].map((letter) => [`acme/${letter.repeat(90)}`, [`${letter}-{number}`]]));
  assert.throws(() => add({ previews, repository, otherRepositories: long }), /no room/);
  assert.throws(() => add({ previews, otherRepositories }), /otherRepositories needs repository/);
  assert.throws(() => add({ previews, repository, otherRepositories: { "acme/blog": [Fn.importValue("pattern")] } }), /without references/);
});

test("the installation serves the command among the assets, with its own sum", () => {
  const stack = add({ previews, repository });
  const { s3ObjectKey } = stack.node.findChild("Ebb").node.findChild("ebb-linux-x86_64") as Asset;
  const sum = createHash("sha256").update(readFileSync(join(release, "ebb-linux-x86_64"))).digest("hex");
  const { Resources } = Template.fromStack(stack).toJSON();
  assert.match(JSON.stringify(Resources.QueryFunction.Properties.Environment.Variables.EBB_COMMAND), new RegExp(`/${s3ObjectKey} ${sum}"`));
  for (const reader of ["GitHubRole", "PipelinePolicy"]) assert.match(JSON.stringify(Resources[reader]), new RegExp(`/${s3ObjectKey}"`));
});

test("previews says what Ebb may delete, unless it is empty", () => {
  Template.fromStack(add({ previews })).hasParameter("AllowStacks", { Default: "" });
  assert.throws(() => add({ previews: [] }), /Say which stacks Ebb may delete/);
});

test("repository needs previews", () => {
  const guardrails = { allowStacks: ["Dev*"] };
  for (const props of [{ repository }, { repository, previews: [] }, { parameters: { Repository: repository } }]) {
    assert.throws(() => add({ guardrails, ...props }), /repository needs previews/);
  }
  add({ guardrails, repository, previews });
});

test("repository is refused while Ebb may delete every stack, or could", () => {
  const unknown = Fn.importValue("stacks");
  for (const allowStacks of [["*"], ["Dev*", "?*?"], [unknown], [`${unknown}*`], Fn.split(",", unknown)]) {
    assert.throws(() => add({ previews, repository, guardrails: { allowStacks } }), /only wildcards or references/);
    add({ previews, guardrails: { allowStacks } });
  }
  assert.throws(() => add({ previews, repository, parameters: { AllowStacks: "*" } }), /only wildcards/);
  for (const allowStacks of [[], ["*-dev"], [`Dev-${Aws.REGION}-*`]]) add({ previews, repository, guardrails: { allowStacks } });
});

test("mail is refused beside a topic of one's own", () => {
  for (const name of ["ResultTopicArn", "AlarmTopicArn"]) {
    const parameters = { [name]: "arn:aws:sns:us-east-1:123456789012:ours" };
    assert.throws(() => add({ previews, mail, parameters }), new RegExp(`Leave out ${name}`));
    add({ previews, parameters });
    add({ previews, mail, parameters: { [name]: "" } });
  }
});

test("no rule and no condition has a reference, which CloudFormation would refuse there", (t) => {
  const printed = t.mock.method(process.stderr, "write", () => true);
  const unknown = Fn.importValue("shared-value");
  for (const props of [{ guardrails: { allowStacks: Fn.split(",", unknown) } }, { previews: [unknown], repository: unknown, mail: unknown }]) {
    const { Rules, Conditions, Resources } = Template.fromStack(add(props)).toJSON();
    assert.doesNotMatch(JSON.stringify([Rules, Conditions]), /shared-value/);
    assert.match(JSON.stringify(Resources.QueryFunction), /shared-value/);
  }
  // Their conditions are now the same. `cdk deploy --strict` would refuse a warning about that.
  assert.doesNotMatch(printed.mock.calls.map((call) => call.arguments[0]).join(), /WARNING/);
});
