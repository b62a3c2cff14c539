// The reference preview. `cdkd deploy '**' -c pr=42` deploys Preview-42-Data, Preview-42-Api and Preview-42-Web.
// Without `pr`, the app has only Platform, which all previews use.
// `-c Api=2` stands for a commit that changes the code of that stack.
const cdk = require('aws-cdk-lib');
const flags = require('aws-cdk-lib/recommended-feature-flags.json');

const { aws_cognito: cognito, aws_dynamodb: dynamodb, aws_kms: kms, aws_lambda: lambda, aws_s3: s3 } = cdk;
const { aws_secretsmanager: secrets, aws_sns: sns, aws_ssm: ssm } = cdk;
const { DESTROY } = cdk.RemovalPolicy;
const partitionKey = { name: 'id', type: dynamodb.AttributeType.STRING };
// CDK allows no reference across the border of a stage, so previews import the topic by this name.
const ALERTS = 'Platform-Alerts';

class TeamStack extends cdk.Stack {
  get revision() {
    return String(this.node.tryGetContext(this.node.id) ?? 1);
  }

  addFunction(id, props) {
    const code = lambda.Code.fromInline(`REVISION = ${this.revision}\ndef handler(event, context): return event`);
    return new lambda.Function(this, id, { runtime: lambda.Runtime.PYTHON_3_12, handler: 'index.handler', code, ...props });
  }

  // The parameter says which revision is live, so it is deployed last.
  publishRevision() {
    const others = this.node.children;
    const parameterName = `/${this.stackName}/revision`;
    new ssm.StringParameter(this, 'Revision', { parameterName, stringValue: this.revision }).node.addDependency(...others);
  }
}

class Platform extends TeamStack {
  constructor(scope, id) {
    super(scope, id);
    this.exportValue(new sns.Topic(this, 'Alerts').topicArn, { name: ALERTS });
    this.publishRevision();
  }
}

class Data extends TeamStack {
  constructor(scope, id) {
    super(scope, id);
    const encryptionKey = new kms.Key(this, 'Key', { description: this.stackName, alias: `${scope.stageName.toLowerCase()}-data` });
    this.orders = new dynamodb.Table(this, 'Orders', { partitionKey, encryptionKey });
    this.uploads = new s3.Bucket(this, 'Uploads', { encryptionKey, removalPolicy: DESTROY, autoDeleteObjects: true });
    this.token = new secrets.Secret(this, 'Token');
    const postConfirmation = this.addFunction('Welcome', { environment: { ALERTS: cdk.Fn.importValue(ALERTS) } });
    this.users = new cognito.UserPool(this, 'Users', { lambdaTriggers: { postConfirmation } });
    this.users.addGroup('Admins', { groupName: 'admins' });
    this.publishRevision();
  }
}

class Api extends TeamStack {
  constructor(scope, id, { orders, uploads, token, users }) {
    super(scope, id);
    const alerts = sns.Topic.fromTopicArn(this, 'Alerts', cdk.Fn.importValue(ALERTS));
    this.handler = this.addFunction('Handler', {
      functionName: `${scope.stageName.toLowerCase()}-api`,
      environment: { TABLE: orders.tableName, BUCKET: uploads.bucketName, TOKEN: token.secretArn, POOL: users.userPoolId, ALERTS: alerts.topicArn },
    });
    orders.grantReadWriteData(this.handler);
    uploads.grantReadWrite(this.handler);
    token.grantRead(this.handler);
    alerts.grantPublish(this.handler);
    this.publishRevision();
  }
}

class Web extends TeamStack {
  constructor(scope, id, { handler }) {
    super(scope, id);
    const sessions = new dynamodb.Table(this, 'Sessions', { partitionKey, removalPolicy: DESTROY });
    const pages = new s3.Bucket(this, 'Pages');
    const render = this.addFunction('Render', { environment: { API: handler.functionArn, TABLE: sessions.tableName, BUCKET: pages.bucketName } });
    handler.grantInvoke(render);
    sessions.grantReadWriteData(render);
    pages.grantRead(render);
    this.publishRevision();
  }
}

class Preview extends cdk.Stage {
  constructor(scope, id) {
    super(scope, id);
    new Web(this, 'Web', new Api(this, 'Api', new Data(this, 'Data')));
    cdk.Tags.of(this).add('owner', 'checkout');
    cdk.Tags.of(this).add('ttl', '3d');
  }
}

const app = new cdk.App({ context: flags });
const pr = app.node.tryGetContext('pr');
if (pr) new Preview(app, `Preview-${pr}`);
else new Platform(app, 'Platform');
