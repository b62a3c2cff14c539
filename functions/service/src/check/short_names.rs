//! The short names of the resources in a refusal. Other outputs take them from the run record, which a refused run lacks.

use ebb_model::request::label::ShortNames;
use ebb_model::request::resource_names::short_names;
use ebb_model::{RequestOption, Run, RunError, Scope};
use ebb_store::resource_names::candidates_in_states;

use crate::deps::PlannerDeps;

/// Returns the short names of the stack's resources, or `None` if the refusal names none or the run is for leftovers. If the
/// states cannot be read, people get the IDs.
pub(super) async fn for_refusal(run_error: &RunError, run: &Run, deps: &PlannerDeps) -> Option<ShortNames> {
    let offers_to_retain = run_error.choices.iter().any(|choice| choice.set.contains_key(RequestOption::RetainResources.field()));
    let names_resources = offers_to_retain || run_error.used_by().is_some();
    if !names_resources || run.scope() == Scope::Leftovers {
        return None;
    }
    let bucket = deps.services.accounts.bucket(run).await.ok()?;
    Some(short_names(&run.stack, &candidates_in_states(&*bucket, run).await.ok()?))
}
