// A preview with CDK's default key, table, bucket, user pool and function.
// Usage: node shop.js <JSON>. The JSON has the folder of each cloud assembly, with the name of its stack, whether its names are fixed,
// and whether its pool has a group with a role.
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_dynamodb: dynamodb, aws_lambda: lambda } = cdk;

for (const [outdir, [name, isFixed, hasGroup]] of Object.entries(JSON.parse(process.argv[2]))) {
  const app = new cdk.App({ outdir, context: { ...flags, 'aws:cdk:enable-path-metadata': true } });
  const stack = new cdk.Stack(app, name);
  const fixed = (what) => (isFixed ? `${what}-of-${name.toLowerCase()}` : undefined);
  const encryptionKey = new cdk.aws_kms.Key(stack, 'Key', { description: name, alias: `key-of-${name.toLowerCase()}` });
  const partitionKey = { name: 'id', type: dynamodb.AttributeType.STRING };
  const table = new dynamodb.Table(stack, 'Orders', { partitionKey, encryptionKey, tableName: fixed('orders') });
  const bucket = new cdk.aws_s3.Bucket(stack, 'Uploads', { encryptionKey, bucketName: fixed('uploads') });
  const pool = new cdk.aws_cognito.UserPool(stack, 'Users', { userPoolName: fixed('users') });
  if (hasGroup) {
    const role = new cdk.aws_iam.Role(stack, 'AdminRole', { assumedBy: new cdk.aws_iam.AccountRootPrincipal() });
    table.grantReadData(role);
    pool.addGroup('Admins', { groupName: 'admins', role });
  }
  const api = new lambda.Function(stack, 'Api', {
    functionName: fixed('api'),
    runtime: lambda.Runtime.PYTHON_3_12,
    handler: 'index.handler',
    code: lambda.Code.fromInline('def handler(event, context): pass'),
    environment: { TABLE: table.tableName, BUCKET: bucket.bucketName, POOL: pool.userPoolId },
  });
  table.grantReadWriteData(api);
  app.synth();
}
