//! The data that a restore creates anew, because a teardown or a sweep of leftovers has deleted it.

use std::collections::BTreeMap;

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::request::label::{Named, ShortNames};

use super::last_life::LastLife;
use crate::RunRecord;
use crate::leftovers::noun;

/// Its members are lost with it, although their user pool may stay.
const GROUP_OF_USERS: &str = "AWS::Cognito::UserPoolGroup";

impl LastLife<'_> {
    /// Names, for people, the data of these teardowns that has left nothing behind and is in no state again.
    /// `teardowns` are those since the stack's last successful deployment. A later one lacks what an earlier one has deleted.
    pub fn comes_back_empty(&self, teardowns: &[RunRecord]) -> Vec<String> {
        let mut lost = BTreeMap::new();
        for (id, row) in teardowns.iter().flat_map(|record| &record.resources) {
            if is_data(&row.resource_type) && !self.has_data_of(id) {
                lost.insert(id, row);
            }
        }
        let stack = teardowns.first().map_or("", |record| record.run.stack.as_str());
        let names = ShortNames::among(stack, lost.iter().map(|(id, row)| Named::new(id, row.construct_path.as_deref())));
        lost.iter().map(|(id, row)| format!("{} {}", noun(&row.resource_type), names.short_name(stack, id))).collect()
    }
}

/// Whether a person needs to know that such a resource comes back empty. A new KMS key or log group is no surprise.
fn is_data(resource_type: &str) -> bool {
    let is_store = ebb_catalog::parts::is_store(resource_type) && ebb_catalog::can_hold_data(resource_type);
    is_store && resource_type != LOG_GROUP && !resource_type.starts_with("AWS::KMS::") || resource_type == GROUP_OF_USERS
}
