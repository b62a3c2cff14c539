import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Annotations, Fn, Stack, StringConcat, Token, Tokenization, Validations } from "aws-cdk-lib";
import { CfnFunction } from "aws-cdk-lib/aws-lambda";
import { Asset } from "aws-cdk-lib/aws-s3-assets";
import { CfnSchedule } from "aws-cdk-lib/aws-scheduler";
import { CfnStateMachine } from "aws-cdk-lib/aws-stepfunctions";
import { CfnInclude } from "aws-cdk-lib/cloudformation-include";
import { RegionInfo } from "aws-cdk-lib/region-info";
import { Construct } from "constructs";

/** Limits that no request can override. */
export interface Guardrails {
  /** Refuses new teardowns and pauses running ones. */
  readonly paused?: boolean;
  /** Patterns of the stacks that may be torn down, such as `Dev*`, beside those of `previews`. Give one of the two. `*` allows all. */
  readonly allowStacks?: string[];
  /** Patterns of the stacks that are never torn down. */
  readonly denyStacks?: string[];
  /** Patterns of the stacks for which a request may set `deleteRetained`, beside those of `previews`. Default: none. */
  readonly allowDeleteRetained?: string[];
  /** Patterns of resource types, such as `AWS::RDS::*`. A stack with one of them is never torn down. */
  readonly denyTypes?: string[];
  /** Fields that no teardown and no sweep may set, such as `deleteData`. Default: none. */
  readonly denyOptions?: string[];
  /** The key of a tag that protects a stack, or `key=value`. `ebb:protect` always protects, too. */
  readonly protectTag?: string;
  /** Regions whose stacks may be torn down. Default: all. */
  readonly allowedRegions?: string[];
  /** The largest stack that may be torn down, in resources. Default: 1000. */
  readonly maxResources?: number;
  /** How many stacks one sweep may tear down. Default: 50. */
  readonly maxStacks?: number;
  /** The highest schema of cdkd whose stacks may be torn down although Ebb does not know it. Default: none. */
  readonly acceptSchemaUpTo?: number;
  /** ARNs of the roles that Ebb may use in other accounts. Default: none. */
  readonly allowedTargetRoles?: string[];
}

/** A schedule that starts a teardown or a sweep. */
export interface Schedule {
  /** Such as `cron(0 22 ? * MON-FRI *)`. */
  readonly expression: string;
  /** Such as `Europe/Berlin`. Default: UTC. */
  readonly timezone?: string;
  /** By how many minutes the start may be late. Default: 0. */
  readonly windowMinutes?: number;
  readonly starts: "teardown" | "sweep";
  /** How many hours before the first delete a sweep announces what it will delete. */
  readonly noticeHours?: number;
  /** The request, as in `events/scheduled.json` or `events/sweep-due.json`. */
  readonly input: Record<string, unknown>;
}

/** One of several schedules. */
export interface NamedSchedule extends Omit<Schedule, "starts"> {
  /** Up to 64 letters, digits, dots, hyphens and underscores. */
  readonly name: string;
  /** Default: true. */
  readonly enabled?: boolean;
}

export interface EbbProps {
  /** An unpacked release, or the folder that `make build` makes. */
  readonly release: string;
  /** Default: arm64, unless the release has functions for x86_64 only. */
  readonly architecture?: "arm64" | "x86_64";
  /** Patterns of the stacks of pull requests, such as `Shop-pr-{number}-*`. Ebb may delete them, and on request their retained data. */
  readonly previews?: string[];
  /** Creates a role for the pull requests and the branch `main` of a repository on GitHub: `acme/shop`, or `acme/shop:trunk`. It needs `previews`. */
  readonly repository?: string;
  /** More repositories with the patterns of their pull requests, such as `{ "acme/blog": ["Blog-pr-{number}-*"] }`. They share the role. */
  readonly otherRepositories?: Record<string, string[]>;
  /** Creates the topics for results and alarms, and subscribes this email address to them. */
  readonly mail?: string;
  readonly guardrails?: Guardrails;
  /** The schedule of the template's parameters. */
  readonly schedule?: Schedule;
  /** More schedules. An input with a `stack` starts a teardown, and one with a `name` in its place a sweep. */
  readonly schedules?: NamedSchedule[];
  /** Whether the roles get the permissions that govern an account, and broad permissions that only rare types need. Default: false. */
  readonly extendedRights?: boolean;
  /** The memory in MB of Ebb's six larger functions, at least 512. Below 1024, the limits of a state shrink in proportion. Default: 1024. */
  readonly functionMemory?: number;
  /** Other parameters of the template, by name, such as `ResultTopicArn`. A reference counts as a value that is not empty. */
  readonly parameters?: Record<string, string | number | string[]>;
}

