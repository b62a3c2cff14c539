//! Generated stacks whose resources have the IDs and properties of real ones, and other stacks that name some of them. The
//! generator notes each link as it makes it.

use serde_json::{Map, Value, json};

use super::super::promises::{How, Link, Noted, Promises, Tie};
use super::super::rng::Rng;
use super::{File, PREFIXES, Shape, row_of, state_of};

const STACK: &str = "Shop";
const REGION: &str = "us-east-1";
const KINDS: [fn(&mut Builder<'_>); 6] = [table, cluster, bucket, pool, network, function];

/// A resource that another stack can name.
#[derive(Clone)]
struct Offer {
    id: &'static str,
    /// What a function has in its environment to use it.
    value: String,
    /// What a policy has.
    arn: String,
    is_store: bool,
}

struct Builder<'a> {
    rng: &'a Rng,
    rows: Map<String, Value>,
    promises: Promises,
    /// Those of the current group.
    offers: Vec<Offer>,
    /// The resources that are protected or hold data.
    guarded: Vec<String>,
}

/// A stack of up to three groups. Each can have a retained resource, a guarded one, and a neighbour.
pub fn groups(rng: &Rng) -> Shape {
    let mut builder = Builder { rng, rows: Map::new(), promises: Promises::default(), offers: Vec::new(), guarded: Vec::new() };
    let (mut kinds, mut outputs, mut neighbours) = (KINDS.to_vec(), Map::new(), Vec::new());
    for _ in 0..*rng.pick(&[1, 1, 2, 3]) {
        kinds.swap_remove(rng.below(kinds.len()))(&mut builder);
        let offers = std::mem::take(&mut builder.offers);
        if rng.chance(300) {
            builder.rows[rng.pick(&offers).id]["deletionPolicy"] = "Retain".into();
        }
        if rng.chance(550) {
            let offer = rng.pick(&offers);
            let tie = tie(rng, offer, format!("Neighbour{}", neighbours.len()));
            if tie.is_exported {
                outputs.insert(offer.id.into(), offer.value.as_str().into());
            }
            let key = format!("{}/{}/{REGION}/state.json", rng.pick(PREFIXES), tie.by);
            neighbours.push((key, neighbour(&tie, naming(tie.how, &offer.value, &offer.arn, &builder.rows[offer.id]))));
            builder.promises.ties.push(tie);
        }
    }
    let mut state = state_of(STACK, REGION, builder.rows);
    state["exportNames"] = outputs.keys().cloned().collect();
    state["outputs"] = outputs.into();
    let mut shape =
        Shape::noted("groups", REGION, STACK, vec![File { stack: STACK.into(), legacy: false, state }], builder.promises);
    shape.other_objects.extend(neighbours);
    shape.rows.iter_mut().for_each(|row| row.is_guarded = builder.guarded.contains(&row.id));
    shape
}

fn tie(rng: &Rng, offer: &Offer, by: String) -> Tie {
    let how =
        *rng.pick(&[How::Needs, How::Needs, How::Needs, How::Grants, How::Grants, How::Watches, How::Records, How::Records]);
    // The record of a client names its pool, which would be a second tie.
    let how = if how == How::Records && offer.id == "WebClient" { How::Needs } else { how };
    let is_exported = how != How::Records && rng.chance(250);
    Tie { by, how, id: full(offer.id), is_store: offer.is_store, is_exported, is_protected: rng.chance(500) }
}

/// A resource of another stack that does `how` with the resource whose record is `recorded`.
pub(super) fn naming(how: How, value: &str, arn: &str, recorded: &Value) -> Value {
    let row = |resource_type, properties| row_of(resource_type, "Neighbour-Own7C1D2E3F-9f8e7d6c5b4a", properties, json!([]));
    match how {
        How::Needs => row("AWS::Lambda::Function", json!({"Environment": {"Variables": {"TARGET": value}}})),
        How::Grants => {
            let statement = json!({"Effect": "Allow", "Action": "*", "Resource": arn});
            row("AWS::IAM::Role", json!({"Policies": [{"PolicyName": "use", "PolicyDocument": {"Statement": [statement]}}]}))
        }
        How::Watches => row("AWS::CloudWatch::Alarm", json!({"Dimensions": [{"Name": "Resource", "Value": value}]})),
        How::Records => {
            let text = |field: &str| recorded[field].as_str().unwrap_or_default();
            row_of(text("resourceType"), text("physicalId"), json!({}), json!([]))
        }
    }
}

/// The state of the other stack.
pub(super) fn neighbour(tie: &Tie, row: Value) -> String {
    let tags = json!({"Tags": [{"Key": "ebb:protect", "Value": tie.is_protected.to_string()}]});
    let own = row_of("AWS::SSM::Parameter", &format!("/{}/stage", tie.by), tags, json!([]));
    state_of(&tie.by, REGION, Map::from_iter([("It".to_owned(), row), ("Stage".to_owned(), own)])).to_string()
}

fn full(id: &str) -> String {
    format!("{STACK}/{id}")
}

fn arn(service: &str, resource: &str) -> String {
    format!("arn:aws:{service}:{}:123456789012:{resource}", if service == "iam" { "" } else { REGION })
}

impl Builder<'_> {
    /// `needs` are its dependencies, each with what it is to the new resource.
    fn add(&mut self, id: &str, resource_type: &str, physical_id: &str, properties: Value, needs: &[(Link, &str)]) {
        let dependencies = needs.iter().map(|(_, need)| *need).collect();
        self.rows.insert(id.to_owned(), row_of(resource_type, physical_id, properties, dependencies));
        needs.iter().for_each(|(link, need)| self.link(id, *link, need));
    }

    fn link(&mut self, from: &str, link: Link, to: &str) {
        self.promises.links.push(Noted { from: full(from), link, to: full(to) });
    }

    fn offer_store(&mut self, id: &'static str, value: &str, arn: &str) {
        self.offers.push(Offer { id, value: value.to_owned(), arn: arn.to_owned(), is_store: true });
    }

    fn offer(&mut self, id: &'static str, value: &str, arn: &str) {
        self.offers.push(Offer { id, value: value.to_owned(), arn: arn.to_owned(), is_store: false });
    }

    fn may_guard(&mut self, id: &str) {
        self.guarded.extend(self.rng.chance(250).then(|| full(id)));
    }

    /// Returns its ARN.
    fn key(&mut self, id: &'static str, uuid: &str) -> String {
        let key = arn("kms", &format!("key/{uuid}"));
        self.add(id, "AWS::KMS::Key", uuid, json!({"EnableKeyRotation": true}), &[]);
        self.rows[id]["attributes"] = json!({"Arn": key});
        self.offer_store(id, &key, &key);
        key
    }

    /// Returns its ARN.
    fn role(&mut self, id: &str) -> String {
        let name = format!("Shop-{id}3A9C51E7-4d2f8b6a");
        self.add(id, "AWS::IAM::Role", &name, json!({}), &[]);
        arn("iam", &format!("role/{name}"))
    }

    /// Returns its ARN.
    fn function(&mut self, id: &str, properties: Value, needs: &[(Link, &str)]) -> String {
        self.add(id, "AWS::Lambda::Function", &function_name(id), properties, needs);
        arn("lambda", &format!("function:{}", function_name(id)))
    }
}

