//! What a request allows. CONTRIBUTING.md says how to add an option.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{ForPullRequest, MadeWithin, OnlyLeftovers, ResourceTimeout};
use crate::request::input::require;
use crate::{RequestOption, Result, Scope};

/// The longest `lockWait`, in seconds: a day.
pub const MAX_LOCK_WAIT: u64 = 86_400;

/// What a teardown or a sweep may do beyond a plain teardown. All are off by default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Options {
    /// Switch deletion protection off right before the delete. If the delete fails, Ebb switches it on again, except for the
    /// instances of an Auto Scaling group. Also delete a stack with `terminationProtection`.
    pub remove_protection: bool,
    /// Delete what is in a resource, too: objects in a bucket, images in a repository, other records in a hosted zone.
    /// Without this option, Ebb only empties what the stack itself allows to be emptied, such as a bucket with `autoDeleteObjects`.
    /// Tables, databases and file systems are deleted with their contents also without it.
    pub delete_data: bool,
    /// Also delete the resources that their `DeletionPolicy` retains, without a final snapshot. It needs `deleteData`, and works only
    /// for stacks that the parameter `AllowDeleteRetained` names.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "testing", schemars(extend("default" = false)))]
    pub delete_retained: bool,
    /// At the end, delete the log groups that AWS made for the deleted functions, CodeBuild projects, APIs and ECS clusters. A
    /// group stays if a state records or uses it, or if a `Custom::LogRetention` retains it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "testing", schemars(extend("default" = false)))]
    pub delete_logs: bool,
    /// Delete the stack's leftovers instead of the stack, and nothing that a state records: `true`, or a time before which they
    /// were left, such as `"2026-11-30T18:00:00Z"`. In a sweep it is `true`, and `olderThan` chooses the entries.
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "super::only_leftovers::deserialize")]
    #[cfg_attr(feature = "testing", schemars(with = "OnlyLeftovers", extend("default" = false)))]
    pub only_leftovers: Option<OnlyLeftovers>,
    /// Leave in the stack what the check refuses, such as a protected table or a bucket with objects, with everything that it needs or that
    /// configures it. Delete the rest, also unprotected tables and databases with their contents.
    pub skip_guarded: bool,
    /// Take no final snapshots: the deletion policy `Snapshot` means `Delete`.
    pub skip_final_snapshot: bool,
    /// Use the request's region even if neither the state nor an ID in it says where the resources are. Only states of the oldest
    /// layout need this.
    pub trust_region: bool,
    /// Tear down a nested stack without its parent.
    pub allow_nested_child: bool,
    /// When everything is deleted, delete the stack's deployment events as well.
    pub purge_events: bool,
    /// How many seconds to wait while someone else holds the stack's lock. At most 86400, which is one day.
    #[cfg_attr(feature = "testing", schemars(range(max = MAX_LOCK_WAIT)))]
    pub lock_wait: u64,
    /// How long the delete of one resource may take, as with cdkd's `--resource-timeout`: `"45m"` for all types, or a list such as
    /// `["45m", "AWS::RDS::DBCluster=3h"]`. Only a value for its type shortens the time of a slow type.
    #[serde(skip_serializing_if = "ResourceTimeout::is_empty")]
    pub resource_timeout: ResourceTimeout,
    /// Delete only the data and the retained resources that a deployment has made within these dates. Only Ebb's own command sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "testing", schemars(skip))]
    pub made_within: Option<MadeWithin>,
    /// The pull request whose preview this is. Only Ebb's own command sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "testing", schemars(skip))]
    pub pull_request: Option<ForPullRequest>,
}

impl Options {
    /// Refuses options that do not go together, an invalid `resourceTimeout`, and a `lockWait` of more than a day.
    pub fn check(&self) -> Result<()> {
        let rule = r#"needs `deleteData`, because what a stack retains is mostly data: add "deleteData": true"#;
        require(self.delete_data || !self.delete_retained, RequestOption::DeleteRetained.field(), rule)?;
        let rule = "leaves the stack's events as they are, so take `purgeEvents` out of the input";
        require(self.scope() == Scope::Stack || !self.purge_events, RequestOption::OnlyLeftovers.field(), rule)?;
        self.resource_timeout.check()?;
        require(
            self.lock_wait <= MAX_LOCK_WAIT,
            RequestOption::LockWait.field(),
            format_args!("must be at most {MAX_LOCK_WAIT} seconds"),
        )
    }

    /// Returns the options that advice may repeat. No person sets `madeWithin`, and without that limit the options of
    /// `delete-everything` would also take what is not the preview's, or what someone has protected.
    pub fn for_a_person(self) -> Options {
        let options = Options { made_within: None, pull_request: None, ..self.clone() };
        match (self.made_within, self.scope()) {
            (None, _) => options,
            (Some(_), Scope::Leftovers) => Options { only_leftovers: self.only_leftovers, ..Options::default() },
            (Some(_), Scope::Stack) => {
                Options { delete_retained: false, remove_protection: false, skip_final_snapshot: false, ..options }
            }
        }
    }

    /// Says whether the run leaves data whose deletion protection a person has switched on.
    pub fn spares_protection_by_hand(&self) -> bool {
        self.made_within.is_some() && !self.pull_request.is_some_and(|pull| pull.removes_any_protection)
    }

    /// Switches an option on. It ignores one that takes a value.
    pub fn switch_on(&mut self, option: RequestOption) {
        match option {
            RequestOption::RemoveProtection => self.remove_protection = true,
            RequestOption::DeleteData => self.delete_data = true,
            RequestOption::DeleteRetained => self.delete_retained = true,
            RequestOption::DeleteLogs => self.delete_logs = true,
            RequestOption::SkipGuarded => self.skip_guarded = true,
            RequestOption::SkipFinalSnapshot => self.skip_final_snapshot = true,
            RequestOption::PurgeEvents => self.purge_events = true,
            RequestOption::TrustRegion => self.trust_region = true,
            RequestOption::AllowNestedChild => self.allow_nested_child = true,
            RequestOption::OnlyLeftovers
            | RequestOption::LockWait
            | RequestOption::ResourceTimeout
            | RequestOption::RetainResources
            | RequestOption::ConfirmResources
            | RequestOption::GoesWith
            | RequestOption::IfExists
            | RequestOption::TotalLimit => {}
        }
    }

    /// Switches on the options that an output or a record names by their fields.
    pub fn switch_on_fields(&mut self, fields: impl IntoIterator<Item = impl AsRef<str>>) {
        for field in fields {
            if let Some(option) = RequestOption::from_field(field.as_ref()) {
                self.switch_on(option);
            }
        }
    }

    /// Lists the options that are not off.
    pub fn in_use(&self) -> Vec<RequestOption> {
        self.given().filter_map(|(field, _)| RequestOption::from_field(&field)).collect()
    }

    /// Lists the options that are not off with their values, by their names in a request.
    pub fn given(&self) -> impl Iterator<Item = (String, Value)> {
        json!(self).as_object().cloned().into_iter().flatten().filter(|(_, value)| *value != false && *value != 0)
    }
}
