//! Finds the retained resources whose names the next deployment of the stack will ask for again.
//!
//! | The name of the resource | cdkd before 0.302.0 | Since then |
//! | --- | --- | --- |
//! | is generated | collides | is not asked for again |
//! | is in the template | collides | collides |
//!
//! The older cdkd takes a bucket, a log group, a queue or a topic over instead.

use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::history::BUCKET;
use ebb_model::cdkd::state::{Origin, sets_name};
use ebb_model::id::nesting;
use ebb_model::{ResourceId, Row, StateDoc, text};

use super::{Entry, Kind, LeftBy, Update};
use crate::RunRecord;

/// An older cdkd takes an existing resource of these types for the one that it wanted to create.
pub(crate) const ADOPTED: [&str; 4] = ["AWS::Logs::LogGroup", "AWS::S3::Bucket", "AWS::SNS::Topic", "AWS::SQS::Queue"];
/// Several resources of these types can have the same name.
const LABELS: [&str; 3] = ["AWS::Cognito::UserPool", "AWS::Cognito::IdentityPool", "AWS::Route53::HostedZone"];
/// cdkd shortens a long name, but not to fewer letters and digits than this.
const KEPT_OF_NAME: usize = 16;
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
    if state.has_names_of_its_life() {
        // A rollback has deleted the function, so only the name of its log group shows that cdkd has generated it.
        let start: String = letters(stack).take(KEPT_OF_NAME).collect();
        let is_of_function =
            id.strip_prefix("/aws/lambda/").is_some_and(|name| String::from_iter(letters(name)).starts_with(&start));
        if is_of_function && state.row(&row.logical_id).is_none() {
            return false;
        }
        return sets_name(row, id) && !has_generated_name_of_other(row, id, state);
    }
    let generated: String = letters(stack).chain(letters(&row.logical_id)).take(KEPT_OF_NAME).collect();
    let is_generated = letters(id.rsplit([':', '/']).next().unwrap_or(id)).collect::<String>().starts_with(&generated);
    !ADOPTED.contains(&row.resource_type.as_str()) && (is_generated || sets_name(row, id))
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
fn letters(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase())
}

impl Entry {
    /// Says whether a deployment of the template fails while this leftover exists.
    pub(crate) fn takes_name(&self) -> bool {
        self.facts.takes_name.unwrap_or_else(|| self.likely_takes_name())
    }

    /// Says whether the leftover is a bucket that an older cdkd takes over, and that its template lets a rollback delete.
    pub fn is_exposed_to_push(&self) -> bool {
        let is_only_needed = matches!(self.facts.usual_cause.or(self.cause), Some(LeftBy::NeededByStack | LeftBy::NeededByData));
        let has_delete = is_only_needed || self.facts.is_retained_for_others;
        self.kind == Kind::Retained && self.resource_type == BUCKET && has_delete && !self.takes_name()
    }
}

/// This advice follows the names of buckets that are [exposed](Entry::is_exposed_to_push).
pub const EXPOSED_TO_PUSH: &str =
    "cdkd before 0.302 takes it over, and deletes it in a rollback. First import it, or give it RemovalPolicy.RETAIN";

/// Returns the warning for a teardown that has left saved buckets which the next push can delete.
pub fn push_warning(record: &RunRecord) -> Option<String> {
    let mut names = Vec::new();
    for entry in Update::from_record(record).left.iter().filter(|entry| entry.is_saved() && entry.is_exposed_to_push()) {
        names.push(text::brief(&entry.physical_id, 63));
    }
    let listed = text::first(&names, MAX_NAMED, ", ");
    (!names.is_empty())
        .then(|| format!("a deployment can delete the saved bucket {listed}: {EXPOSED_TO_PUSH}. `ebb restore` imports it"))
}

/// Every warning about retained names ends with this sentence. It promises nothing, because no import restores nested data.
pub const WAYS_BACK: &str = "`ebb restore` says what can come back";
/// A view says this instead if that command does not work for its reader.
pub const WAYS_BACK_IN_GUIDE: &str = "See docs/guide/get-a-stack-back.md for what can come back";

/// Returns the warning that the next deployment will fail at the name of a leftover, if it will. It is for a run after which no
/// state records its retained resources.
pub fn name_warning(record: &RunRecord) -> Option<String> {
    let is_left = |id: &&String| record.resources.get(*id).is_some_and(|row| row.is_retained() && row.shared.is_none());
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
    (!names.is_empty()).then(|| format!("the next deployment will fail at the name of {listed}.{nested} {WAYS_BACK}"))
}
