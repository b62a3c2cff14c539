//! Turns the names in `retainResources` and `confirmResources` into exact IDs, before anything is decided. For example, a plan shows
//! the bucket `Uploads`, a request retains `Uploads`, and its run has `Uploads0F311359`.

use super::input::invalid;
use super::label::{Named, short_type};
use super::{resource_ids, short_id, split_id};
use crate::base::text;
use crate::{Refusal, Result, Run, RunError};

/// How many resources the error for an ambiguous name lists.
const MAX_NAMED: usize = 6;

/// A resource or a leftover that a name can mean.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// Its ID in a run, with its stack.
    pub id: String,
    pub resource_type: String,
    pub construct_path: Option<String>,
    pub leftover: Option<LeftoverNames>,
}

#[derive(Clone, Debug)]
pub struct LeftoverNames {
    /// `stack/LogicalId` of the resource that has left it.
    pub origin: String,
    pub in_aws: String,
}

#[derive(Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum Field {
    #[display("retainResources")]
    Retain,
    #[display("confirmResources")]
    Confirm,
}

impl Candidate {
    fn origin(&self) -> Option<&str> {
        self.leftover.as_ref().map(|names| names.origin.as_str())
    }

    /// In `retainResources`, a logical ID means all that its resource has left. A confirmation is always for one leftover.
    fn has_id(&self, stack: &str, field: Field, typed: &str) -> bool {
        let mut ids = self.origin().filter(|_| field == Field::Retain).into_iter().chain([self.id.as_str()]);
        ids.any(|id| split_id(stack, id) == split_id(stack, typed))
    }

    fn answers_to(&self, stack: &str, typed: &str) -> bool {
        let name_in_aws = self.leftover.as_ref().map(|names| names.in_aws.as_str());
        let mut ids = self.origin().into_iter().chain([self.id.as_str()]);
        ids.any(|id| Named { id, construct_path: self.construct_path.as_deref(), name_in_aws }.answers_to(stack, typed))
    }

    fn describe(&self, stack: &str) -> String {
        let in_aws = self.leftover.as_ref().map(|names| format!(" {}", names.in_aws)).unwrap_or_default();
        text::display(&format!("{} ({}{in_aws})", short_id(stack, &self.id), short_type(&self.resource_type)))
    }
}

/// Whether each name of the run means at least one of the candidates.
pub fn are_known(run: &Run, candidates: &[Candidate]) -> bool {
    let is_known = |typed: &String| candidates.iter().any(|one| one.answers_to(&run.stack, typed));
    run.retain_resources.iter().chain(&run.confirm_resources).all(is_known)
}

/// The run with exact IDs. A name that means no candidate stays as it is: the planner refuses it like any other unknown ID.
pub fn resolve(run: &Run, candidates: &[Candidate]) -> Result<Run> {
    let ids = |field, names: &[String]| -> Result<Vec<String>> {
        names.iter().map(|typed| exact_id(&run.stack, field, typed, candidates)).collect()
    };
    let retain_resources = ids(Field::Retain, &run.retain_resources)?;
    let confirm_resources = ids(Field::Confirm, &run.confirm_resources)?;
    // Two names can mean one resource, and an ID can be longer than its name.
    resource_ids::check(&run.stack, &retain_resources, &confirm_resources)?;
    resource_ids::check_room(&run.goes_with, &retain_resources, &confirm_resources)?;
    Ok(Run { retain_resources, confirm_resources, ..run.clone() })
}

fn exact_id(stack: &str, field: Field, typed: &str, candidates: &[Candidate]) -> Result<String> {
    if candidates.iter().any(|one| one.has_id(stack, field, typed)) {
        return Ok(typed.to_owned());
    }
    let meant: Vec<&Candidate> = candidates.iter().filter(|one| one.answers_to(stack, typed)).collect();
    match meant[..] {
        [] => Ok(typed.to_owned()),
        [only] => Ok(short_id(stack, &only.id).to_owned()),
        _ => {
            let all: Vec<String> = meant.iter().map(|one| one.describe(stack)).collect();
            let (typed, list) = (text::brief(typed, 200), text::first(&all, MAX_NAMED, ", "));
            let run_error = invalid(format!(
                "`{field}` names {typed}, but {} resources have that name. Write the ID of each that you mean: {list}",
                all.len()
            ));
            Err(RunError { refusal: Some(Refusal::AmbiguousName), ..run_error })
        }
    }
}
