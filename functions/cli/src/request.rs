//! The flags that become the options of a request. A flag is the field's name in kebab case.

use ebb_model::request::{OnlyLeftovers, ResourceTimeout};
use ebb_model::{Options, RequestOption, text};
use serde_json::json;

use crate::error::Error;
use crate::times;

pub(crate) const ALLOWS: &str = "What Ebb may do";

/// The options that teardowns and sweeps share.
#[derive(Clone, Default, clap::Args)]
pub(crate) struct OptionFlags {
    /// Switch deletion protection off, right before each delete. Also delete a stack with terminationProtection
    #[arg(long, help_heading = ALLOWS)]
    remove_protection: bool,
    /// Also delete contents, such as a bucket's objects. Tables and databases are deleted with their contents even without it
    #[arg(long, help_heading = ALLOWS)]
    delete_data: bool,
    /// Also delete what a DeletionPolicy retains. It needs --delete-data, and the parameter AllowDeleteRetained must name the stack
    #[arg(long, requires = "delete_data", help_heading = ALLOWS)]
    delete_retained: bool,
    /// Also delete the log groups that AWS made for the deleted resources
    #[arg(long, help_heading = ALLOWS)]
    delete_logs: bool,
    /// Delete the leftovers of a stack instead of the stack; with a time such as 2026-11-30T18:00Z, those that were left before it
    #[arg(long, value_name = "TIME", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[arg(value_parser = only_leftovers, help_heading = ALLOWS)]
    pub(crate) only_leftovers: Option<OnlyLeftovers>,
    /// Skip resources that are protected or not empty. They stay in the stack, and Ebb deletes the rest
    #[arg(long, help_heading = ALLOWS)]
    skip_guarded: bool,
    /// Take no final snapshots
    #[arg(long, help_heading = ALLOWS)]
    skip_final_snapshot: bool,
    /// Also delete the stack's deployment events
    #[arg(long, help_heading = ALLOWS)]
    purge_events: bool,
    /// Use --stack-region even if the state does not say where the resources are
    #[arg(long, help_heading = ALLOWS)]
    trust_region: bool,
    /// How long to wait while someone else holds the stack's lock: seconds, or a time such as 10m
    #[arg(long, value_name = "TIME", value_parser = times::seconds, help_heading = ALLOWS)]
    pub(crate) lock_wait: Option<u64>,
    /// How long the delete of one resource may take: 45m, or AWS::RDS::DBCluster=3h for one type
    #[arg(long, value_name = "[TYPE=]TIME", help_heading = ALLOWS)]
    resource_timeout: Vec<String>,
}

impl OptionFlags {
    pub(crate) fn options(&self) -> Options {
        Options {
            remove_protection: self.remove_protection,
            delete_data: self.delete_data,
            delete_retained: self.delete_retained,
            delete_logs: self.delete_logs,
            only_leftovers: self.only_leftovers,
            skip_guarded: self.skip_guarded,
            skip_final_snapshot: self.skip_final_snapshot,
            purge_events: self.purge_events,
            trust_region: self.trust_region,
            lock_wait: self.lock_wait.unwrap_or(0),
            resource_timeout: ResourceTimeout(self.resource_timeout.clone()),
            ..Options::default()
        }
    }
}

/// Parses the value of `--only-leftovers`: `true`, or a time with its zone.
fn only_leftovers(text: &str) -> Result<OnlyLeftovers, &'static str> {
    let value = if text == "true" { json!(true) } else { json!(text) };
    let options = serde_json::from_value::<Options>(json!({ RequestOption::OnlyLeftovers.field(): value })).ok();
    options.and_then(|options| options.only_leftovers).ok_or("write a time with its zone, such as 2026-11-30T18:00Z")
}

/// Replaces the error's message if `word` is no valid name of a stack. A command takes several stacks, so the error for a wrong
/// name says which `word` it means.
pub(crate) fn quoting_stack(error: Error, word: &str) -> Error {
    let Some(fault) = ebb_model::request::fault_of_stack_name(word) else { return error };
    let fix = if word.contains(',') { ". Separate stacks by spaces, without commas" } else { "" };
    Error { message: format!("\"{}\" {fault}{fix}", text::escaped(word)), ..error }
}