/** The file of the command that the installation serves. */
const COMMAND = "ebb-linux-x86_64";
const TOPICS = ["ResultTopicArn", "AlarmTopicArn"];

type Settings = Record<string, string | number | string[] | undefined>;

interface Parameter {
  readonly Type: string;
  readonly AllowedPattern?: string;
  readonly ConstraintDescription?: string;
  readonly AllowedValues?: (string | number)[];
  readonly MinValue?: number;
  readonly MaxValue?: number;
}

/** Adds Ebb's CloudFormation template to a stack of a CDK app. The code is uploaded with the app's assets. Use it once in a stack. */
export class Ebb extends Construct {
  readonly template: CfnInclude;

  constructor(scope: Construct, id: string, props: EbbProps) {
    super(scope, id);
    const architecture = props.architecture ?? (existsSync(join(props.release, "planner-arm64.zip")) ? "arm64" : "x86_64");
    // The policy for the protect tag is JSON text, which AWS::IAM::Role takes. The validation expects an object.
    Validations.of(this).acknowledge({ id: "CloudFormation-Validate::E3510", reason: "A policy of Ebb's roles is JSON text" });

    const asset = (file: string) => (this.node.tryFindChild(file) as Asset | undefined) ?? new Asset(this, file, { path: join(props.release, file) });
    const code = { ArtifactBucket: asset(`planner-${architecture}.zip`).s3BucketName, ArtifactPrefix: "" };
    const given: Settings = { ...settings(props), Architecture: architecture, ...code };
    if (given.AllowStacks === undefined && !isSet(given.Previews)) {
      throw new Error('Say which stacks Ebb may delete, such as previews: ["Shop-pr-{number}-*"] or guardrails: { allowStacks: ["Dev*"] }');
    }
    checkRepository(given);
    checkOtherRepositories(given);
    checkMail(given);
    // An installation may have such a value, and an error would stop its upgrade. `cdk deploy --strict` refuses it.
    const warnings = [...keepDenials(props, given), ...idleTypes(props.release, given.DenyTypes)];
    for (const warning of warnings) Annotations.of(this).addWarningV2("ebb:guardrails", warning);
    checkName(Stack.of(this));
    for (const name of TOPICS) checkTopic(name, given[name], Stack.of(this));
    const template = readFileSync(join(props.release, "template.json"), "utf8");
    const key = existsSync(join(props.release, COMMAND)) ? asset(COMMAND).s3ObjectKey : COMMAND;
    this.template = include(this, template.replaceAll(`\${ArtifactPrefix}${COMMAND}`, key), given);

    // The validation warns about empty defaults, which are in unused branches, and about conditions that are constant or equivalent
    // here. It also warns that it cannot try all combinations of the conditions. `cdk deploy --strict` would refuse each of these.
    for (const code of ["W1030", "W8003", "W9052", "W9053"]) {
      Validations.of(Stack.of(this)).acknowledge({ id: `CloudFormation-Validate::${code}`, reason: "Ebb's template has optional parameters" });
    }

    for (const [id, name] of Object.entries({ Planner: "planner", Worker: "worker", LockKeeper: "lock-keeper", Finalizer: "finalizer", Console: "console" })) {
      const { s3BucketName, s3ObjectKey } = asset(`${name}-${architecture}.zip`);
      (this.template.getResource(`${id}Function`) as CfnFunction).code = { s3Bucket: s3BucketName, s3Key: s3ObjectKey };
    }
    for (const id of ["Operator", "Query"]) {
      (this.template.getResource(`${id}Function`) as CfnFunction).code = (this.template.getResource("ConsoleFunction") as CfnFunction).code;
    }
    for (const name of ["Teardown", "Segment", "Keeper", "Sweep", "Notify"]) {
      const { s3BucketName, s3ObjectKey } = asset(`${name.toLowerCase()}.asl.json`);
      (this.template.getResource(`${name}StateMachine`) as CfnStateMachine).definitionS3Location = { bucket: s3BucketName, key: s3ObjectKey };
    }
    for (const schedule of props.schedules ?? []) this.addSchedule(schedule);
  }

