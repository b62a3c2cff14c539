// Evaluates the `if` and the `concurrency` of the guide's workflow for each of its events, with GitHub's own library.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { data, Evaluator, Lexer, Parser } from "@actions/expressions";
import { load } from "js-yaml";

const page = readFileSync(new URL("../../docs/guide/pipelines.md", import.meta.url), "utf8");
const workflow = load(page.match(/```yaml\n(.*?)```/s)[1]);
const repository = "acme/shop";

function evaluate(expression, github) {
  const parsed = new Parser(new Lexer(expression).lex().tokens, ["github"], []).parse();
  const context = JSON.parse(JSON.stringify({ github }), data.reviver);
  return new Evaluator(parsed, context).evaluate().coerceString();
}

// The payloads follow https://docs.github.com/en/webhooks/webhook-events-and-payloads. `head.repo` is null if its fork is deleted.
const closed = (number, from) => ({ action: "closed", number, pull_request: { number, head: { repo: from && { full_name: from } } } });
const cases = [
  { name: "pull_request", event: closed(42, repository), runs: "true", group: "preview-42" },
  { name: "pull_request", event: closed(420, repository), runs: "true", group: "preview-420" },
  { name: "pull_request", event: closed(42, "ana/shop"), runs: "false", group: "preview-42" },
  { name: "pull_request", event: closed(42, null), runs: "false", group: "preview-42" },
  { name: "pull_request", event: closed(42, repository), actor: "dependabot[bot]", runs: "false", group: "preview-42" },
  { name: "pull_request_target", event: closed(42, "ana/shop"), runs: "true", group: "preview-42" },
  // In the group of the deployment that the same event starts, GitHub could cancel that one for it.
  { name: "pull_request", event: { ...closed(42, repository), action: "reopened" }, runs: "true", group: "preview-42-report" },
  { name: "schedule", event: { schedule: workflow.on.schedule[0].cron }, runs: "true", group: "preview-all" },
  { name: "workflow_dispatch", event: { ref: "refs/heads/main", inputs: null }, runs: "true", group: "preview-all" },
];
for (const { name, event, actor = "ana", runs, group } of cases) {
  const github = { event_name: name, repository, actor, event };
  const found = {
    runs: evaluate(workflow.jobs.teardown.if, github),
    group: workflow.concurrency.group.replace(/\$\{\{(.*?)\}\}/g, (_, expression) => evaluate(expression, github)),
  };
  assert.deepEqual({ name, event, ...found }, { name, event, runs, group });
}
// Otherwise a close would cancel the deployment that it has to wait for.
assert.equal(workflow.concurrency["cancel-in-progress"], undefined);
