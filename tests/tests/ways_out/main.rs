//! A stack goes in one pass, or Ebb says why and offers an input that finishes it. These tests run the real functions on a
//! bucket in memory.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "tests")]

mod advice;
mod app;
mod aws;
mod causes;
mod cloudformation;
mod codes;
mod delete_retained;
mod denied_options;
mod last_failure;
mod leftovers;
mod named_resources;
mod refusals;
mod remnants;
mod shared;
mod shown_names;
mod unsettled;
