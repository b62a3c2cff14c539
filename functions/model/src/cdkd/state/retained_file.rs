//! `retained.json`: the resources that a stack has left in AWS under names that cdkd generated. The next deployment names them, or
//! adopts them. An empty list says that nothing was kept; without the file, cdkd searches the history of the state.

use ebb_catalog::is_custom_resource;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{Row, bare_row};
use crate::cdkd::id_case::is_same_id;
use crate::{Instant, ProvisionedBy, text};

const VERSION: u64 = 1;

/// The types whose create takes an existing resource with the same name, and the property with which a template sets that name.
const ADOPTED_BY_NAME: &[(&str, &str)] = &[
    ("AWS::CloudWatch::Alarm", "AlarmName"),
    ("AWS::ECS::Cluster", "ClusterName"),
    ("AWS::ElasticLoadBalancingV2::LoadBalancer", "Name"),
    ("AWS::ElasticLoadBalancingV2::TargetGroup", "Name"),
    ("AWS::Events::Rule", "Name"),
    ("AWS::Logs::LogGroup", "LogGroupName"),
    ("AWS::S3::Bucket", "BucketName"),
    ("AWS::SNS::Topic", "TopicName"),
    ("AWS::SQS::Queue", "QueueName"),
    ("AWS::StepFunctions::StateMachine", "StateMachineName"),
];

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RetainedFile {
    retained_version: u64,
    /// Entries of cdkd stay as they are, also with fields that Ebb does not know.
    resources: Vec<Value>,
}

/// A resource that a teardown retains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetainedResource<'a> {
    pub logical_id: &'a str,
    pub resource_type: &'a str,
    pub physical_id: &'a str,
    /// Whether the next deployment may take it for its own.
    pub is_listed: bool,
}

impl Default for RetainedFile {
    fn default() -> Self {
        RetainedFile { retained_version: VERSION, resources: Vec::new() }
    }
}

impl RetainedFile {
    /// Reads `retained.json`, or returns `None` for a body that cdkd would not read.
    /// It must not be overwritten, because what it lists would be lost.
    pub fn parse(body: &[u8]) -> Option<RetainedFile> {
        serde_json::from_slice::<RetainedFile>(body).ok().filter(|file| file.retained_version == VERSION)
    }

    /// Its entries for one resource.
    pub fn entries_of(&self, resource_type: &str, physical_id: &str) -> Vec<Value> {
        self.resources.iter().filter(|old| is_entry_of(old, resource_type, physical_id)).cloned().collect()
    }

    pub fn entries(&self) -> Vec<&Value> {
        self.resources.iter().collect()
    }

    /// Returns a row with the type and the IDs of each entry, and when it was retained. That is 0 if the entry does not tell.
    pub fn rows(&self) -> Vec<(Instant, Row)> {
        let mut rows = Vec::new();
        for entry in &self.resources {
            if let [Some(logical_id), Some(resource_type), Some(physical_id)] =
                ["logicalId", "resourceType", "physicalId"].map(|field| entry[field].as_str())
            {
                let at = Instant::from_json(&entry["keptAt"]).unwrap_or_default();
                rows.push((at, bare_row(logical_id, resource_type, physical_id)));
            }
        }
        rows
    }

    /// When the resource was last retained.
    pub fn retained_at(&self, resource_type: &str, physical_id: &str) -> Option<Instant> {
        self.entries_of(resource_type, physical_id).iter().filter_map(|found| Instant::from_json(&found["keptAt"])).max()
    }

    /// The file without the entries `out`, and with those of `back` that it lacks.
    pub fn exchanging(&self, out: &[&Value], back: &[&Value]) -> RetainedFile {
        let mut resources: Vec<Value> = self.resources.iter().filter(|old| !out.contains(old)).cloned().collect();
        for entry in back {
            let (resource_type, id) = (entry["resourceType"].as_str(), entry["physicalId"].as_str());
            if !resources.iter().any(|old| is_entry_of(old, resource_type.unwrap_or_default(), id.unwrap_or_default())) {
                resources.push((*entry).clone());
            }
        }
        RetainedFile { retained_version: VERSION, resources }
    }

