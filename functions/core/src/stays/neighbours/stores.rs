//! Keys and data stores: the ids by which others can name one, and the ids that a resource names. A neighbour can know a store
//! without an export, from a lookup, a parameter or a name in its code. What is deleted with a store does not come back.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use crate::base::json;
use crate::cdkd::identity::{Id, is_generated};
use crate::{Arn, Row, is_masked};

const ALIAS: &str = "AWS::KMS::Alias";
const BUCKET: &str = "AWS::S3::Bucket";
const SECRET: &str = "AWS::SecretsManager::Secret";
const SECRET_REFERENCE: &str = "{{resolve:secretsmanager:";
const AWS_HOST: &str = ".amazonaws.com";
/// Secrets Manager ends an ARN with a hyphen and six characters. Policies have this in their place, and others leave them out.
const ANY_SUFFIX: &str = "-??????";

/// A name that a person chose, such as `orders`, means a store only in a property or a variable whose name has this word.
const WORDS: [(&str, &[&str]); 10] = [
    ("bucket", &[BUCKET, "AWS::S3Express::DirectoryBucket"]),
    ("dbcluster", &["AWS::DocDB::DBCluster", "AWS::Neptune::DBCluster", "AWS::RDS::DBCluster"]),
    ("dbinstance", &["AWS::RDS::DBInstance"]),
    ("eventbus", &["AWS::Events::EventBus"]),
    ("loggroup", &["AWS::Logs::LogGroup"]),
    ("repository", &["AWS::ECR::Repository"]),
    ("secret", &[SECRET]),
    ("stream", &["AWS::Kinesis::Stream"]),
    ("table", &["AWS::DynamoDB::GlobalTable", "AWS::DynamoDB::Table"]),
    ("userpool", &["AWS::Cognito::UserPool"]),
];

/// Whether a resource of the type is a key, the alias of a key, or a data store.
fn is_store(resource_type: &str) -> bool {
    // These have a deletion protection, but no data.
    let without_data =
        ["AWS::AppConfig::", "AWS::AutoScaling::", "AWS::EC2::Instance", "AWS::EMR::", "AWS::ElasticLoadBalancing"];
    resource_type == ALIAS
        || ebb_types::can_hold_data(resource_type) && !without_data.iter().any(|start| resource_type.starts_with(start))
}

/// The ids by which others can name the resource, if it is a store. Unlike [`Id::of_row`], it has no parts of names: two copies
/// of an app have these in common.
pub(super) fn ids(row: &Row, region: &str) -> BTreeSet<Id> {
    let mut found = BTreeSet::new();
    let Some(id) = row.physical_id.as_deref().filter(|id| is_store(&row.resource_type) && !is_masked(id)) else { return found };
    let attributes = || row.attributes.iter().filter_map(|(name, value)| Some((name.as_str(), value.as_str()?)));
    let own_arns = attributes().filter(|(name, value)| *name == "Arn" || value.ends_with(id)).map(|(_, value)| value);
    // A global table has its name in the region of each replica.
    let replicas = row.properties.get("Replicas").into_iter().flat_map(json::items);
    let replicas: Vec<&str> = replicas.filter_map(|replica| replica["Region"].as_str()).collect();
    for arn in own_arns.chain([id]).filter_map(Arn::parse) {
        found.extend(replicas.iter().chain([&arn.region]).filter_map(|region| Id::of_arn(&Arn { region, ..arn })));
    }
    if is_generated(id) {
        found.insert(Id::generated(region, id));
    }
    let endpoints = attributes().filter(|(name, value)| name.contains("Endpoint") && value.ends_with(AWS_HOST));
    found.extend(endpoints.map(|(_, host)| named("host", "", host)));
    let word = WORDS.iter().find(|(_, types)| types.contains(&row.resource_type.as_str())).map(|(word, _)| *word);
    match (row.resource_type.as_str(), word) {
        (ALIAS, _) => found.extend([named("alias", region, id)]),
        (SECRET, _) => found.extend(without_suffix(id).into_iter().flatten()),
        (_, Some(word)) => found.extend(replicas.iter().chain([&region]).map(|region| named(word, region, id))),
        (_, None) => {}
    }
    found
}

/// The partial ARN and the name of a secret.
fn without_suffix(arn: &str) -> Option<[Id; 2]> {
    let partial = Arn::parse(arn.rsplit_once('-')?.0)?;
    Some([Id::of_arn(&partial)?, named("secret", partial.region, partial.resource.strip_prefix("secret:")?)])
}

/// The ARN of another resource, if that is the resource's id, as it is for the policy of a stream.
pub(super) fn borrowed_id(row: &Row) -> Option<Id> {
    let id = row.physical_id.as_deref()?;
    Id::of_arn(&Arn::parse(id).filter(|_| row.properties.values().any(|value| value == id))?)
}

/// The ids of a KMS key that S3 names by an ARN, or by its ID or an alias in `region`.
pub(super) fn of_key(key: &str, region: &str) -> BTreeSet<Id> {
    let region = Arn::parse(key).map_or(region, |arn| arn.region);
    let mut mentions = Mentions::default();
    mentions.text("", key, region, Place::Elsewhere);
    mentions.elsewhere
}

fn named(word: &str, region: &str, name: &str) -> Id {
    match word {
        "bucket" => Id::of_bucket(name),
        _ => Id::of_kind(word, region, name),
    }
}

