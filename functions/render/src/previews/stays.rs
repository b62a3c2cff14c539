//! The verdicts for a preview that stays whole.

use ebb_engine::previews::records::Attention;
use ebb_engine::previews::{Lock, OpenElsewhere, Preview, Stay};
use ebb_model::pull_request::KEEP_LABEL;
use ebb_model::{RunResult, StackRef, text};

use super::{Level, Outcome, Verdict, Words, date, stack_in_words};
use crate::command::Verb;

const TO_DELETE: &str = "If no one needs the preview, delete it with ebb destroy.";

impl Words {
    /// `expects_night` says whether a run for all previews is likely to come.
    pub fn stays(&self, stay: &Stay, preview: &Preview, expects_night: bool) -> Verdict {
        match stay {
            Stay::Open => Verdict::new(Outcome::Open, "stays: its pull request is open"),
            Stay::Labelled => {
                let sentence = "The first run after someone has removed the label deletes it.";
                let kept = Verdict::new(Outcome::Kept, format!("is kept: its pull request has the label {KEEP_LABEL}"));
                Verdict { public: sentence, ..kept.saying(Level::Notice, sentence) }
            }
            Stay::Kept { stack, who, until } => {
                let who = if who.is_empty() { "someone" } else { who };
                let details = text::display(&format!(
                    "{} is kept by {who}, so the whole preview stays. The first run after that deletes it.",
                    stack_in_words(stack)
                ));
                let kept = Verdict::new(Outcome::Kept, format!("is kept until {}", date(*until)));
                Verdict { public: "The first run after that deletes it.", ..kept.saying(Level::Notice, details) }
            }
            Stay::UnreadableKeep(stack) => Verdict::failed(
                RunResult::Refused,
                format!(
                    "Ebb cannot read the keep of {}, so that never expires. Remove it with ebb release.",
                    stack_in_words(stack)
                ),
            ),
            Stay::Grace { until, is_merged } => grace(&date(*until), *is_merged, expects_night),
            Stay::EndlessLock(stack) => Verdict::failed(
                RunResult::LockHeld,
                format!("The lock of {} never expires. If no deployment runs, remove it with ebb unlock.", stack_in_words(stack)),
            ),
            Stay::Locked { stack, lock } => self.locked(stack, lock),
            Stay::Ambiguous => Verdict::failed(RunResult::Refused, ambiguities(preview).join(" ")),
            Stay::NoDate(stack) => Verdict::failed(
                RunResult::Refused,
                format!(
                    "Ebb cannot tell when {} was last deployed. Run ebb list, which says what is wrong with its state.",
                    stack_in_words(stack)
                ),
            ),
            Stay::OpenElsewhere(other) => self.open_elsewhere(other, preview),
            Stay::DeployedBeforeOpening { stack, at } => {
                let why = "before the pull request was opened. It may be another repository's";
                self.doubtful(format!("{} was last deployed on {}, {why}.", stack_in_words(stack), date(*at)), preview)
            }
            Stay::DeployedTooLate { stack, at } => {
                let why = "more than six hours after the close, and neither within the grace nor under the label. Someone may want \
                           it, or it is another repository's";
                self.doubtful(format!("{} was last deployed on {}, {why}.", stack_in_words(stack), date(*at)), preview)
            }
        }
    }

    /// For the due part of a preview whose stacks in this other account stay whole.
    pub fn stays_with_account(&self, account: &str) -> Verdict {
        let details = format!("Its stacks in account {account} stay, and may need these. The first run after that deletes them.");
        let waiting = Verdict::new(Outcome::Waiting, "stays with its stacks in another account");
        Verdict { public: "The first run that may delete those deletes these, too.", ..waiting.saying(Level::Notice, details) }
    }

    fn locked(&self, stack: &StackRef, lock: &Lock) -> Verdict {
        let holder = match lock.holder.as_str() {
            _ if lock.is_of_ebb => "A teardown of Ebb",
            "" => "Someone",
            holder => holder,
        };
        let cause = text::display(&format!("{holder} holds the lock of {}", stack_in_words(stack)));
        if self.is_close {
            let details = format!("{cause}, so no stack was deleted. Run the job again when that has ended.");
            return Verdict::unanswered(RunResult::LockHeld, details);
        }
        let busy = Verdict::new(Outcome::Busy, "is skipped: it is being changed");
        Verdict { is_undecided: true, ..busy.saying(Level::Warning, format!("{cause}. The next run tries again.")) }
    }

    fn doubtful(&self, doubt: String, preview: &Preview) -> Verdict {
        Verdict {
            commands: self.commands("To delete it", Verb::Destroy, preview.own_stacks().map(|own| &own.stack)),
            public: "It stays until a person deletes it.",
            attention: Some(Attention::Dates),
            ..Verdict::new(Outcome::Doubtful, "stays: its dates do not fit")
                .saying(Level::Warning, format!("{doubt} {TO_DELETE}"))
        }
    }

    fn open_elsewhere(&self, other: &OpenElsewhere, preview: &Preview) -> Verdict {
        let doubt = text::display(&format!(
            "{} also belongs to pull request {} of {}, which is in use. That ends when that repository reports its close, or else on {}.",
            stack_in_words(&other.stack),
            other.number,
            other.repository,
            date(other.until)
        ));
        Verdict {
            headline: "stays: a pull request of another repository has the same stack".to_owned(),
            public: "It stays until that pull request is closed, or a person deletes it.",
            attention: Some(Attention::OtherRepository),
            ..self.doubtful(doubt, preview)
        }
    }
}

fn grace(until: &str, is_merged: bool, expects_night: bool) -> Verdict {
    let why = if is_merged { "it was deployed after the merge" } else { "its pull request can be reopened" };
    let waiting = Verdict::new(Outcome::Waiting, format!("stays until {until}, because {why}"));
    if expects_night {
        let sentence = "The first night after that deletes it. The label keep-preview keeps it for longer.";
        return Verdict { public: sentence, ..waiting.saying(Level::Notice, sentence) };
    }
    let details = "Only a run for all previews deletes it after that, and none has reported in the last three days. Check that the \
                   workflow has a schedule, is enabled, and makes no dry run. Or set --grace to 0.";
    Verdict {
        public: "No nightly run has reported in the last three days, so it may stay for longer.",
        attention: Some(Attention::NoNight),
        ..waiting.saying(Level::Warning, details)
    }
}

/// Returns a sentence for each stack that fits two numbers.
pub(super) fn ambiguities(preview: &Preview) -> Vec<String> {
    let mut sentences = Vec::new();
    for stack in preview.stacks.iter().filter(|stack| stack.is_ambiguous()) {
        let numbers = Vec::from_iter(stack.numbers.iter().map(u64::to_string)).join(" and ");
        let name = stack_in_words(&stack.stack);
        sentences.push(format!("{name} fits the pull requests {numbers}. Narrow the patterns, or delete it with ebb destroy."));
    }
    sentences
}
