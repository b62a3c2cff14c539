//! Turns the names in `retainResources` and `confirmResources` into exact IDs, before anything is decided. For example, a plan shows
//! the bucket `Uploads`, a request retains `Uploads`, and its run has `Uploads0F311359`.

use super::input::invalid;
use super::label::{Named, ShortNames, short_path, short_type};
use super::{resource_ids, short_id};
use crate::{Refusal, RequestOption, ResourceId, Result, Row, Run, RunError, text};

/// How many resources the error for an ambiguous name lists.
const MAX_NAMED: usize = 6;

/// A resource or a leftover that a name can mean.
#[derive(Clone, Debug)]
pub struct PossibleResource {
    /// Its ID in a run, with its stack.
    pub id: String,
    pub resource_type: String,
    pub construct_path: Option<String>,
    pub leftover: Option<LeftoverNames>,
    /// Whether an earlier run has taken it out of the state.
    pub is_settled: bool,
}

#[derive(Clone, Debug)]
pub struct LeftoverNames {
    /// `stack/LogicalId` of the resource that has left it.
    pub origin: String,
    pub in_aws: String,
}

#[derive(Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum Field {
    #[display("{}", RequestOption::RetainResources.field())]
    Retain,
    #[display("{}", RequestOption::ConfirmResources.field())]
    Confirm,
}

impl PossibleResource {
    pub fn from_row(stack: &str, row: &Row) -> PossibleResource {
        PossibleResource {
            id: format!("{stack}/{}", row.logical_id),
            resource_type: row.resource_type.clone(),
            construct_path: row.construct_path.clone(),
            leftover: None,
            is_settled: false,
        }
    }

    /// Whether this exact ID in `retainResources` means it.
    pub fn is_retained_by(&self, stack: &str, id: &str) -> bool {
        self.has_id(stack, Field::Retain, id)
    }

    /// Returns `stack/LogicalId` of the resource that has left this leftover, or `None` if it is no leftover.
    fn origin(&self) -> Option<&str> {
        self.leftover.as_ref().map(|names| names.origin.as_str())
    }

    /// Says whether `typed` is its exact ID in this field.
    /// In `retainResources`, a logical ID means all that its resource has left. A confirmation is always for one leftover.
    fn has_id(&self, stack: &str, field: Field, typed: &str) -> bool {
        let origin = if field == Field::Retain { self.origin() } else { None };
        let mut ids = origin.into_iter().chain([self.id.as_str()]);
        ids.any(|id| ResourceId::in_stack(stack, id) == ResourceId::in_stack(stack, typed))
    }

    /// Returns what names it: once with its own ID, and for a leftover also with that of the resource that has left it.
    fn named(&self) -> Vec<Named<'_>> {
        let name_in_aws = self.leftover.as_ref().map(|names| names.in_aws.as_str());
        let ids = self.origin().into_iter().chain([self.id.as_str()]);
        ids.map(|id| Named { id, construct_path: self.construct_path.as_deref(), name_in_aws }).collect()
    }

    /// Says whether `typed` is one of its IDs, its paths or its name in AWS. An alias does not count.
    fn has_name(&self, stack: &str, typed: &str) -> bool {
        self.named().iter().any(|named| named.has_name(stack, typed))
    }

    /// Says whether `typed` is one of its names or aliases, such as its ID without CDK's hash.
    fn answers_to(&self, stack: &str, typed: &str) -> bool {
        self.named().iter().any(|named| named.answers_to(stack, typed))
    }

    /// The `stack/LogicalId` of its resource, if that is in a nested stack of `stack`, and has the name `typed` in there.
    pub fn id_if_nested_as(&self, stack: &str, typed: &str) -> Option<&str> {
        let id = self.origin().unwrap_or(&self.id);
        let own_stack = ResourceId::in_stack(stack, id).stack;
        let path = short_path(stack, self.construct_path.as_deref().unwrap_or_default());
        let has_name = self.answers_to(own_stack, typed) || path.ends_with(&format!("/{typed}"));
        (own_stack != stack && has_name).then_some(id)
    }

    /// Describes it for a message: its ID, its type, and for a leftover its name in AWS.
    fn describe(&self, stack: &str) -> String {
        let in_aws = self.leftover.as_ref().map(|names| format!(" {}", names.in_aws)).unwrap_or_default();
        text::display(&format!("{} ({}{in_aws})", short_id(stack, &self.id), short_type(&self.resource_type)))
    }
}