fn function_name(id: &str) -> String {
    format!("Shop-{id}8B4E02D6-1c7a5e93")
}

/// A table that names its key by the ARN or by the alias.
fn table(b: &mut Builder<'_>) {
    let (key, alias) = (b.key("OrdersKey", "3f2a9c1e-7b4d-4e8a-9c55-0d6f1b2e8a47"), "alias/shop-orders");
    b.add("OrdersAlias", "AWS::KMS::Alias", alias, json!({"AliasName": alias, "TargetKeyId": key}), &[(Link::Key, "OrdersKey")]);
    b.link("OrdersKey", Link::Part, "OrdersAlias");
    let (named, need) =
        if b.rng.chance(500) { (alias, (Link::Credential, "OrdersAlias")) } else { (key.as_str(), (Link::Key, "OrdersKey")) };
    let name = "Shop-OrdersA9B65338-5e1d7c3f";
    b.add("Orders", "AWS::DynamoDB::Table", name, json!({"SSESpecification": {"KMSMasterKeyId": named}}), &[need]);
    b.offer_store("Orders", name, &arn("dynamodb", &format!("table/{name}")));
    b.may_guard("Orders");
}

/// A cluster with its key and a member. Only the attachment shows whose password the secret is.
fn cluster(b: &mut Builder<'_>) {
    let key = b.key("LedgerKey", "b81c47d0-52e9-4a36-8f17-c9a0e35d6b24");
    let (secret, name) = (arn("secretsmanager", "secret:LedgerSecret4F1B7A20-k3Xb9Q"), "shop-ledger7d2e9a41-b6c0f3e8");
    b.add("Secret", "AWS::SecretsManager::Secret", &secret, json!({"GenerateSecretString": {"PasswordLength": 30}}), &[]);
    b.add("Ledger", "AWS::RDS::DBCluster", name, json!({"Engine": "aurora-mysql", "KmsKeyId": key}), &[(Link::Key, "LedgerKey")]);
    b.rows["Ledger"]["deletionPolicy"] = (*b.rng.pick(&["Snapshot", "Delete"])).into();
    let attached = json!({"SecretId": secret, "TargetId": name, "TargetType": "AWS::RDS::DBCluster"});
    let needs = [(Link::Credential, "Secret"), (Link::Uses, "Ledger")];
    b.add("Attachment", "AWS::SecretsManager::SecretTargetAttachment", &secret, attached, &needs);
    let (writer, member) = ("shop-writer2c8f61b5-a47d90e3", json!({"Engine": "aurora-mysql", "DBClusterIdentifier": name}));
    b.add("Writer", "AWS::RDS::DBInstance", writer, member, &[(Link::Container, "Ledger")]);
    b.link("Ledger", Link::Credential, "Attachment");
    b.link("Ledger", Link::Part, "Writer");
    b.link("Secret", Link::Part, "Attachment");
    b.offer_store("Secret", &secret, &secret);
    let cluster = arn("rds", &format!("cluster:{name}"));
    b.offer_store("Ledger", &cluster, &cluster);
    b.may_guard("Ledger");
}

