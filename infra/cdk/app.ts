// An example: a stack with Ebb, which tears down on working days the stacks that are due. Copy it into your app.
import { App, Stack } from "aws-cdk-lib";
import { Ebb } from "./ebb";

const app = new App();
const stack = new Stack(app, "ebb");
new Ebb(stack, "Ebb", {
  release: app.node.getContext("release"),
  guardrails: { allowStacks: ["Dev*", "Preview*"], maxResources: 200 },
  schedules: [
    {
      name: "due-stacks",
      expression: "cron(0 22 ? * MON-FRI *)",
      timezone: "Europe/Berlin",
      input: { name: "due-stacks", confirm: "due-stacks", select: { dueTag: "teardown-after" } },
    },
  ],
});
