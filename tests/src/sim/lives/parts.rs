//! The resources of a story, with the rows that cdkd writes for CDK's constructs. A name is unique in its story, and gives the same
//! resource each time.

use ebb_model::{Instant, text};
use serde_json::{Map, Value, json};

use super::account::{ACCOUNT_SETTING, FUNCTION, GLOBAL_TABLE, Id, KEY, LOG_GROUP, Thing};
use crate::sim::executions::ACCOUNT;
use crate::sim::neighbours::HOME;
use crate::sim::world::SECRET;

/// A resource of a template.
#[derive(Clone, Debug)]
pub struct Part {
    pub logical_id: String,
    pub row: Value,
    /// What its properties name. In one stack, these are its `dependencies`.
    pub names: Vec<Id>,
    /// The key that it has from a snapshot. Its template does not name that, so it is no dependency.
    pub inherited_key: Option<Id>,
}

impl Part {
    /// A row of a real state.
    pub fn recorded(logical_id: &str, row: &Value) -> Part {
        Part { logical_id: logical_id.to_owned(), row: row.clone(), names: Vec::new(), inherited_key: None }
    }

    fn new(resource_type: &str, name: &str, physical_id: &str) -> Part {
        let row = json!({
            "resourceType": resource_type, "physicalId": physical_id, "deletionPolicy": "Delete", "provisionedBy": "sdk",
            "properties": {"Note": SECRET}, "attributes": {},
        });
        Part::recorded(&logical_id(name), &row)
    }

    pub fn id(&self) -> Id {
        let resource_type = self.row["resourceType"].as_str().expect("a type");
        Id::new(resource_type, self.physical_id(), self.properties()).expect("a whole address")
    }

    pub fn physical_id(&self) -> &str {
        self.row["physicalId"].as_str().expect("a physical ID")
    }

    pub fn properties(&self) -> &Map<String, Value> {
        self.row["properties"].as_object().expect("properties")
    }

    /// Its ARN, or its physical ID if that is all that the state records.
    pub fn arn(&self) -> &str {
        let attributes = ["Arn", "DBInstanceArn", "DBClusterArn", "BackupVaultArn"];
        attributes.iter().find_map(|name| self.row["attributes"][name].as_str()).unwrap_or(self.physical_id())
    }

    pub fn deletion_policy(&self) -> &str {
        self.row["deletionPolicy"].as_str().unwrap_or("Delete")
    }

    pub fn policy(&self, policy: &str) -> Part {
        let mut part = self.clone();
        part.row["deletionPolicy"] = policy.into();
        part
    }

    pub fn retained(&self) -> Part {
        self.policy("Retain")
    }

    pub fn with(&self, property: &str, value: impl Into<Value>) -> Part {
        let mut part = self.clone();
        part.row["properties"][property] = value.into();
        part
    }

    /// With a property whose value names `other`.
    pub fn naming(&self, other: &Part, property: &str, value: impl Into<Value>) -> Part {
        let mut part = self.with(property, value);
        part.names.push(other.id());
        part
    }

    fn attribute(mut self, name: &str, value: impl Into<Value>) -> Part {
        self.row["attributes"][name] = value.into();
        self
    }

    /// Another table or database with the same name.
    pub fn namesake(&self) -> Part {
        let (attribute, _) = Thing::from_part(self, Instant::EPOCH).unique_id.expect("a type with a unique ID");
        self.clone().attribute(attribute, uuid(&self.row["attributes"].to_string()))
    }

    /// cdkd gives a custom resource a new ID in each life of its stack.
    pub fn with_new_id(&self) -> Part {
        let mut part = self.clone();
        part.row["physicalId"] = uuid(self.physical_id()).into();
        part
    }

    /// The same table, as CDK's `TableV2` records it.
    pub fn as_global_table(&self) -> Part {
        let mut part = self.with("Replicas", json!([{"Region": HOME}]));
        part.row["resourceType"] = GLOBAL_TABLE.into();
        part
    }

    /// What it names, and the key that it has inherited.
    pub fn needs(&self) -> Vec<Id> {
        self.names.iter().chain(&self.inherited_key).cloned().collect()
    }

