//! The worker's part of a teardown with `onlyLeftovers`: it takes its resource from the list and the saved rows, and asks AWS who
//! else has it.
//!
//! CloudFormation has the resource if a stack has one with this ID and type, or if a deleted stack has retained it since Ebb
//! listed it. If the answer is not certain, as during an import, the leftover stays in its list.

use std::sync::Arc;

use ebb_engine::leftovers::parts::whole_of;
use ebb_engine::leftovers::{Lives, WhyEntryStays};
use ebb_engine::stored::list::{Entry, List};
use ebb_engine::{Guardrails, Task, TaskMode, TaskOutcome, TaskResult};
use ebb_model::cdkd::state::{Proof, Schemas};
use ebb_model::{
    Bucket, Code, Context, DeleteError, ErrorKind, Instant, Preflight, Provider, Resource, ResourceId, Row, Run, RunError, Scope,
};
use ebb_providers::with_fence;
use ebb_store::leftovers;
use ebb_store::leftovers::saved_rows;

use crate::delete::Subject;
use crate::fence::ReadOnly;
use crate::made_within;
use crate::outcome::unavailable;

struct Leftover {
    entry: Entry,
    row: Row,
    /// The leftover that it is a part of.
    whole: Option<Entry>,
    /// The life that has its row.
    lives: Lives,
}

/// Reads the leftover that has this name in a run, with its saved row, or returns `None` if the list has no such entry.
async fn find(bucket: &dyn Bucket, run: &Run, name: &str) -> Result<Option<Leftover>, RunError> {
    let (key, mut lives) = (run.key(), Lives::default());
    let list: List = leftovers::read(bucket, &key).await?;
    let Some(entry) = list.entries.iter().find(|entry| entry.name_in_run() == name) else { return Ok(None) };
    saved_rows::read(bucket, &key, [entry], &mut lives).await?;
    let whole = whole_of(entry, &list, &lives, run).cloned();
    Ok(Some(Leftover { entry: lives.checked(entry), row: entry.row_in(&lives), whole, lives }))
}

/// Returns the row of the task's leftover, or the task's result if the entry is missing or must stay. The list is read again,
/// because someone may have dismissed the entry, and because the worker can be invoked without the planner.
pub(crate) async fn read(
    blank: &TaskResult,
    bucket: &dyn Bucket,
    name: &str,
    task: &Task,
    run: &Run,
    schemas: Schemas,
) -> Result<Row, Box<TaskResult>> {
    let found = find(bucket, run, name).await.map_err(|run_error| Box::new(unavailable(blank.clone(), &run_error)))?;
    let is_of_stack = ResourceId::parse(&task.id).is_some_and(|id| id.stack == run.stack);
    let may_change = !matches!(task.mode, TaskMode::CheckExists | TaskMode::CheckRetained(_)) && task.callback_context.is_empty();
    let found = if is_of_stack { found } else { None };
    let bar = match found {
        None => WhyEntryStays::new(Code::RetainedByRequest, "someone has removed it from the list of leftovers"),
        // Without the properties in its row, a provider could take a resource for gone.
        Some(Leftover { entry, .. }) if !may_change && !entry.can_be_asked() => {
            WhyEntryStays::new(Code::MissingAddress, "its row cannot be read")
        }
        Some(Leftover { entry, mut row, whole, lives }) => {
            let bar = if may_change { entry.bar(run).or_else(|| lives.schema_bar(&entry, schemas)) } else { None };
            match bar {
                Some(bar) => bar,
                None => {
                    // `check` asks for the proof of a part, which may be that of its whole.
                    if whole.is_some()
                        && let Some(remnant) = &mut row.remnant
                    {
                        remnant.proof = Proof::NotNeeded;
                    }
                    return Ok(row);
                }
            }
        }
    };
    Err(Box::new(match may_change {
        true => TaskResult { outcome: TaskOutcome::Checked(stays(bar)), ..blank.clone() },
        false => TaskResult { outcome: TaskOutcome::Failed, ..blank.clone() }.because(bar.code, &bar.why),
    }))
}

/// What the check of one leftover asks with.
#[derive(Clone, Copy)]
pub(crate) struct Check<'a> {
    pub(crate) provider: &'a dyn Provider,
    pub(crate) bucket: &'a dyn Bucket,
    pub(crate) ctx: &'a Context<'a>,
    pub(crate) guardrails: &'a Guardrails,
    /// See [`Task::admitted`].
    pub(crate) admitted: &'a [String],
}

