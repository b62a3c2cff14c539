// Previews with a retained nested stack, which has a table and gets a password from its parent.
// Usage: node app.js <folder> <stack>…. The assembly `before` has the nested stacks, and `after` has lost them.
const path = require('node:path');
const cdk = require('aws-cdk-lib');

const { aws_dynamodb: dynamodb } = cdk;
const [folder, ...stacks] = process.argv.slice(2);

function retainedNestedStack(stack) {
  const password = new cdk.CfnParameter(stack, 'Password', { noEcho: true, default: 'not-for-the-state' });
  const parameters = { Password: password.valueAsString };
  const nested = new cdk.NestedStack(stack, 'Db', { parameters, removalPolicy: cdk.RemovalPolicy.RETAIN });
  new cdk.CfnParameter(nested, 'Password', { noEcho: true });
  new dynamodb.Table(nested, 'Orders', { partitionKey: { name: 'id', type: dynamodb.AttributeType.STRING } });
}

for (const assembly of ['before', 'after']) {
  const context = { 'aws:cdk:enable-path-metadata': true, 'aws:cdk:enable-asset-metadata': true };
  const app = new cdk.App({ outdir: path.join(folder, assembly), context });
  for (const name of stacks) {
    const stack = new cdk.Stack(app, name);
    new cdk.aws_sqs.Queue(stack, 'Jobs');
    if (assembly === 'before') retainedNestedStack(stack);
  }
  app.synth();
}
