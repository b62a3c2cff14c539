//! Lets a dry run say where the last teardown has failed. For many types, such as those of Cloud Control, only the delete finds out
//! that something holds the resource. Without this warning the next plan would be clean again.
//!
//! It finds the failures through the stack's deployment events, in the last three teardowns that failed. The command and the
//! dashboard offer to retain such a resource.

use ebb_engine::{ResourceRecord, RunRecord, Status, migrate};
use ebb_model::cdkd::state::events::failed_teardowns;
use ebb_model::request::label;
use ebb_model::time::words;
use ebb_model::{Bucket, Caution, Run, text};
use ebb_store::at_once;

/// How many failed teardowns are read. The newest one may have been refused or stopped before it reached the resource.
const MOST_RUNS: usize = 3;
/// How many resources get a warning of their own.
const MOST_NAMED: usize = 3;
/// The most bytes of a cause.
const LONGEST_CAUSE: usize = 300;

/// The records of the stack's latest failed teardowns, the newest first.
#[derive(Default)]
pub(crate) struct FailedRuns(Vec<RunRecord>);

impl FailedRuns {
    /// Reads the records of the stack's last three failed teardowns for a dry run, and none for any other run. They only add a
    /// warning, so what cannot be read is left out. The `index` of the deployment events names the teardowns, and not the many
    /// dry runs, which have records, too.
    pub(crate) async fn read(bucket: &dyn Bucket, run: &Run, index: &[u8]) -> FailedRuns {
        if !run.dry_run {
            return FailedRuns::default();
        }
        let key = run.key();
        let paths: Vec<String> = failed_teardowns(index).iter().take(MOST_RUNS).map(|id| key.run_record(id)).collect();
        let reads: Vec<_> = paths.iter().map(|path| bucket.get(path)).collect();
        let objects = at_once(reads).await.into_iter().flatten().flatten();
        FailedRuns(objects.filter_map(|object| migrate::run_record(&object.body).ok()).collect())
    }

    /// Warns of the resources that the `plan` would delete, and whose delete has failed before.
    pub(crate) fn warn(&self, plan: &mut RunRecord) {
        let planned = plan.resources.iter().filter(|(_, row)| row.status == Status::Waiting);
        let (failed, mut warnings): (_, Vec<String>) =
            planned.filter_map(|(id, row)| Some((id.clone(), self.warning(id, row)?))).unzip();
        plan.remains.failed_before = failed;
        let more = warnings.len().saturating_sub(MOST_NAMED);
        warnings.truncate(MOST_NAMED);
        if more > 0 {
            warnings.push(format!("an earlier teardown also failed at {}", text::count(more, "more resource")));
        }
        plan.warn_all(Caution::MayFail, warnings);
    }

    /// Returns a warning about the latest teardown that failed at this very resource, or `None` if none did.
    fn warning(&self, id: &str, planned: &ResourceRecord) -> Option<String> {
        let has_failed = |row: &&ResourceRecord| {
            // A guard or a blocked resource gets no call, and the plan finds those itself.
            let was_tried = row.delete.started_at.is_set() && matches!(row.status, Status::Failed | Status::Skipped);
            was_tried && row.resource_type == planned.resource_type && row.physical_id == planned.physical_id
        };
        let (record, row) = self.0.iter().find_map(|record| Some((record, record.resources.get(id).filter(has_failed)?)))?;
        let cause = match (&row.reason, &row.message) {
            (Some(reason), Some(message)) => reason.with_message(message),
            (Some(reason), None) => reason.name().to_owned(),
            (None, message) => message.clone().unwrap_or_default(),
        };
        Some(text::display(&format!(
            "the teardown of {} failed at {}, and this one may fail there, too: {}",
            words::in_utc(row.delete.ended_at),
            text::brief(&label::resource(&record.run.stack, id, planned.construct_path.as_deref()), 100),
            text::shorten(&cause, LONGEST_CAUSE),
        )))
    }
}
