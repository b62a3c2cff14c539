//! `destroyUnsettled` names the records whose resources a delete may have removed. cdkd's next deployment asks AWS about each, and
//! creates again what is gone. It refuses to deploy if it cannot ask, as about a custom resource, so the list must not be longer
//! than it has to be.
//!
//! <https://github.com/go-to-k/cdkd/blob/v0.390.2/src/state/destroy-unsettled.ts>

use std::borrow::Cow;
use std::collections::BTreeSet;

use serde_json::json;
use serde_json::value::to_raw_value;

use super::StateDoc;
use crate::Instant;

const FIELD: &str = "destroyUnsettled";

impl StateDoc {
    /// Returns the logical IDs that the state names as unsettled. `None` means that every record is, as after a `cdkd destroy` that
    /// was killed.
    pub fn unsettled(&self) -> Option<BTreeSet<String>> {
        match self.member(FIELD) {
            Some(marker) => serde_json::from_value(marker["inFlight"].clone()).ok(),
            None => Some(BTreeSet::new()),
        }
    }

    /// Returns the state in which exactly these records are unsettled since `at`. If every record is unsettled, that stays so.
    pub fn with_unsettled(&self, ids: &BTreeSet<String>, at: Instant) -> Cow<'_, StateDoc> {
        let mut state = Cow::Borrowed(self);
        if self.unsettled().is_none_or(|known| known == *ids) {
            return state;
        }
        if ids.is_empty() {
            state.to_mut().top.shift_remove(FIELD);
        } else if let Ok(marker) = to_raw_value(&json!({"since": at, "inFlight": ids})) {
            state.to_mut().top.insert(FIELD.to_owned(), marker);
        }
        state
    }
}
