//! Decides what a teardown does not delete: whole stacks that a guardrail or a keep protects, and single resources that something
//! else needs. [`causes`] is the place to begin: it has all causes for which a resource stays. [`rule`] says what stays with one.

#[doc(hidden)]
pub mod advice;
#[doc(hidden)]
pub mod candidates;
pub mod causes;
pub mod guardrails;
pub mod kept;
#[doc(hidden)]
pub mod key_use;
pub mod leftovers;
#[doc(hidden)]
pub mod marks;
pub mod neighbours;
pub mod rule;
#[doc(hidden)]
pub mod saving;
pub mod self_protection;