  private addSchedule({ name, expression, timezone, windowMinutes, noticeHours, enabled = true, input }: NamedSchedule): void {
    const refuse = (why: string): never => {
      throw new Error(`schedules: ${JSON.stringify(name)} ${why}`);
    };
    const id = `Schedule-${name}`;
    const isTeardown = machineFor(input) === "teardown";
    const confirmed = isTeardown ? "stack" : "name";
    if (!/^[\w.-]{1,64}$/.test(name)) refuse("is no name of up to 64 letters, digits, dots, hyphens and underscores");
    if (this.node.tryFindChild(id)) refuse("is the name of two schedules");
    if (!/^(cron|rate|at)\(.+\)$/.test(expression)) refuse("needs an expression such as cron(0 22 ? * MON-FRI *) or rate(1 day)");
    if (!input[confirmed]) refuse("needs an input with `stack` for a teardown, or with `name` for a sweep");
    if (input.dryRun !== true && input.confirm !== input[confirmed]) refuse(`needs an input whose \`confirm\` repeats its \`${confirmed}\``);
    if (input.dryRun !== true && input.confirmResources) refuse("cannot have confirmResources, which would delete data that someone saves later");
    if (noticeHours && isTeardown) refuse("cannot have noticeHours, because only a sweep announces what it will delete");
    const resource = (logicalId: string) => this.template.getResource(logicalId);
    const outermost: Record<string, unknown> = noticeHours ? { noticeHours, request: input } : input;
    new CfnSchedule(this, id, {
      name,
      groupName: resource("ScheduleGroup").ref,
      scheduleExpression: expression,
      scheduleExpressionTimezone: timezone,
      state: enabled ? "ENABLED" : "DISABLED",
      flexibleTimeWindow: windowMinutes ? { mode: "FLEXIBLE", maximumWindowInMinutes: windowMinutes } : { mode: "OFF" },
      target: {
        arn: resource(isTeardown ? "TeardownStateMachine" : "SweepStateMachine").ref,
        roleArn: resource("ScheduleRole").getAtt("Arn").toString(),
        input: Stack.of(this).toJsonString({ ...outermost, Comment: stamped(outermost.Comment) }),
        deadLetterConfig: { arn: resource("UndeliveredQueue").getAtt("Arn").toString() },
        retryPolicy: { maximumEventAgeInSeconds: 3600, maximumRetryAttempts: 30 },
      },
    });
  }
}

/** The state machine for which an input was written. `ebb schedule add` and the installer have the same rule. */
export function machineFor(input: Record<string, unknown>): Schedule["starts"] {
  const request = Object(input.request === undefined ? input : input.request);
  const has = (field: string) => request[field] !== undefined;
  return !has("stack") && ["name", "select", "accounts", "accountIds"].some(has) ? "sweep" : "teardown";
}

/**
 * Ends a comment with keywords that Scheduler fills in, so that `ebb history` can name the schedule of a run. An input that someone has
 * copied from a schedule or an execution loses its old stamp.
 */
function stamped(comment: unknown): string {
  const keywords = "<aws.scheduler.schedule-arn> <aws.scheduler.scheduled-time>";
  const oldStamp = new RegExp(String.raw` *(${keywords}|\S+:schedule/\S+/\S+ \d{4}-\S+)$`);
  return `${String(comment ?? "").replace(oldStamp, "")} ${keywords}`.trimStart();
}

