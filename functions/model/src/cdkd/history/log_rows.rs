//! The old records that tell of a log group which today's records do not, such as that of a function before it was renamed.

use std::collections::{BTreeMap, BTreeSet};

use super::Unrecorded;
use crate::{Instant, Row};

/// The names of the log groups that a resource is, retains or writes to.
pub(crate) type LogGroupsOf = fn(&Row) -> Vec<String>;

#[derive(Default)]
pub(super) struct LogRows {
    groups_of: Option<LogGroupsOf>,
    recorded: BTreeSet<String>,
    /// The last record of each type that has these groups.
    rows: BTreeMap<(String, Vec<String>), Unrecorded>,
}

impl LogRows {
    pub(super) fn new(groups_of: Option<LogGroupsOf>) -> LogRows {
        LogRows { groups_of, ..LogRows::default() }
    }

    fn groups(&self, row: &Row) -> Vec<String> {
        self.groups_of.map(|groups_of| groups_of(row)).unwrap_or_default()
    }

    /// Notes the log groups that a record of today tells of, so that no old record is stored only for them.
    pub(super) fn add_recorded(&mut self, row: &Row) {
        self.recorded.extend(self.groups(row));
    }

    /// Stores an old record if it tells of a log group that today's records do not.
    pub(super) fn add(&mut self, stack: &str, row: &Row, seen_at: Instant) {
        let groups = self.groups(row);
        if groups.iter().any(|name| !self.recorded.contains(name)) {
            let seen = Unrecorded { seen_at, is_only_for_logs: true, ..Unrecorded::new(stack, row.clone()) };
            self.rows.insert((row.resource_type.clone(), groups), seen);
        }
    }

    pub(super) fn into_rows(self) -> impl Iterator<Item = Unrecorded> {
        self.rows.into_values()
    }
}
