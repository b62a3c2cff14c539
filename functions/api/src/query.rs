//! The questions that the function `{app}-query` answers.

use ebb_engine::stored::list::Entry;
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::summary::{StackReport, WarningGroup};
use ebb_model::json::is_default;
use ebb_model::pull_request::OwnedPatterns;
use ebb_model::request::{check_location, check_stack, check_target};
use ebb_model::{Instant, Request, Result, RunError, StackRef, Target};
use serde::{Deserialize, Serialize};

use crate::concurrency::Concurrency;
use crate::schedule::Definition;

/// Each variant names the type of its answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "question", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Question {
    /// [`Installation`].
    Installation,
    /// [`super::list::Stacks`].
    Stacks {
        place: Place,
        /// The words of a search. With them, the answer still has all stacks, but `next` is `unknown` for those that no word finds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        dates_for: Option<Vec<String>>,
    },
    /// A [`super::list::FoundStack`] for each region in which the stack has a state or a lock.
    Stack { place: Place, stack: String, region: Option<String> },
    /// Each [`StackRef`] that uses one of the `kept` stacks, also through others, and that may be deleted before `until`.
    DueUsers { place: Place, kept: Vec<StackRef>, until: Instant },
    /// Each [`StackRef`] that is kept, also if the stack is gone.
    Keeps { place: Place },
    /// The [`super::progress::RunProgress`] of a teardown. `null` until it has made its first plan.
    Progress {
        execution: String,
        #[serde(default, skip_serializing_if = "is_default")]
        with_plan: bool,
    },
    /// The region of the stack, if a dry run with this input, which is JSON text, would pass its check. Otherwise `null`.
    Check { input: String },
    /// The [`super::progress::RunProgress`] of a dry run. `null` if it left no record.
    Plan { place: Place, stack: StackRef, run_id: String },
    /// The [`PlannedStacks`] of a sweep or its dry run with this input, which is JSON text.
    SweepPlan { input: String, sweep_id: String },
    /// The [`super::progress::waits::SweepChoice`] of a sweep that runs.
    SweepChoice { execution: String },
    /// The [`super::progress::waits::Wait`] of a teardown. `null` if nothing but AWS holds it up.
    Wait { execution: String },
    /// What the check of a teardown has saved. `null` until it has passed that.
    Saving { execution: String },
    /// [`Leftovers`] of all stacks, or of those with this name or region, as far as the filter means them.
    Leftovers {
        place: Place,
        stack: Option<String>,
        region: Option<String>,
        #[serde(default, skip_serializing_if = "is_default")]
        filter: super::leftovers::filter::LeftoverFilter,
        #[serde(default, skip_serializing_if = "is_default")]
        dates: Dates,
        /// Whether each stack gets its ways back, also without leftovers, and with what only `ebb restore` needs.
        #[serde(default, skip_serializing_if = "is_default")]
        is_for_restore: bool,
    },
    /// [`super::previews::Previews`].
    Previews { place: Place, wanted: Box<super::previews::Wanted> },
    /// Stores the report, and sends a mail for each preview that has begun to need attention. The answer is a list of warnings.
    ReportPreviews { place: Place, report: Box<super::previews::Report> },
    /// Sends the mail, and notes that in the lists of leftovers. The answer is a list of warnings.
    AnnounceLeftovers { place: Place, notice: super::previews::Notice },
    /// A page of the [`super::history::History`]: the first, or the one after a position.
    History { filter: super::history::HistoryFilter, after: Option<super::history::Position> },
    /// [`Page`].
    Report { place: Place, of: ReportOf },
    /// [`BucketCheck`]. The checks write objects under `ebb/selftest/`, and delete them.
    Bucket { place: Place },
    /// How to update the target role of the place. `null` if it has the rights of this version.
    RoleRights { place: Place },
    /// The [`Concurrency::proposal`] for an account that may run so many functions at once.
    Concurrency { limit: u32 },
    /// [`crate::schedule::Schedules`].
    Schedules {
        /// The names of the schedules that get their `problem`, which takes a forecast for each. `None` means all.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        problems_for: Option<Vec<String>>,
    },
    /// The [`crate::schedule::Starts`] of a schedule that is valid. It reads no state.
    CheckSchedule(Definition),
    /// [`crate::schedule::Preview`].
    PreviewSchedule(Definition),
}

/// Which forecast a question about leftovers needs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Dates {
    /// The answer has neither `next` nor `refusal`.
    Omitted,
    /// As if no other stack had leftovers, so that their lists are not read.
    Earliest,
    #[default]
    Exact,
}

/// The answer to a question, or why there is none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reply<T> {
    Answer(T),
    Error(RunError),
}

/// Where states are. The members and their defaults are those of a request.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    pub bucket: Option<String>,
    pub prefix: Option<String>,
    pub target: Option<Target>,
}

