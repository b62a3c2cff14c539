//! The part of a sweep's mail about the leftovers that need attention.

use std::collections::BTreeSet;

use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::{StackReport, SweepOutput};
use ebb_model::text;
use ebb_model::text::count;

use super::body::{MAX_ENTRIES, Mail, filled};
use crate::advice::sweep::Commands;
use crate::leftovers::stuck_in_words;
use crate::view::Places;

pub(super) struct Calls<'a> {
    listed: Vec<StuckLeftover>,
    /// With those for which the output has had no room.
    all: usize,
    commands: Option<&'a Commands>,
}

impl<'a> Calls<'a> {
    /// Takes the leftovers that need attention out of the output, with the runs that have only checked them, so that the mail
    /// tells each once.
    pub(super) fn take(output: &mut SweepOutput, commands: Option<&'a Commands>) -> Calls<'a> {
        let mut listed = std::mem::take(&mut output.stuck);
        listed.sort_by(|one, other| place(one).cmp(&place(other)));
        let calls = Calls { listed, all: std::mem::take(&mut output.counts.stuck), commands };
        output.stacks.retain(|one| !(one.is_unchanged && calls.has(one)));
        calls
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all == 0
    }

    /// Says whether one of the listed leftovers belongs to this stack.
    pub(super) fn has(&self, one: &StackReport) -> bool {
        self.listed.iter().any(|left| place(left) == [&one.stack, &one.region, &one.account])
    }

    /// Returns the sentence that says how many stacks need attention for their leftovers, or `None` without a call.
    pub(super) fn verdict(&self) -> Option<String> {
        let stacks = BTreeSet::from_iter(self.listed.iter().map(place)).len().max(1);
        let at_least = if self.all > self.listed.len() { "At least " } else { "" };
        let need = if stacks == 1 { "needs" } else { "need" };
        (self.all > 0).then(|| format!("{at_least}{} {need} attention.", count(stacks, "stack")))
    }

    /// Adds the first `MAX_ENTRIES` leftovers to the mail, each with its commands, and counts the others.
    pub(super) fn write(&self, mail: &mut Mail) {
        if self.all == 0 {
            return;
        }
        let shown = &self.listed[..self.listed.len().min(MAX_ENTRIES)];
        let places = Places::among(shown.iter().map(|left| [left.region.as_str(), left.account.as_str()]));
        mail.gap();
        for left in shown {
            let owner = left.owner.as_ref().map(|owner| format!(" ({owner})")).unwrap_or_default();
            let mut words = text::display(&format!(
                "{}{}{owner}: {}",
                left.stack,
                places.suffix(&left.region, &left.account),
                stuck_in_words(left)
            ));
            for next in self.commands.map(|commands| commands.for_stuck(left).shortest()).unwrap_or_default() {
                mail.line(filled("", &format!("{words} {}:", next.effect)));
                mail.line(format!("  {}", next.command));
                words.clear();
            }
            if !words.is_empty() {
                mail.line(filled("", &words));
            }
        }
        if self.all > shown.len() {
            mail.line(format!("`ebb leftovers` shows {} more.", self.all - shown.len()));
        }
        mail.line("For one stack, `ebb leftovers` also says how to leave them in AWS.".to_owned());
    }
}

fn place(left: &StuckLeftover) -> [&String; 3] {
    [&left.stack, &left.region, &left.account]
}