/// A bucket with its policy, CDK's emptier, and a cleaner that knows it only from the environment of its function.
fn bucket(b: &mut Builder<'_>) {
    let name = "shop-files8e6940b8-2f7c1d5a";
    let (bucket, role) = (format!("arn:aws:s3:::{name}"), b.role("FilesRole"));
    b.add("Files", "AWS::S3::Bucket", name, json!({}), &[]);
    let statement = json!({"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": format!("{bucket}/*")});
    let policy = json!({"Bucket": name, "PolicyDocument": {"Statement": [statement]}});
    b.add("FilesPolicy", "AWS::S3::BucketPolicy", name, policy, &[(Link::Uses, "Files")]);
    b.link("Files", Link::Part, "FilesPolicy");
    let emptier = b.function("EmptierFn", json!({"Role": role}), &[(Link::Uses, "FilesRole")]);
    let knowing = json!({"Role": role, "Environment": {"Variables": {"TARGET": name}}});
    let cleaner = b.function("CleanerFn", knowing, &[(Link::Uses, "FilesRole"), (Link::Uses, "Files")]);
    for (id, resource_type, properties, dependencies) in [
        (
            "Emptier",
            "Custom::S3AutoDeleteObjects",
            json!({"ServiceToken": emptier, "BucketName": name}),
            json!(["EmptierFn", "Files"]),
        ),
        ("Cleaner", "Custom::Cleaner", json!({"ServiceToken": cleaner}), json!(["CleanerFn"])),
    ] {
        // A custom resource that stays holds nothing, so it has no links.
        b.rows.insert(id.to_owned(), row_of(resource_type, &format!("{id}-0c5e7a19"), properties, dependencies));
        b.link("Files", Link::Emptier, id);
    }
    b.link("Files", Link::Harms, "FilesPolicy");
    b.link("Files", Link::Harms, "Emptier");
    b.offer_store("Files", name, &bucket);
    b.may_guard("Files");
}