impl Place {
    pub fn from_request(request: &Request) -> Place {
        Place { bucket: request.bucket.clone(), prefix: request.prefix.clone(), target: request.target.clone() }
    }

    /// Returns a request with only this place. A printed command takes the flags that say where from it.
    pub fn request(&self) -> Request {
        let Place { bucket, prefix, target } = self.clone();
        Request { bucket, prefix, target, ..Request::default() }
    }

    /// Returns a request with this place and a stack, and with its region unless that is empty.
    pub fn request_for(&self, stack: &str, region: &str) -> Request {
        Request { stack: stack.to_owned(), region: (!region.is_empty()).then(|| region.to_owned()), ..self.request() }
    }

    /// Returns the account of the place's role, or else `home`, which is the account of the installation.
    pub fn account<'a>(&'a self, home: &'a str) -> &'a str {
        self.target.as_ref().map_or(home, |target| ebb_model::account_of_role(&target.role_arn))
    }

    /// Refuses a place whose bucket, prefix or role has an invalid form.
    pub fn check(&self) -> Result<()> {
        check_location("", self.bucket.as_deref(), self.prefix.as_deref())?;
        self.target.as_ref().map_or(Ok(()), |target| check_target("target.", target))
    }

    /// Checks the form of the place, and of the name and the region of a stack in it.
    pub fn check_stack(&self, stack: &str, region: Option<&str>) -> Result<()> {
        check_stack(stack, region, self.bucket.as_deref(), self.prefix.as_deref(), self.target.as_ref())
    }
}

/// The app, and those of its parameters that the command needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Installation {
    pub partition: String,
    pub account: String,
    pub paused: bool,
    /// The patterns of `AllowStacks`.
    pub allowed_stacks: Vec<String>,
    /// `Previews` with its `Repository`, and then `OtherRepositories`.
    pub previews: Vec<OwnedPatterns>,
    /// The patterns of `AllowedTargetRoles`.
    pub target_roles: Vec<String>,
    pub has_result_topic: bool,
    pub alarm_topic: Option<String>,
    pub concurrency: Concurrency,
    /// Whether it is healthy without a state bucket in its own account.
    #[serde(skip_serializing_if = "is_default")]
    pub may_lack_bucket: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Leftovers {
    /// The newest first.
    pub leftovers: Vec<Leftover>,
    /// How many older ones the answer has no room for.
    pub more: usize,
    /// Why lists are missing.
    pub errors: Vec<String>,
    /// How many entries of these stacks the filter leaves out for their age or their kind.
    pub hidden: usize,
    /// For a question about one stack: how many entries of its lists someone has dismissed.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub dismissed: usize,
    /// Schedules of leftovers that delete nothing, and what Ebb could not find out about them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// For a question about all leftovers of one stack, or of a few.
    #[serde(rename = "waysBack", skip_serializing_if = "Vec::is_empty")]
    pub ways_back: Vec<ebb_engine::restore::ways_back::WaysBack>,
    /// For an overview, which has no `ways_back` to name it.
    #[serde(rename = "savedData", skip_serializing_if = "Vec::is_empty")]
    pub saved_data: Vec<super::saving::saved::SavedInStack>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leftover {
    #[serde(flatten)]
    pub stack: StackRef,
    #[serde(flatten)]
    pub entry: Entry,
    /// What sweeps and schedules do with it. `None` if the question has asked for no dates.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<super::list::Next>,
    /// The message with which a keep or a guardrail refuses its delete today.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
    /// Its name among all leftovers of its stack, if the entry alone would have another one.
    #[serde(default, rename = "shortName", skip_serializing_if = "Option::is_none")]
    pub short_name: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ReportOf {
    /// The latest run of a stack, or the one with this ID.
    Stack {
        stack: String,
        region: Option<String>,
        run_id: Option<String>,
    },
    Sweep {
        sweep_id: String,
    },
}

/// The stacks of a sweep or its dry run, from all its locations.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlannedStacks {
    pub stacks: Vec<StackReport>,
    /// Those that meet the conditions and were not chosen.
    pub excluded: Vec<Excluded>,
    /// The warnings about other stacks and about data.
    #[serde(default, rename = "warningGroups", skip_serializing_if = "Vec::is_empty")]
    pub warning_groups: Vec<WarningGroup>,
}

/// The page of a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// `s3://bucket/key`.
    pub object: String,
    pub html: String,
}

/// Whether a bucket does what the lock and the state need.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketCheck {
    pub bucket: String,
    pub region: String,
    pub prefix: String,
    pub warnings: Vec<String>,
    pub passed: usize,
    pub failed: Vec<FailedCheck>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedCheck {
    /// What the bucket should do.
    pub check: String,
    pub why: String,
}
