//! Tells from the index which states may record one of Ebb's own resources, so that a list of stacks reads only these.
//!
//! The index cannot have the answer, because a parameter can change while the state does not. It has hashes of how names begin:
//! `ebb` for the function `ebb-worker`, and `team` for the topic `team-alerts`.

use ebb_model::Row;
use ebb_model::cdkd::identity::{Hash, hash};
use serde_json::Value;

use super::{SelfProtection, function_name, last};
use crate::stored::summary::NameStarts;

/// The properties that [`SelfProtection::reason`] compares.
const PROPERTIES: [&str; 14] = [
    "Bucket",
    "BucketName",
    "EventBusName",
    "FunctionName",
    "GroupName",
    "KeyId",
    "LogGroupName",
    "ManagedPolicyName",
    "Name",
    "QueueName",
    "RoleName",
    "Roles",
    "StateMachineName",
    "TargetKeyId",
];
/// Stands for the key that encrypts the state, which a reader of the index does not know.
const STATE_KEY: &str = "the key of the state";
/// The default bucket for the code begins like this under any name of the installation.
const CODE_BUCKET: &str = "ebb-artifacts";

impl NameStarts {
    /// Hashes how the row's physical ID and the names in its `PROPERTIES` begin.
    pub(super) fn from_row(row: &Row) -> NameStarts {
        let mut names = Vec::from_iter(row.physical_id.as_deref());
        for property in PROPERTIES {
            match row.properties.get(property) {
                Some(Value::String(name)) => names.push(name.as_str()),
                Some(Value::Array(listed)) => names.extend(listed.iter().filter_map(Value::as_str)),
                _ => {}
            }
        }
        NameStarts(names.into_iter().flat_map(|name| [start(name), start(function_name(name))]).collect())
    }

    /// Adds how the row's names begin, if a run can need a resource of its type.
    pub(crate) fn add(&mut self, row: &Row) {
        let any = SelfProtection { app: "", bucket: "", code_bucket: None, topics: &[], state_key: None, target_role: None };
        if any.compare(row).is_some() {
            self.0.extend(NameStarts::from_row(row).0);
        }
    }

    /// Adds `STATE_KEY` if one of the names begins like `key`, the key that encrypts the state. Call it after all rows are added.
    pub(crate) fn add_state_key(&mut self, key: Option<&str>) {
        if key.is_some_and(|key| self.0.contains(&start(key))) {
            self.0.insert(start(STATE_KEY));
        }
    }
}

impl SelfProtection<'_> {
    /// Says whether one of the names begins like one of Ebb's own. If not, [`Self::reason`] has none for any of these resources.
    pub fn may_be_among(&self, starts: &NameStarts) -> bool {
        let mut own = vec![self.app, self.bucket, CODE_BUCKET, STATE_KEY];
        own.extend([self.code_bucket, self.state_key, self.target_role].into_iter().flatten());
        own.extend(self.topics.iter().map(String::as_str));
        own.into_iter().any(|name| starts.0.contains(&start(name)))
    }
}

/// Hashes the first word, up to a hyphen and in lower case, of the last part of a name or an ARN.
fn start(name: &str) -> Hash {
    let word = last(name).split('-').next().unwrap_or_default().to_lowercase();
    hash([word.as_str()])
}

#[cfg(test)]
mod tests {
    use ebb_model::{Layout, StateDoc};
    use serde_json::json;

    use super::*;
    use crate::StateSummary;

    #[test]
    fn a_key_is_worth_a_look_only_if_it_encrypts_its_state() {
        let id = "1234abcd-12ab-34cd-56ef-1234567890ab";
        let key = json!({"resourceType": "AWS::KMS::Key", "physicalId": id, "properties": {}});
        let state = json!({"version": 9, "stackName": "Keys", "region": "us-east-1", "resources": {"Key": key}});
        let doc = StateDoc::parse_to_read(state.to_string().as_bytes(), Layout::Regional).unwrap();
        let own =
            SelfProtection { app: "ebb", bucket: "state", code_bucket: None, topics: &[], state_key: None, target_role: None };
        for (encrypting, expected) in [(id, true), ("0987dcba-09fe-87dc-65ba-ab0987654321", false)] {
            let arn = format!("arn:aws:kms:us-east-1:123456789012:key/{encrypting}");
            let summary = StateSummary::from_state(&doc, "us-east-1").encrypted_with(Some(&arn));
            assert_eq!(own.may_be_among(&summary.name_starts), expected);
        }
    }
}