/// The ids that the properties of a resource name.
#[derive(Default)]
pub(super) struct Mentions<'a> {
    /// In IAM policies, resource policies included.
    pub(super) in_policies: BTreeSet<Id>,
    pub(super) elsewhere: BTreeSet<Id>,
    /// The texts outside policies.
    pub(super) texts: Vec<&'a str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Policy,
    Elsewhere,
}

impl<'a> Mentions<'a> {
    pub(super) fn of(row: &'a Row, region: &str) -> Mentions<'a> {
        let is_policy = row.resource_type.starts_with("AWS::IAM::") || row.resource_type == "AWS::Lambda::Permission";
        let mut mentions = Mentions::default();
        mentions.members(&row.properties, region, if is_policy { Place::Policy } else { Place::Elsewhere });
        // The `TableName` of a table is its own, and a table of another service can have the same.
        if is_store(&row.resource_type) {
            for name in row.physical_id.iter().flat_map(|id| id.split('|')) {
                mentions.elsewhere.remove(&named("table", region, name));
            }
        }
        mentions
    }

    fn members(&mut self, members: &'a Map<String, Value>, region: &str, place: Place) {
        let place = if members.contains_key("Statement") { Place::Policy } else { place };
        // The variable of a container, and a parameter, have their names beside their values.
        let label = members.get("Name").and_then(Value::as_str);
        for (name, value) in members {
            self.value(label.filter(|_| name == "Value").unwrap_or(name), value, region, place);
        }
    }

    fn value(&mut self, name: &str, value: &'a Value, region: &str, place: Place) {
        match value {
            Value::String(text) if text.contains("\"Statement\"") => self.text(name, text, region, Place::Policy),
            Value::String(text) => self.text(name, text, region, place),
            Value::Array(items) => items.iter().for_each(|item| self.value(name, item, region, place)),
            Value::Object(members) => self.members(members, region, place),
            _ => {}
        }
    }

    fn text(&mut self, name: &str, text: &'a str, region: &str, place: Place) {
        let mut found = BTreeSet::new();
        Id::in_text(text, region, &mut found);
        for reference in text.split(SECRET_REFERENCE).skip(1).filter_map(|rest| rest.split("}}").next()) {
            match reference.starts_with("arn:") {
                true => Id::in_text(reference, region, &mut found),
                false => found.extend(reference.split(':').next().map(|name| named("secret", region, name))),
            }
        }
        let wholes: Vec<Id> = found.iter().filter_map(whole_store).collect();
        found.extend(wholes.into_iter().chain(in_addresses(text)).chain(chosen_names(name, text, region)));
        match place {
            Place::Policy => self.in_policies.append(&mut found),
            Place::Elsewhere => {
                self.elsewhere.extend(found);
                self.texts.push(text);
            }
        }
    }
}

/// The store of an ARN that names a part of it, such as the stream of a table or a field of a secret.
fn whole_store(id: &Id) -> Option<Id> {
    let arn = id.arn()?;
    let first_two =
        |separator: char| arn.resource.match_indices(separator).nth(1).map_or(arn.resource, |(at, _)| &arn.resource[..at]);
    let resource = match arn.service {
        "dynamodb" | "kinesis" => first_two('/'),
        "logs" | "secretsmanager" => first_two(':').trim_end_matches(ANY_SUFFIX),
        "kms" if arn.resource.starts_with("alias/") => return Some(named("alias", arn.region, arn.resource)),
        _ => return None,
    };
    Id::of_arn(&Arn { resource, ..arn })
}

/// The stores in URLs and host names: of buckets, of images, and the endpoints of databases.
fn in_addresses(text: &str) -> Vec<Id> {
    let is_in_host = |c: char| c.is_ascii_alphanumeric() || c == '.' || c == '-';
    let buckets = text.split("s3://").skip(1).filter_map(|rest| rest.split(|c| !is_in_host(c)).next());
    let mut found: Vec<Id> = buckets.map(Id::of_bucket).collect();
    for (at, _) in text.match_indices(AWS_HOST) {
        let end = at + AWS_HOST.len();
        let Some(host) = text[..end].rsplit(|c| !is_in_host(c)).next() else { continue };
        if let Some((bucket, _)) = host.rsplit_once(".s3.").or_else(|| host.rsplit_once(".s3-")) {
            found.push(Id::of_bucket(bucket));
        } else if let [account, "dkr", "ecr", region, ..] = Vec::from_iter(host.split('.'))[..] {
            let path = text[end..].split(|c| !is_in_host(c) && c != '/' && c != '_').next().unwrap_or_default();
            let resource = format!("repository{path}");
            found.extend(Id::of_arn(&Arn { partition: "", service: "ecr", region, account, resource: &resource }));
        } else if host.matches('.').count() >= 4 {
            found.push(named("host", "", host));
        }
    }
    found
}

/// The stores that `text` can mean as the value of the property or variable `name`.
fn chosen_names(name: &str, text: &str, region: &str) -> Vec<Id> {
    if text.is_empty() || text.len() > 512 || text.contains([' ', ':', '\n']) || is_masked(text) {
        return Vec::new();
    }
    if text.starts_with("alias/") {
        return vec![named("alias", region, text)];
    }
    let name: String = name.chars().filter(char::is_ascii_alphabetic).map(|c| c.to_ascii_lowercase()).collect();
    WORDS.iter().filter(|(word, _)| name.contains(word)).map(|(word, _)| named(word, region, text)).collect()
}