/** The settings by the names of the template's parameters. An undefined setting keeps the template's default. */
function settings({ previews, repository, otherRepositories, mail, guardrails = {}, schedule, extendedRights, functionMemory, parameters }: EbbProps): Settings {
  const capitalized = Object.entries(guardrails).map(([name, value]) => [name[0].toUpperCase() + name.slice(1), typeof value === "boolean" ? `${value}` : value]);
  return {
    Previews: previews,
    Repository: repository,
    OtherRepositories: otherRepositories && Object.entries(otherRepositories).map(([name, patterns]) => `${name}=${patterns.join(" ")}`),
    Mail: mail,
    ...Object.fromEntries(capitalized),
    ScheduleExpression: schedule?.expression,
    ScheduleTimezone: schedule?.timezone,
    ScheduleWindowMinutes: schedule?.windowMinutes,
    ScheduleStarts: schedule?.starts,
    ScheduleNoticeHours: schedule?.noticeHours,
    ScheduleInput: schedule && JSON.stringify(schedule.input),
    ExtendedRights: extendedRights?.toString(),
    FunctionMemory: functionMemory,
    ...parameters,
  };
}

/** A reference counts as a value that is not empty. */
function isSet(value: Settings[string]): boolean {
  return [value ?? []].flat().some((one) => one !== "");
}

/** IAM cannot limit which stacks the repository's role names in a sweep. Only the guardrails do. */
function checkRepository({ Repository, Previews, AllowStacks = [] }: Settings): void {
  if (!isSet(Repository)) return;
  if (!isSet(Previews)) {
    throw new Error('repository needs previews, which names the stacks of its pull requests, such as previews: ["Shop-pr-{number}-*"]');
  }
  // Only the deployment knows the value of a reference, so it could be a wildcard.
  const knownPart = (pattern: string) => Tokenization.reverseString(pattern).mapTokens({ mapToken: () => "*" }).join(new StringConcat());
  const isUnknownList = Array.isArray(AllowStacks) && Token.isUnresolved(AllowStacks);
  if (isUnknownList || [AllowStacks].flat().some((pattern) => /^[*?]+$/.test(knownPart(String(pattern))))) {
    throw new Error(
      "repository is refused while allowStacks has a pattern of only wildcards or references, because whoever can push a branch could delete " +
        'every stack. Name the stacks, as in allowStacks: ["Dev*"], or leave allowStacks out',
    );
  }
}

/** Every repository has a pull request 42, so a stack must fit the patterns of only one. */
function checkOtherRepositories({ Repository, Previews = [], OtherRepositories }: Settings): void {
  if (!isSet(OtherRepositories)) return;
  if (!isSet(Repository)) throw new Error("otherRepositories needs repository, which names the first repository and creates the role");
  const others = [OtherRepositories].flat().join(",").split(",");
  const entries = [`${Repository}=${[Previews].flat().join(" ")}`, ...others];
  if (entries.some(Token.isUnresolved)) throw new Error("otherRepositories needs names and patterns without references, also in previews and repository");
  // Each repository has four subjects in the role's trust policy, to which IAM allows 2,048 characters.
  const sizes = entries.map((entry) => entry.split("=")[0].split(":")).map(([name, branch = "main"]) => 4 * name.length + 2 * branch.length + 98);
  if (others.length > 7 || sizes.reduce((sum, size) => sum + size, 881) > 2048) {
    throw new Error("otherRepositories: the trust policy of the role has no room for so many. Give the others a role of your own");
  }
  const patterns = entries.flatMap((entry, owner) => (entry.split("=")[1] ?? "").split(/[ ,]+/).filter(Boolean).map((pattern) => ({ owner, pattern })));
  for (const one of patterns) {
    const other = patterns.find(({ owner, pattern }) => owner !== one.owner && overlap(pattern, one.pattern));
    if (other) throw new Error(`otherRepositories: a stack can fit both ${one.pattern} and ${other.pattern}. Give each pattern to one repository`);
  }
}

