//! The entries that stacks have in the notifications of one bucket. CDK's handler can remove those of another stack.

use ebb_model::Row;
use ebb_model::cdkd::identity::{Hash, hash};
use ebb_model::cdkd::resource::is_true;
use serde_json::Value;

const NOTIFICATIONS: &str = "Custom::S3BucketNotifications";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entries {
    pub(super) bucket: String,
    /// Only those with this `StackId`. Without a recorded one, this is the logical ID, of which cdkd has made it. `None` for all.
    stack_id: Option<String>,
}

impl Entries {
    /// Returns the entries that a `Custom::S3BucketNotifications` has, or `None` for another type or without a bucket's name.
    pub(super) fn from_row(row: &Row) -> Option<Entries> {
        if row.resource_type != NOTIFICATIONS {
            return None;
        }
        let bucket = row.properties.get("BucketName").and_then(Value::as_str)?;
        let stack_id = row.handler_stack_id.as_ref().unwrap_or(&row.logical_id);
        Some(Entries { bucket: bucket.to_owned(), stack_id: Some(stack_id.clone()) })
    }

    /// The entries that its handler removes. If its stack has created the bucket, these are all.
    pub(super) fn removed_by(row: &Row) -> Option<Entries> {
        let is_managed = row.properties.get("Managed").is_none_or(|managed| is_true(Some(managed)));
        let mut entries = Entries::from_row(row)?;
        if is_managed {
            entries.stack_id = None;
        }
        Some(entries)
    }

    /// Says whether these entries include `other`: they are on the same bucket, and are all of them or have the same `StackId`.
    pub(super) fn include(&self, other: &Entries) -> bool {
        self.bucket == other.bucket && (self.stack_id.is_none() || self.stack_id == other.stack_id)
    }

    /// Hashes the bucket's notifications for the index, whoever's entries these are.
    pub(super) fn hash(&self) -> Hash {
        hash([NOTIFICATIONS, &self.bucket])
    }
}
