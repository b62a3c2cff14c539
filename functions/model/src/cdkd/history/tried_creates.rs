//! What deployments that have failed have tried to create.

use serde::{Deserialize, Serialize};

use super::PastRun;
use super::runs::Line;
use crate::{Instant, text};

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct TriedCreate {
    /// `stack/LogicalId`.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    /// `None` if the create itself has failed.
    pub physical_id: Option<String>,
    pub at: Instant,
}

impl PastRun {
    pub fn is_successful_deployment(&self) -> bool {
        self.is_deployment() && self.has_succeeded()
    }

    /// Whether it has created this resource.
    pub fn has_created(&self, resource_type: &str, physical_id: Option<&str>) -> bool {
        self.created().any(|(created_type, id)| created_type == resource_type && Some(id) == physical_id)
    }

    /// The type and the ID of each resource that it has created.
    pub fn created(&self) -> impl Iterator<Item = (&str, &str)> {
        let creates = self.lines.iter().filter(|line| line.event_type == "RESOURCE_SUCCEEDED" && line.operation == "CREATE");
        creates.filter_map(|line| Some((line.resource_type.as_str(), line.physical_id.as_deref()?)))
    }

    /// Returns the creates that have succeeded or failed in this run, or none if the run itself has succeeded.
    /// The ID of a custom resource can be a secret, so those are left out.
    pub fn tried_creates(&self) -> Vec<TriedCreate> {
        let mut creates = Vec::new();
        if self.has_succeeded() {
            return creates;
        }
        for line in
            self.lines.iter().filter(|line| line.operation == "CREATE" && !ebb_catalog::is_custom_resource(&line.resource_type))
        {
            if matches!(&*line.event_type, "RESOURCE_SUCCEEDED" | "RESOURCE_FAILED") {
                creates.push(TriedCreate {
                    id: text::display(&format!("{}/{}", line.stack_name, line.logical_id)),
                    resource_type: text::display(&line.resource_type),
                    physical_id: line.physical_id.as_deref().map(text::display),
                    at: line.at(),
                });
            }
        }
        creates
    }

    /// Those of the `runs` that follow the last successful deployment. `None` without one, or if a destroy has begun since.
    pub fn after_last_success(runs: &[PastRun]) -> Option<&[PastRun]> {
        let later = &runs[runs.iter().rposition(PastRun::is_successful_deployment)? + 1..];
        (!later.iter().any(|run| run.is_destroy() && run.has_deleted())).then_some(later)
    }

    /// Whether cdkd has taken this resource over in one of the `runs`, and has then rolled it back or removed it. Only the policy
    /// tells whether that has deleted it.
    pub fn has_dropped<'a>(runs: impl Iterator<Item = &'a PastRun>, resource_type: &str, physical_id: &str) -> bool {
        let mut taken_at = None;
        for line in runs.filter(|run| !run.is_of_ebb()).flat_map(|run| &run.lines) {
            let place = Some((&line.stack_name, &line.logical_id));
            let is_it = line.resource_type == resource_type && line.physical_id.as_deref() == Some(physical_id);
            match (&*line.event_type, &*line.operation) {
                ("RESOURCE_SUCCEEDED", "CREATE") if is_it => taken_at = place,
                ("ROLLBACK_RESOURCE_SUCCEEDED", "CREATE") | ("RESOURCE_SUCCEEDED", "DELETE") if place == taken_at => return true,
                _ => {}
            }
        }
        false
    }

    /// Whether AWS has refused this create because its name was taken. In a journal, a timeout looks just the same.
    pub fn has_met_taken_name(&self, stack: &str, logical_id: &str) -> bool {
        let mut own = self.lines.iter().filter(|line| line.stack_name == stack && line.logical_id == logical_id);
        own.any(|line| line.event_type == "RESOURCE_FAILED" && line.operation == "CREATE" && says_name_is_taken(line))
    }
}

/// Says whether the error of an event is AWS's answer that the name is taken.
/// Each service has a code of its own, and DynamoDB's also has other causes. But all say "already exists" in the code or in the
/// message. Without a code, the words are cdkd's own, unless they come from Cloud Control.
fn says_name_is_taken(Line { error, provisioned_by, .. }: &Line) -> bool {
    let is_of_aws = error["awsErrorCode"].is_string() || provisioned_by == "cc-api";
    let words = format!("{}{}", error["awsErrorCode"], error["message"]).to_lowercase().replace(' ', "");
    is_of_aws && words.contains("alreadyexist")
}
