//! What becomes of leftovers over several lives of stacks. Each story is judged by what exists in the simulated account, and has a
//! control that still goes.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod adoption;
mod attention;
mod choices;
mod dismissals;
mod endings;
mod grants;
mod journals;
mod key_use;
mod log_groups;
mod many;
mod moved_stacks;
mod needs;
mod older;
mod one_rule;
mod order;
mod other_copies;
mod overridden;
mod progress;
mod remembering;
mod retained_elsewhere;
mod rows;
mod saving;
mod survivors;
mod tidying;
mod undo;
mod unread;
mod unreadable_policies;
mod will_it_be_deleted;

use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

/// The options that delete what was retained only for others.
fn data() -> Value {
    json!({"deleteData": true})
}

/// The options that delete all leftovers.
fn all() -> Value {
    json!({"deleteData": true, "deleteRetained": true})
}

/// `options`, and one more.
fn and(mut options: Value, name: &str, value: impl Into<Value>) -> Value {
    options[name] = value.into();
    options
}

/// Deploys a stack and tears it down without options.
fn leave(story: &mut Story, stack: &str, parts: &[&Part]) {
    story.deploy(stack, parts);
    story.tear_down(stack, json!({}));
    story.check(!story.has_state(stack), "the stack ends");
}
