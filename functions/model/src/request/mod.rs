//! The input of the teardown machine. It is read strictly, because a misspelt field that is ignored can cost a database.

mod after_plans;
pub mod context;
mod execution_name;
mod force_unlock;
pub mod input;
pub mod json;
pub mod label;
mod made_within;
mod names;
mod only_leftovers;
pub(crate) mod option_names;
mod options;
mod resource_ids;
pub mod resource_names;
mod resource_timeout;
pub mod run;
pub mod saving;
mod scope;

pub use after_plans::PlanName;
use context::RequestContext;
pub use execution_name::{
    DASHBOARD_PREFIX, NameInSweep, SWEEP_DRY_RUN_PREFIX, is_dry_run_name, is_first_hand, is_name_of_command, name_of_command,
    refuse_name_of_dry_run, start_of_sweep,
};
pub use force_unlock::ForceUnlockRequest;
use input::{Input, InputKind, invalid, require};
pub use made_within::{ForPullRequest, MadeWithin};
pub use names::{check_location, check_stack, check_target, fault_of_stack_name};
pub use only_leftovers::OnlyLeftovers;
pub use options::{MAX_LOCK_WAIT, Options};
pub use resource_ids::{MAX_ID_BYTES, MAX_IDS, in_requests, is_resource_id, region_and_stack, short_id};
pub use resource_timeout::ResourceTimeout;
pub use scope::Scope;
use serde::Deserialize;

use crate::cause::refusal::Choice;
use crate::id::execution::is_run_id;
use crate::{Instant, RequestOption, Result, StackRef, Target, is_account};

pub(crate) const EXAMPLE: &str = r#"{"stack": "OrdersApi", "region": "us-west-2", "confirm": "OrdersApi"}"#;
/// The largest `expectedLastModified`: JavaScript writes no larger whole number exactly (`Number.MAX_SAFE_INTEGER`).
pub(crate) const MAX_LAST_MODIFIED: u64 = (1 << 53) - 1;

/// The names of the dry runs that a person asks for begin like this. No mail is sent about their end.
pub const PLAN_PREFIX: &str = "console-plan-";
/// The largest `limit` of a sweep, and the most stacks of any sweep. The history of an execution has room for the events of so many.
pub const MAX_STACKS: usize = 500;

