//! Binds a run to the dry run that its field `plan` names. This file compares the two first records. Whether the run would really
//! delete what the plan does not allow is only known after its checks; `crate::waves` decides that.
//!
//! A plan does not bind what is in a resource, or what blocks it. The options say what may happen to these, so a run must not
//! have one that deletes more.
//!
//! A run is beyond its plan if it would delete a new or replaced resource, also in a nested stack, or one that stayed in the
//! plan. It also is if it would newly empty a bucket, skip a final snapshot or switch off a protection. That includes the
//! protection of an Auto Scaling group's instances, and AppConfig's check of recent use. A new resource that is retained does not
//! count.

use ebb_model::request::saving::only_saves;
use ebb_model::{Refusal, ResourceId, Result, Run, RunError, RunResult, text};

use crate::guardrails::DENIABLE;
use crate::stored::record::foreseen::{Beyond, Binding, Effect};
use crate::stored::record::{OtherCopies, RecordError};
use crate::{ResourceRecord, RunRecord};

/// How many excesses a refusal names.
const MAX_NAMES: usize = 5;

/// The refusal of a run whose plan cannot bind it.
pub fn not_valid(run: &Run, why: &str) -> RunError {
    Refusal::PlanNotValid.because(format!("nothing was deleted: {} cannot be used, because {why}", named(run)))
}

/// The refusal of a run that would do `more` than its plan shows.
fn exceeded(run: &Run, more: &[String]) -> RunError {
    let more = text::cut(&text::first(more, MAX_NAMES, "; "), 700);
    Refusal::BeyondPlan.because(format!("nothing was deleted: the teardown would do more than {} shows: {more}", named(run)))
}

/// Names the run's plan for a message, as `the plan {id}`.
fn named(run: &Run) -> String {
    format!("the plan {}", run.plan.as_deref().unwrap_or_default())
}

/// The stored dry run, if it can bind `run`. `stored` is `None` if there is no object under the plan's key.
pub fn read(run: &Run, stored: Option<Result<RunRecord, RecordError>>) -> Result<RunRecord> {
    if only_saves(run.plan.as_deref()) {
        return Err(Refusal::PlanNotValid.because(
            "the command ebb destroy had already refused this stack, for example because of a lock, so nothing was deleted. It has \
             sent this request only to record that, and to save any data that it names. Repeat that command, with all its stacks",
        ));
    }
    let refuse = |why: &str| Err(not_valid(run, why));
    let Some(stored) = stored else {
        return refuse(
            "this stack has no such dry run in this account, region, bucket and prefix, or has had it for more than HistoryDays",
        );
    };
    let plan = match stored {
        Ok(plan) => plan,
        Err(error) => return refuse(&error.to_string()),
    };
    let planned = &plan.run;
    let is_own = run.plan.as_ref() == Some(&planned.run_id)
        && (&planned.account, &planned.bucket, planned.key()) == (&run.account, &run.bucket, run.key());
    match plan.ended.as_ref().map(|ended| ended.result) {
        _ if !is_own => refuse("it was made for another stack"),
        _ if !planned.dry_run => refuse("it is a teardown, not a dry run"),
        None => refuse("that dry run has not ended"),
        Some(RunResult::DryRun) if plan.foresight.is_none() => refuse("an older version of Ebb made it"),
        Some(RunResult::DryRun) => match options_beyond(run, planned) {
            more if more.is_empty() => Ok(plan),
            more => Err(exceeded(run, &[format!("the plan was made without {}", text::first(&more, MAX_NAMES, ", "))])),
        },
        Some(result) => refuse(&format!("that dry run ended with {result}")),
    }
}

/// Returns, in words, the deniable options and the `confirmResources` that the run has and its plan had not.
fn options_beyond(run: &Run, planned: &Run) -> Vec<String> {
    let had: Vec<String> = planned.options.given().map(|(name, _)| name).collect();
    let options =
        run.options.given().map(|(name, _)| name).filter(|name| DENIABLE.contains(&name.as_str()) && !had.contains(name));
    let is_new = |id: &&String| !planned.confirms_id(ResourceId::in_stack(&run.stack, id));
    let confirmed = run.confirm_resources.iter().filter(is_new).map(|id| format!("{} in confirmResources", text::brief(id, 100)));
    options.chain(confirmed).collect()
}

