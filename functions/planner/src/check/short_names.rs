//! The short names of the resources in a refusal. Other outputs take them from the run record, which a refused run lacks.

use ebb_core::request::resource_names::short_names;
use ebb_core::tell::payload::CheckAnswer;
use ebb_core::{Run, RunError};
use ebb_store::resource_names::of_states;
use serde_json::{Value, json};

use crate::Deps;
use crate::run_scope::Scope;

/// If the states cannot be read, people get the IDs.
pub(super) async fn add(refusal: &mut CheckAnswer, run_error: &RunError, run: &Run, deps: &Deps) {
    let offers_to_retain = run_error.choices.iter().any(|choice| choice.set.contains_key("retainResources"));
    let names_resources = offers_to_retain || run_error.used_by.is_some();
    if !names_resources || Scope::of(run) != Scope::States {
        return;
    }
    let Ok(bucket) = deps.services.accounts.bucket(run).await else { return };
    let Ok(candidates) = of_states(&*bucket, run).await else { return };
    let Some(cause) = &mut refusal.fail.cause else { return };
    let names = short_names(&run.stack, &candidates).for_output(cause);
    if names.is_empty() {
        return;
    }
    let Ok(mut named) = serde_json::from_str::<Value>(cause) else { return };
    named["shortNames"] = json!(names);
    *cause = named.to_string();
    if let Some(output) = &mut refusal.output {
        *output = named;
    }
}
