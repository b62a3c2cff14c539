//! The log groups of the resources that deployments have renamed or removed. A teardown only lists them. Such a resource may live on
//! elsewhere, and only the delete of a leftover asks AWS about that.

use std::collections::BTreeMap;

use ebb_model::Row;
use ebb_model::cdkd::history::Unrecorded;
use ebb_model::log_groups::{LOG_GROUP, LOG_RETENTION, written_by};

use super::named::names_of;
use crate::Node;
use crate::stored::record::{LogGroup, WhyLogsStay};

/// The names of the log groups that a resource is, retains or writes to.
pub fn log_groups_of(row: &Row) -> Vec<String> {
    match row.resource_type.as_str() {
        LOG_GROUP => Vec::from_iter(row.physical_id.clone()),
        LOG_RETENTION => names_of(row).into_iter().map(str::to_owned).collect(),
        _ => written_by(row).into_iter().filter(|log| log.is_used).map(|log| log.name).collect(),
    }
}

/// The groups that these old records tell of, by name.
pub fn earlier_log_groups(rows: Vec<Unrecorded>) -> BTreeMap<String, LogGroup> {
    let nodes: Vec<Node> = rows.into_iter().map(|seen| Node::new(&seen.stack, seen.row)).collect();
    let mut groups = BTreeMap::new();
    for (name, LogGroup { of: writer, expected, kept, contents, .. }) in LogGroup::all(&nodes, &[], BTreeMap::new()) {
        // A group that a state has recorded is a candidate itself.
        if expected && !matches!(kept, Some(WhyLogsStay::Recorded(_))) {
            let kept = kept.map(|_| WhyLogsStay::Earlier);
            groups.insert(
                name,
                LogGroup { of: writer, expected, kept, contents, is_of_earlier_deployment: true, ..LogGroup::default() },
            );
        }
    }
    groups
}
