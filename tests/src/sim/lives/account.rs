//! What exists in the simulated account. Its resources are known by type and ID, because they outlive their states.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ebb_model::Instant;
use serde_json::{Map, Value, json};

use super::Part;

pub(super) const ACCOUNT_SETTING: &str = "AWS::ApiGateway::Account";
pub(super) const FUNCTION: &str = "AWS::Lambda::Function";
pub(super) const GLOBAL_TABLE: &str = "AWS::DynamoDB::GlobalTable";
pub(super) const KEY: &str = "AWS::KMS::Key";
pub(super) const LOG_GROUP: &str = "AWS::Logs::LogGroup";
pub(super) const TABLE: &str = "AWS::DynamoDB::Table";

/// Types whose IDs are unique only together with this property. The account has its log role, so that a setting that another one
/// has replaced does not exist any more.
const SCOPES: [(&str, &str); 5] = [
    (ACCOUNT_SETTING, "CloudWatchRoleArn"),
    ("AWS::ApiGateway::Stage", "RestApiId"),
    ("AWS::ApiGatewayV2::Stage", "ApiId"),
    ("AWS::IAM::Policy", "Roles"),
    ("AWS::Lambda::Permission", "FunctionName"),
];

/// The attributes with IDs that AWS never uses again.
const UNIQUE_IDS: [(&str, &str); 5] = [
    (TABLE, "TableId"),
    ("AWS::IAM::ManagedPolicy", "PolicyId"),
    ("AWS::IAM::Role", "RoleId"),
    ("AWS::RDS::DBCluster", "DBClusterResourceId"),
    ("AWS::RDS::DBInstance", "DbiResourceId"),
];

/// The address of a resource. A later namesake has the same one.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id {
    pub resource_type: String,
    pub physical_id: String,
    scope: String,
}

impl Id {
    /// `None` if the properties lack a part of the address.
    pub(super) fn new(resource_type: &str, physical_id: &str, properties: &Map<String, Value>) -> Option<Id> {
        let scope = match SCOPES.iter().find(|(known_type, _)| *known_type == resource_type) {
            Some((_, property)) => {
                properties.get(*property).or_else(|| properties.get("Users")).or_else(|| properties.get("Groups"))?.to_string()
            }
            None => String::new(),
        };
        Some(Id { scope, ..Id::plain(resource_type, physical_id) })
    }

    pub(super) fn plain(resource_type: &str, physical_id: &str) -> Id {
        Id { resource_type: type_in_aws(resource_type).to_owned(), physical_id: physical_id.to_owned(), scope: String::new() }
    }

    pub fn is(&self, resource_type: &str) -> bool {
        self.resource_type == type_in_aws(resource_type)
    }
}

/// CloudFormation has two types for a table, and DynamoDB does not know which of them a template has used.
fn type_in_aws(resource_type: &str) -> &str {
    if resource_type == GLOBAL_TABLE { TABLE } else { resource_type }
}

impl fmt::Debug for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.physical_id.rsplit(':').next().unwrap_or_default();
        write!(f, "{} {name}", self.resource_type.rsplit("::").next().unwrap_or_default())
    }
}

/// A resource or a snapshot.
#[derive(Clone, Debug, Default)]
pub struct Thing {
    pub created_at: Instant,
    pub unique_id: Option<(&'static str, String)>,
    /// Those of its last deployment.
    pub properties: Map<String, Value>,
    pub is_protected: bool,
    /// Something that no state records uses it.
    pub is_blocked: bool,
    /// The key that AWS reports for it.
    pub key: Option<Id>,
    /// For a snapshot: its database.
    pub copy_of: Option<Id>,
    /// For a snapshot: the unique ID of its database, which tells that from a later one with the same name.
    pub source_id: Option<String>,
    /// The CloudFormation stack that has imported it.
    pub cloudformation_stack: Option<String>,
    /// When such a stack was deleted, and has retained it.
    pub let_go_at: Option<Instant>,
}

impl Thing {
    pub(super) fn from_part(part: &Part, now: Instant) -> Thing {
        let attribute = UNIQUE_IDS.iter().find(|(known_type, _)| part.id().is(known_type)).map(|(_, attribute)| *attribute);
        let unique_id = attribute.and_then(|name| Some((name, part.row["attributes"][name].as_str()?.to_owned())));
        Thing { created_at: now, unique_id, key: part.key().cloned(), properties: part.properties().clone(), ..Thing::default() }
    }

