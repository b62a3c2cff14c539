//! The log groups that the neighbours record, or that their resources write to.

use ebb_engine::Node;
use ebb_engine::log_groups::named::NamedLogs;
use ebb_engine::neighbours::{Need, NeighbourVerdict};
use ebb_model::log_groups::LOG_GROUP;
use ebb_store::{Content, IndexedState};

/// The log groups that these states record, use or write to.
pub(crate) fn named_logs<'a>(states: impl IntoIterator<Item = &'a IndexedState>) -> NamedLogs {
    let mut named = NamedLogs::default();
    for state in states {
        match &state.content {
            Content::Summary(entry) => {
                named.add(&entry.summary.log_groups);
                named.add_ties(&entry.summary.log_ties);
            }
            Content::Unparsed(body) => named.add_text(&String::from_utf8_lossy(body)),
            Content::Streamed(outline) => named.add_all(&outline.log_groups),
            Content::Withheld(_) => {}
        }
    }
    named
}

/// Retains the log groups that a state retains or uses by name, as `deleteLogs` does.
pub(super) fn retain_named_logs(verdict: &mut NeighbourVerdict, nodes: &[Node], named: &NamedLogs, region: &str) {
    let is_named = |node: &&Node| node.row.physical_id.as_deref().is_some_and(|name| named.contains(name, region));
    for node in nodes.iter().filter(|node| node.row.resource_type == LOG_GROUP).filter(is_named) {
        verdict.add_need(&node.id, Need::Retain("a state retains or uses it".to_owned()));
    }
}
