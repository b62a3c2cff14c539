//! Tells from a state what its cdkd could not do yet. A state does not have the version of cdkd.

use crate::StateDoc;

/// The schema of cdkd 0.302.0, which has brought the `stackInstanceId`.
const WITH_INSTANCE_ID: u64 = 13;
/// cdkd records `terminationProtection` since 0.303.0. It writes the schema before this one since 0.302.0.
const SURE_TO_SHOW_PROTECTION: u64 = 14;

impl StateDoc {
    /// Whether its cdkd generates other names for each life of a stack.
    pub fn has_names_of_its_life(&self) -> bool {
        self.version >= Some(WITH_INSTANCE_ID) || self.member("stackInstanceId").is_some_and(|id| id.is_string())
    }

    /// Whether its cdkd may be too old to record `terminationProtection`.
    pub fn may_hide_protection(&self) -> bool {
        self.version < Some(SURE_TO_SHOW_PROTECTION) && self.member("terminationProtection").is_none()
    }
}