/// Notes in the first `record` of a run, after [`super::note`], what the `plan` does not allow.
pub fn bind(record: &mut RunRecord, plan: Result<RunRecord>) {
    let plan = match plan {
        Ok(plan) => plan,
        Err(run_error) => {
            record.run_error = Some(run_error);
            return;
        }
    };
    for (id, row) in &mut record.resources {
        let planned = plan.resources.get(id);
        row.foreseen.beyond = beyond(row, planned, &plan);
        // A key that the plan has retained for an answer of AWS, or for lack of one, stays. Another answer must not refuse the stack.
        if row.foreseen.beyond == Some(Beyond::Stays) {
            record.traces.key_uses.extend(plan.traces.key_uses.get(id).map(|found| (id.clone(), found.clone())));
        }
        if plan.traces.other_copies.get(id) == Some(&OtherCopies::Unknown) {
            record.traces.other_copies.insert(id.clone(), OtherCopies::Unknown);
        }
        // A check can find more, which has to be among these.
        row.foreseen.effects.extend(planned.into_iter().flat_map(|planned| planned.foreseen.effects.iter().cloned()));
    }
    // What AWS created after the state that the plan saw is another resource, even if a later deployment has recorded it.
    let is_redeployed = plan.deployed_at.is_set() && plan.deployed_at < record.deployed_at;
    if is_redeployed {
        record.deployed_at = plan.deployed_at;
    }
    let foresight = record.foresight.get_or_insert_default();
    let log_groups = plan.traces.log_deletes.into_keys().collect();
    foresight.binding = Some(Binding { log_groups, is_redeployed });
    let planned = plan.foresight.unwrap_or_default().protected_stacks;
    let protected = foresight.protected_stacks.difference(&planned).map(|stack| format!("{stack} has got terminationProtection"));
    let protected: Vec<String> = protected.collect();
    refuse_for(record, &protected);
}

/// Refuses the run if it would do `more` than its plan shows, unless it is refused already.
pub(crate) fn refuse_for(record: &mut RunRecord, more: &[String]) {
    if !more.is_empty() && record.run_error.is_none() {
        record.run_error = Some(exceeded(&record.run, more));
    }
}

/// Returns why the plan does not allow the delete of `row`, or `None` if it does. `planned` is the plan's record with the same
/// ID.
fn beyond(row: &ResourceRecord, planned: Option<&ResourceRecord>, plan: &RunRecord) -> Option<Beyond> {
    let Some(planned) = planned else { return Some(Beyond::New) };
    if planned.foreseen.identity != row.foreseen.identity {
        return Some(Beyond::Replaced);
    }
    if !planned.would_be_deleted() {
        return Some(Beyond::Stays);
    }
    let (now, then) = (&row.foreseen.effects, &planned.foreseen.effects);
    let lost = then.difference(now).filter(|effect| effect.saves());
    let is_worse = |effect: &&Effect| match effect {
        // To empty a container is less than to delete it.
        Effect::MayEmpty(container) => !plan.resources.get(container).is_some_and(ResourceRecord::would_be_deleted),
        other => !other.saves(),
    };
    lost.chain(now.difference(then).filter(is_worse)).next().cloned().map(Beyond::Effect)
}

impl Beyond {
    /// The message of a resource that stays in the state for this reason.
    pub(crate) fn refusal(&self) -> String {
        format!("the plan does not allow its delete: it {}", self.words())
    }

    /// Returns the reason for people, to follow the name of the resource, such as `is new`.
    pub(crate) fn words(&self) -> String {
        match self {
            Beyond::New => "is new".to_owned(),
            Beyond::Replaced => "is another resource now".to_owned(),
            Beyond::Stays => "stays in the plan".to_owned(),
            Beyond::Effect(Effect::DataLost | Effect::SecretLost | Effect::KeyDeleted) => "would lose its data".to_owned(),
            Beyond::Effect(Effect::Emptied) => "would be emptied".to_owned(),
            Beyond::Effect(Effect::MayEmpty(container)) => format!("could empty {}", text::brief(container, 100)),
            Beyond::Effect(Effect::Unprotected) => "has got deletion protection".to_owned(),
            Beyond::Effect(Effect::FinalSnapshot) => "would get no final snapshot".to_owned(),
            Beyond::Effect(Effect::SettingRemoved) => "is in force for the whole account now".to_owned(),
            Beyond::Effect(Effect::OverridesChoice) => "was saved or dismissed after the plan".to_owned(),
            Beyond::Effect(Effect::Backups) => "would lose its backups".to_owned(),
        }
    }
}
