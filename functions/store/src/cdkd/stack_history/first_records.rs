//! Finds the first version of a state that has a resource. That shows whether a deployment or an import has brought it, also after
//! cdkd has deleted the events.
//!
//! The search halves the versions in each step, for all resources at once. So a hundred versions take seven steps.

use std::collections::BTreeSet;

use ebb_model::cdkd::history::{History, InVersion, Unproven};
use ebb_model::{Bucket, BucketError, StateDoc, Version};

use super::versions::BYTES_AT_ONCE;
use super::{Gaps, Versions};
use crate::at_once;

struct Search<'a> {
    resource: &'a Unproven,
    /// The versions of its state, the oldest first.
    versions: &'a [Version],
    /// The first version with the resource is among these positions.
    low: usize,
    high: usize,
    /// What the version at `high` says, once it is read.
    found: Option<InVersion>,
}

impl<'a> Search<'a> {
    /// Returns the version to read next, or `None` if the search has ended.
    fn next(&self) -> Option<&'a Version> {
        (self.low < self.high || self.found.is_none()).then(|| &self.versions[self.low.midpoint(self.high)])
    }

    /// Notes what that version has. `None` is one that Ebb cannot read, which ends the search without a proof.
    fn note(&mut self, state: Option<&StateDoc>) {
        let middle = self.low.midpoint(self.high);
        let found = match state {
            Some(state) => InVersion::find(&self.resource.row, state, middle == 0),
            // A rollback deletes a state that it has emptied.
            None if self.versions[middle].deleted_at.is_some() => InVersion::Missing,
            None => {
                (self.low, self.found) = (self.high, Some(InVersion::Recorded));
                return;
            }
        };
        if found == InVersion::Missing && middle < self.high {
            self.low = middle + 1;
        } else {
            (self.high, self.found) = (middle, Some(found));
        }
    }
}

impl Versions {
    /// Tells the `history` which of the `unproven` resources a deployment has brought into their state.
    pub async fn add_first_records(
        &self,
        history: &mut History,
        unproven: &[Unproven],
        bucket: &dyn Bucket,
    ) -> Result<(), BucketError> {
        let mut searches = Vec::new();
        for resource in unproven {
            let Some(versions) = self.by_stack.get(&resource.stack).filter(|versions| versions.len() > 1) else { continue };
            let has_it = |version: &Version| resource.version.as_ref().map_or(version.latest, |id| *id == version.id);
            if let Some(high) = versions.iter().rposition(has_it) {
                searches.push(Search { resource, versions, low: 0, high, found: None });
            }
        }
        let at_once_at_most = (BYTES_AT_ONCE / self.largest().max(1)).max(1) as usize;
        loop {
            let wanted = BTreeSet::from_iter(searches.iter().filter_map(Search::next).map(|version| (&version.key, &version.id)));
            if wanted.is_empty() {
                break;
            }
            let wanted = Vec::from_iter(wanted.into_iter().take(at_once_at_most));
            let answers = at_once(Vec::from_iter(wanted.iter().map(|(key, id)| bucket.get_version(key, id)))).await;
            for (read, answer) in wanted.into_iter().zip(answers) {
                let object = Gaps::default().unless_withheld(answer, "")?;
                let state = object.and_then(|object| StateDoc::parse_old_version(&object.body).ok());
                for search in &mut searches {
                    if search.next().is_some_and(|version| (&version.key, &version.id) == read) {
                        search.note(state.as_ref());
                    }
                }
            }
        }
        for search in searches.iter().filter(|search| search.found == Some(InVersion::JustSaved)) {
            history.add_first_record(&search.resource.row, search.versions[search.high].written_at);
        }
        Ok(())
    }
}
