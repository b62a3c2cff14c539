//! A run: one teardown of one stack. The check makes it from the execution, and the state machines pass it to the functions.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Request;
use crate::cause::refusal::Choice;
use crate::id::execution::{ExecutionArn, run_id};
use crate::json::is_default;
use crate::request::saving::Saving;
use crate::time::words;
use crate::{Instant, Options, Refusal, RequestOption, Resource, ResourceId, Result, RunError, StackKey};

/// The role that Ebb assumes in another account.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, derive_more::Debug)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[debug("{role_arn}")] // Without the external ID.
pub struct Target {
    /// The role's ARN. The other account deploys the role with `infra/target-role.yaml`.
    pub role_arn: String,
    /// The external ID that the role asks for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_id: Option<String>,
}

impl Target {
    /// Returns the role with a placeholder for its external ID.
    /// A text that others read then says that it needs one, but not which.
    pub fn without_external_id(&self) -> Target {
        let external_id = self.external_id.as_ref().map(|_| "<the external id of the request>".to_owned());
        Target { external_id, ..self.clone() }
    }
}

/// One teardown of one stack. `owner` and `timestamp` come from the execution.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Run {
    /// The run's id, in the form of cdkd: start time, `-`, eight hex digits of the execution's hash.
    pub run_id: String,
    pub execution: String,
    pub owner: String,
    /// The execution's start in milliseconds, the lock's `timestamp`.
    pub timestamp: Instant,
    /// The account that owns the state and the stack. Every call for the state bucket has it as `ExpectedBucketOwner`.
    pub account: String,
    pub bucket: String,
    /// The state bucket's region, which may differ from the stack's.
    pub bucket_region: String,
    pub prefix: String,
    pub stack: String,
    pub region: String,
    pub target: Option<Target>,
    /// The value of the stack's tag `owner`, once the check has read the stack.
    pub stack_owner: Option<String>,
    /// Who says that they have started it, or its sweep, with the command.
    pub caller: Option<String>,
    /// Only make a plan, and change nothing.
    pub dry_run: bool,
    /// `lastModified` of the state when the stack was chosen, in milliseconds; 0 if the state had none. `None` allows any state.
    pub expected_last_modified: Option<Instant>,
    /// The ID of the dry run beyond which it deletes nothing.
    pub plan: Option<String>,
    #[serde(default)]
    pub options: Options,
    /// Exact IDs, also where the request has names; see [`Run::retains`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retain_resources: Vec<String>,
    /// Exact IDs, also where the request has names; see [`Run::confirms`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub confirm_resources: Vec<String>,
    /// What the parameters `DenyOptions` and `AllowDeleteRetained` forbade when the run began. Its advice offers none of these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub denied_options: Vec<String>,
    /// The stacks as the request has them; see [`Run::goes_with`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goes_with: Vec<String>,
    /// For a dry run: the plans that it takes as carried out, as the request has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after_plans: Vec<String>,
    /// Its command has named other stacks, which are or may be locked. So its report advises no teardown of this one alone.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_one_of_several: bool,
    /// It is a teardown that also stands for its dry run. So it makes all checks of a dry run before its first delete. Unless it
    /// waits for locks, a refusal that would have ended the dry run does not fail its execution.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_own_plan: bool,
    /// What the check has saved of the data in `retain_resources`. Every end of the run tells that.
    pub saving: Option<Box<Saving>>,
}

/// Where the states of an account's stacks are, and how Ebb reaches them.
#[derive(Clone, Debug, Default)]
pub struct StateLocation {
    pub account: String,
    pub bucket: String,
    pub bucket_region: String,
    pub prefix: String,
    pub target: Option<Target>,
}

impl StateLocation {
    /// Returns a dry run without options for a stack here. Ebb asks with it what a teardown of that stack would meet.
    pub fn dry_run(self, stack: &str, region: &str) -> Run {
        let StateLocation { account, bucket, bucket_region, prefix, target } = self;
        let (stack, region) = (stack.to_owned(), region.to_owned());
        Run { account, bucket, bucket_region, prefix, target, stack, region, dry_run: true, ..Run::default() }
    }
}

impl Run {
    /// Returns a run that says only which stack it is about. That is enough to find its objects and to write its marks.
    pub fn for_stack(StackKey { prefix, stack, region }: StackKey) -> Run {
        Run { prefix, stack, region, ..Run::default() }
    }

    /// Whether its checks also ask what only a plan has to know, such as which protections a delete would switch off.
    pub fn checks_as_plan(&self) -> bool {
        self.dry_run || self.is_own_plan
    }

    pub fn location(&self) -> StateLocation {
        StateLocation {
            account: self.account.clone(),
            bucket: self.bucket.clone(),
            bucket_region: self.bucket_region.clone(),
            prefix: self.prefix.clone(),
            target: self.target.clone(),
        }
    }

    pub fn key(&self) -> StackKey {
        StackKey::new(&self.prefix, &self.stack, &self.region)
    }