/// A teardown of one stack: the input of the state machine `ebb-teardown`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Request {
    /// The stack's name, as cdkd shows it.
    pub stack: String,
    /// The stack's name again. Required unless `dryRun` is true.
    pub confirm: Option<String>,
    /// The stack's region. Required if the stack has state in more than one region.
    pub region: Option<String>,
    /// Answer what a teardown would delete and what would make it refuse. Change nothing, and do not take the stack's lock.
    #[serde(default)]
    pub dry_run: bool,
    /// Succeed with `NothingToDo` if the stack is gone: the state bucket exists, and no region has a state of the stack.
    /// Other regions do not count if Ebb has deleted the stack in `region`.
    #[serde(default)]
    pub if_exists: bool,
    /// What is allowed beyond a plain teardown.
    #[serde(skip)]
    #[cfg_attr(feature = "testing", schemars(!skip, flatten))]
    pub options: Options,
    /// Resources that stay in AWS, as if their `DeletionPolicy` were `Retain`: logical IDs, or `Stack~Child/LogicalId` in a nested
    /// stack. The name that a plan shows works as well, if only one resource has it. Data among them is saved until
    /// `confirmResources` names it, also if the teardown is then refused. A dry run saves nothing, and neither does a request that a
    /// guardrail forbids.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_IDS)))]
    pub retain_resources: Vec<String>,
    /// Resources that Ebb deletes although they were created again, changed, dismissed or marked, or another stack uses them.
    /// The names are as in `retainResources`. With `deleteData`, a backup vault that is named here loses its recovery points.
    /// The exact cases are in `docs/rules/teardowns.md`.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_IDS)))]
    pub confirm_resources: Vec<String>,
    /// Stacks under the same prefix that are torn down, too: `Stack`, or `region/Stack`. What they name without an import neither
    /// refuses this teardown nor is retained, unless they are protected. A sweep sets it for stacks that name each other. It also
    /// accepts a stack whose state Ebb may not read, unless that stack is kept or a guardrail covers its name.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_IDS)))]
    pub goes_with: Vec<String>,
    /// Only for a dry run: the plans of stacks under the same prefix that you tear down first, each as `region/Stack/` and its
    /// `plan.id`. The dry run assumes that their teardowns have ended as planned, and also those that these plans assume. It ignores
    /// a plan whose stack has changed since, or whose teardown would be refused.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_IDS)))]
    pub after_plans: Vec<String>,
    /// Refuse a stack that was deployed, or torn down in part, after you looked at it. The value is the `lastModified` of the
    /// state that you saw, in milliseconds since 1970. With both `plan` and `goesWith`, only a deployment refuses the stack.
    #[cfg_attr(feature = "testing", schemars(range(max = MAX_LAST_MODIFIED)))]
    #[serde(default, deserialize_with = "last_modified", skip_serializing_if = "Option::is_none")]
    pub expected_last_modified: Option<Instant>,
    /// The `plan.id` of a dry run of this stack. The teardown then deletes no more than that dry run has shown, or refuses before its
    /// first delete.
    pub plan: Option<String>,
    /// The state bucket. Default: the installation's. With `target`, cdkd's default bucket of that account. Any other one must be
    /// the parameter `StateBucket` of the installation or of the target role.
    pub bucket: Option<String>,
    /// The prefix of the stack's state in the bucket. Default: the installation's, which is `cdkd` unless Ebb's administrator changed it.
    pub prefix: Option<String>,
    /// The role that Ebb assumes, if the stack is in another account.
    pub target: Option<Target>,
    /// For a request by event: Ebb writes the result through `target` to `ebb/answers/{answerId}.json` in the sender's state
    /// bucket. The time in UTC and 8 random hexadecimal digits, such as `20260815T093012123Z-1a2b3c4d`.
    pub answer_id: Option<String>,
    /// The account that an event came from; `None` when no event started the execution.
    #[serde(skip)]
    pub requested_by: Option<String>,
    /// What the command or a sweep has said about the request.
    #[serde(skip)]
    pub context: RequestContext,
}

/// What the rule for `Ebb Teardown Requested` events adds to a request.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Sender {
    requested_by: String,
}

impl Request {
    /// Returns a request with only the stack's name.
    pub fn new(stack: &str) -> Request {
        Request { stack: stack.to_owned(), ..Request::default() }
    }

    /// Reads an execution's input: a request, or an event's `{requestedBy, request}`.
    pub fn parse(json: &str) -> Result<Self> {
        let mut input = Input::parse(json, EXAMPLE)?;
        let Some(request) = input.take("request") else { return Self::read(input, None) };
        input.refuse_misplaced(InputKind::Teardown)?;
        // EventBridge adds the account of the event. A request must not have this field itself.
        let Sender { requested_by } = input.rest()?;
        require(is_account(&requested_by), "requestedBy", "must be the id of the account that the event came from")?;
        Self::read(Input::parse(request, EXAMPLE)?, Some(requested_by))
    }

    /// Returns who says that they have started this execution of the request.
    /// `None` if no one does, or if the input may be a copy, because neither an event, the command nor a sweep has started it.
    pub fn caller_in(&self, execution: &str) -> Option<String> {
        let is_first_hand = self.requested_by.is_some() || is_first_hand(execution, &self.stack);
        if is_first_hand { self.context.shown_caller() } else { None }
    }

    /// Whether this execution is a teardown that the command has started in place of a dry run, and no copy of its input.
    pub fn is_own_plan_in(&self, execution: &str) -> bool {
        self.context.is_own_plan && !self.dry_run && is_first_hand(execution, &self.stack)
    }

    /// Whether its command has named other stacks, which are or may be locked.
    pub fn is_one_of_several(&self) -> bool {
        self.context.is_one_of_several && self.dry_run || !self.context.other_locks.is_empty()
    }

