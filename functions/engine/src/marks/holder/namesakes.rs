//! Compares dates to find out whether a choice is for the resource that has its name today, or for an earlier one.
//!
//! For example, someone deletes a table by hand, dismisses its entry, and deploys again. AWS dates the new table after the last
//! write of the mark, so the dismissal was not about this table.

use std::time::Duration;

use ebb_model::aws::S3_ROUNDING;
use ebb_model::cdkd::unique_id::agree;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Current, Instant, Row};

use crate::Node;
use crate::stored::mark::{Holder, HolderKind};

impl Node {
    /// Says whether an earlier choice retains this resource, and AWS can date the resource. If it turns out to be newer than the
    /// choice, the choice does not apply.
    pub fn may_be_newer_than_choice(&self) -> bool {
        self.is_adopted_after_choice() && self.row.to_date().is_some()
    }
}

impl Holder {
    /// Says whether this entry is a choice for data that someone may have restored under its name before. States and lists then
    /// still have the old unique ID, so only the date in AWS can show that a resource with this name is not the chosen one.
    pub(crate) fn may_be_for_restored(&self) -> bool {
        self.kind.is_choice() && self.resource_type != LOG_GROUP && self.row().to_date().is_some()
    }

    /// Says whether this entry records that someone has saved data. That also covers later data under its name, such as a table
    /// that is restored from a backup.
    pub(super) fn is_saving(&self) -> bool {
        self.kind == HolderKind::Request && ebb_catalog::parts::is_store(&self.resource_type)
    }

    /// Says whether this entry is a dismissal that was made before AWS created the `current` resource of `row`. `marked_at` is
    /// the last write of its mark, which no choice in it can be later than.
    pub fn is_choice_before(&self, row: &Row, region: &str, current: &Current, marked_at: Instant) -> bool {
        let has_its_id = current.unique_id.as_ref().zip(self.unique_id.as_ref()).is_some_and(|((_, now), own)| agree(now, own));
        let margin = S3_ROUNDING + Duration::from_secs(u64::from(ebb_catalog::find(&row.resource_type).dated_late));
        let is_newer = current.created_at.is_some_and(|at| at > marked_at + margin);
        self.kind == HolderKind::Dismissal && self.may_be(row, region) && !has_its_id && is_newer
    }
}