    /// The file with these resources, kept at `at`. Each loses its earlier entry, also one that is not listed now. Another copy with
    /// the same logical ID stays listed.
    pub fn with(&self, retained: &[RetainedResource<'_>], at: Instant) -> RetainedFile {
        let is_replaced = |old: &Value| retained.iter().any(|new| is_entry_of(old, new.resource_type, new.physical_id));
        let old = self.resources.iter().filter(|old| !is_replaced(old)).cloned();
        let new = retained.iter().filter(|new| new.is_listed).map(|new| {
            json!({"logicalId": new.logical_id, "resourceType": new.resource_type, "physicalId": new.physical_id, "keptAt": at})
        });
        RetainedFile { retained_version: VERSION, resources: old.chain(new).collect() }
    }
}

fn is_entry_of(entry: &Value, resource_type: &str, physical_id: &str) -> bool {
    entry["resourceType"] == resource_type
        && entry["physicalId"].as_str().is_some_and(|id| is_same_id(resource_type, id, physical_id))
}

impl Row {
    /// Whether cdkd lists the resource in `retained.json` when it is retained: its name is not the template's.
    pub fn belongs_in_retained_file(&self) -> bool {
        let name = self.resource_type.as_str();
        let is_in_aws = !is_custom_resource(name)
            && !self.is_nested_stack()
            && ebb_catalog::find(name).method != ebb_catalog::Method::RecordOnly;
        if !is_in_aws || self.remnant.is_some() {
            return false;
        }
        // The file is written from the run record, which has IDs in their display-safe form.
        let is_plain = |id: &&str| text::display(id) == *id;
        let Some(id) = self.address().ok().filter(is_plain) else { return false };
        match ADOPTED_BY_NAME.iter().find(|(adopted, _)| *adopted == name) {
            Some((_, property)) => {
                self.provisioned_by == ProvisionedBy::Sdk
                    && self.properties.get(*property).is_none_or(|name| name.is_null() || name == "")
            }
            // For the other types an entry allows nothing. It only lets cdkd name the old copy.
            None => !sets_name(self, id),
        }
    }
}

/// Whether a property of the resource is the name in its physical ID `id`.
pub fn sets_name(row: &Row, id: &str) -> bool {
    // Secrets Manager adds `-` and six characters to the name.
    let id = if row.resource_type == "AWS::SecretsManager::Secret" { id.rsplit_once('-').map_or(id, |(id, _)| id) } else { id };
    let is_name = |name: &str| {
        let before = id.len().checked_sub(name.len()).and_then(|at| id.split_at_checked(at));
        before.is_some_and(|(before, end)| end.eq_ignore_ascii_case(name) && (before.is_empty() || before.ends_with([':', '/'])))
    };
    let mut names = row.properties.iter().filter(|(key, _)| key.ends_with("Name") || key.ends_with("Identifier"));
    names.any(|(_, name)| name.as_str().is_some_and(|name| !name.is_empty() && is_name(name)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Layout, StateDoc};

    fn belongs(resource: Value) -> bool {
        let state = json!({"resources": {"R": resource}}).to_string();
        StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap().row("R").unwrap().belongs_in_retained_file()
    }

    #[test]
    fn only_a_resource_with_a_generated_name_is_listed() {
        let recorded =
            |kind: &str, id: &str, properties: Value| json!({"resourceType": kind, "physicalId": id, "properties": properties});
        assert!(belongs(recorded("AWS::S3::Bucket", "shop-photos-1a2b", json!({}))));
        assert!(belongs(recorded("AWS::DynamoDB::Table", "Shop-Orders-1a2b", json!({"TableClass": "STANDARD"}))));
        assert!(!belongs(recorded("AWS::S3::Bucket", "photos", json!({"BucketName": "photos"}))));
        assert!(!belongs(recorded("AWS::DynamoDB::Table", "orders", json!({"TableName": "orders"}))));
        assert!(!belongs(recorded("AWS::S3::Bucket", "***", json!({}))));
        assert!(!belongs(recorded("Custom::Seed", "secret", json!({}))));
        assert!(!belongs(recorded("AWS::CloudFormation::WaitConditionHandle", "https://b/k?X-Amz-Signature=1", json!({}))));
        let mut by_cloud_control = recorded("AWS::SQS::Queue", "https://q/Shop-Jobs", json!({}));
        by_cloud_control["provisionedBy"] = json!("cc-api");
        assert!(!belongs(by_cloud_control));
    }

    #[test]
    fn an_earlier_copy_stays_listed_and_an_unlisted_resource_loses_its_entry() {
        let entry = |id: &str, physical: &str| json!({"logicalId": id, "resourceType": "T", "physicalId": physical, "keptAt": 1});
        let mut other = entry("Other", "o");
        other["future"] = json!(true);
        let old = json!({"retainedVersion": 1, "resources": [entry("A", "a1"), other, entry("Shared", "s")]});
        let retained =
            |logical_id, physical_id, is_listed| RetainedResource { logical_id, resource_type: "T", physical_id, is_listed };
        let new = RetainedFile::parse(old.to_string().as_bytes())
            .unwrap()
            .with(&[retained("A", "a2", true), retained("B", "s", false)], Instant::from_millis(1));
        assert_eq!(json!(new), json!({"retainedVersion": 1, "resources": [entry("A", "a1"), other, entry("A", "a2")]}));
    }

    #[test]
    fn an_unlisted_resource_loses_its_entry_in_every_spelling_that_aws_accepts() {
        for (resource_type, left) in [("AWS::IAM::Role", 0), ("AWS::DynamoDB::Table", 1)] {
            let resource = |physical_id, is_listed| RetainedResource { logical_id: "A", resource_type, physical_id, is_listed };
            let file = RetainedFile::default()
                .with(&[resource("Shop", true)], Instant::from_millis(1))
                .with(&[resource("shop", false)], Instant::from_millis(2));
            assert_eq!(file.resources.len(), left, "{resource_type}");
        }
    }

    #[test]
    fn a_file_that_cdkd_would_not_read_is_none() {
        for body in ["", "{}", r#"{"retainedVersion": 2, "resources": []}"#, r#"{"retainedVersion": 1, "resources": {}}"#] {
            assert_eq!(RetainedFile::parse(body.as_bytes()), None, "{body}");
        }
    }
}
