//! Says which deployments fit a closed pull request, and when its grace ends.
//!
//! For example, a pull request is closed on Monday at noon, with a grace of 24 hours. A deployment on Tuesday morning fits, and the
//! preview now stays until Wednesday morning. One on Thursday does not fit: someone may want the stack, or it is another repository's.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::cdkd::history::MOST_SKEW;
use ebb_model::pull_request::{Labelled, PullState};

/// GitHub ends a job on its own runners after six hours, so a deployment that was running at the close is over by then.
const LONGEST_JOB: Duration = Duration::from_hours(6);

pub(super) struct Dates {
    /// `None` if the preview has no grace.
    pub(super) grace_until: Option<Instant>,
    /// No deployment after this time fits.
    pub(super) fits_until: Instant,
    /// The deployments that do not fit. An earlier one than `fits_until` can be among them, if a label came after it.
    pub(super) too_late: BTreeSet<Instant>,
}

impl Dates {
    /// Follows the `pushes` of all stacks of a preview from its close on. Returns `None` for an open pull request.
    pub(super) fn after_close(
        state: PullState,
        grace: Duration,
        pushes: &BTreeSet<Instant>,
        labels: &[Labelled],
    ) -> Option<Dates> {
        let closed_at = state.closed_at()?;
        let can_be_reopened = matches!(state, PullState::Closed { .. });
        let mut dates = Dates { grace_until: None, fits_until: closed_at + LONGEST_JOB, too_late: BTreeSet::new() };
        if can_be_reopened {
            dates.start_grace(closed_at, grace);
        }
        for &push in pushes.range(closed_at..) {
            let is_under_label = labels.iter().any(|label| label.from <= push && label.until.is_none_or(|until| push <= until));
            if !is_under_label && push > dates.fits_until {
                dates.too_late.insert(push);
                continue;
            }
            // The events of a push date it by another clock than the name of their file does.
            dates.fits_until = dates.fits_until.max(if is_under_label { push + MOST_SKEW } else { push });
            if is_under_label || dates.grace_until.is_some() {
                dates.start_grace(push, grace);
            }
        }
        Some(dates)
    }

    fn start_grace(&mut self, at: Instant, grace: Duration) {
        // Without this condition, a clock that is a second behind GitHub's would make `grace: 0` wait for a night.
        if grace > Duration::ZERO {
            let until = at + grace;
            self.grace_until = Some(until);
            self.fits_until = self.fits_until.max(until);
        }
    }
}