    /// The key that encrypts what it stores today.
    pub fn key(&self) -> Option<&Id> {
        self.names.iter().find(|id| id.is(KEY)).or(self.inherited_key.as_ref())
    }

    /// With this key, instead of any earlier one.
    pub fn encrypted(&self, key: &Part) -> Part {
        let mut part = self.clone();
        part.names.retain(|id| !id.is(KEY));
        match part.id().resource_type.as_str() {
            "AWS::S3::Bucket" => {
                let default = json!({"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key.arn()});
                let rules = json!({"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": default}]});
                part.naming(key, "BucketEncryption", rules)
            }
            "AWS::DynamoDB::Table" => {
                part.naming(key, "SSESpecification", json!({"SSEEnabled": true, "SSEType": "KMS", "KMSMasterKeyId": key.arn()}))
            }
            _ => part.naming(key, "KmsKeyId", key.arn()),
        }
    }

    pub fn password(&self, secret: &Part) -> Part {
        self.naming(
            secret,
            "MasterUserPassword",
            format!("{{{{resolve:secretsmanager:{}:SecretString:password::}}}}", secret.arn()),
        )
    }

    /// A function with the ARN of `other` in a variable.
    pub fn using(&self, other: &Part) -> Part {
        let mut environment = self.properties().get("Environment").cloned().unwrap_or_default();
        environment["Variables"][format!("STORE_{}", self.names.len())] = other.arn().into();
        self.naming(other, "Environment", environment)
    }

    /// The group to which a function logs.
    pub fn log_group(&self) -> Part {
        let own = self.row["properties"]["LoggingConfig"]["LogGroup"].as_str().map(str::to_owned);
        let name = own.unwrap_or_else(|| format!("/aws/lambda/{}", self.physical_id()));
        Part::new(LOG_GROUP, "Logs", &name)
    }
}

fn hex(name: &str, digits: usize) -> String {
    text::digest(name.as_bytes())[..digits].to_owned()
}

