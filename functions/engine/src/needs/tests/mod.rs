//! Tests of the rule, apart from a run.

mod cut;
mod records;
mod shown_needs;
mod tables;
mod words;
