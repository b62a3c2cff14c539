//! Says what the record of a dry run foresees, and turns the record of a teardown into one of a dry run and back.

use ebb_model::{Result, RunResult};

use crate::retention::indexed_run::IndexedRun;
use crate::retention::write::shared;
use crate::{Graph, RunRecord, Status};

impl RunRecord {
    /// In a dry run that has ended: whether the teardown would pass its checks.
    pub fn would_begin(&self) -> bool {
        self.run.options.skip_guarded || self.resources.values().all(|row| row.guard().is_none())
    }

    /// Gives the resources of a dry run the statuses that they have when every delete has succeeded.
    pub fn delete_as_planned(&mut self) -> Result<()> {
        for (id, row) in self.resources.iter_mut().filter(|(_, row)| row.would_be_deleted()) {
            row.change(Status::Deleted, self.at).map_err(|illegal| RunResult::Error.because(format!("{id}: {illegal}")))?;
        }
        Ok(())
    }

    /// Returns the record of a teardown as that of a dry run, in which each delete is still to come. Even one that has failed
    /// may have emptied its bucket. A teardown settles its shared resources last, so foreseeing their fate needs the `graph`, and
    /// gives `None` without one.
    pub fn as_dry_run(&self, graph: Option<&Graph>) -> Option<RunRecord> {
        let mut record = self.clone();
        if record.resources.values().any(|row| row.stay.shared.is_some() && row.status == Status::Waiting) {
            IndexedRun::with(&mut record, graph?, shared::foresee);
        }
        record.run.dry_run = true;
        record.run_error = None;
        for row in record.resources.values_mut() {
            if row.delete.started_at.is_set() || matches!(row.status, Status::InFlight | Status::InProgress | Status::Deleted) {
                row.status = Status::Waiting;
            }
        }
        Some(record)
    }
}