/// Whether each name of the run means at least one of the candidates. An alias does not count: it can be the name of a resource
/// that an earlier run has deleted, and the same request must not confirm another one now.
pub fn are_known(run: &Run, candidates: &[PossibleResource]) -> bool {
    let is_known = |typed: &String| candidates.iter().any(|one| one.has_name(&run.stack, typed));
    run.retain_resources.iter().chain(&run.confirm_resources).all(is_known)
}

/// Returns the run with exact IDs in `retainResources` and `confirmResources`, or refuses a name that is ambiguous.
/// A name that means no candidate stays as it is: the planner refuses it like any other unknown ID.
pub fn resolve(run: &Run, candidates: &[PossibleResource]) -> Result<Run> {
    resolve_typed_in(run, candidates, None)
}

/// Returns the run with exact IDs, as `resolve` does.
/// An error names the `command` in which a person has typed the names, instead of the field of a request.
pub fn resolve_typed_in(run: &Run, candidates: &[PossibleResource], command: Option<&str>) -> Result<Run> {
    // The work of `rejoined` is cubic in the number of names.
    resource_ids::check(&run.stack, &run.retain_resources, &[])?;
    let ids = |field, names: &[String]| -> Result<Vec<String>> {
        let names = rejoined(&run.stack, names, candidates);
        names.iter().map(|typed| exact_id(&run.stack, field, typed, candidates, command)).collect()
    };
    let retain_resources = ids(Field::Retain, &run.retain_resources)?;
    let confirm_resources = ids(Field::Confirm, &run.confirm_resources)?;
    // Two names can mean one resource, and an ID can be longer than its name.
    resource_ids::check(&run.stack, &retain_resources, &confirm_resources)?;
    resource_ids::check_room(&run.goes_with, &retain_resources, &confirm_resources)?;
    Ok(Run { retain_resources, confirm_resources, ..run.clone() })
}

/// Joins the items that are parts of one name with commas, and repeats that name once for each part.
/// A flag splits its value at commas. Items are one name again if a candidate has that name, unless each is a name by itself.
fn rejoined(stack: &str, items: &[String], candidates: &[PossibleResource]) -> Vec<String> {
    let has_comma = |one: &&PossibleResource| one.construct_path.as_deref().is_some_and(|path| path.contains(','));
    let with_comma: Vec<&PossibleResource> = candidates.iter().filter(has_comma).collect();
    let is_name = |item: &String| candidates.iter().any(|one| one.answers_to(stack, item));
    let mut names = Vec::new();
    let mut rest = items;
    while let Some(first) = rest.first() {
        let mut name = first.clone();
        let mut taken = 1;
        for count in 2..=rest.len() {
            let parts = &rest[..count];
            for whole in [parts.join(","), parts.join(", ")] {
                if with_comma.iter().any(|one| one.answers_to(stack, &whole)) && !parts.iter().all(is_name) {
                    name = whole;
                    taken = count;
                }
            }
        }
        // The lock-keeper expects one ID for each item of the request.
        names.extend(std::iter::repeat_n(name, taken));
        rest = &rest[taken..];
    }
    names
}

/// The candidates that have the name. Without any, those that have it as an alias: those of the state, or else the settled ones.
fn meant_by<'a>(stack: &str, typed: &str, candidates: &'a [PossibleResource]) -> Vec<&'a PossibleResource> {
    let mut meant: Vec<&PossibleResource> = candidates.iter().filter(|one| one.answers_to(stack, typed)).collect();
    if meant.iter().any(|one| one.has_name(stack, typed)) {
        meant.retain(|one| one.has_name(stack, typed));
    } else if meant.iter().any(|one| !one.is_settled) {
        meant.retain(|one| !one.is_settled);
    }
    meant
}

