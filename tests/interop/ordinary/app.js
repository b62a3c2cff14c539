// A preview with a key, a table and a function. It has CDK's default policies, unless it is `disposable`.
// Usage: node app.js <JSON>. The JSON has the folder of each cloud assembly, with the options of each of its stacks.
const fs = require('node:fs');
const path = require('node:path');
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_dynamodb: dynamodb, aws_ec2: ec2, aws_lambda: lambda, aws_rds: rds } = cdk;
const guide = fs.readFileSync(path.join(__dirname, '../../../docs/reference/pipelines.md'), 'utf8');
const leaveNothing = new Function('cdk', 'stack', guide.match(/## Let previews leave nothing.*?```ts\n(.*?)```/s)[1]);

function preview(stack, { table = 'Orders', functions = ['Api'], code = 1, ...has }) {
  stack.node.setContext('@aws-cdk/aws-lambda:useCdkManagedLogGroup', !has.older);
  const key = new cdk.aws_kms.Key(stack, 'Key', { description: stack.stackName });
  const newTable = (id) => new dynamodb.Table(stack, id, { partitionKey: { name: 'id', type: dynamodb.AttributeType.STRING }, encryptionKey: key });
  const environment = table ? { TABLE: newTable(table).tableName } : {};
  for (const id of functions) {
    const source = lambda.Code.fromInline(`def handler(event, context): print(${code})`);
    new lambda.Function(stack, id, { runtime: lambda.Runtime.PYTHON_3_12, handler: 'index.handler', code: source, environment });
  }
  if (has.bucket) new cdk.aws_s3.Bucket(stack, 'Uploads');
  if (has.api) new cdk.aws_apigateway.RestApi(stack, 'Rest', { cloudWatchRole: true }).root.addMethod('GET');
  if (has.database) {
    const vpcSubnets = { subnetType: ec2.SubnetType.PRIVATE_ISOLATED };
    const vpc = new ec2.Vpc(stack, 'Vpc', { subnetConfiguration: [{ name: 'Isolated', ...vpcSubnets }], restrictDefaultSecurityGroup: false });
    new rds.DatabaseInstance(stack, 'Db', { vpc, vpcSubnets, engine: rds.DatabaseInstanceEngine.MYSQL, storageEncryptionKey: key });
  }
  // A deployment fails, or is cancelled, at one of these two.
  const others = stack.node.children;
  if (has.refused) new cdk.aws_ssm.StringParameter(stack, 'Refused', { stringValue: 'on' }).node.addDependency(...others);
  if (has.carts) newTable('Carts').node.addDependency(...others);
  if (has.disposable) leaveNothing(cdk, stack);
  if (has.branch) cdk.Tags.of(stack).add('preview', `shop/${has.branch}`);
  cdk.Tags.of(stack).add('owner', 'checkout');
}

for (const [outdir, stacks] of Object.entries(JSON.parse(process.argv[2]))) {
  const app = new cdk.App({ outdir, context: { ...flags, 'aws:cdk:enable-path-metadata': true } });
  for (const [name, options] of Object.entries(stacks)) preview(new cdk.Stack(app, name), options);
  app.synth();
}