    /// Whether it names a stack. A screen that may not repeat a request has the default one in its place.
    pub fn is_known(&self) -> bool {
        !self.stack.is_empty()
    }

    /// Returns the same request for another stack.
    #[must_use]
    pub fn for_stack(&self, stack: &str) -> Request {
        Request { stack: stack.to_owned(), ..self.clone() }
    }

    /// Returns the same request with another `lockWait`.
    #[must_use]
    pub fn with_lock_wait(&self, seconds: u64) -> Request {
        Request { options: Options { lock_wait: seconds, ..self.options.clone() }, ..self.clone() }
    }

    /// Returns the same request with a context that names these stacks, if there are any.
    #[must_use]
    pub fn with_other_locks(&self, others: &[StackRef]) -> Request {
        let mut request = self.clone();
        if !others.is_empty() {
            request.context = RequestContext { other_locks: others.to_vec(), ..RequestContext::default() };
        }
        request
    }

    /// Returns the request that a person makes by following the `choice`.
    #[must_use]
    pub fn with_choice(&self, choice: &Choice) -> Request {
        let mut input = self.to_json();
        for (field, value) in &choice.set {
            input[field] = value.clone();
        }
        Request::from_json(&input)
    }

    /// Reads the fields of a request strictly, and checks each of them.
    /// `requested_by` is the account of the event, if there is one.
    fn read(mut input: Input<'_>, requested_by: Option<String>) -> Result<Self> {
        input.refuse_misplaced(InputKind::Teardown)?;
        let options: Options = input.part()?;
        let context = std::mem::take(&mut input.context);
        let request = Request { options, requested_by, context, ..input.rest()? };
        let Request { stack, region, bucket, prefix, target, .. } = &request;
        names::check_stack(stack, region.as_deref(), bucket.as_deref(), prefix.as_deref(), target.as_ref())?;
        check_confirm(request.confirm.as_deref(), request.dry_run, stack, "stack")?;
        request.options.check()?;
        resource_ids::check(stack, &request.retain_resources, &request.confirm_resources)?;
        resource_ids::check_goes_with(&request)?;
        after_plans::check(&request)?;
        let form = "must be the `plan.id` in the output of a dry run, such as 20260815T093012123Z-1a2b3c4d";
        require(request.plan.as_deref().is_none_or(is_run_id), "plan", form)?;
        let is_of_state = request.expected_last_modified.is_some() || !request.goes_with.is_empty();
        let rule = "deletes nothing that a state records, so take `expectedLastModified` and `goesWith` out of the input";
        require(request.options.scope() == Scope::Stack || !is_of_state, RequestOption::OnlyLeftovers.field(), rule)?;
        names::check_answer(&request)?;
        Ok(request)
    }
}

impl From<&StackRef> for Request {
    fn from(stack: &StackRef) -> Request {
        Request { region: Some(stack.region.clone()), ..Request::new(&stack.stack) }
    }
}

/// Refuses a request unless it is a dry run or `confirm` repeats the `name` of what is to be deleted.
/// The message calls that `noun`.
pub fn check_confirm(confirm: Option<&str>, dry_run: bool, name: &str, noun: &str) -> Result<()> {
    let what = match confirm {
        _ if dry_run => return Ok(()),
        Some(confirm) if confirm == name => return Ok(()),
        Some(_) => "is not",
        None => "is missing. It must be",
    };
    Err(invalid(format!(
        r#"`confirm` {what} the {noun}'s name. To delete, add "confirm": "{name}"; to see the plan, add "dryRun": true"#
    )))
}

/// The name that `infra/target-role.yaml` gives the role.
pub const DEFAULT_ROLE: &str = "ebb-target";

/// Reads `expectedLastModified`. The limit applies to the number as written, because an [`Instant`] has a lower one.
fn last_modified<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<Instant>, D::Error> {
    match Option::<u64>::deserialize(deserializer)? {
        Some(millis) if millis > MAX_LAST_MODIFIED => Err(serde::de::Error::custom("must be milliseconds since 1970")),
        millis => Ok(millis.map(Instant::from_millis)),
    }
}

#[cfg(test)]
mod tests;