/// Why a leftover must not be deleted, or need not.
pub(crate) struct Stop {
    pub(crate) preflight: Preflight,
    /// Whether CloudFormation has it, so that it is no leftover any more.
    pub(crate) is_adopted: bool,
}

impl From<Preflight> for Stop {
    fn from(preflight: Preflight) -> Stop {
        Stop { preflight, is_adopted: false }
    }
}

impl Check<'_> {
    /// Asks AWS why the leftover must not or need not be deleted, and returns `None` if it is still left over.
    pub(crate) async fn judge(self, resource: &Resource) -> Option<Stop> {
        let run = self.ctx.run;
        if let Err(refusal) = self.guardrails.check_options(&run.stack, &run.options) {
            return Some(stays(WhyEntryStays::new(Code::Guardrail, refusal.message)).into());
        }
        let found = match find(self.bucket, run, &resource.logical_id).await {
            Ok(found) => found,
            Err(run_error) => {
                return Some(Preflight::Unknown { reason: Code::Unavailable.into(), message: run_error.message }.into());
            }
        };
        let resource_of = |row: &Row| row.to_resource(&run.key(), true).ok();
        let left_at = found.as_ref().map_or(Instant::EPOCH, |found| found.entry.left_state_at());
        if found.as_ref().is_some_and(|found| found.entry.facts.was_candidate)
            && let Some(namesake) = self.namesake(resource).await
        {
            return Some(namesake.into());
        }
        let whole = found.as_ref().and_then(|found| resource_of(&found.whole.as_ref()?.row_in(&found.lives)));
        let part = found.as_ref().and_then(|found| resource_of(&found.row));
        let stop = match (self.standing(resource, left_at).await, part.as_ref().zip(whole.as_ref())) {
            // A part often has no ARN, and so no tags of its own.
            (
                None | Some(Stop { preflight: Preflight::Refuses { reason: Code::MissingAddress, .. }, .. }),
                Some((part, whole)),
            ) => self.judge_part(part, whole, left_at).await.map(Stop::from),
            (standing, _) => standing,
        };
        if stop.is_some() {
            return stop;
        }
        self.judge_origin(resource, found.as_ref(), whole.as_ref()).await.map(Stop::from)
    }

    /// Stops the delete in a run with `madeWithin`, unless AWS agrees that the leftover was made within its dates, and no person has
    /// protected it. For a part, the `whole` decides about the dates as long as it exists.
    async fn judge_origin(self, resource: &Resource, found: Option<&Leftover>, whole: Option<&Resource>) -> Option<Preflight> {
        let within = self.ctx.run.options.made_within?;
        let Some(found) = found else { return Some(stays(WhyEntryStays::unproven_origin("its entry has left the list"))) };
        let subject = |resource| Subject { provider: self.provider, resource, ctx: *self.ctx };
        let mut answer = Ok(None);
        for (resource, entry) in whole.zip(found.whole.as_ref()).into_iter().chain([(resource, &found.entry)]) {
            answer = match entry.needs_proof(within) {
                true => made_within::doubt(subject(resource), entry.made_within(within), within).await,
                false => Ok(None),
            };
            if !answer.as_ref().is_err_and(|error| error.kind == ErrorKind::AlreadyGone) {
                break;
            }
        }
        if answer == Ok(None) && !found.entry.is_copy() {
            answer = made_within::set_by_hand(subject(resource), self.admitted).await;
        }
        match answer {
            Ok(why) => why.map(stays),
            Err(error) if error.kind == ErrorKind::AlreadyGone => Some(gone()),
            Err(error) => Some(unasked(error)),
        }
    }

    /// Stops the delete if the resource with the leftover's name is newer than its record, is gone, or cannot be read. Every
    /// delete of an orphan needs `confirmResources`. So here that does not say that a newer resource with its name is meant.
    async fn namesake(self, resource: &Resource) -> Option<Preflight> {
        let left_state_at = resource.remnant.as_ref()?.recorded_at?;
        match self.provider.current(resource, self.ctx).await {
            Ok(current) => current
                .check_age(resource, left_state_at)
                .err()
                .map(|error| stays(WhyEntryStays::new(Code::CreatedAgain, error.message))),
            Err(error) if error.kind == ErrorKind::AlreadyGone => Some(gone()),
            Err(error) => Some(unasked(error)),
        }
    }

    /// Returns why a part of another leftover must not or need not be deleted, or `None` if it may be. A part stays with a whole
    /// that someone else has. It needs a proof of its own only if its whole has none.
    async fn judge_part(self, part: &Resource, whole: &Resource, left_at: Instant) -> Option<Preflight> {
        let has_proof = match self.standing(whole, left_at).await.map(|stop| stop.preflight) {
            None => self.prove(whole).await.is_ok(),
            Some(Preflight::Refuses { reason: Code::RecordGone, .. }) => false,
            Some(Preflight::Refuses { reason, message }) => {
                return Some(stays(WhyEntryStays::new(reason, format!("it belongs to {}: {message}", whole.physical_id))));
            }
            unknown => return unknown,
        };
        let error = if has_proof { return None } else { self.prove(part).await.err()? };
        Some(match error.reason.code() {
            _ if error.kind == ErrorKind::AlreadyGone => gone(),
            Some(code @ (Code::Changed | Code::CreatedAgain | Code::Renamed | Code::Unproven)) => {
                stays(WhyEntryStays::new(code, error.message))
            }
            _ => unasked(error),
        })
    }

    /// Fails unless AWS shows that the resource is still the recorded one, or the request confirms it.
    async fn prove(self, resource: &Resource) -> Result<(), DeleteError> {
        if self.ctx.run.confirms(resource) {
            return Ok(());
        }
        let current = self.provider.current(resource, self.ctx).await?;
        current.check(resource, self.ctx).and_then(|()| current.prove(resource))
    }

    /// Returns a stop if the resource is gone, someone else has had it since it was left, it has the protect tag or unlisted
    /// copies, or AWS does not answer. Returns `None` otherwise.
    async fn standing(self, resource: &Resource, left_at: Instant) -> Option<Stop> {
        // If AWS does not say, the next questions do.
        if self.provider.exists(resource, self.ctx).await == Ok(false) {
            return Some(gone().into());
        }
        let standing = match self.provider.standing(resource, self.ctx).await {
            Ok(standing) => standing,
            Err(error) if error.kind == ErrorKind::AlreadyGone => return Some(gone().into()),
            Err(error) => return Some(unasked(error).into()),
        };
        if let Some(claim) = standing.claim {
            return Some(Stop {
                preflight: stays(WhyEntryStays::new(Code::Shared, claim)),
                is_adopted: standing.is_in_cloudformation,
            });
        }
        // No run may have seen that stack. Its template has retained the resource, so the entry ends as it would have then.
        if standing.let_go_at.is_some_and(|at| at > left_at) {
            let why = "a CloudFormation stack has had it since, and has retained it";
            return Some(Stop { preflight: stays(WhyEntryStays::new(Code::Shared, why)), is_adopted: true });
        }
        if let Some(tag) = self.guardrails.protect_tags.in_aws(&standing.tags) {
            return Some(
                stays(WhyEntryStays::new(Code::Guardrail, format!("it has the tag {tag} in AWS, which protects it"))).into(),
            );
        }
        Some(stays(WhyEntryStays::new(Code::NotEmpty, standing.unlisted_copies?)).into())
    }
}

