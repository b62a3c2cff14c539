//! `create-tokens.json`: cdkd notes a create here before it sends it, and removes the entry once a record has the resource. So after
//! a deployment was killed, this file can be the only one with the resource's name.
//!
//! <https://github.com/go-to-k/cdkd/blob/v0.390.2/src/state/create-token-ledger.ts>

use serde_json::Value;

use crate::{Instant, json};

/// The entry's `base` has the type after one of these. The second is for types whose create takes over an existing resource.
const BY_NAME: [&str; 2] = ["create-by-name:", "adopt-by-name:"];

/// A create that cdkd has sent, or was about to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SentCreate {
    pub logical_id: String,
    pub resource_type: String,
    /// The name that cdkd has asked for. A type such as a file system has none.
    pub name: Option<String>,
    /// The ID that AWS has answered, if cdkd could still note it.
    pub created_id: Option<String>,
    pub at: Instant,
}

/// Returns the creates in the body of a ledger. Like cdkd, it passes over what it cannot read.
pub fn sent_creates(body: &[u8]) -> Vec<SentCreate> {
    let sent: serde_json::Map<String, Value> = json::member(body, "sent").unwrap_or_default();
    let mut creates = Vec::new();
    for (logical_id, latest) in &sent {
        for entry in [latest].into_iter().chain(json::items(&latest["earlier"])) {
            creates.extend(sent_create(logical_id, entry));
        }
    }
    creates
}

fn sent_create(logical_id: &str, entry: &Value) -> Option<SentCreate> {
    let base = entry["base"].as_str()?;
    let token = entry["token"].as_str()?;
    let (resource_type, name) = match BY_NAME.iter().find_map(|start| base.strip_prefix(start)) {
        Some(resource_type) => (resource_type, Some(token.to_owned())),
        None => (entry["resourceType"].as_str()?, None),
    };
    Some(SentCreate {
        logical_id: logical_id.to_owned(),
        resource_type: resource_type.to_owned(),
        name,
        created_id: entry["createdId"].as_str().map(str::to_owned),
        at: Instant::from_json(&entry["firstSentAt"])?,
    })
}
