//! Says what has become of a preview. Its readers have set patterns and a few inputs, so these words name no sweep and no age.

pub mod comment;
mod ends;
mod row;
mod stays;
pub mod summary;
mod swept;
#[cfg(test)]
mod tests;
mod verdict;

use ebb_api::query::Place;
use ebb_model::{Instant, StackRef, text};
pub use ends::remainder_in_words;
pub use row::Row;
pub use swept::Swept;
pub use verdict::{Level, Outcome, Verdict};

use crate::command::{Ebb, NextCommand, Verb};

/// Makes the verdicts of one run.
pub struct Words {
    pub ebb: Ebb,
    pub place: Place,
    /// Whether the run is for one pull request. A run for all previews does not wait, and the next one comes by itself.
    pub is_close: bool,
    /// Whether it only shows what a run would do.
    pub is_plan: bool,
}

impl Words {
    /// Returns a command with these stacks for each of their regions.
    fn commands<'a>(&self, effect: &str, verb: Verb, stacks: impl IntoIterator<Item = &'a StackRef>) -> Vec<NextCommand> {
        let mut stacks = Vec::from_iter(stacks);
        stacks.retain(|stack| ebb_model::is_stack_name(&stack.stack) && ebb_model::is_region(&stack.region));
        stacks.sort_by_key(|stack| (&stack.region, &stack.stack));
        let mut commands = Vec::new();
        for in_region in stacks.chunk_by(|one, other| one.region == other.region) {
            let command = verb.alone().names(in_region.iter().map(|stack| stack.stack.as_str()));
            let request = ebb_model::Request { region: Some(in_region[0].region.clone()), ..self.place.request() };
            commands.push(NextCommand { effect: effect.to_owned(), command: self.ebb.write_at(command, &request) });
        }
        commands
    }
}

/// `Shop-pr-42-Api (us-east-1)`.
pub fn stack_in_words(stack: &StackRef) -> String {
    let region = if stack.region.is_empty() { "unknown region" } else { &stack.region };
    text::display(&format!("{} ({region})", stack.stack))
}

/// `Sat, 9 Jan 2027 at 09:00 UTC`. Comments and mails are read later, so "tomorrow" would become false.
fn date(at: Instant) -> String {
    ebb_model::time::words::in_utc(at)
}
