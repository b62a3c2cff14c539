// The CDK apps that `make interop` deploys. They keep CDK's defaults where a user would, and have CDK's recommended feature flags.
// Usage: node apps.js <folder> <app…>. Each app gets a cloud assembly in the folder.
const path = require('node:path');
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_dynamodb: dynamodb, aws_ec2: ec2, aws_events: events, aws_events_targets: targets, aws_kms: kms } = cdk;
const { aws_lambda: lambda, aws_lambda_event_sources: sources, aws_logs: logs, aws_rds: rds, aws_s3: s3, aws_sns: sns } = cdk;
const { aws_sns_subscriptions: subscriptions, aws_sqs: sqs, aws_ssm: ssm } = cdk;

const python = (scope, id, code) =>
  new lambda.Function(scope, id, { runtime: lambda.Runtime.PYTHON_3_12, handler: 'index.handler', code: lambda.Code.fromInline(code) });

// Its custom resources each own a parameter, which has the name of their physical ID.
const HANDLER = `
import json, urllib.request
import boto3

def handler(event, context):
    name, ssm = event["ResourceProperties"]["Name"], boto3.client("ssm")
    seen = json.dumps(event["ResourceProperties"], sort_keys=True)
    status = "SUCCESS"
    if event["RequestType"] != "Delete":
        ssm.put_parameter(Name=name, Type="String", Value=seen, Overwrite=True)
    elif ssm.get_parameter(Name=name)["Parameter"]["Value"] == seen:
        ssm.delete_parameter(Name=name)
    else:
        status = "FAILED"
    answer = {key: event[key] for key in ("StackId", "RequestId", "LogicalResourceId")}
    answer |= {"Status": status, "PhysicalResourceId": name, "Reason": "Delete must get the properties that Create got"}
    urllib.request.urlopen(urllib.request.Request(event["ResponseURL"], json.dumps(answer).encode(), {"content-type": ""}, method="PUT"))
`;

const APPS = {
  serverless(app) {
    const stack = new cdk.Stack(app, 'Orders');
    const table = new dynamodb.Table(stack, 'Table', { partitionKey: { name: 'id', type: dynamodb.AttributeType.STRING } });
    const queue = new sqs.Queue(stack, 'Jobs', { deadLetterQueue: { queue: new sqs.Queue(stack, 'Failed'), maxReceiveCount: 3 } });
    new sns.Topic(stack, 'Placed').addSubscription(new subscriptions.SqsSubscription(queue));
    const worker = python(stack, 'Worker', 'def handler(event, context): pass');
    worker.addEventSource(new sources.SqsEventSource(queue));
    worker.addAlias('live');
    worker.metricErrors().createAlarm(stack, 'Errors', { threshold: 1, evaluationPeriods: 1 });
    table.grantReadWriteData(worker);
    new events.Rule(stack, 'Nightly', { schedule: events.Schedule.rate(cdk.Duration.days(1)), targets: [new targets.LambdaFunction(worker)] });
  },

  storage(app) {
    const stack = new cdk.Stack(app, 'Files');
    const destroy = { removalPolicy: cdk.RemovalPolicy.DESTROY };
    new s3.Bucket(stack, 'Archive');
    new s3.Bucket(stack, 'Uploads', { ...destroy, autoDeleteObjects: true });
    new logs.LogGroup(stack, 'Audit', { encryptionKey: new kms.Key(stack, 'Key', destroy) });
    const nested = new cdk.NestedStack(stack, 'Settings');
    new ssm.StringParameter(nested, 'Mode', { stringValue: 'test' });
    const handler = python(stack, 'Handler', HANDLER);
    const properties = { Name: '/Files/seed', Port: 5432, Ports: [80, 443], Rules: [{ Keep: false }] };
    new cdk.CustomResource(stack, 'Seed', { serviceToken: handler.functionArn, resourceType: 'Custom::Parameter', properties });
  },

  database(app) {
    const vpc = new ec2.Vpc(new cdk.Stack(app, 'Network'), 'Vpc');
    new rds.DatabaseInstance(new cdk.Stack(app, 'Data'), 'Db', { vpc, engine: rds.DatabaseInstanceEngine.MYSQL });
  },
};

const [folder, ...names] = process.argv.slice(2);
for (const name of names) {
  // cdkd and the CDK's command line set these when they synthesize an app.
  const metadata = { 'aws:cdk:enable-path-metadata': true, 'aws:cdk:enable-asset-metadata': true };
  const app = new cdk.App({ outdir: path.join(folder, name), context: { ...flags, ...metadata } });
  APPS[name](app);
  app.synth();
}
