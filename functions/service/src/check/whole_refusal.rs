//! Lets the first refusal of a teardown name all that it lacks, so that a person need not meet the causes one by one.
//!
//! For example, `AllowStacks` does not name `Mine`, which has `terminationProtection`, a bucket and a retained table. The refusal
//! then also offers `removeProtection` with `deleteData`, and the parameter and the option that delete the table.
//!
//! Ebb asks AWS nothing about a stack that it may not delete, and names none of its resources. The state cannot show whether the
//! bucket is empty, or a protection that someone has set by hand.

use ebb_engine::delete::is_protected_by_template;
use ebb_engine::plan::is_emptied;
use ebb_engine::{Fate, Retention};
use ebb_model::cause::refusal::Choice;
use ebb_model::{ErrorDetail, Instant, Options, Refusal, Request, RequestOption, Result, Run, RunError, RunResult, Scope};
use ebb_runtime::runs::new_run;

use crate::deps::PlannerDeps;
use crate::survey::{Survey, tree};

/// The refusals that come before the check has asked AWS, and that a parameter or an option ends.
const EARLY: [Refusal; 4] =
    [Refusal::AllowStacks, Refusal::AllowDeleteRetained, Refusal::AllowedRegions, Refusal::TerminationProtection];

pub(super) struct Refused<'a> {
    pub(super) request: &'a Request,
    pub(super) execution: &'a str,
    pub(super) started_at: Instant,
    pub(super) deps: &'a PlannerDeps,
}

/// What the state shows that a request lacks.
#[derive(Default)]
struct Lacks {
    remove_protection: bool,
    delete_data: bool,
    delete_retained: bool,
}

impl Refused<'_> {
    /// Returns the `refusal` with its further causes and their ways out. If Ebb cannot read the state, it stays as it is.
    pub(super) async fn complete(&self, refusal: RunError, home: &str) -> RunError {
        let Refused { request, deps, .. } = *self;
        // With these guardrails, only the role and the sender can still forbid a look at the bucket.
        let allowing_all = deps.guardrails.allowing_all();
        let is_early = EARLY.iter().any(|early| refusal.is(*early));
        if !is_early || allowing_all.check_request(request, home).is_err() {
            return refusal;
        }
        let Ok(run) = new_run(&deps.services, &deps.guardrails, request, self.execution, self.started_at).await else {
            return refusal;
        };
        if deps.guardrails.check_requester(request.requested_by.as_deref(), &run.account).is_err() {
            return refusal;
        }
        let in_its_region = Request { region: Some(run.region.clone()), ..request.clone() };
        let mut refusal = deps.guardrails.check_allowed(&in_its_region).err().unwrap_or(refusal);
        // Most leftovers are what a policy has retained.
        if request.scope() == Scope::Leftovers {
            self.offer(&Lacks { delete_retained: !request.options.delete_retained, ..Lacks::default() }, &mut refusal);
            return refusal;
        }
        match self.survey(&run).await {
            Ok(Some(survey)) => self.offer(&Lacks::in_survey(&survey, &run), &mut refusal),
            Err(cause) if cause.run_result == RunResult::Refused && !refusal.is(Refusal::TerminationProtection) => {
                let parameter = cause.refusal.filter(|cause| cause.is_guardrail() || *cause == Refusal::Kept);
                if let Some(parameter) = parameter {
                    refusal.add_note(&format!("It is also refused by {parameter}: {}", parameter.next_step()));
                }
            }
            Ok(None) | Err(_) => {}
        }
        refusal
    }

    /// Reads the states as if the parameters allowed the stack, and the request had `removeProtection`.
    async fn survey(&self, run: &Run) -> Result<Option<Survey>> {
        let run = Run { options: Options { remove_protection: true, ..run.options.clone() }, ..run.clone() };
        let bucket = self.deps.services.accounts.bucket(&run).await?;
        Box::pin(tree(self.deps.neighbourhood(&*bucket, &run), &self.deps.guardrails.allowing_all(), true)).await
    }

    /// Adds the choices with the options that the request `lacks`, unless `DenyOptions` lists one.
    fn offer(&self, lacks: &Lacks, refusal: &mut RunError) {
        let guardrails = &self.deps.guardrails;
        let is_allowed = |choice: &Choice| choice.options().all(|option| !guardrails.denies_option(option));
        let verb =
            if refusal.is(Refusal::TerminationProtection) { "To tear it down" } else { "Once that is allowed, to tear it down" };
        let mut choice = Choice { effect: verb.to_owned(), set: serde_json::Map::new() };
        if lacks.remove_protection {
            choice.effect += " in spite of its protection";
            choice = choice.and(RequestOption::RemoveProtection.field(), true);
        }
        if lacks.delete_data {
            choice.effect += ", also if its buckets or other stores are not empty";
            choice = choice.and(RequestOption::DeleteData.field(), true);
        }
        // The choice to start without the refused option would only meet the protection next.
        if lacks.remove_protection && refusal.is(Refusal::AllowDeleteRetained) {
            refusal.choices.clear();
        }
        let is_new = !choice.set.is_empty() && refusal.choices.iter().all(|known| known.set != choice.set);
        if is_new && is_allowed(&choice) {
            refusal.choices.push(choice.clone());
        }
        // The administrator has to change a parameter anyway, so the same change can also allow deleting the retained resources.
        let ErrorDetail::NotAllowed(allowing) = &mut refusal.detail else { return };
        let effect = "Once both are allowed, to also delete what it retains, with all its data".to_owned();
        let choice = Choice { effect, ..choice }.and(RequestOption::DeleteData.field(), true);
        let choice = choice.and(RequestOption::DeleteRetained.field(), true);
        if lacks.delete_retained && is_allowed(&choice) {
            allowing.for_retained = guardrails.value_to_delete_retained(&self.request.stack);
            refusal.choices.push(choice);
        }
    }
}

impl Lacks {
    fn in_survey(survey: &Survey, run: &Run) -> Lacks {
        let with_data = Run { options: Options { delete_data: true, ..run.options.clone() }, ..run.clone() };
        let mut is_protected = survey.files.values().any(|file| file.doc.has_termination_protection());
        let mut lacks = Lacks::default();
        for node in survey.graph.nodes() {
            lacks.delete_retained |= node.fate == Fate::Retain(Retention::Policy);
            if node.fate.is_deleted()
                && let Ok(resource) = node.row.to_resource(&run.key().sibling(&node.stack), false)
            {
                is_protected |= is_protected_by_template(&resource);
                lacks.delete_data |= is_emptied(&resource, &with_data) && !is_emptied(&resource, run);
            }
        }
        Lacks { remove_protection: is_protected && !run.options.remove_protection, ..lacks }
    }
}