fn uuid(name: &str) -> String {
    let hex = hex(name, 32);
    [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-")
}

fn logical_id(name: &str) -> String {
    format!("{name}{}", hex(name, 8).to_uppercase())
}

/// The name that cdkd generates.
fn generated(name: &str) -> String {
    format!("Shop-{}", logical_id(name))
}

fn arn(service: &str, resource: &str) -> String {
    format!("arn:aws:{service}:{HOME}:{ACCOUNT}:{resource}")
}

pub fn key(name: &str) -> Part {
    let id = uuid(name);
    let key = Part::new("AWS::KMS::Key", name, &id).with("PendingWindowInDays", 7);
    key.attribute("Arn", arn("kms", &format!("key/{id}"))).attribute("KeyId", id)
}

pub fn alias(name: &str, key: &Part) -> Part {
    let id = format!("alias/{}", name.to_lowercase());
    Part::new("AWS::KMS::Alias", name, &id).with("AliasName", id).naming(key, "TargetKeyId", key.arn())
}

pub fn secret(name: &str) -> Part {
    let id = arn("secretsmanager", &format!("secret:{}-{}", generated(name), hex(name, 6)));
    Part::new("AWS::SecretsManager::Secret", name, &id).attribute("Id", id)
}

pub fn attachment(secret: &Part, database: &Part) -> Part {
    Part::new("AWS::SecretsManager::SecretTargetAttachment", &format!("{}Attachment", secret.logical_id), secret.arn())
        .naming(secret, "SecretId", secret.arn())
        .naming(database, "TargetId", database.physical_id())
        .with("TargetType", database.id().resource_type)
}

pub fn rotation(secret: &Part, function: &Part) -> Part {
    Part::new("AWS::SecretsManager::RotationSchedule", &format!("{}Rotation", secret.logical_id), secret.arn())
        .naming(secret, "SecretId", secret.arn())
        .naming(function, "RotationLambdaARN", function.arn())
}

pub fn table(name: &str) -> Part {
    table_named(name, &generated(name))
}

pub fn table_named(name: &str, physical_id: &str) -> Part {
    let table = Part::new("AWS::DynamoDB::Table", name, physical_id);
    table.attribute("Arn", arn("dynamodb", &format!("table/{physical_id}"))).attribute("TableId", uuid(name))
}

pub fn bucket(name: &str) -> Part {
    let id = generated(name).to_lowercase();
    Part::new("AWS::S3::Bucket", name, &id).attribute("Arn", format!("arn:aws:s3:::{id}"))
}

pub fn bucket_policy(bucket: &Part) -> Part {
    let statement = json!({"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "s3:PutObjectAcl", "Resource": bucket.arn()});
    Part::new("AWS::S3::BucketPolicy", &format!("{}Policy", bucket.logical_id), bucket.physical_id())
        .naming(bucket, "Bucket", bucket.physical_id())
        .with("PolicyDocument", json!({"Version": "2012-10-17", "Statement": [statement]}))
}

/// CDK's `autoDeleteObjects`.
pub fn emptier(bucket: &Part, handler: &Part) -> Part {
    Part::new("Custom::S3AutoDeleteObjects", &format!("{}AutoDeleteObjects", bucket.logical_id), &uuid(bucket.arn()))
        .naming(handler, "ServiceToken", handler.arn())
        .naming(bucket, "BucketName", bucket.physical_id())
}

pub fn custom_resource(name: &str, handler: &Part) -> Part {
    Part::new("Custom::Seed", name, &uuid(name)).naming(handler, "ServiceToken", handler.arn())
}

pub fn database(name: &str) -> Part {
    let id = generated(name).to_lowercase();
    Part::new("AWS::RDS::DBInstance", name, &id)
        .policy("Snapshot")
        .attribute("DBInstanceArn", arn("rds", &format!("db:{id}")))
        .attribute("DbiResourceId", format!("db-{}", hex(name, 26).to_uppercase()))
}

pub fn cluster(name: &str) -> Part {
    let id = generated(name).to_lowercase();
    Part::new("AWS::RDS::DBCluster", name, &id)
        .policy("Snapshot")
        .attribute("DBClusterArn", arn("rds", &format!("cluster:{id}")))
        .attribute("DBClusterResourceId", format!("cluster-{}", hex(name, 26).to_uppercase()))
}

/// A database or a cluster from a snapshot of `source`. AWS gives it the snapshot's key, so cdkd records that only in
/// `observedProperties`.
pub fn restored(name: &str, source: &Part, snapshot: &str) -> Part {
    let mut part = if source.id().is("AWS::RDS::DBCluster") {
        cluster(name).with("SnapshotIdentifier", snapshot)
    } else {
        database(name).with("DBSnapshotIdentifier", snapshot)
    };
    if let Some(key) = source.key() {
        part.row["observedProperties"] =
            json!({"StorageEncrypted": true, "KmsKeyId": arn("kms", &format!("key/{}", key.physical_id))});
        part.inherited_key = Some(key.clone());
    }
    part
}

/// As in CDK, its logical ID sorts after that of the cluster, and it is retained with it.
pub fn writer(cluster: &Part) -> Part {
    let policy = if cluster.deletion_policy() == "Retain" { "Retain" } else { "Delete" };
    database(&format!("{}writer", cluster.logical_id)).policy(policy).naming(
        cluster,
        "DBClusterIdentifier",
        cluster.physical_id(),
    )
}

pub fn security_group(name: &str) -> Part {
    let id = format!("sg-{}", hex(name, 17));
    Part::new("AWS::EC2::SecurityGroup", name, &id).attribute("GroupId", id)
}

pub fn function(name: &str) -> Part {
    let id = generated(name);
    Part::new(FUNCTION, name, &id).attribute("Arn", arn("lambda", &format!("function:{id}")))
}

pub fn role(name: &str) -> Part {
    let id = generated(name);
    let role = Part::new("AWS::IAM::Role", name, &id).attribute("Arn", format!("arn:aws:iam::{ACCOUNT}:role/{id}"));
    role.attribute("RoleId", format!("AROA{}", hex(name, 17).to_uppercase()))
}

/// The inline policy that gives a role access to `to`.
pub fn grant(role: &Part, to: &Part) -> Part {
    let name = format!("{}DefaultPolicy", role.logical_id);
    let statement = json!({"Effect": "Allow", "Action": "*", "Resource": to.arn()});
    Part::new("AWS::IAM::Policy", &name, &logical_id(&name))
        .with("PolicyName", logical_id(&name))
        .naming(role, "Roles", json!([role.physical_id()]))
        .naming(to, "PolicyDocument", json!({"Version": "2012-10-17", "Statement": [statement]}))
}

pub fn managed_policy(name: &str, role: &Part) -> Part {
    Part::new("AWS::IAM::ManagedPolicy", name, &format!("arn:aws:iam::{ACCOUNT}:policy/{}", generated(name)))
        .naming(role, "Roles", json!([role.physical_id()]))
        .attribute("PolicyId", format!("ANPA{}", hex(name, 17).to_uppercase()))
}

/// The role with which all REST APIs of the account and region log.
pub fn api_account(role: &Part) -> Part {
    Part::new(ACCOUNT_SETTING, "ApiAccount", "ApiGatewayAccount").naming(role, "CloudWatchRoleArn", role.arn())
}

pub fn pool(name: &str) -> Part {
    let id = format!("{HOME}_{}", hex(name, 9));
    Part::new("AWS::Cognito::UserPool", name, &id).attribute("Arn", arn("cognito-idp", &format!("userpool/{id}")))
}

pub fn pool_domain(pool: &Part) -> Part {
    let domain = format!("login-{}", hex(pool.arn(), 8));
    let mut part = Part::new(
        "AWS::Cognito::UserPoolDomain",
        &format!("{}Domain", pool.logical_id),
        &format!("{}|{domain}", pool.physical_id()),
    );
    part.row["provisionedBy"] = "cc-api".into();
    part.with("Domain", domain).naming(pool, "UserPoolId", pool.physical_id())
}

pub fn glue_database(name: &str) -> Part {
    let id = generated(name).to_lowercase();
    Part::new("AWS::Glue::Database", name, &id).with("CatalogId", ACCOUNT).with("DatabaseInput", json!({"Name": id}))
}

pub fn glue_table(name: &str, database: &Part) -> Part {
    Part::new("AWS::Glue::Table", name, &format!("{}|{}", database.physical_id(), name.to_lowercase()))
        .with("CatalogId", ACCOUNT)
        .with("TableInput", json!({"Name": name.to_lowercase()}))
        .naming(database, "DatabaseName", database.physical_id())
}

pub fn zone(name: &str) -> Part {
    let id = format!("Z{}", hex(name, 13).to_uppercase());
    Part::new("AWS::Route53::HostedZone", name, &id).with("Name", "preview.test.").attribute("Id", id)
}

pub fn record(name: &str, zone: &Part) -> Part {
    let domain = format!("{}.preview.test.", name.to_lowercase());
    Part::new("AWS::Route53::RecordSet", name, &format!("{}|{domain}|CNAME", zone.physical_id()))
        .with("Name", domain)
        .with("Type", "CNAME")
        .with("ResourceRecords", json!(["app.test"]))
        .naming(zone, "HostedZoneId", zone.physical_id())
}

pub fn topic(name: &str) -> Part {
    let id = arn("sns", &generated(name));
    Part::new("AWS::SNS::Topic", name, &id).attribute("TopicArn", id)
}

pub fn subscription(name: &str, topic: &Part) -> Part {
    Part::new("AWS::SNS::Subscription", name, &format!("{}:{}", topic.arn(), uuid(name)))
        .with("Protocol", "https")
        .with("Endpoint", "https://hooks.test/orders")
        .naming(topic, "TopicArn", topic.arn())
}

/// The row of the nested stack `{parent}~{name}` in its parent.
pub fn nested_stack(parent: &str, name: &str) -> Part {
    let id = format!("arn:cdkd-local:{HOME}:{ACCOUNT}:nested-stack/{parent}/{name}");
    Part { logical_id: name.to_owned(), ..Part::new("AWS::CloudFormation::Stack", name, &id) }
}