/** Whether a stack can fit both patterns. The functions have the same rule. `#` stands for a digit, and `+` for any further ones. */
function overlap(one: string, other: string): boolean {
  const [left, right] = [one, other].map((pattern) => pattern.replaceAll("{number}", "#+"));
  const fits = (place: string, character: string) => /[*?]/.test(place) || place === character || (/[#+]/.test(place) && /[\d#+]/.test(character));
  const reached = new Set(["0,0"]);
  for (const pair of reached) {
    const [n, m] = pair.split(",").map(Number);
    const [a, b] = [left.charAt(n), right.charAt(m)];
    const [aRepeats, bRepeats] = [a, b].map((place) => /[*+]/.test(place));
    if (aRepeats) reached.add(`${n + 1},${m}`);
    if (bRepeats) reached.add(`${n},${m + 1}`);
    if (a && b && (fits(a, b) || fits(b, a))) reached.add(`${aRepeats ? n : n + 1},${bRepeats ? m : m + 1}`);
  }
  return reached.has(`${left.length},${right.length}`);
}

function checkMail(given: Settings): void {
  const own = TOPICS.filter((name) => isSet(given[name])).join(" and ");
  if (isSet(given.Mail) && own) {
    throw new Error(`mail creates Ebb's own topics, so yours would get no message. Leave out ${own}, or leave out mail and subscribe the address yourself`);
  }
}

/** Lets `parameters` add to a list of `guardrails` that denies, instead of replacing it. Returns a warning for each guardrail in both. */
function keepDenials({ guardrails, parameters = {} }: EbbProps, given: Settings): string[] {
  const twice = Object.entries(settings({ release: "", guardrails })).filter(([name, value]) => value !== undefined && name in parameters);
  return twice.map(([name, value]) => {
    const lists = [value, parameters[name] ?? []];
    const isJoined = name.startsWith("Deny") && !lists.some((list) => Array.isArray(list) && Token.isUnresolved(list));
    if (isJoined) given[name] = lists.flat().map(String);
    return `${name} is in guardrails and in parameters. ${isJoined ? "Both count" : "Only the one in parameters counts"}. Give it once`;
  });
}

/** A warning for each pattern of `DenyTypes` that matches no resource type, as `infra/deploy` would refuse it. */
function idleTypes(release: string, patterns: Settings[string]): string[] {
  const file = join(release, "resource-types.txt");
  if (patterns === undefined || !existsSync(file)) return [];
  const known = readFileSync(file, "utf8").toLowerCase().split("\n");
  const namesAType = (pattern: string): boolean => {
    const [owner, ...rest] = pattern.split("::");
    if (owner === "custom" && rest.length === 1) return rest[0] !== "";
    const isOfAws = owner === "aws" || known.some((name) => name.startsWith(`aws::${owner}::`));
    const glob = new RegExp(`^${pattern.replace(/[^\w:@*?-]/g, "\\$&").replace(/\*+/g, ".*").replace(/\?/g, ".")}$`);
    return ((rest.length === 2 || rest.join() === "*") && !isOfAws) || known.some((name) => glob.test(name));
  };
  const idle = [patterns].flat().map(String).filter((pattern) => !Token.isUnresolved(pattern) && !namesAType(pattern.toLowerCase()));
  return idle.map((pattern) => `DenyTypes: ${pattern} matches no resource type, so it may protect nothing. Write it like AWS::RDS::* or Custom::*`);
}

/** IAM allows 64 characters for the name of a role. Without a fixed region, the shortest one counts. */
function checkName({ stackName, region }: Stack): void {
  const room = 64 - `-${Token.isUnresolved(region) ? "us-east-1" : region}-teardown-machine`.length;
  if (!Token.isUnresolved(stackName) && stackName.length > room) {
    throw new Error(`The names of Ebb's roles begin with the stack's name, ${stackName}. Set a stackName of at most ${room} characters`);
  }
}

/**
 * Refuses a topic that can never get a message, as `infra/topics.py` and `ebb doctor` do. Only the deployment knows the value of a
 * reference, so this checks the other parts of the ARN. The template's pattern checks the form of an ARN without references.
 */
function checkTopic(name: string, value: Settings[string], stack: Stack): void {
  const known = (text?: string) => (Token.isUnresolved(text) ? undefined : text);
  const arn = String(value ?? "");
  const [, partition, , region] = arn.split(":").map(known);
  const ownRegion = known(stack.region) ?? region;
  const ownPartition = ownRegion && RegionInfo.get(ownRegion).partition;
  const differs = (given?: string, own?: string) => given && own && given !== own;
  if (arn.endsWith(".fifo") || differs(region, ownRegion) || differs(partition, ownPartition)) {
    throw new Error(`${name}: ${arn} can never get a message. Give a standard SNS topic, not a FIFO topic, in the region in which Ebb runs`);
  }
}

/** Includes the template with the given settings in the place of its parameters. */
function include(scope: Construct, text: string, given: Settings): CfnInclude {
  const parameters = values(JSON.parse(text).Parameters, given);
  const references = Object.keys(parameters).filter((name) => [parameters[name]].flat().some(Token.isUnresolved) || Token.isUnresolved(parameters[name]));
  const folder = mkdtempSync(join(tmpdir(), "ebb-"));
  try {
    const templateFile = join(folder, "template.json");
    writeFileSync(templateFile, JSON.stringify(JSON.parse(text, (key, value) => forReferences(references, key, value))));
    return new CfnInclude(scope, "Template", { templateFile, parameters, preserveLogicalIds: true });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Rewrites the functions that cannot take a reference where the template has one of the parameters `names`. */
function forReferences(names: string[], key: string, value: any): unknown {
  // A condition cannot refer to a resource.
  if (key === "Fn::Equals" && value[1] === "" && names.some((name) => JSON.stringify(value[0]).includes(`{"Ref":"${name}"}`))) {
    return ["a reference", ""];
  }
  // Neither can a rule. `checkRepository` has looked at that list.
  if (key === "Fn::Contains" && names.includes(value[0].Ref)) return [["a reference"], value[1]];
  // So IAM cannot tell whether such a ProtectTag has a value. Its key then protects with every value but `false`.
  if (key === "ProtectTagHasValue" && names.includes("ProtectTag")) return { "Fn::Equals": ["a reference", ""] };
  if (key !== "Fn::Sub") return value;
  // The text of Fn::Sub cannot contain a function, but its variables can.
  const [text, variables] = typeof value === "string" ? [value, {}] : value;
  const used = names.filter((name) => text.includes(`\${${name}}`));
  return used.length ? [text, { ...Object.fromEntries(used.map((name) => [name, { Ref: name }])), ...variables }] : value;
}

/** The settings as values that replace the template's parameters. CloudFormation never sees them, so they are checked here. */
function values(known: Record<string, Parameter>, given: Settings): Record<string, unknown> {
  const replaced: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    const parameter = known[name];
    if (!parameter) throw new Error(`${name} is not a parameter of Ebb's template`);
    if (Array.isArray(value) && Token.isUnresolved(value)) {
      replaced[name] = parameter.Type === "CommaDelimitedList" ? value : Fn.join(",", value);
      continue;
    }
    const texts = [value].flat().map((one) => (Token.isUnresolved(one) ? Token.asString(one) : String(one)));
    if (name === "AllowedTargetRoles" && texts.join(",").length > 3350) {
      throw new Error("AllowedTargetRoles does not fit into the variables of a Lambda function. Use a pattern, such as arn:aws:iam::*:role/ebb-target");
    }
    // Only the deployment knows the value of a reference.
    const isList = parameter.Type === "CommaDelimitedList";
    for (const text of (isList ? texts : [...texts, texts.join(",")]).filter((one) => !Token.isUnresolved(one))) {
      const allowed = parameter.AllowedValues?.map(String).includes(text) ?? new RegExp(parameter.AllowedPattern ?? "").test(text);
      const { MinValue, MaxValue = Infinity } = parameter;
      const inRange = MinValue === undefined || (/^\d+$/.test(text) && Number(text) >= MinValue && Number(text) <= MaxValue);
      const fix = parameter.ConstraintDescription ? `It must be ${parameter.ConstraintDescription}` : "See its description in docs/reference/parameters.md";
      if (!allowed || !inRange) throw new Error(`${name}: ${JSON.stringify(text)} is not allowed. ${fix}`);
    }
    replaced[name] = isList ? texts : texts.join(",");
  }
  return replaced;
}