/// Says whether CloudFormation is known to have a leftover that stays anyway. If CloudFormation lets it go later, its entry must
/// not count as old. No stack can have a copy.
pub(crate) async fn is_in_cloudformation(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> bool {
    ctx.run.scope() == Scope::Leftovers
        && !ebb_catalog::copies::is_copy(&resource.resource_type)
        && with_fence(Arc::new(ReadOnly), provider.standing(resource, ctx)).await.is_ok_and(|found| found.is_in_cloudformation)
}

/// Returns the outcome of a check whose leftover does not exist any more.
fn gone() -> Preflight {
    stays(WhyEntryStays::new(Code::RecordGone, "it does not exist any more"))
}

/// Converts the reason why an entry stays into the refusal of a check.
fn stays(WhyEntryStays { code, why }: WhyEntryStays) -> Preflight {
    Preflight::Refuses { reason: code, message: why }
}

/// Converts an error of AWS into the outcome of a check: a refusal if it is final, and otherwise `Unknown`. Only an error that
/// can pass is worth the two minutes for which a check is repeated.
fn unasked(error: DeleteError) -> Preflight {
    let why = format!("Ebb could not ask AWS who else has it: {error}");
    match error.kind {
        _ if error.reason == Code::MissingAddress => stays(WhyEntryStays::new(Code::MissingAddress, error.message)),
        ErrorKind::Denied => {
            stays(WhyEntryStays::new(Code::NotChecked, format!("{why}. Deploy the current template of its role")))
        }
        ErrorKind::Fatal => stays(WhyEntryStays::new(Code::NotChecked, why)),
        _ => Preflight::Unknown { reason: error.reason, message: error.message },
    }
}
