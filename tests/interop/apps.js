// The CDK apps that `make interop` and `make conformance` deploy. They keep CDK's defaults where a user would, and have CDK's
// recommended feature flags.
// Usage: node apps.js <folder> <app…>. Each app gets a cloud assembly in the folder.
const path = require('node:path');
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_dynamodb: dynamodb, aws_ec2: ec2, aws_events: events, aws_events_targets: targets, aws_iam: iam, aws_kms: kms } = cdk;
const { aws_lambda: lambda, aws_lambda_event_sources: sources, aws_logs: logs, aws_rds: rds, aws_s3: s3, aws_sns: sns } = cdk;
const { aws_sns_subscriptions: subscriptions, aws_sqs: sqs, aws_ssm: ssm } = cdk;

// cdkd names resources after their stack, and the name of a bucket must be unique among all accounts.
const PREFIX = process.env.STACK_PREFIX ?? '';
const stackOf = (app, name) => new cdk.Stack(app, PREFIX + name);

const python = (scope, id, code, more = {}) =>
  new lambda.Function(scope, id, { runtime: lambda.Runtime.PYTHON_3_12, handler: 'index.handler', code: lambda.Code.fromInline(code), ...more });
const IDLE = 'def handler(event, context): pass';

// Its custom resources each own a parameter, which has the name of their physical ID. With the property Waits, a delete sets
// the parameter to "waiting", and lasts until someone else deletes it.
const HANDLER = `
import json, time, urllib.request
import boto3

ssm = boto3.client("ssm")

def value(name):
    try:
        return ssm.get_parameter(Name=name)["Parameter"]["Value"]
    except ssm.exceptions.ParameterNotFound:
        return None

def act(request, properties, context):
    name, seen = properties["Name"], json.dumps(properties, sort_keys=True)
    if request != "Delete":
        ssm.put_parameter(Name=name, Type="String", Value=seen, Overwrite=True)
    elif value(name) not in (seen, "waiting", None):
        return "Delete must get the properties that Create got"
    elif "Waits" in properties:
        if value(name) == seen:
            ssm.put_parameter(Name=name, Type="String", Value="waiting", Overwrite=True)
        while value(name) and context.get_remaining_time_in_millis() > 20000:
            time.sleep(1)
    if request == "Delete" and value(name):
        ssm.delete_parameter(Name=name)

def handler(event, context):
    # A new policy takes some seconds to have its effect.
    for _ in range(20):
        try:
            fault = act(event["RequestType"], event["ResourceProperties"], context)
            break
        except Exception as error:
            fault = str(error)
            time.sleep(3)
    answer = {key: event[key] for key in ("StackId", "RequestId", "LogicalResourceId")}
    answer |= {"Status": "FAILED" if fault else "SUCCESS", "PhysicalResourceId": event["ResourceProperties"]["Name"], "Reason": fault or ""}
    urllib.request.urlopen(urllib.request.Request(event["ResponseURL"], json.dumps(answer).encode(), {"content-type": ""}, method="PUT"))
`;

function customParameter(stack, id, more) {
  const handler = python(stack, 'Handler', HANDLER, { timeout: cdk.Duration.minutes(10) });
  const name = `/${stack.stackName}/${id.toLowerCase()}`;
  const actions = ['ssm:PutParameter', 'ssm:GetParameter', 'ssm:DeleteParameter'];
  handler.addToRolePolicy(new iam.PolicyStatement({ actions, resources: [stack.formatArn({ service: 'ssm', resource: `parameter${name}` })] }));
  return new cdk.CustomResource(stack, id, { serviceToken: handler.functionArn, resourceType: 'Custom::Parameter', properties: { Name: name, ...more } });
}

const APPS = {
  serverless(app) {
    const stack = stackOf(app, 'Orders');
    const table = new dynamodb.Table(stack, 'Table', { partitionKey: { name: 'id', type: dynamodb.AttributeType.STRING } });
    const queue = new sqs.Queue(stack, 'Jobs', { deadLetterQueue: { queue: new sqs.Queue(stack, 'Failed'), maxReceiveCount: 3 } });
    new sns.Topic(stack, 'Placed').addSubscription(new subscriptions.SqsSubscription(queue));
    const worker = python(stack, 'Worker', IDLE);
    worker.addEventSource(new sources.SqsEventSource(queue));
    worker.addAlias('live');
    worker.metricErrors().createAlarm(stack, 'Errors', { threshold: 1, evaluationPeriods: 1 });
    table.grantReadWriteData(worker);
    new events.Rule(stack, 'Nightly', { schedule: events.Schedule.rate(cdk.Duration.days(1)), targets: [new targets.LambdaFunction(worker)] });
  },

  storage(app) {
    const stack = stackOf(app, 'Files');
    const destroy = { removalPolicy: cdk.RemovalPolicy.DESTROY };
    new s3.Bucket(stack, 'Archive');
    new s3.Bucket(stack, 'Uploads', { ...destroy, autoDeleteObjects: true });
    // A key has no name, so only its description says whose it is.
    new logs.LogGroup(stack, 'Audit', { encryptionKey: new kms.Key(stack, 'Key', { ...destroy, description: stack.stackName }) });
    const nested = new cdk.NestedStack(stack, 'Settings');
    new ssm.StringParameter(nested, 'Mode', { stringValue: 'test' });
    customParameter(stack, 'Seed', { Port: 5432, Ports: [80, 443], Rules: [{ Keep: false }] });
  },

  database(app) {
    const vpc = new ec2.Vpc(stackOf(app, 'Network'), 'Vpc');
    new rds.DatabaseInstance(stackOf(app, 'Data'), 'Db', { vpc, engine: rds.DatabaseInstanceEngine.MYSQL });
  },

  'vpc-function'(app) {
    const stack = stackOf(app, 'Inside');
    // Without NAT gateways, which cost money while a teardown waits for the function's interfaces.
    const vpc = new ec2.Vpc(stack, 'Vpc', { subnetConfiguration: [{ name: 'Isolated', subnetType: ec2.SubnetType.PRIVATE_ISOLATED }] });
    python(stack, 'Worker', IDLE, { vpc });
  },

  // Only `make interop` deploys it, because it changes a setting of the whole account.
  tidy(app) {
    const platform = stackOf(app, 'Platform');
    const zone = new cdk.aws_route53.PublicHostedZone(platform, 'Zone', { zoneName: 'previews.example.com' });
    const logGroup = new logs.LogGroup(platform, 'Logs', { logGroupName: '/team/previews', removalPolicy: cdk.RemovalPolicy.DESTROY });
    const stack = stackOf(app, 'Hooks');
    const { Certificate, CertificateValidation } = cdk.aws_certificatemanager;
    new Certificate(stack, 'Cert', { domainName: 'hooks.previews.example.com', validation: CertificateValidation.fromDns(zone) });
    new cdk.aws_apigateway.RestApi(stack, 'Api', { cloudWatchRole: true }).root.addMethod('GET');
    python(stack, 'Retaining', IDLE, { logRetention: logs.RetentionDays.ONE_WEEK });
    python(stack, 'Sharing', IDLE, { logGroup });
  },

  // Only `make conformance` deploys the next two.
  scheduled(app) {
    new sqs.Queue(stackOf(app, 'Scheduled'), 'Jobs');
  },

  stopped(app) {
    const stack = stackOf(app, 'Stopped');
    customParameter(stack, 'Gate', { Waits: 'yes' }).node.addDependency(new sqs.Queue(stack, 'Jobs'));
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
