//! A message consists of parts, and each reader words them for its own people. For example, the console shows the field `deleteData`
//! and a logical ID, where the command shows `--delete-data` and a construct path.
//!
//! Outputs, records and reports have a message as one sentence, in the words for the console. [`stored`] finds its parts again.

mod flags;
mod stored;
#[cfg(test)]
mod tests;

use std::fmt;

use crate::request::label::ShortNames;
use crate::text;

/// A part displays as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part<'a> {
    Text(&'a str),
    /// What a person has written, such as the reason of a keep. No word of it is a field.
    Words(&'a str),
    /// A field of a request.
    Field {
        stored: &'a str,
        flag: &'static str,
    },
    /// The ID of a resource that has a short name.
    Resource {
        stored: &'a str,
        short_name: &'a str,
    },
    /// The advice to start again for another stack. It has the JSON that follows `"stack":`, and ends its message.
    StartAgainFor(&'a str),
    /// The advice for a lock whose holder does not run any more. It has the way to remove the lock, and ends its message.
    IfHolderIsDead(&'a str),
    /// Says how to turn the dry run of the sweep with this name into a real one.
    ConfirmSweep(&'a str),
    /// Warns that a next input lacks the `deleteRetained` of the last request.
    AddDeleteRetained,
    /// Ends each warning about retained names. It is stored as [`RestoreHelp::Command`].
    SeeRestoreHelp,
}

/// Says where a reader learns what a restore can bring back. Neither promises anything, because no import restores nested data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RestoreHelp {
    #[default]
    Command,
    /// For a reader for whom `ebb restore` does not work.
    Guide,
}

impl RestoreHelp {
    pub fn words(self) -> &'static str {
        match self {
            RestoreHelp::Command => stored::SEE_RESTORE_HELP,
            RestoreHelp::Guide => "See docs/guide/get-a-stack-back.md for what can come back",
        }
    }
}

impl fmt::Display for Part<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Part::Text(stored) | Part::Words(stored) | Part::Field { stored, .. } | Part::Resource { stored, .. } => {
                f.write_str(stored)
            }
            Part::StartAgainFor(json) => write!(f, "{}{json}", stored::START_AGAIN_FOR),
            Part::IfHolderIsDead(way) => write!(f, "{}{way}", stored::IF_HOLDER_IS_DEAD),
            Part::ConfirmSweep(name) => write!(f, "{}{name}{}", stored::BEFORE_SWEEP, stored::AFTER_SWEEP),
            Part::AddDeleteRetained => f.write_str(stored::ADD_DELETE_RETAINED),
            Part::SeeRestoreHelp => f.write_str(stored::SEE_RESTORE_HELP),
        }
    }
}

/// Words a stored message for a person who uses the command. The result is safe to display, and not shortened.
pub fn with_flags(message: &str) -> String {
    with_flags_and_help(message, RestoreHelp::Command)
}

/// Words a stored message like [`with_flags`], and sends its reader to `help` for a restore.
pub fn with_flags_and_help(message: &str, help: RestoreHelp) -> String {
    let line = Vec::from_iter(message.split_whitespace().map(text::display)).join(" ");
    let mut shown = String::new();
    for part in stored::parts(&line, None) {
        shown += match part {
            Part::Text(words) | Part::Words(words) | Part::Resource { stored: words, .. } => words,
            Part::Field { flag, .. } => flag,
            // The words before these, or a command after them, say the same without JSON.
            Part::StartAgainFor(_) | Part::IfHolderIsDead(_) => "",
            // The command confirms by itself.
            Part::ConfirmSweep(_) => "without --dry-run",
            Part::AddDeleteRetained => " (add --delete-retained again, or what a DeletionPolicy retains stays)",
            Part::SeeRestoreHelp => help.words(),
        };
    }
    shown
}

/// Words the effect of a next input for a command that has `--delete-retained`, so that it does not ask for that again.
pub fn with_delete_retained(effect: &str) -> String {
    let mut shown = String::new();
    for part in stored::parts(effect, None) {
        if part != Part::AddDeleteRetained {
            shown += &part.to_string();
        }
    }
    shown
}

/// Words a message about `stack` with the short names of its resources.
pub fn with_short_names(message: &str, stack: &str, names: &ShortNames) -> String {
    let mut shown = String::new();
    for part in stored::parts(message, Some(stored::Resources { stack, names })) {
        match part {
            Part::Resource { short_name, .. } => shown += &text::display(short_name),
            other => shown += &other.to_string(),
        }
    }
    shown
}

/// Returns a person's words as a message stores them. They get quotation marks only if a reader would otherwise take some of them for
/// another part.
pub fn verbatim(words: &str) -> String {
    if stored::is_plain(words) { words.to_owned() } else { format!("{}{words}{}", stored::QUOTE, stored::END_OF_QUOTE) }
}
