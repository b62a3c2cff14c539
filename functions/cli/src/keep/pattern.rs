//! Which stacks a pattern of `ebb keep` or `ebb release` takes. The sweep's own code reads and matches the pattern, so that a keep
//! takes each stack that a sweep with the same pattern could delete.
//!
//! For example, `Shop-pr-42-*` takes `Shop-pr-42-Api` in every region, but neither `Shop-pr-420-Api` nor `shop-pr-42-Api`.

#[cfg(test)]
mod tests;

use ebb_api::list::search::StackSearch;
use ebb_api::query::Place;
use ebb_engine::sweep::{Select, SweepRequest, Tree};
use ebb_model::id::nesting;
use ebb_model::{RunResult, StackRef, is_region, is_stack_name, text};
use ebb_render::actions::with_account;
use ebb_render::command::{Ebb, Verb};
use serde_json::json;

use crate::error::{Error, Result};

/// A message names so many stacks, and counts the others.
pub(super) const MOST_NAMES: usize = 3;

pub(super) fn is_pattern(word: &str) -> bool {
    word.contains(['*', '?'])
}

#[derive(Debug)]
pub(super) struct Pattern {
    pub(super) word: String,
}

/// The stacks among which a pattern chooses, and where they are.
pub(super) struct Candidates<'a> {
    /// A nested stack is among them only if it has outlived its root. A region is empty if Ebb does not know it.
    pub(super) stacks: Vec<StackRef>,
    /// That of `--stack-region`.
    pub(super) region: Option<&'a str>,
    pub(super) place: &'a Place,
    pub(super) account: &'a str,
    pub(super) ebb: Ebb,
}

/// The stacks that a command works on.
#[derive(Debug, Default)]
pub(super) struct Taken {
    /// In the order of the words, each once.
    pub(super) stacks: Vec<StackRef>,
    /// Why the patterns have not taken all that the person may mean. Each fails the command, but stops no stack.
    pub(super) misses: Vec<Error>,
}

impl Taken {
    pub(super) fn add(&mut self, stack: StackRef) {
        if !self.stacks.contains(&stack) {
            self.stacks.push(stack);
        }
    }

    /// Records why a pattern has not taken a stack, unless that error is recorded already.
    pub(super) fn miss(&mut self, error: Error) {
        if !self.misses.contains(&error) {
            self.misses.push(error);
        }
    }
}

impl Pattern {
    /// Reads a pattern, and accepts exactly what a sweep accepts.
    pub(super) fn parse(word: &str) -> Result<Pattern> {
        let sweep = json!({"name": "keep", "dryRun": true, "select": {"names": [word]}});
        if SweepRequest::parse(&sweep.to_string()).and_then(|sweep| sweep.locations("cdkd")).is_ok() {
            return Ok(Pattern { word: word.to_owned() });
        }
        let fix = if word.contains(',') {
            "separate patterns by spaces, without commas"
        } else {
            "write at most 255 letters, digits, hyphens and ~, with * and ?"
        };
        Err(Error::invalid(format!("\"{}\" is no pattern: {fix}", text::escaped(word))))
    }

    /// Adds the stacks that match, and a miss if none does, or if one cannot have a keep.
    pub(super) fn take(&self, candidates: &Candidates<'_>, taken: &mut Taken) {
        let mut matching = self.matching(&candidates.stacks);
        matching.retain(|stack| candidates.may_be_in_region(stack));
        if matching.is_empty() {
            taken.miss(self.no_match(candidates));
        }
        for stack in matching {
            if is_stack_name(&stack.stack) && is_region(&stack.region) {
                taken.add(stack.clone());
            } else {
                taken.miss(candidates.without_key(stack));
            }
        }
    }

    /// Returns the stacks whose names match, in every region.
    pub(super) fn matching<'a>(&self, stacks: &'a [StackRef]) -> Vec<&'a StackRef> {
        let select = Select { names: vec![self.word.clone()], ..Select::default() };
        let trees: Vec<Tree> = stacks.iter().map(|one| Tree::named(&one.stack, &one.region)).collect();
        select.matching(&trees).into_iter().map(|n| &stacks[n]).collect()
    }

    /// Returns the error for a pattern that takes no stack, with a hint if it matches in another region or case.
    fn no_match(&self, candidates: &Candidates<'_>) -> Error {
        let mut message = format!("no stack matches {}", self.word);
        if let Some(region) = candidates.region {
            message += &format!(" in {region}");
        }
        message = with_account(&message, candidates.account);
        let in_other_case = self.names_in_any_case(candidates);
        let mut list = Verb::List.with_name(&self.word);
        if !self.matching(&candidates.stacks).is_empty() {
            message += ". It matches in another region: change --stack-region, or leave it out";
        } else if !in_other_case.is_empty() {
            message += &format!(". Case matters in a pattern: did you mean {}?", text::first(&in_other_case, MOST_NAMES, ", "));
        } else {
            if nesting::is_nested(&self.word) {
                message += ". A nested stack is kept and released with its outermost parent: name that one";
            }
            list = Verb::List.alone();
        }
        let command = candidates.ebb.write_at(list, &candidates.place.request());
        Error::from_result(RunResult::StackNotFound, message).with_command("To see the names", command)
    }

    /// Returns the names of the candidates that the pattern would match if case did not matter.
    fn names_in_any_case(&self, candidates: &Candidates<'_>) -> Vec<String> {
        let mut names = Vec::new();
        let Ok(search) = StackSearch::parse(&self.word) else { return names };
        for one in &candidates.stacks {
            if search.finds(&one.stack, None) && candidates.may_be_in_region(one) && !names.contains(&one.stack) {
                names.push(one.stack.clone());
            }
        }
        names
    }
}

impl Candidates<'_> {
    /// Says whether the stack passes `--stack-region`. One whose region is unknown does.
    fn may_be_in_region(&self, stack: &StackRef) -> bool {
        self.region.is_none_or(|region| region == stack.region) || !is_region(&stack.region)
    }

    /// Returns the error for a matching stack that cannot have a keep. The key of a keep has the stack's name and region. The
    /// region of a legacy state is in its body, which can be unreadable.
    fn without_key(&self, stack: &StackRef) -> Error {
        let why = if is_stack_name(&stack.stack) {
            "Ebb cannot tell its region: repair its state, or deploy it again"
        } else {
            "that is no valid name of a stack: write a pattern that leaves it out"
        };
        let message = format!("{} matches, but nothing was changed for it, because {why}", stack.stack);
        Error::new(with_account(&message, self.account))
    }
}
