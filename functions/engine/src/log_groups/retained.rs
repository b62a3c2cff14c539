//! How `deleteLogs` finds the list of another stack that has retained a log group, without reading all lists.
//!
//! For example, the name `/aws/lambda/Shop-Api` leads to the list of `Shop`. If any other stack retains that group, it says so in
//! the group's mark. So an ordinary preview writes no such mark.

use ebb_model::cdkd::state::bare_row;
use ebb_model::log_groups::{LOG_GROUP, LogContents, contents_by_name};

use crate::stored::record::WhyLogsStay;
use crate::{Graph, Node, ResourceRecord, RunRecord};

/// The stacks after which cdkd may have named the writer of this group.
pub fn stacks_in_log_name(name: &str) -> Vec<&str> {
    let writer = name.trim_end_matches("/performance").rsplit('/').next().unwrap_or_default();
    writer.match_indices('-').map(|(at, _)| &writer[..at]).filter(|stack| !stack.is_empty()).collect()
}

/// The groups that the run retains, and whose names do not lead to its list.
pub fn retained_logs_to_mark(record: &RunRecord, graph: &Graph) -> Vec<Node> {
    let listed = &record.traces.listed;
    let mut groups = Vec::new();
    for node in graph.nodes().iter().filter(|node| node.row.resource_type == LOG_GROUP) {
        let stays = record.resources.get(&node.id).is_some_and(ResourceRecord::is_retained);
        let is_retained = listed.entries.get(&node.id).is_none_or(|entry| entry.retains_log_group());
        if stays && is_retained && !listed.adopted.contains(&node.id) && !record.is_leftover_gone(&node.id) {
            groups.push(node.clone());
        }
    }
    for (name, group) in &record.traces.log_groups {
        if matches!(group.kept, Some(WhyLogsStay::LogRetention(_) | WhyLogsStay::RetainedElsewhere)) {
            groups.push(Node { id: group.of.clone(), ..Node::new(&record.run.stack, bare_row("Logs", LOG_GROUP, name)) });
        }
    }
    groups.retain(|group| {
        let name = group.row.physical_id.as_deref().unwrap_or_default();
        contents_by_name(name) == Some(LogContents::Own) && !stacks_in_log_name(name).contains(&record.run.stack.as_str())
    });
    groups
}
