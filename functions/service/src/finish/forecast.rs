//! The forecast of a dry run: the order of the deletes, and the typical time of the longest chain. If a state cannot be read,
//! there is no forecast.

use ebb_engine::lock::LockError;
use ebb_engine::{CriticalPath, Graph, ResourceRecord, RunRecord};
use ebb_model::cause::refusal::Locked;
use ebb_model::{Bucket, BucketErrorKind, Clock, Run, text};
use ebb_render::report::Forecast;
use ebb_store::cdkd::state_file;
use ebb_store::lock;

/// Returns the order of a dry run's deletes and the typical time of their longest chain, or `None` if a state cannot be read.
pub(crate) async fn forecast(bucket: &dyn Bucket, record: &RunRecord) -> Option<Forecast> {
    let graph = state_file::graph(bucket, record).await?;
    Some(Forecast {
        levels: levels(&graph, record),
        longest_path_seconds: CriticalPath::foreseen(&graph, record).longest().ceil() as u64,
    })
}

/// What a dry run says of a lock that would refuse the teardown now.
pub(crate) struct LockWarning {
    pub text: String,
    /// Set if it is the lock of a nested stack or of a parent.
    pub other_stack: Option<Locked>,
}

/// Returns a warning about a lock that would refuse the teardown now, or `None` if no lock is in the way. Several stacks start
/// only if none is locked, so a lock that Ebb cannot read counts, too.
pub(crate) async fn lock_warning(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Option<LockWarning> {
    match lock::in_the_way(bucket, clock, run).await {
        Ok(None) => None,
        Ok(Some((key, contention))) => {
            let other_stack =
                (key.stack != run.stack).then(|| Locked { stack: text::brief(&key.stack, 255), ..Locked::default() });
            Some(LockWarning { text: contention.warning(run, &key), other_stack })
        }
        Err(error) => {
            let why = if error.kind == BucketErrorKind::Denied { LockError::Denied.to_string() } else { error.to_string() };
            let text = text::display(&format!("the stack may be locked, because Ebb could not read its locks: {why}"));
            Some(LockWarning { text, other_stack: None })
        }
    }
}

/// Returns the IDs of the resources that the run would delete, wave by wave, and sorted within each wave.
fn levels(graph: &Graph, record: &RunRecord) -> Vec<Vec<String>> {
    let id = |node: usize| graph.nodes()[node].id.as_str();
    let is_kept = |row: &ResourceRecord| row.status.is_settled() || record.run.options.skip_guarded && row.guard().is_some();
    let waves = graph.waves(|node| record.resources.get(id(node)).is_none_or(|row| !is_kept(row)));
    let mut levels: Vec<Vec<_>> = waves.iter().map(|wave| wave.iter().map(|&node| text::display(id(node))).collect()).collect();
    levels.iter_mut().for_each(|ids| ids.sort_unstable());
    levels
}

#[cfg(test)]
mod tests {
    use ebb_engine::{Graph, Node, Status};
    use ebb_model::{Layout, StateDoc};
    use ebb_testing::records::{record, resource};
    use serde_json::json;

    #[test]
    fn a_resource_is_in_the_level_after_the_resources_that_need_it() {
        let row =
            |needs: &[&str]| json!({"physicalId": "x", "resourceType": "AWS::X::Y", "properties": {}, "dependencies": needs});
        let rows = json!({
            "Last": row(&[]), "Mid": row(&["Last"]), "First": row(&["Mid"]), "Free": row(&[]), "Kept": row(&["Under"]),
            "Under": row(&[]),
        });
        let body = json!({"version": 9, "stackName": "S", "region": "us-west-2", "resources": rows}).to_string();
        let doc = StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap();
        let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
        let mut record = record();
        record.resources.insert("S/Kept".into(), resource("AWS::X::Y", Status::Retained));
        assert_eq!(super::levels(&graph, &record), [vec!["S/First", "S/Free", "S/Under"], vec!["S/Mid"], vec!["S/Last"]]);
    }
}
