// A CDK app with the construct. Run it in infra/cdk, with the construct's properties as JSON in the variable PROPS.
const { createRequire } = require("node:module");
const { join } = require("node:path");

const ofConstruct = createRequire(join(__dirname, "../../../infra/cdk/package.json"));
ofConstruct("tsx/cjs");
const { App, Stack } = ofConstruct("aws-cdk-lib");
const { Ebb } = ofConstruct("./ebb.ts");

// `cdk init` sets this.
const app = new App({ context: { "@aws-cdk/core:validateAgainstDefaultRules": true } });
new Ebb(new Stack(app, "ebb"), "Ebb", JSON.parse(process.env.PROPS));
app.synth();
