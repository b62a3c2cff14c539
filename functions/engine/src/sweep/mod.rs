//! A sweep: one execution that tears down many stacks. Its request ([`request`]), the stacks that exist ([`tree`]), the choice
//! among them ([`select`]), and the summary ([`summary`]). [`crate::stack_order`] has their order and their progress.
//! There is no I/O here: the planner reads and writes, and the state machine starts the teardowns.

pub mod by_age;
mod conditions;
mod due;
pub mod excluded;
pub mod failures;
pub mod last_deployment;
pub mod leftovers;
mod locations;
mod long_waits;
mod losses;
mod lost_data;
pub mod lost_tags;
pub mod origin;
pub mod payload;
pub mod plan;
pub mod previews;
pub mod request;
pub mod room;
pub mod select;
pub mod stuck;
pub mod summary;
pub mod terms;
mod total_limit;
pub mod tree;
pub mod waiting;

pub use total_limit::OVER_TOTAL_LIMIT;

#[cfg(any(test, feature = "testing"))]
#[allow(dead_code, clippy::unwrap_used, clippy::expect_used, reason = "helpers for tests, of which other crates use only some")]
pub mod testing;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub use conditions::age::Pushes;
pub use conditions::pull_requests::SeenInUse;
use ebb_model::request::{NameInSweep, is_first_hand};
use ebb_model::time::age::in_words;
use ebb_model::{ExecutionArn, Instant, Options, Result, RunError, RunResult, Target, account_of_role, run_id, text};
pub use losses::{Losses, deleted_data, losses, losses_of_leftovers};
pub use lost_data::{Safeguards, is_cut, lost_data};
pub use request::SweepRequest;
pub use select::{Chosen, Selection};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
pub use tree::{Tree, trees};

/// The format of a sweep's objects in the bucket. A newer one is refused.
pub const RECORD_VERSION: u64 = 10;

const SELECTION: &str = "selection.json";

/// One sweep. The planner makes it from the execution, and the state machine passes it on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Sweep {
    /// The start time, `-`, eight hex digits of the execution's hash.
    pub sweep_id: String,
    pub execution: String,
    pub name: String,
    /// When the execution started. Ages and due dates are compared with this time.
    pub timestamp: Instant,
    /// Only choose, order and plan, and change nothing.
    pub dry_run: bool,
    /// The sweep announces what it will delete, and waits until then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice_until: Option<Instant>,
    /// The guardrail `MaxStacks`, if a dry run chose more stacks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub over_max_stacks: Option<usize>,
    #[serde(default)]
    pub options: Options,
    /// The parameter `DenyOptions`. The advice offers none of these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub denied_options: Vec<String>,
    /// The most stacks of all locations together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total_limit: Option<usize>,
    /// Whether the request has a list of accounts. Some of them may not use cdkd.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub lists_accounts: bool,
    /// The ID of the dry run that binds it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
    /// Who says that they have started it with the command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    /// For a sweep with a notice: the schedule that has started it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<origin::Origin>,
    #[serde(with = "locations")]
    pub locations: Vec<Location>,
}

/// A bucket and prefix in which a sweep looks for stacks, and which stacks it wants.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Location {
    /// The role that Ebb assumes; none for the installation's own account.
    pub target: Option<Target>,
    /// The state bucket that the request names.
    pub bucket: Option<String>,
    pub prefix: String,
    pub select: Select,
    /// The bucket, after it was found.
    pub bucket_location: Option<BucketLocation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BucketLocation {
    pub account: String,
    pub bucket: String,
    pub bucket_region: String,
}

/// Which stacks. Each must meet every condition that is given.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Select {
    /// The stacks' exact names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = ebb_model::request::MAX_STACKS)))]
    pub stacks: Vec<String>,
    /// Patterns: `*` stands for any characters, `?` for one. A stack is meant if `stacks` or `names` names it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = request::MAX_LIST)))]
    pub names: Vec<String>,
    /// Only stacks in these regions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = request::MAX_LIST)))]
    pub regions: Vec<String>,
    /// Only stacks that have all these tags, for example `{"env": "preview"}`. The value `*` stands for any value. Tag the whole
    /// stack, as for `dueTag`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tags: BTreeMap<String, String>,
    /// Only stacks that were last deployed longer ago than this, such as `3 days`, `90 minutes`, `72h`, `3d` or `2w`.
    /// `3m` is refused, because it can mean minutes or months. Each `cdkd deploy` counts, even one that changes nothing or fails.
    #[serde(with = "ebb_model::time::age", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "testing", schemars(with = "Option::<String>"))]
    pub older_than: Option<u64>,
    /// Only stacks whose last change was deployed before this time, in milliseconds since 1970. With the time of a dry run, a stack
    /// that was deployed after it stays.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deployed_before: Option<Instant>,
    /// Only stacks whose date in this tag is over, for example `teardown-after` with the value `2026-11-30`. The day ends in
    /// UTC, unless the value has a zone (`2026-11-30+01:00`). Other forms work if they have one meaning. Every resource
    /// that has tags must have this one, and so must every resource that can hold data: use `Tags.of(stack).add(…)`. Types
    /// that it does not reach need no tag.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_tag: Option<String>,
    /// Only stacks whose lifetime in this tag is over, for example `ttl` with the value `3d` or `12 hours`. It counts from the
    /// last deployment, like `olderThan`. Tag the whole stack, as for `dueTag`. Without this field, a sweep spares a stack within
    /// the lifetime in its tag `ttl`, unless the sweep has only exact names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lifetime_tag: Option<String>,
    /// Never stacks that match one of these patterns, in upper or lower case.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = request::MAX_LIST)))]
    pub exclude: Vec<String>,
    /// At most so many stacks of each account: first those that need others, then the oldest. Stacks that failed before go last.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "testing", schemars(range(min = 1, max = ebb_model::request::MAX_STACKS)))]
    pub limit: Option<usize>,
    /// Only `ebb previews delete` sets this.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "testing", schemars(skip))]
    pub closed: Option<Box<crate::previews::closed::ClosedPreviews>>,
}

