// Previews with CDK's default policies, of which each has one thing that `delete-everything` has to judge.
// Usage: node app.js <folder>. The assembly `first` has the previews as they begin, and `later` as a push or an import changes them.
const path = require('node:path');
const cdk = require('aws-cdk-lib');

const { aws_apigateway: apigateway, aws_dynamodb: dynamodb, aws_ec2: ec2, aws_iam: iam, aws_kms: kms, aws_lambda: lambda } = cdk;
const { aws_logs: logs, aws_rds: rds, aws_s3: s3, aws_sqs: sqs } = cdk;

const table = (stack, id, more) => new dynamodb.Table(stack, id, { partitionKey: { name: 'id', type: dynamodb.AttributeType.STRING }, ...more });
const handler = (stack, more) =>
  new lambda.Function(stack, 'Handler', { runtime: lambda.Runtime.PYTHON_3_13, handler: 'index.handler', code: lambda.Code.fromInline('pass'), ...more });
const restApi = (stack) => new apigateway.RestApi(stack, 'Api', { cloudWatchRole: true }).root.addMethod('GET');

function importedDatabase(stack, isLater) {
  const vpc = new ec2.Vpc(stack, 'Vpc', { maxAzs: 2, subnetConfiguration: [{ name: 'data', subnetType: ec2.SubnetType.PRIVATE_ISOLATED }] });
  const vpcSubnets = { subnetType: ec2.SubnetType.PRIVATE_ISOLATED };
  const subnets = new rds.SubnetGroup(stack, 'Subnets', { vpc, vpcSubnets, description: 'data', subnetGroupName: 'legacy-subnets' });
  table(stack, 'Own');
  if (!isLater) return;
  const properties = { dbInstanceIdentifier: 'legacy', engine: 'postgres', dbInstanceClass: 'db.t4g.micro', dbSubnetGroupName: subnets.subnetGroupName };
  new rds.CfnDBInstance(stack, 'Legacy', properties).applyRemovalPolicy(cdk.RemovalPolicy.SNAPSHOT);
  new sqs.CfnQueue(stack, 'Inbox', { queueName: 'legacy-inbox' }).applyRemovalPolicy(cdk.RemovalPolicy.RETAIN);
}

function guarded(stack) {
  table(stack, 'ByHand', { tableName: 'protected-by-hand' });
  table(stack, 'ByTemplate', { deletionProtection: true });
  new s3.Bucket(stack, 'SharedByHand', { bucketName: 'shared-by-hand', enforceSSL: true });
  new s3.Bucket(stack, 'SharedByTemplate').grantRead(new iam.AccountPrincipal('210987654321'));
}

function chosenNames(stack, isLater) {
  const encryptionKey = new kms.Key(stack, 'Key');
  table(stack, 'Orders', { tableName: 'long-orders', encryptionKey });
  new s3.Bucket(stack, 'Uploads', { bucketName: 'long-uploads' });
  handler(stack, { functionName: 'long-handler' });
  if (!isLater) new s3.Bucket(stack, 'Drafts', { bucketName: 'long-drafts', encryptionKey: new kms.Key(stack, 'DraftsKey') });
}

function stackedOn(stack) {
  const role = new iam.Role(stack, 'Reader', { assumedBy: new iam.ServicePrincipal('lambda.amazonaws.com') });
  dynamodb.Table.fromTableName(stack, 'Base', 'stacked-base').grantReadData(role);
}

function addsTable(stack, isLater) {
  new sqs.Queue(stack, 'Jobs');
  if (isLater) table(stack, 'Orders');
}

const previews = {
  1: restApi,
  2: restApi,
  3: (stack) => handler(stack, { logGroup: logs.LogGroup.fromLogGroupName(stack, 'Logs', '/team/all') }),
  4: importedDatabase,
  5: guarded,
  6: chosenNames,
  7: (stack, isLater) => new s3.Bucket(stack, 'Uploads', { bucketName: isLater ? 'replaced-new' : 'replaced-old' }),
  8: (stack) => table(stack, 'Base', { tableName: 'stacked-base' }),
  9: stackedOn,
  10: (stack) => [table(stack, 'Rescued', { tableName: 'rescued' }), table(stack, 'Other')],
  11: restApi,
  12: (stack) => [table(stack, 'Orders', { encryptionKey: new kms.Key(stack, 'Key') }), new s3.Bucket(stack, 'Uploads', { bucketName: 'destroyed-uploads' }), restApi(stack)],
  13: (stack) => [table(stack, 'Orders'), new logs.LogGroup(stack, 'Logs')],
  14: (stack) => table(stack, 'Orders', { tableName: 'handed-over' }),
  15: addsTable,
  16: addsTable,
  17: (stack, isLater) => table(stack, isLater ? 'Purchases' : 'Orders', isLater ? {} : { tableName: 'saved' }),
};

for (const assembly of ['first', 'later']) {
  const app = new cdk.App({ outdir: path.join(process.argv[2], assembly), context: { 'aws:cdk:enable-path-metadata': true } });
  for (const [number, fill] of Object.entries(previews)) fill(new cdk.Stack(app, `Own-pr-${number}-App`), assembly === 'later');
  app.synth();
}