    /// Whether a property names `other`, by its ID or an ARN that ends with it.
    fn names(&self, property: &str, other: &Id) -> bool {
        let is_other =
            |text: &str| text.strip_suffix(&other.physical_id).is_some_and(|rest| rest.is_empty() || rest.ends_with(':'));
        match self.properties.get(property) {
            Some(Value::String(text)) => is_other(text),
            Some(Value::Array(items)) => items.iter().filter_map(Value::as_str).any(is_other),
            _ => false,
        }
    }
}

/// What AWS does with a resource when someone deletes the one that it lies in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Inside {
    /// It goes, too.
    Part,
    /// It is data. Ebb's provider deletes it only with `deleteData`.
    Content,
    /// AWS refuses the delete.
    Blocker,
}

/// The outer type, the start of the inner type, and the property by which that names the outer one. The first match counts.
const INSIDE: [(&str, &str, &str, Inside); 24] = [
    ("AWS::ApiGateway::RestApi", "AWS::ApiGateway::", "RestApiId", Inside::Part),
    ("AWS::ApiGatewayV2::Api", "AWS::ApiGatewayV2::", "ApiId", Inside::Part),
    ("AWS::Cognito::UserPool", "AWS::Cognito::UserPoolDomain", "UserPoolId", Inside::Blocker),
    ("AWS::Cognito::UserPool", "AWS::Cognito::", "UserPoolId", Inside::Part),
    ("AWS::EC2::SecurityGroup", "AWS::EC2::SecurityGroup", "GroupId", Inside::Part),
    ("AWS::EC2::SecurityGroup", "AWS::EFS::MountTarget", "SecurityGroups", Inside::Blocker),
    ("AWS::EC2::SecurityGroup", "AWS::RDS::DBCluster", "VpcSecurityGroupIds", Inside::Blocker),
    ("AWS::EC2::SecurityGroup", "AWS::RDS::DBInstance", "VPCSecurityGroups", Inside::Blocker),
    ("AWS::EC2::Subnet", "AWS::EFS::MountTarget", "SubnetId", Inside::Blocker),
    ("AWS::EC2::VPC", "AWS::EC2::SecurityGroup", "VpcId", Inside::Blocker),
    ("AWS::EC2::VPC", "AWS::EC2::Subnet", "VpcId", Inside::Blocker),
    ("AWS::EFS::FileSystem", "AWS::EFS::MountTarget", "FileSystemId", Inside::Blocker),
    ("AWS::Glue::Database", "AWS::Glue::Table", "DatabaseName", Inside::Content),
    ("AWS::IAM::Role", "AWS::IAM::Policy", "Roles", Inside::Part),
    (FUNCTION, "AWS::Lambda::Alias", "FunctionName", Inside::Part),
    (FUNCTION, "AWS::Lambda::Permission", "FunctionName", Inside::Part),
    (FUNCTION, "AWS::Lambda::Version", "FunctionName", Inside::Part),
    (LOG_GROUP, "AWS::Logs::", "LogGroupName", Inside::Part),
    ("AWS::RDS::DBCluster", "AWS::RDS::DBInstance", "DBClusterIdentifier", Inside::Blocker),
    ("AWS::RDS::DBSubnetGroup", "AWS::RDS::DB", "DBSubnetGroupName", Inside::Blocker),
    ("AWS::Route53::HostedZone", "AWS::Route53::RecordSet", "HostedZoneId", Inside::Content),
    ("AWS::S3::Bucket", "AWS::S3::BucketPolicy", "Bucket", Inside::Part),
    ("AWS::SecretsManager::Secret", "AWS::SecretsManager::", "SecretId", Inside::Part),
    ("AWS::SNS::Topic", "AWS::SNS::Subscription", "TopicArn", Inside::Part),
];

