//! A dry run counts the stacks of `goesWith` as gone. AWS still has what they put into a container, so its check would find that.

use std::collections::BTreeSet;

use ebb_core::base::text;
use ebb_core::stays::neighbours::{How, Seen};
use ebb_core::{Preflight, RunRecord, Status};

/// The containers (`stack/LogicalId`) in which a stack of `goesWith` has something.
#[derive(Debug, Default)]
pub(crate) struct Emptied(BTreeSet<String>);

impl Emptied {
    pub(crate) fn by(seen: &[Seen]) -> Emptied {
        let needs = seen.iter().filter(|other| other.goes_too).flat_map(|other| &other.overlap.needs);
        Emptied(needs.filter(|(_, found)| found.how == How::Contents).map(|(id, _)| id.clone()).collect())
    }

    /// Leaves their checks to the teardown, and says so.
    pub(crate) fn apply(&self, record: &mut RunRecord) {
        for id in self.0.iter().filter(|_| record.run.dry_run) {
            let Some(row) = record.resources.get_mut(id) else { continue };
            if row.status == Status::Waiting && row.preflight_result.is_none() && ebb_types::has_preflight(&row.resource_type) {
                row.preflight_result = Some(Preflight::Clear);
                let warning = format!("only the teardown checks {id}, because another stack that goes still has something in it");
                record.warnings.push(text::display(&warning));
            }
        }
    }
}
