//! The one way in which a resource comes to stay: it gets its status and its reason together.

use ebb_model::{Code, Instant, Reason, RunResult, text};

use super::status::{IllegalTransition, reopening};
use crate::{ResourceRecord, RunRecord, Status};

impl ResourceRecord {
    /// Retains, blocks, skips or fails the resource. Nothing else retains one.
    pub(crate) fn settle(&mut self, to: Status, reason: Reason, why: &str, now: Instant) -> Result<(), IllegalTransition> {
        self.change(to, now)?;
        self.reason = Some(reason);
        self.message = Some(text::display(why)).filter(|message| !message.is_empty());
        Ok(())
    }

    /// Settles a resource whose delete has not begun. The result of a preflight check that is in flight does not count any more.
    pub(crate) fn settle_open(&mut self, to: Status, code: Code, why: &str, now: Instant) -> Result<(), IllegalTransition> {
        if self.is_open() {
            self.delete.goes_with_target = false;
            self.delete.started_at = Instant::EPOCH;
            self.delete.wave = 0;
        }
        if std::mem::take(&mut self.check.is_in_flight) {
            self.change(Status::Waiting, Instant::EPOCH)?;
        }
        self.settle(to, code.into(), why, now)
    }

    /// Forgets all that the run has decided about the resource. Fails if its delete is running, has succeeded or has failed.
    pub(crate) fn reopen(&mut self) -> Result<(), IllegalTransition> {
        reopening(self.status, self.delete.started_at.is_set())?;
        let ResourceRecord { resource_type, physical_id, construct_path, is_remnant, .. } = std::mem::take(self);
        *self = ResourceRecord { resource_type, physical_id, construct_path, is_remnant, ..ResourceRecord::default() };
        Ok(())
    }
}

impl RunRecord {
    /// Settles the resource `stack/LogicalId`, whose delete has not begun.
    pub fn settle(&mut self, id: &str, to: Status, code: Code, why: &str) {
        let Some(row) = self.resources.get_mut(id) else { return };
        let changed = row.settle_open(to, code, why, self.at);
        self.stop_if_illegal(id, changed);
    }

    /// Forgets all that the run has decided about a resource. If its delete is running, has succeeded or has failed, it stops the run.
    pub(crate) fn reopen(&mut self, id: &str) {
        let Some(row) = self.resources.get_mut(id) else { return };
        let changed = row.reopen();
        self.stop_if_illegal(id, changed);
    }

    /// Gives the run an error if `changed` is one, unless it has one already.
    /// An illegal change is a bug in Ebb. The run starts no more deletes, because one of them may be wrong.
    pub(crate) fn stop_if_illegal(&mut self, id: &str, changed: Result<(), IllegalTransition>) {
        if let Err(illegal) = changed {
            self.run_error.get_or_insert(RunResult::Error.because(format!("{id}: {illegal}")));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stored::record::{CheckRecord, DeleteRecord};

    #[test]
    fn only_a_resource_whose_delete_has_not_begun_can_be_reopened() {
        use Status::{Deleted, Failed, InFlight, InProgress, Retained, Skipped, Waiting};
        for (status, started_at, afterwards) in [
            (Retained, 0, Waiting),
            (Skipped, 0, Waiting),
            (Failed, 5, Failed),
            (InFlight, 5, InFlight),
            (InProgress, 5, InProgress),
            (Deleted, 0, Deleted),
        ] {
            let mut record = RunRecord::default();
            record.resources.insert(
                "Shop/Key".into(),
                ResourceRecord {
                    status,
                    delete: DeleteRecord { started_at: Instant::from_millis(started_at), ..DeleteRecord::default() },
                    ..ResourceRecord::default()
                },
            );
            record.reopen("Shop/Key");
            assert_eq!((record.resources["Shop/Key"].status, record.run_error.is_none()), (afterwards, afterwards == Waiting));
        }
    }

    #[test]
    fn to_retain_a_resource_whose_delete_has_begun_stops_the_run() {
        for (preflight, status) in [(true, Status::Retained), (false, Status::InFlight)] {
            let mut record = RunRecord::default();
            let row = ResourceRecord {
                status: Status::InFlight,
                check: CheckRecord { is_in_flight: preflight, ..CheckRecord::default() },
                ..ResourceRecord::default()
            };
            record.resources.insert("Shop/Orders".into(), row);
            record.settle("Shop/Orders", Status::Retained, Code::StillNeeded, "Api uses it");
            assert_eq!(record.resources["Shop/Orders"].status, status);
            let expected = (!preflight).then_some("Shop/Orders: a resource that is InFlight cannot become Retained");
            assert_eq!(record.run_error.as_ref().map(|error| error.message.as_str()), expected);
        }
    }
}