/// The short names that a plan shows for the candidates.
pub fn short_names(stack: &str, candidates: &[PossibleResource]) -> ShortNames {
    ShortNames::among(stack, candidates.iter().filter(|one| !one.is_settled).flat_map(PossibleResource::named))
}

/// Refuses a name in `retainResources` that means a resource which has left the state, if a plan now shows another one under it.
/// Once `Jobs` is deleted, a plan shows `JobsDF1CC2D4` as `Jobs`. To retain the deleted one would delete what a person means to save.
fn refuse_inherited_name(stack: &str, typed: &str, candidates: &[PossibleResource]) -> Result<()> {
    if !meant_by(stack, typed, candidates).iter().any(|one| one.is_settled) {
        return Ok(());
    }
    let names = short_names(stack, candidates);
    let is_heir =
        |one: &&PossibleResource| !one.is_settled && !one.has_name(stack, typed) && names.short_name(stack, &one.id) == typed;
    let Some(heir) = candidates.iter().find(is_heir) else { return Ok(()) };
    let run_error = invalid(format!(
        "`retainResources` names {}, which an earlier teardown has taken out of the stack. Remove the name, or write the ID if you \
         mean {}",
        text::brief(typed, 200),
        heir.describe(stack)
    ));
    Err(RunError { refusal: Some(Refusal::AmbiguousName), ..run_error })
}

/// Refuses a name in `confirmResources` that was that of an earlier leftover, and is now only an alias of another one.
/// Once the leftover `Jobs` is deleted, `JobsDF1CC2D4` answers to `Jobs`. The same request must not confirm that one now. `earlier`
/// are the leftovers that earlier runs have confirmed.
pub fn refuse_inherited_confirmation(run: &Run, candidates: &[PossibleResource], earlier: &[PossibleResource]) -> Result<()> {
    let stack = run.stack.as_str();
    for typed in &run.confirm_resources {
        let was_name = earlier.iter().any(|one| one.has_name(stack, typed));
        if was_name && let Some(heir) = meant_by(stack, typed, candidates).first().filter(|one| !one.has_name(stack, typed)) {
            let run_error = invalid(format!(
                "`confirmResources` names {}, which is no leftover any more. Remove the name, or write the ID if you mean {}",
                text::brief(typed, 200),
                heir.describe(stack)
            ));
            return Err(RunError { refusal: Some(Refusal::AmbiguousName), ..run_error });
        }
    }
    Ok(())
}

/// Returns the ID of the one candidate that `typed` means, or `typed` itself if it means none. It refuses an ambiguous name.
fn exact_id(stack: &str, field: Field, typed: &str, candidates: &[PossibleResource], command: Option<&str>) -> Result<String> {
    if field == Field::Retain {
        refuse_inherited_name(stack, typed, candidates)?;
    }
    if candidates.iter().any(|one| one.has_id(stack, field, typed)) {
        return Ok(typed.to_owned());
    }
    let meant = meant_by(stack, typed, candidates);
    if let [first, _, ..] = meant[..]
        && let Some(origin) = first.origin()
        && field == Field::Retain
        && meant.iter().all(|one| one.origin() == Some(origin))
    {
        // Like its logical ID, the name of a resource retains all that it has left.
        return Ok(short_id(stack, origin).to_owned());
    }
    match meant[..] {
        [] => Ok(typed.to_owned()),
        [only] => Ok(short_id(stack, &only.id).to_owned()),
        _ => {
            let all: Vec<String> = meant.iter().map(|one| one.describe(stack)).collect();
            let (typed, list) = (text::brief(typed, 200), text::first(&all, MAX_NAMED, ", "));
            let source = command.map_or_else(|| field.to_string(), str::to_owned);
            let run_error = invalid(format!(
                "`{source}` names {typed}, but {} resources have that name. Write the ID of each that you mean: {list}",
                all.len()
            ));
            Err(RunError { refusal: Some(Refusal::AmbiguousName), ..run_error })
        }
    }
}
