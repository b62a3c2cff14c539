//! Opens the records of a sweep. Version 1 had other names for some fields.

use serde_json::Value;

use super::names::{GROUP_ROW, GROUP_STATUSES, SELECTION, rename_old_fields, to_todays_value};
use crate::stack_order::group::Group;
use crate::sweep::{RECORD_VERSION, Selection};

/// A sweep's selection of this or an earlier version. `None` if it cannot be read.
pub fn selection(body: &[u8]) -> Option<Selection> {
    let mut selection: Value = serde_json::from_slice(body).ok()?;
    rename_old_fields(Some(&mut selection), SELECTION);
    super::ages::spell_out(selection.get_mut("byPushes"));
    Some(Selection { record_version: RECORD_VERSION, ..serde_json::from_value(selection).ok()? })
}

/// A sweep's group of this or an earlier version. `None` if it cannot be read.
pub fn group(body: &[u8]) -> Option<Group> {
    let mut group: Value = serde_json::from_slice(body).ok()?;
    for row in group.get_mut("stacks")?.as_array_mut()? {
        rename_old_fields(Some(row), GROUP_ROW);
        to_todays_value(row.get_mut("status"), GROUP_STATUSES);
    }
    Some(Group { record_version: RECORD_VERSION, ..serde_json::from_value(group).ok()? })
}
