//! A cdkd before 0.302.0 generates the same names in each life of a stack. So its next deployment fails at the name of a leftover, or
//! takes that over, and deletes it in a rollback.

use ebb_model::cdkd::history::BUCKET;
use ebb_model::cdkd::state::sets_name;
use ebb_model::{Row, text};

use crate::RunRecord;
use crate::leftovers::Update;
use crate::leftovers::fixed_names::{KEPT_OF_NAME, letters};
use crate::stored::list::{Entry, Kind, LeftBy};

/// An older cdkd takes an existing resource of these types for the one that it wanted to create.
pub(crate) const ADOPTED: [&str; 4] = ["AWS::Logs::LogGroup", "AWS::S3::Bucket", "AWS::SNS::Topic", "AWS::SQS::Queue"];
const MAX_NAMED: usize = 3;

/// Says whether such a cdkd fails to deploy `stack` while the resource `row` with the ID `id` exists.
pub(crate) fn collides(stack: &str, row: &Row, id: &str) -> bool {
    let generated: String = letters(stack).chain(letters(&row.logical_id)).take(KEPT_OF_NAME).collect();
    let is_generated = letters(id.rsplit([':', '/']).next().unwrap_or(id)).collect::<String>().starts_with(&generated);
    !ADOPTED.contains(&row.resource_type.as_str()) && (is_generated || sets_name(row, id))
}

impl Entry {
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