/// A delete by Ebb that has taken effect.
#[derive(Clone, Debug)]
pub struct Deletion {
    pub id: Id,
    /// The execution of its teardown.
    pub execution: String,
    pub snapshot: Option<Id>,
    /// The properties that the provider got.
    pub properties: Map<String, Value>,
}

/// Says of an operation and a key whether AWS denies it.
pub type Denies = fn(&str, &str) -> bool;

#[derive(Default)]
pub(super) struct Contents {
    pub(super) things: BTreeMap<Id, Thing>,
    pub(super) deletions: Vec<Deletion>,
    /// The bucket in memory has only one time for all its objects.
    written: BTreeMap<String, Instant>,
    pub(super) denies: Option<Denies>,
}

impl Contents {
    /// Creates the resource, or adopts the one that exists.
    pub(super) fn deploy(&mut self, part: &Part, now: Instant) {
        let (id, new) = (part.id(), Thing::from_part(part, now));
        if id.is(ACCOUNT_SETTING) {
            self.things.retain(|other, _| !other.is(ACCOUNT_SETTING));
        }
        let thing = self.things.entry(id.clone()).or_insert_with(|| new.clone());
        assert_eq!(thing.unique_id, new.unique_id, "the name of {id:?} is taken");
        thing.properties = new.properties;
        thing.key = new.key.or(thing.key.take());
    }

    /// A function writes a line. Lambda makes the group if it is missing.
    pub(super) fn log(&mut self, function: &Part, now: Instant) {
        let group = function.log_group();
        self.things.entry(group.id()).or_insert_with(|| Thing::from_part(&group, now));
    }

    /// Takes a snapshot of a database or a table that exists. `None` if its type has no snapshots.
    pub(super) fn take_snapshot(&mut self, database: &Id, name: &str, now: Instant) -> Option<Id> {
        let backup_type = database.is(TABLE).then_some("AWS::DynamoDB::Backup");
        let snapshot = Id::plain(backup_type.or(ebb_catalog::copies::snapshot_of(&database.resource_type))?, name);
        let source_id = self.things[database].unique_id.clone().map(|(_, id)| id);
        let key = self.things[database].key.clone();
        self.things.insert(
            snapshot.clone(),
            Thing { created_at: now, key, copy_of: Some(database.clone()), source_id, ..Thing::default() },
        );
        Some(snapshot)
    }

    pub(super) fn inside(&self, outer: &Id, how: Inside) -> Vec<Id> {
        let is_inside = |id: &Id, thing: &Thing| {
            let rule = INSIDE.iter().find(|(outer_type, inner, ..)| outer.is(outer_type) && id.resource_type.starts_with(inner));
            id != outer && rule.is_some_and(|(.., property, found)| *found == how && thing.names(property, outer))
        };
        self.things.iter().filter(|(id, thing)| is_inside(id, thing)).map(|(id, _)| id.clone()).collect()
    }

    /// Removes a resource with what AWS takes along.
    pub(super) fn remove(&mut self, id: &Id) {
        for gone in [self.inside(id, Inside::Part), self.inside(id, Inside::Content), vec![id.clone()]].concat() {
            self.things.remove(&gone);
        }
    }

    /// What Cloud Control or the service says of a setting.
    pub(super) fn value_of(&self, id: &Id) -> Option<Value> {
        self.things.get(id).map(|thing| json!(thing.properties))
    }
}

/// The simulated account.
#[derive(Default)]
pub struct Account(Mutex<Contents>);

impl Account {
    pub(super) fn contents(&self) -> MutexGuard<'_, Contents> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn note_write(&self, key: &str, at: Instant) {
        self.contents().written.insert(key.to_owned(), at);
    }

    /// S3's `Last-Modified`.
    pub fn written_at(&self, key: &str) -> Option<Instant> {
        self.contents().written.get(key).map(|at| at.start_of(Duration::from_secs(1)))
    }

    pub fn denies(&self, operation: &str, key: &str) -> bool {
        self.contents().denies.is_some_and(|denies| denies(operation, key))
    }
}