    /// Whether `retainResources` names the resource. `ebb_engine::Fate` says whether it is retained.
    pub fn retains(&self, resource: ResourceId<'_>) -> bool {
        self.retain_resources.iter().any(|id| ResourceId::in_stack(&self.stack, id) == resource)
    }

    /// Whether `confirmResources` names the resource. A provider finds the run in its context.
    pub fn confirms(&self, resource: &Resource) -> bool {
        self.confirms_id(ResourceId::new(&resource.stack, &resource.logical_id))
    }

    /// Says whether `confirmResources` names the resource with this ID.
    pub fn confirms_id(&self, resource: ResourceId<'_>) -> bool {
        self.confirm_resources.iter().any(|id| ResourceId::in_stack(&self.stack, id) == resource)
    }

    /// Whether the run's advice may name the option.
    pub fn allows(&self, option: RequestOption) -> bool {
        !option.can_be_denied() || self.may_offer(option.field())
    }

    /// Says whether the run's advice may name the option with this field, as an output or a record names it.
    pub fn may_offer(&self, option: &str) -> bool {
        self.denied_options.iter().all(|denied| denied != option)
    }

    /// `text` if the run's advice may name the option, and otherwise nothing.
    pub fn offer<'a>(&self, option: &str, text: &'a str) -> &'a str {
        if self.may_offer(option) { text } else { "" }
    }

    /// Returns the choice that adds these resources (`stack/LogicalId`) to `retainResources`, or `None` if it has them all.
    /// `None` if no request can name them all.
    pub fn choice_to_retain<'a>(&self, effect: &str, ids: impl IntoIterator<Item = &'a str>) -> Option<Choice> {
        self.choice_to_name(effect, RequestOption::RetainResources.field(), &self.retain_resources, ids)
    }

    /// Returns the choice that adds these resources to `confirmResources`.
    /// `None` if it has them all, if no request can name them all, or if Ebb's administrator forbids that.
    pub fn choice_to_confirm<'a>(&self, effect: &str, ids: impl IntoIterator<Item = &'a str>) -> Option<Choice> {
        self.choice_to_name(effect, RequestOption::ConfirmResources.field(), &self.confirm_resources, ids)
    }

    /// Returns the choice that adds the `ids` to the list `field`, which has `given` now.
    /// `None` if none is new, if a request could not name them all, or if the field is forbidden.
    fn choice_to_name<'a>(
        &self,
        effect: &str,
        field: &str,
        given: &[String],
        ids: impl IntoIterator<Item = &'a str>,
    ) -> Option<Choice> {
        use super::{MAX_ID_BYTES, MAX_IDS, is_resource_id, short_id};
        let mut new: Vec<&str> = ids.into_iter().map(|id| short_id(&self.stack, id)).collect();
        new.retain(|id| !given.iter().any(|known| known == id));
        let named = self.retain_resources.iter().chain(&self.confirm_resources).map(String::len);
        let bytes: usize = named.chain(new.iter().map(|id| id.len())).sum();
        let fits = given.len() + new.len() <= MAX_IDS && bytes <= MAX_ID_BYTES && new.iter().all(|id| is_resource_id(id));
        let all = Vec::from_iter(given.iter().map(String::as_str).chain(new.iter().copied()));
        (fits && !new.is_empty() && self.may_offer(field)).then(|| Choice::new(effect, field, all))
    }

    /// Returns the request for what the run does, without its `confirm`, its plans and its context. It has the options
    /// [`Options::for_a_person`].
    pub fn request(&self) -> Request {
        Request {
            region: Some(self.region.clone()),
            bucket: Some(self.bucket.clone()),
            prefix: Some(self.prefix.clone()),
            target: self.target.clone(),
            options: self.options.clone().for_a_person(),
            retain_resources: self.retain_resources.clone(),
            confirm_resources: self.confirm_resources.clone(),
            goes_with: self.goes_with.clone(),
            ..Request::new(&self.stack)
        }
    }

    /// Returns the run of the same request with this choice.
    pub fn with_choice(&self, choice: &Choice) -> Run {
        let Request { region, options, retain_resources, confirm_resources, goes_with, .. } = self.request().with_choice(choice);
        let options = if self.options != self.options.clone().for_a_person() { self.options.clone() } else { options };
        Run { region: region.unwrap_or_default(), options, retain_resources, confirm_resources, goes_with, ..self.clone() }
    }

    /// How its execution fails with the error. It has no choice that the installation would refuse.
    pub fn fail(&self, run_error: &RunError) -> crate::FailState {
        crate::FailState::new(&self.with_allowed_choices(run_error), summary(Some(self)))
    }

    /// Returns the error without the choices that need an option which Ebb's administrator has forbidden.
    pub fn with_allowed_choices(&self, run_error: &RunError) -> RunError {
        let mut run_error = run_error.clone();
        run_error.choices.retain(|choice| choice.options().all(|option| self.may_offer(option)));
        run_error
    }

    /// Whether `goesWith` names the stack, or the one in which it is nested.
    pub fn goes_with(&self, other: &StackKey) -> bool {
        let is_meant =
            |name: &String| super::region_and_stack(&self.region, name) == (other.region.as_str(), crate::root_of(&other.stack));
        other.prefix == self.prefix && self.goes_with.iter().any(is_meant)
    }

    /// Whether the request waives the final snapshot of a resource. One that a replacement has promised needs `confirmResources`, too.
    pub fn skips_snapshot(&self, stack: &str, row: &crate::Row) -> bool {
        let is_owed = row.remnant.as_ref().is_some_and(|remnant| remnant.owes_snapshot);
        self.options.skip_final_snapshot && (!is_owed || self.confirms_id(ResourceId::new(stack, &row.logical_id)))
    }

    /// Says whether the run is that of this execution: its ARN, its lock owner, its start and its ID all match.
    pub fn is_of(&self, arn: &ExecutionArn<'_>, execution_arn: &str, started_at: Instant) -> bool {
        self.execution == execution_arn
            && self.owner == arn.owner()
            && (self.timestamp, &*self.run_id) == (started_at, &*run_id(execution_arn, started_at))
    }

    /// Refuses a stack whose state has changed since it was chosen. Works only until this run writes the state.
    pub fn refuse_fresh(&self, last_modified: Option<Instant>) -> Result<()> {
        match self.expected_last_modified {
            Some(then) if then != last_modified.unwrap_or(Instant::EPOCH) => Err(deployed_again(last_modified)),
            _ => Ok(()),
        }
    }
}

