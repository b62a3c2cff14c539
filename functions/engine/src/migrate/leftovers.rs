//! Opens a list of leftovers. An entry of version 1 has no cause. Only for snapshots and log groups does it
//! tell enough to get one. An entry of version 2 has no row, so it gets the few properties that follow from its `needs`.
//! Later versions have only added to version 3. An entry before version 8 does not say which deployment has made its resource.
//! Its dates would also fit an imported one, so it gets no such proof.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::kms::key_id;
use ebb_model::json;
use serde_json::{Value, json};

use crate::stored::list::{Entry, Kind, LIST_VERSION, LeftBy, List, ListError};

/// How 0.1.0 begins the reason of a log group that `deleteLogs` would have deleted.
const NOT_SPARED: [&str; 4] = [
    "AWS does not delete it with its resource",
    "Ebb could not delete it",
    "the parameter DenyTypes",
    "the teardown has not deleted it",
];

/// Parses a list of leftovers of this or an earlier version, and fills in what older entries lack.
/// A list of a newer release is an error.
pub fn leftovers(body: &[u8]) -> Result<List, ListError> {
    if let Some(version) = json::member(body, "version").filter(|version| *version > LIST_VERSION) {
        return Err(ListError::Newer(version));
    }
    let mut list: List = serde_json::from_slice(body).map_err(|_| ListError::Unreadable)?;
    for entry in &mut list.entries {
        entry.cause = entry.cause.or_else(|| cause_of_version_1(entry));
    }
    if json::member(body, "version") < Some(3) {
        tie_orphans_to_keys(&mut list.entries);
        tie_databases_to_secrets(&mut list.entries);
    }
    let inferred: Vec<_> = list.entries.iter().map(|entry| inferred(entry, &list.entries)).collect();
    for (entry, properties) in list.entries.iter_mut().zip(inferred) {
        entry.facts.inferred.extend(properties);
    }
    Ok(list)
}

/// Lets each orphan that may need any key need all the KMS keys that the same run has retained.
/// Before version 3, an orphan had neither a row nor needs.
fn tie_orphans_to_keys(entries: &mut [Entry]) {
    let keys = entries.iter().filter(|entry| entry.kind == Kind::Retained && ebb_catalog::is_kms_key(&entry.resource_type));
    let keys: Vec<(String, String)> = keys.map(|key| (key.run_id.clone(), key.physical_id.clone())).collect();
    for orphan in entries.iter_mut().filter(|entry| entry.may_need_any_key()) {
        orphan.facts.needs.extend(keys.iter().filter(|(run_id, _)| *run_id == orphan.run_id).map(|(_, id)| id.clone()));
    }
}

/// Notes the listed secrets that a retained database needs as attached to it.
/// Before version 3, an entry did not say which secret is attached to a database. CDK attaches the one with its password.
fn tie_databases_to_secrets(entries: &mut [Entry]) {
    let secrets = entries.iter().filter(|entry| entry.resource_type == "AWS::SecretsManager::Secret");
    let secrets: BTreeSet<String> = secrets.map(|secret| secret.physical_id.clone()).collect();
    let is_database =
        |entry: &&mut Entry| entry.kind == Kind::Retained && ebb_catalog::find(&entry.resource_type).snapshot.is_some();
    for facts in entries.iter_mut().filter(is_database).map(|database| &mut database.facts) {
        facts.attached_secrets.extend(facts.needs.intersection(&secrets).cloned());
    }
}

/// Guesses the log role, the cluster and the keys of a retained entry without a saved record, from its `needs`. With these, the
/// rule retains a cluster's instances and the key of a final snapshot, and AWS can say whether a log role is in force.
fn inferred(entry: &Entry, all: &[Entry]) -> BTreeMap<String, Value> {
    if entry.saved_row.is_some() || entry.kind != Kind::Retained {
        return BTreeMap::new();
    }
    let needed = |resource_type: &str| {
        let is_needed = |other: &&Entry| entry.facts.needs.contains(&other.physical_id) && other.run_id == entry.run_id;
        all.iter().filter(|other| other.kind == Kind::Retained && other.resource_type == resource_type).find(is_needed)
    };
    let arn = |role: &Entry| role.facts.identifier.as_ref()?.addresses.get("Arn").cloned();
    let log_role = if entry.resource_type == "AWS::ApiGateway::Account" { needed("AWS::IAM::Role").and_then(arn) } else { None };
    let cluster = entry.resource_type.strip_suffix("::DBInstance").and_then(|service| needed(&format!("{service}::DBCluster")));
    let has_snapshots = ebb_catalog::find(&entry.resource_type).snapshot.is_some();
    let keys: Vec<&str> = if has_snapshots { entry.facts.needs.iter().filter_map(|id| key_id(id)).collect() } else { Vec::new() };
    let properties = [
        ("CloudWatchRoleArn", log_role.map(Value::from)),
        ("DBClusterIdentifier", cluster.map(|cluster| json!(cluster.physical_id))),
        ("KmsKeyIds", (!keys.is_empty()).then(|| json!(keys))),
    ];
    properties.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
}

/// Derives an entry's cause from its kind and its reason. Returns `None` for a retained resource, whose kind does not tell.
fn cause_of_version_1(entry: &Entry) -> Option<LeftBy> {
    Some(match entry.kind {
        Kind::Retained => return None,
        Kind::Orphan => LeftBy::Orphan,
        Kind::FinalSnapshot => LeftBy::FinalSnapshot,
        Kind::Backups => LeftBy::Backups,
        Kind::PendingDeletion => LeftBy::WaitingPeriod,
        Kind::LogGroup if NOT_SPARED.iter().any(|start| entry.why.starts_with(start)) => LeftBy::MadeByAws,
        Kind::LogGroup => LeftBy::SparedLogs,
    })
}
