//! What a sweep needs to know about the values of a tag. The index stores this for every tag, because it does not know which one
//! a sweep will name. So it has no text of a value: only a date, a length of time and a hash.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::Instant;
use crate::json::is_default;
use crate::time::age::NoDuration;
use crate::time::date::NoDate;
use crate::time::{age, date};

/// A hash of a tag's key and value.
pub type ValueHash = u64;
/// Stands for the hash if the resources have different values, or a masked one.
pub const NO_SINGLE_VALUE: ValueHash = 0;

/// The values that one or more resources have in a tag.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TagValues {
    /// The latest of the dates.
    pub date: Option<Instant>,
    /// Why one of the values is no date.
    pub no_date: Option<NoDate>,
    /// The longest of the lifetimes, in seconds.
    pub lifetime: Option<u64>,
    /// Why one of the values is no lifetime.
    pub no_lifetime: Option<NoDuration>,
    /// `None` if no resource has the tag.
    pub hash: Option<ValueHash>,
}

impl TagValues {
    /// The tag of one resource. CloudFormation makes a text of a number or a boolean.
    pub fn from_tag(key: &str, value: Option<&Value>) -> TagValues {
        let text = match value {
            Some(Value::String(text)) => text.clone(),
            Some(value @ (Value::Number(_) | Value::Bool(_))) => value.to_string(),
            None | Some(Value::Null) => String::new(),
            Some(_) => return TagValues::unknown(NoDate::NotADate, NoDuration::NotADuration),
        };
        if crate::cdkd::resource::is_masked(&text) {
            return TagValues::unknown(NoDate::Masked, NoDuration::Masked);
        }
        let (date, lifetime) = (date::end_of(&text), age::seconds(&text));
        let hash = Some(hash(key, &text));
        TagValues { date: date.ok(), no_date: date.err(), lifetime: lifetime.ok(), no_lifetime: lifetime.err(), hash }
    }

    /// Returns the values of a tag that Ebb cannot read, with the reasons why it is no date and no lifetime.
    fn unknown(no_date: NoDate, no_lifetime: NoDuration) -> TagValues {
        TagValues { no_date: Some(no_date), no_lifetime: Some(no_lifetime), hash: Some(NO_SINGLE_VALUE), ..TagValues::default() }
    }

    /// Merges the values of two resources: the later date, the longer lifetime, and the hash unless the two differ.
    pub fn and(self, other: TagValues) -> TagValues {
        TagValues {
            date: self.date.max(other.date),
            no_date: self.no_date.into_iter().chain(other.no_date).min(),
            lifetime: self.lifetime.max(other.lifetime),
            no_lifetime: self.no_lifetime.into_iter().chain(other.no_lifetime).min(),
            hash: self.hash.into_iter().chain(other.hash).reduce(|one, other| if one == other { one } else { NO_SINGLE_VALUE }),
        }
    }

    /// Says whether the tag looks like one of the whole stack: it has a date, a lifetime, or the same value everywhere.
    /// Others, such as `Name`, differ from resource to resource.
    pub fn may_choose_a_stack(&self) -> bool {
        self.date.is_some() || self.lifetime.is_some() || self.hash != Some(NO_SINGLE_VALUE)
    }
}

/// Hashes a tag's key and its trimmed value to 52 bits of SHA-256: too many for two values to be taken for each other, and few
/// enough for every reader of JSON.
pub fn hash(key: &str, value: &str) -> ValueHash {
    let digest = Sha256::new().chain_update(key).chain_update([0]).chain_update(value.trim()).finalize();
    (digest.iter().take(8).fold(0, |hash, byte| hash << 8 | u64::from(*byte)) >> 12).max(NO_SINGLE_VALUE + 1)
}
