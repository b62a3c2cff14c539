//! Reads what the guardrails need to know in addition to the states.

pub(crate) mod extended_rights;
pub(crate) mod own_resources;
pub(crate) mod protected;
