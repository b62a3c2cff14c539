//! Decides what a teardown does not delete: whole stacks that a guardrail or a keep protects, and single resources that something
//! else needs. [`causes`] is the place to begin: it has all causes for which a resource stays. [`rule`] says what stays with one.

pub mod advice;
pub mod candidates;
pub mod causes;
pub mod guardrails;
pub mod kept;
pub mod key_use;
pub mod leftovers;
pub mod marks;
pub mod neighbours;
pub mod rule;
pub mod saving;
pub mod self_protection;
