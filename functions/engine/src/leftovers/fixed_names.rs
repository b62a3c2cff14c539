//! Finds the retained resources whose names the next deployment of the stack will ask for again: those that are in the
//! template. cdkd generates new names for each life of a stack.

use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::state::{Origin, sets_name};
use ebb_model::id::nesting;
use ebb_model::message::Part;
use ebb_model::{ResourceId, Row, StateDoc, text};

use crate::RunRecord;
use crate::older_cdkd::adoption;
use crate::stored::list::Entry;

/// Several resources of these types can have the same name.
const LABELS: [&str; 3] = ["AWS::Cognito::UserPool", "AWS::Cognito::IdentityPool", "AWS::Route53::HostedZone"];
/// cdkd shortens a long name, but not to fewer letters and digits than this.
pub(crate) const KEPT_OF_NAME: usize = 16;
const MAX_NAMED: usize = 3;

/// Says whether the next deployment of `stack` fails while this resource exists. `state` is that of the stack.
pub fn blocks_deployment(stack: &str, row: &Row, state: &StateDoc) -> bool {
    let Some(id) = row.physical_id.as_deref() else { return false };
    if !has_unique_name(&row.resource_type) {
        return false;
    }
    // The template does not ask for the name of a replaced resource any more.
    if row.is_nested_stack() || row.origin() == Some(Origin::Superseded) {
        return false;
    }
    if !state.has_names_of_its_life() {
        return adoption::collides(stack, row, id);
    }
    // A rollback has deleted the function, so only the name of its log group shows that cdkd has generated it.
    let start: String = letters(stack).take(KEPT_OF_NAME).collect();
    let is_of_function = id.strip_prefix("/aws/lambda/").is_some_and(|name| String::from_iter(letters(name)).starts_with(&start));
    if is_of_function && state.row(&row.logical_id).is_none() {
        return false;
    }
    sets_name(row, id) && !has_generated_name_of_other(row, id, state)
}

/// Says whether only one resource of this type can have a given name.
pub(crate) fn has_unique_name(resource_type: &str) -> bool {
    !LABELS.contains(&resource_type) && is_whole_address(resource_type)
}

/// Says whether the name `id` contains the generated name of a resource on which `row` depends. For example, CDK names the log
/// group of a function after the function. That name changes with the function's.
fn has_generated_name_of_other(row: &Row, id: &str, state: &StateDoc) -> bool {
    for other in row.dependencies.iter().filter_map(|other| state.row(other)) {
        if other.address().is_ok_and(|part| id.contains(part) && !sets_name(&other, part)) {
            return true;
        }
    }
    false
}

/// Returns the letters and digits of a name, in lower case.
pub(crate) fn letters(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase())
}

impl Entry {
    /// Says whether a deployment of the template fails while this leftover exists.
    pub(crate) fn takes_name(&self) -> bool {
        self.facts.takes_name.unwrap_or_else(|| self.likely_takes_name())
    }
}

/// Returns the warning that the next deployment will fail at the name of a leftover, if it will. It is for a run after which no
/// state records its retained resources.
pub fn name_warning(record: &RunRecord) -> Option<String> {
    let is_left = |id: &&String| record.resources.get(*id).is_some_and(|row| row.is_retained() && row.stay.shared.is_none());
    let orphans = record.traces.candidates.iter().filter(|it| it.has_entry() && it.facts.takes_name == Some(true));
    let mut names = Vec::new();
    let mut nested = "";
    for id in record.traces.fixed_names.iter().filter(is_left).chain(orphans.map(|orphan| &orphan.id)) {
        if nesting::is_nested(ResourceId::in_stack(&record.run.stack, id).stack) {
            nested = " No import restores the data of a nested stack.";
        }
        names.push(text::brief(nesting::logical_id_of(id), 40));
    }
    let listed = text::first(&names, MAX_NAMED, ", ");
    (!names.is_empty())
        .then(|| format!("the next deployment will fail at the name of {listed}.{nested} {}", Part::SeeRestoreHelp))
}
