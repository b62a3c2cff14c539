//! Answers for an entry of an earlier release what today's entries say themselves.

use ebb_model::cdkd::state::Remnant;

use super::fixed_names::has_unique_name;
use crate::older_cdkd::adoption::ADOPTED;
use crate::stored::list::{Entry, Kind, LeftBy};

/// What an entry of an earlier release does not say. These guesses are never stored, so that no later run takes them for facts.
impl Entry {
    /// Whether a deployment of its template probably fails while it exists, judged by its type.
    pub(crate) fn likely_takes_name(&self) -> bool {
        let resource_type = self.resource_type.as_str();
        let is_named = has_unique_name(resource_type)
            && (!Remnant::has_unique_id(resource_type) || resource_type == "AWS::SecretsManager::Secret");
        self.kind == Kind::Retained && is_named && !ADOPTED.contains(&resource_type) && self.nested_stack().is_none()
    }

    /// Whether someone has dismissed it with a release that wrote no mark for that. The next run for leftovers writes the mark.
    pub fn lacks_dismissal_mark(&self) -> bool {
        self.dismissed && !self.has_dismissal_mark && self.needs_mark()
    }

    /// Whether only this entry, and no mark, says that a person wants its resource to stay.
    pub(crate) fn has_choice_without_mark(&self) -> bool {
        self.dismissed && !self.has_dismissal_mark || self.cause == Some(LeftBy::RetainResources) && self.saved_row.is_none()
    }
}