/// The error for a stack whose state was written at `last_modified`, after the stack was chosen. Its age, due date and
/// contents may be different now.
pub fn deployed_again(last_modified: Option<Instant>) -> RunError {
    let at = last_modified.map_or_else(String::new, |at| format!(": its state was written on {}", words::in_utc(at)));
    Refusal::DeployedAgain.because(format!("the stack was deployed again, or torn down in part, after it was chosen{at}"))
}

/// The fields of a run in outputs and Causes: id, stack, region, account, owner and what it has saved. Without a run, the id is null.
pub fn summary(run: Option<&Run>) -> Value {
    let Some(run) = run else { return json!({"runId": null}) };
    let mut summary = json!({"runId": run.run_id, "stack": run.stack, "region": run.region, "account": run.account});
    if let Some(owner) = &run.stack_owner {
        summary["owner"] = owner.as_str().into();
    }
    if let Some(saving) = &run.saving {
        summary["saving"] = json!(saving);
    }
    summary
}

#[cfg(test)]
mod tests {
    use super::*;

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:nightly-7";

    #[test]
    fn the_owner_is_derived_from_the_execution() {
        let arn = ExecutionArn::parse(ARN).unwrap();
        assert_eq!(arn.owner(), "ebb@123456789012:us-east-1/ebb-teardown/nightly-7");
        assert_eq!(ExecutionArn::parse("arn:aws:states:us-east-1:1:stateMachine:x"), None);
    }

    /// An older state, or one without a time, is a change, too: someone may have restored it.
    #[test]
    fn a_stack_is_refused_if_its_state_changed_after_it_was_chosen() {
        let run = |expected: Option<Instant>| -> Run {
            serde_json::from_value(serde_json::json!({
                "runId": "r", "execution": ARN, "owner": "o", "timestamp": 1, "account": "123456789012", "bucket": "b",
                "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false,
                "expectedLastModified": expected,
            }))
            .unwrap()
        };
        let (chosen, any) = (run(Some(Instant::from_millis(1_786_786_212_123))), run(None));
        assert_eq!(chosen.refuse_fresh(Some(Instant::from_millis(1_786_786_212_123))), Ok(()));
        for now in [None, Some(0), Some(1_786_786_212_122), Some(1_786_786_212_124)] {
            let now = now.map(Instant::from_millis);
            assert_eq!(chosen.refuse_fresh(now), Err(deployed_again(now)));
            assert_eq!(any.refuse_fresh(now), Ok(()));
        }
        let undated = run(Some(Instant::EPOCH));
        assert_eq!(
            (undated.refuse_fresh(None), undated.refuse_fresh(Some(Instant::from_millis(1)))),
            (Ok(()), Err(deployed_again(Some(Instant::from_millis(1)))))
        );
        let run_error = deployed_again(Some(Instant::from_millis(1_786_786_212_124)));
        let expected = "the stack was deployed again, or torn down in part, after it was chosen: its state was written on Sat, 15 Aug 2026 at 09:30 UTC";
        assert_eq!((run_error.run_result, run_error.message.as_str()), (crate::RunResult::Refused, expected));
    }

    #[test]
    fn the_run_id_has_cdkds_form() {
        assert_eq!(
            run_id(ARN, Instant::from_millis(1_786_786_212_123)),
            "20260815T093012123Z-".to_owned() + &run_id(ARN, Instant::EPOCH)[20..]
        );
        assert_ne!(
            run_id(ARN, Instant::EPOCH),
            run_id("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:other", Instant::EPOCH)
        );
    }
}
