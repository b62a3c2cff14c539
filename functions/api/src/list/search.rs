//! Which stacks a word means in `ebb list` and `ebb history`. It is generous, so that no slip hides a stack. For that reason, no
//! command that changes something may use it.

use ebb_model::text::glob;
use ebb_model::{Result, RunResult, text};
use globset::GlobSet;

/// Upper and lower case are the same.
pub enum StackSearch {
    /// With `*` or `?`, for the whole name.
    Pattern(GlobSet),
    /// A part of the name or of the owner, in lower case.
    Text(String),
}

impl StackSearch {
    /// Reads a word as a pattern if it has `*` or `?`, and otherwise as a part of a name or an owner.
    pub fn parse(word: &str) -> Result<StackSearch> {
        if !word.contains(['*', '?']) {
            return Ok(StackSearch::Text(word.to_lowercase()));
        }
        let wrong =
            |_| RunResult::InvalidRequest.because(format!("{} is no pattern: write a name with * and ?", text::escaped(word)));
        glob::any_case(&[word.to_owned()]).map(StackSearch::Pattern).map_err(wrong)
    }

    /// Says whether the pattern matches the stack's whole name, or the text is a part of its name or its owner, in any case.
    pub fn finds(&self, stack: &str, owner: Option<&str>) -> bool {
        match self {
            StackSearch::Pattern(names) => names.is_match(stack),
            StackSearch::Text(part) => [stack].into_iter().chain(owner).any(|name| name.to_lowercase().contains(part)),
        }
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::Instant;
    use ebb_model::request::NameInSweep;

    use super::*;
    use crate::history::{HistoryFilter, HistoryRun, StackAt};

    #[test]
    fn the_list_and_the_history_find_the_same_stacks() {
        let (stack, owner) = ("Preview-PR-1210-login", "ana@example.com");
        let at = StackAt { stack: stack.into(), ..StackAt::default() };
        let run = HistoryRun { stack: Some(at), owner: Some(owner.into()), ..HistoryRun::default() };
        let execution = format!("20261217T133100000Z-0a0b0c0d-0.0-{stack}");
        for (word, is_found) in [
            (stack, true),
            ("1210", true),
            ("LOGIN", true),
            ("preview-*", true),
            ("Ana@", true),
            ("1211", false),
            ("PR-*", false),
        ] {
            let filter = HistoryFilter { name: Some(word.into()), ..HistoryFilter::default() };
            let in_history =
                filter.may_show_success("", Instant::EPOCH, &NameInSweep::parse(&execution).unwrap()) && filter.shows(&run);
            assert_eq!((StackSearch::parse(word).unwrap().finds(stack, Some(owner)), in_history), (is_found, is_found), "{word}");
        }
        assert!(StackSearch::parse("[*").is_err());
    }
}