impl Location {
    /// Whether both could choose the same stack: account, bucket, prefix and region are the same, as far as they are known.
    pub(crate) fn overlaps(&self, other: &Location) -> bool {
        let account = |location: &Location| location.target.as_ref().map(|target| account_of_role(&target.role_arn).to_owned());
        let bucket = match (&self.bucket_location, &other.bucket_location) {
            (Some(one), Some(two)) => one == two,
            _ => account(self) == account(other) && self.bucket == other.bucket,
        };
        let (one, two) = (&self.select.regions, &other.select.regions);
        let region = one.is_empty() || two.is_empty() || one.iter().any(|region| two.contains(region));
        bucket && region && self.prefix == other.prefix
    }
}

impl Sweep {
    /// Makes the sweep of an execution, or refuses a request whose `select` or accounts are not valid. `default_prefix` is the
    /// installation's.
    pub fn begin(mut request: SweepRequest, execution: &str, started_at: Instant, default_prefix: &str) -> Result<Self> {
        request.partition = ExecutionArn::parse(execution).map(|arn| arn.partition.to_owned());
        request.home = ExecutionArn::parse(execution).map(|arn| arn.account.to_owned());
        let notice = Duration::from_hours(request.notice_hours);
        Ok(Sweep {
            sweep_id: run_id(execution, started_at),
            execution: execution.to_owned(),
            timestamp: started_at,
            dry_run: request.dry_run,
            notice_until: (!notice.is_zero() && !request.dry_run).then_some(started_at + notice),
            over_max_stacks: None,
            origin: None,
            denied_options: Vec::new(),
            total_limit: request.total_limit,
            lists_accounts: request.lists_accounts(),
            locations: request.locations(default_prefix)?,
            caller: if is_first_hand(execution, &request.name) { request.caller } else { None },
            name: request.name,
            plan: request.plan,
            options: request.options,
        })
    }

    /// Returns the names and patterns of the stacks that the sweep can choose. A location that names none has `*`.
    pub fn name_patterns(&self) -> Vec<&str> {
        let mut patterns = Vec::new();
        for location in &self.locations {
            let named = Vec::from_iter(location.select.stacks.iter().chain(&location.select.names).map(String::as_str));
            patterns.extend(if named.is_empty() { vec!["*"] } else { named });
        }
        patterns
    }

    /// The fields of a sweep in outputs and Causes: id, name and age.
    pub fn summary(&self) -> Value {
        let mut summary = json!({"sweepId": self.sweep_id, "name": self.name});
        if let Some(age) = self.age_in_words() {
            summary["olderThan"] = age.into();
        }
        summary
    }

    /// Whether `run_error` only says that cdkd is not used in an account of the sweep's list. A named bucket has to exist.
    pub fn has_nothing_to_do(&self, location: &Location, run_error: &RunError) -> bool {
        run_error.run_result == RunResult::BucketNotFound && self.lists_accounts && location.bucket.is_none()
    }

    /// The age that `olderThan` asks for, in words. Several, if accounts have their own.
    pub fn age_in_words(&self) -> Option<String> {
        let ages: BTreeSet<u64> = self.locations.iter().filter_map(|location| location.select.older_than).collect();
        (!ages.is_empty()).then(|| text::first(&Vec::from_iter(ages.into_iter().map(in_words)), 5, " or "))
    }

    /// The account of a location: that of its bucket if it was found, otherwise the role's, otherwise the installation's own.
    pub fn account(&self, location: usize) -> String {
        let requested = self.locations.get(location);
        let bucket_location = requested.and_then(|location| Some(location.bucket_location.as_ref()?.account.as_str()));
        let role = requested.and_then(|location| location.target.as_ref()).map(|target| account_of_role(&target.role_arn));
        let home = ExecutionArn::parse(&self.execution).map(|arn| arn.account);
        bucket_location.or(role).or(home).unwrap_or_default().to_owned()
    }

    /// The folder for the selection, the groups and the report of a location. It is not under the state prefix, like run records.
    pub(crate) fn folder(&self, location: usize) -> String {
        let prefix = self.locations.get(location).map_or("", |location| location.prefix.as_str());
        folder_of(prefix, &self.sweep_id, location)
    }

    /// Returns the key of the object that says which stacks of a location were chosen, in which order, and why the others were
    /// not.
    pub fn selection_key(&self, location: usize) -> String {
        self.folder(location) + SELECTION
    }

    pub fn group_key(&self, location: usize, group: usize) -> String {
        format!("{}group-{group}.json", self.folder(location))
    }

    pub fn report_key(&self, location: usize) -> String {
        format!("{}report.json", self.folder(location))
    }

    pub fn report_page_key(&self, location: usize) -> String {
        format!("{}report.html", self.folder(location))
    }
}

fn folder_of(prefix: &str, sweep_id: &str, location: usize) -> String {
    format!("ebb/sweeps/{prefix}/{sweep_id}.{location}/")
}

/// The key of the selection in which a sweep has chosen the stack of a teardown. `None` if no sweep has started that `execution`.
pub fn selection_key_of(prefix: &str, execution: &str) -> Option<String> {
    let name = NameInSweep::parse(ExecutionArn::parse(execution)?.name)?;
    Some(folder_of(prefix, name.sweep_id, name.location) + SELECTION)
}
