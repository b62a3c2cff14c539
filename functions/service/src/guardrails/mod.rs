//! Reads what the guardrails need to know besides the states.

pub(crate) mod extended_rights;
pub(crate) mod protected;
