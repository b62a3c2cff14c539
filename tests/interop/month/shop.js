// The previews of the month, in shapes that public repositories have. Each keeps CDK's default removal policies.
// `node shop.js '{"<folder>": {"name": "Shop-pr-4", "shape": "one", "revision": 1}}'` writes a cloud assembly into each folder.
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_dynamodb: dynamodb, aws_lambda: lambda, aws_s3: s3, aws_sqs: sqs, aws_ssm: ssm } = cdk;
const { DESTROY } = cdk.RemovalPolicy;
const partitionKey = { name: 'id', type: dynamodb.AttributeType.STRING };

// Each commit changes the code of all functions.
function addFunction(stack, environment) {
  const code = lambda.Code.fromInline(`REVISION = ${stack.node.getContext('revision')}\ndef handler(event, context): return event`);
  return new lambda.Function(stack, 'Handler', { runtime: lambda.Runtime.PYTHON_3_12, handler: 'index.handler', code, environment });
}

function oneStack(app, name, table, properties = {}) {
  const stack = new cdk.Stack(app, name);
  const orders = new dynamodb.Table(stack, table, { partitionKey, ...properties });
  const uploads = new s3.Bucket(stack, 'Uploads');
  orders.grantReadWriteData(addFunction(stack, { TABLE: orders.tableName, BUCKET: uploads.bucketName }));
}

const shapes = {
  one: (app, name) => oneStack(app, name, 'Orders'),
  renamed: (app, name) => oneStack(app, name, app.node.getContext('revision') === 1 ? 'Orders' : 'Purchases'),
  protected: (app, name) => oneStack(app, name, 'Orders', { deletionProtection: true }),

  // References tie web to api, and api to data. Nothing ties admin to them.
  jobs(app, name) {
    const [data, api, web, admin] = ['data', 'api', 'web', 'admin'].map((part) => new cdk.Stack(app, `${name}-${part}`));
    const orders = new dynamodb.Table(data, 'Orders', { partitionKey });
    // Only `delete-data` lets Ebb empty this bucket.
    const uploads = new s3.Bucket(data, 'Uploads', { removalPolicy: DESTROY });
    const handler = addFunction(api, { TABLE: orders.tableName, BUCKET: uploads.bucketName });
    orders.grantReadWriteData(handler);
    const sessions = new dynamodb.Table(web, 'Sessions', { partitionKey, removalPolicy: DESTROY });
    handler.grantInvoke(addFunction(web, { API: handler.functionArn, TABLE: sessions.tableName }));
    addFunction(admin, { TABLE: new dynamodb.Table(admin, 'Notes', { partitionKey, removalPolicy: DESTROY }).tableName });
  },

  // No stack refers to another. The service reads a parameter of the core, and the edge only comes after the service.
  regions(app, name) {
    const stack = (part, region) => new cdk.Stack(app, `${name}-${part}`, { env: { region } });
    const [core, service, edge] = [stack('core', 'eu-west-1'), stack('service', 'eu-west-1'), stack('edge', 'us-east-1')];
    const parameterName = `/${name}/jobs`;
    new dynamodb.Table(core, 'Orders', { partitionKey });
    new ssm.StringParameter(core, 'JobsUrl', { parameterName, stringValue: new sqs.Queue(core, 'Jobs').queueUrl });
    addFunction(service, { JOBS: ssm.StringParameter.valueForStringParameter(service, parameterName) });
    addFunction(edge, { BUCKET: new s3.Bucket(edge, 'Pages').bucketName });
    service.addDependency(core);
    edge.addDependency(service);
  },
};

for (const [outdir, { name, shape, revision }] of Object.entries(JSON.parse(process.argv[2]))) {
  const app = new cdk.App({ outdir, context: { ...flags, revision } });
  shapes[shape](app, name);
  app.synth();
}
