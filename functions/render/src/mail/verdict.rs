//! Whether a result needs attention. The first line of a mail and its kind both come from this answer.

use ebb_api::tone::Tone;

use crate::view::ResultView;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MailVerdict {
    NeedsAttention,
    HasWarnings,
    NothingToDo,
}

impl MailVerdict {
    /// Returns `NeedsAttention` if something has failed, is not saved or is left to do. Otherwise it depends on the warnings.
    pub(super) fn from_view(view: &ResultView) -> MailVerdict {
        let has_failed = view.outcome.tone() == Tone::Bad || view.problems.iter().any(|group| group.tone == Some(Tone::Bad));
        let can_continue = view.outcome.tone() != Tone::Good && !view.commands.is_empty();
        let has_unsaved = view.saving.iter().any(|group| group.tone != Some(Tone::Good));
        // Even a plan without a problem has a next step, which is to start the run.
        let has_step = view.next_step.is_some() && !view.is_plan;
        if has_failed || has_unsaved || can_continue || has_step {
            MailVerdict::NeedsAttention
        } else if view.warnings.is_empty() {
            MailVerdict::NothingToDo
        } else {
            MailVerdict::HasWarnings
        }
    }

    pub(super) fn words(self) -> &'static str {
        match self {
            MailVerdict::NeedsAttention => "This needs attention.",
            MailVerdict::HasWarnings => "Nothing has failed, but read the warnings below.",
            MailVerdict::NothingToDo => "You have nothing to do.",
        }
    }
}
