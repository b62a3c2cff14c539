//! What the check of a KMS key has found that it encrypts. [`crate::retention::key_use`] has the rule.

use std::collections::BTreeSet;

use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct KeyUse {
    /// Why the key stays, for people: `encrypts the DB snapshot saved`. `None` if it can go.
    pub why: Option<String>,
    /// The services that have the data for which it stays. Empty if it stays only for lack of an answer.
    pub data_in: BTreeSet<String>,
    /// Whether its aliases stay if it does, because a later run may find its data only by them.
    pub needs_aliases: bool,
    /// The resources whose deletes end its data, by their positions in the run record. Their names would not fit into a result.
    pub after: BTreeSet<usize>,
    /// The services that have not answered, although the stack names data of theirs.
    pub unanswered: BTreeSet<String>,
    /// The services that have withheld their lists, and hold nothing.
    pub withheld: BTreeSet<String>,
}

impl KeyUse {
    /// The services whose answers a later run needs, when nothing else names their data any more.
    pub(crate) fn services(&self) -> BTreeSet<String> {
        &self.data_in | &self.unanswered
    }

    /// Says whether the key stays only for lack of an answer.
    pub(crate) fn is_unanswered(&self) -> bool {
        self.why.is_some() && self.data_in.is_empty()
    }
}
