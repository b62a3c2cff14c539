//! What this run changed for a delete and did not undo: a deletion protection that is off, a cluster that runs.

use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::text;

pub(crate) const WHAT: &str = "this run switched its deletion protection off and did not switch it on again";
const RUNNING: &str = "this run started the stopped cluster for its delete, and it still runs: stop it, or tear down again";

/// Says whether this run has switched the resource's deletion protection off, and has neither deleted it nor switched that on
/// again.
pub(crate) fn is_unprotected(row: &ResourceRecord) -> bool {
    row.status != Status::Deleted && row.delete.callback_context.is_unprotected()
}

/// Returns a warning for each deletion protection that the run has left off, and for each cluster that it has left running.
pub fn warnings(record: &RunRecord) -> Vec<String> {
    let rows = record.resources.iter().chain(&record.traces.log_deletes).filter(|(_, row)| is_unprotected(row));
    let running = record.clusters_left_running().into_iter().map(|id| format!("{}: {RUNNING}", text::display(id)));
    rows.map(|(id, _)| format!("{}: {WHAT}", text::display(id))).chain(running).collect()
}

#[cfg(test)]
mod tests {
    use ebb_engine::stored::record::DeleteRecord;
    use ebb_model::provider::progress::Protection;
    use ebb_model::{CallbackContext, Instant};
    use ebb_testing::records::{record, resource};

    use super::*;

    #[test]
    fn only_existing_resources_without_their_protection_are_reported() {
        let removed = Some(Protection::Removed { at: Instant::from_millis(1), was: "on".into() });
        for (status, protection, reported) in [
            (Status::Failed, removed.clone(), true),
            (Status::InProgress, removed.clone(), true),
            (Status::InFlight, removed.clone(), true),
            (Status::Deleted, removed, false),
            (Status::Failed, Some(Protection::Restored), false),
            (Status::Failed, None, false),
        ] {
            let mut record = record();
            let callback_context = CallbackContext { protection, ..CallbackContext::default() };
            let row = ResourceRecord {
                delete: DeleteRecord { callback_context, ..resource("AWS::DynamoDB::Table", status).delete },
                ..resource("AWS::DynamoDB::Table", status)
            };
            record.resources.insert("S/Table".into(), row);
            let expected = if reported { vec![format!("S/Table: {WHAT}")] } else { Vec::new() };
            assert_eq!(warnings(&record), expected, "{status:?}");
        }
    }
}