fn pool(b: &mut Builder<'_>) {
    let id = "us-east-1_Qm7Tz4KpW";
    let pool = arn("cognito-idp", &format!("userpool/{id}"));
    b.add("Users", "AWS::Cognito::UserPool", id, json!({}), &[]);
    b.offer_store("Users", id, &pool);
    for (client, client_id) in [("WebClient", "3n4b5urk1ft4fl3mg5e62d9ado"), ("AppClient", "7hq2c9vd0k6sj1ne8p5a4mt3gb")] {
        b.add(client, "AWS::Cognito::UserPoolClient", client_id, json!({"UserPoolId": id}), &[(Link::Parent, "Users")]);
        b.link("Users", Link::Part, client);
    }
    // A client has no ARN. The policy of an API's caller has its ID in a path.
    let client = "3n4b5urk1ft4fl3mg5e62d9ado";
    b.offer_store("WebClient", client, &format!("clients/{client}"));
    b.may_guard("Users");
}

/// A subnet with its way to the internet.
fn network(b: &mut Builder<'_>) {
    use Link::{Container, Part, Uses};
    let (vpc, subnet) = ("vpc-0a41c7e92b6d58f30", "subnet-07d3e5b19c2a64f88");
    let (routes, gateway) = ("rtb-0e92f4a6c81b37d55", "igw-05b8d1f7a3e60c249");
    b.add("Vpc", "AWS::EC2::VPC", vpc, json!({"CidrBlock": "10.0.0.0/16"}), &[]);
    b.add("Subnet", "AWS::EC2::Subnet", subnet, json!({"VpcId": vpc}), &[(Container, "Vpc")]);
    b.add("Routes", "AWS::EC2::RouteTable", routes, json!({"VpcId": vpc}), &[(Container, "Vpc")]);
    b.add("Gateway", "AWS::EC2::InternetGateway", gateway, json!({}), &[]);
    let attached = json!({"VpcId": vpc, "InternetGatewayId": gateway});
    b.add("Attached", "AWS::EC2::VPCGatewayAttachment", &format!("IGW|{vpc}"), attached, &[(Uses, "Vpc"), (Uses, "Gateway")]);
    let route = json!({"RouteTableId": routes, "DestinationCidrBlock": "0.0.0.0/0", "GatewayId": gateway});
    b.add("Route", "AWS::EC2::Route", &format!("{routes}|0.0.0.0/0"), route, &[(Uses, "Routes"), (Uses, "Gateway")]);
    let (association, needs) = (json!({"RouteTableId": routes, "SubnetId": subnet}), [(Uses, "Routes"), (Uses, "Subnet")]);
    b.add("Association", "AWS::EC2::SubnetRouteTableAssociation", "rtbassoc-0c6a2e8d4f1b97350", association, &needs);
    for (whole, part) in [("Subnet", "Association"), ("Routes", "Route"), ("Gateway", "Attached")] {
        b.link(whole, Part, part);
    }
    b.offer("Subnet", subnet, &arn("ec2", &format!("subnet/{subnet}")));
}

/// A function with its role, a topic, and a version, which CDK often retains.
fn function(b: &mut Builder<'_>) {
    let (role, topic) = (b.role("ApiRole"), arn("sns", "Shop-Events6D0A3C95-e8b2417f"));
    b.add("Events", "AWS::SNS::Topic", &topic, json!({}), &[]);
    let properties = json!({"Role": role, "Environment": {"Variables": {"EVENTS": topic}}});
    let function = b.function("Api", properties, &[(Link::Uses, "ApiRole"), (Link::Uses, "Events")]);
    let version_properties = json!({"FunctionName": function_name("Api")});
    b.add("Version", "AWS::Lambda::Version", &format!("{function}:7"), version_properties, &[(Link::Parent, "Api")]);
    b.link("Api", Link::Part, "Version");
    if b.rng.chance(500) {
        b.rows["Version"]["deletionPolicy"] = "Retain".into();
    }
    b.offer("Events", &topic, &topic);
    b.offer("Api", &function, &function);
}
