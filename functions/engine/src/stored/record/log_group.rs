//! Defines what a run notes about a log group that AWS makes for one of its resources.

use ebb_model::json::is_default;
use ebb_model::log_groups::LogContents;
use serde::{Deserialize, Serialize};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct LogGroup {
    /// The resource (`stack/LogicalId`) for which AWS makes it.
    pub of: String,
    /// Whether the recorded settings leave logs there. If not, the group is unlikely to exist, and is not listed.
    pub expected: bool,
    pub kept: Option<WhyLogsStay>,
    /// Other resources of the run that use it. It stays if one of them does.
    pub used_by: Vec<String>,
    pub contents: LogContents,
    /// The resource of the run whose delete deletes it: the recorded group, or a `Custom::LogRetention` that destroys it.
    pub deleted_with: Option<String>,
    /// Whether only the stack's history has the resource that wrote to it.
    pub is_of_earlier_deployment: bool,
}

/// Why `deleteLogs` leaves a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum WhyLogsStay {
    /// It is this resource or orphan of the run, whose own policy decides.
    Recorded(String),
    /// This `Custom::LogRetention` retains it.
    LogRetention(String),
    /// A resource has retained it that the state does not have any more.
    Earlier,
    /// Another state records it.
    OtherStack,
    DenyTypes,
    /// Someone has dismissed it, or has named it in `retainResources`.
    Marked,
    /// Ebb could not read whether something retains it.
    Unknown,
    /// A `Custom::LogRetention` of another stack retains it.
    RetainedElsewhere,
    /// Another state has its name, for example in the query of a dashboard.
    UsedElsewhere,
    /// The plan of a bound run does not delete it.
    NotPlanned,
}
