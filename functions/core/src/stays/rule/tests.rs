//! Tests of the rule, apart from a run.

mod cut;
mod tables;
mod words;
