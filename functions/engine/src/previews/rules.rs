//! Decides whether a preview is due. One stack decides about the whole preview, because a running deployment can begin to need any
//! of the others.

use std::time::Duration;

use ebb_model::pull_request::{Labelled, PullRequest, PullState};
use ebb_model::request::MadeWithin;
use ebb_model::{Instant, StackRef};

use super::dates::Dates;
use super::preview::{Lock, OpenElsewhere, Preview};

/// All that counts besides the preview and GitHub's answer.
#[derive(Clone, Debug, Default)]
pub struct Terms {
    /// How long a preview stays whole after a close without a merge.
    pub grace: Duration,
    pub now: Instant,
    /// When the pull request had the label. It matters only for a preview that [`has_later_pushes`].
    pub labels: Vec<Labelled>,
    pub open_elsewhere: Option<OpenElsewhere>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// Its own stacks may be deleted. What a deployment has made within these dates is the preview's.
    Due(MadeWithin),
    Stays(Stay),
}

/// Why a whole preview stays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stay {
    Open,
    Labelled,
    OpenElsewhere(OpenElsewhere),
    Kept {
        stack: StackRef,
        who: String,
        until: Instant,
    },
    UnreadableKeep(StackRef),
    Grace {
        until: Instant,
        /// A merged pull request has a grace only after a deployment under the label.
        is_merged: bool,
    },
    EndlessLock(StackRef),
    Locked {
        stack: StackRef,
        lock: Lock,
    },
    /// Each of its stacks also fits another pull request.
    Ambiguous,
    /// Ebb cannot tell when the stack was last deployed.
    NoDate(StackRef),
    DeployedBeforeOpening {
        stack: StackRef,
        at: Instant,
    },
    DeployedTooLate {
        stack: StackRef,
        at: Instant,
    },
}

/// Says whether a stack was deployed after the close. Only then do the earlier pushes and the label's history matter.
pub fn has_later_pushes(preview: &Preview, pull: &PullRequest) -> bool {
    let Some(closed_at) = pull.state.closed_at() else { return false };
    preview.pushes().last().is_some_and(|last| *last > closed_at)
}

/// Returns when the grace of a closed pull request ends, also if something else makes its preview stay.
pub fn grace_until(preview: &Preview, pull: &PullRequest, terms: &Terms) -> Option<Instant> {
    dates(preview, pull, terms)?.grace_until
}

fn dates(preview: &Preview, pull: &PullRequest, terms: &Terms) -> Option<Dates> {
    Dates::after_close(pull.state, terms.grace, &preview.pushes(), &terms.labels)
}

pub fn judge(preview: &Preview, pull: &PullRequest, terms: &Terms) -> Judgement {
    let Some(dates) = dates(preview, pull, terms) else { return Judgement::Stays(Stay::Open) };
    match reason_to_stay(preview, pull, &dates, terms) {
        Some(stay) => Judgement::Stays(stay),
        None => Judgement::Due(MadeWithin { from: pull.opened_at, until: dates.fits_until }),
    }
}

/// Returns why the preview of a closed pull request stays. What someone has decided comes before what needs attention.
fn reason_to_stay(preview: &Preview, pull: &PullRequest, dates: &Dates, terms: &Terms) -> Option<Stay> {
    if pull.is_labelled {
        return Some(Stay::Labelled);
    }
    if let Some(kept) = reason_of_keep(preview) {
        return Some(kept);
    }
    if let Some(other) = &terms.open_elsewhere {
        return Some(Stay::OpenElsewhere(other.clone()));
    }
    let doubt = doubt_of_dates(preview, pull.opened_at, dates);
    if let Some(until) = dates.grace_until
        && until > terms.now
    {
        // No lock matters yet, but "a night deletes it" would be false for a preview whose dates do not fit.
        return doubt.or(Some(Stay::Grace { until, is_merged: matches!(pull.state, PullState::Merged { .. }) }));
    }
    if let Some(locked) = reason_of_lock(preview) {
        return Some(locked);
    }
    if !preview.stacks.is_empty() && preview.own_stacks().next().is_none() {
        return Some(Stay::Ambiguous);
    }
    match preview.own_stacks().find(|stack| stack.last_push_at.is_none()) {
        Some(undated) => Some(Stay::NoDate(undated.stack.clone())),
        None => doubt,
    }
}

/// Returns the keep that lasts longest, or one that Ebb cannot read.
fn reason_of_keep(preview: &Preview) -> Option<Stay> {
    let mut longest = None;
    let mut latest_end = Instant::EPOCH;
    let of_lists = preview.leftovers.iter().map(|list| (&list.stack, &list.keep));
    for (stack, keep) in preview.stacks.iter().map(|own| (&own.stack, &own.keep)).chain(of_lists) {
        let Some(keep) = keep else { continue };
        let Some(until) = keep.until else { return Some(Stay::UnreadableKeep(stack.clone())) };
        if until > latest_end {
            latest_end = until;
            longest = Some(Stay::Kept { stack: stack.clone(), who: keep.who.clone(), until });
        }
    }
    longest
}

/// Returns the lock that matters most: one that never expires, then someone else's, then that of a teardown.
fn reason_of_lock(preview: &Preview) -> Option<Stay> {
    let locked = preview.stacks.iter().filter_map(|stack| Some((stack.stack.clone(), stack.lock.clone()?)));
    let of_lists = preview.leftovers.iter().filter_map(|list| Some((list.stack.clone(), list.lock.clone()?)));
    let (stack, lock) = locked.chain(of_lists).min_by_key(|(_, lock)| (lock.expires, lock.is_of_ebb))?;
    Some(if lock.expires { Stay::Locked { stack, lock } } else { Stay::EndlessLock(stack) })
}

/// Returns a stack whose last deployment does not fit the pull request.
fn doubt_of_dates(preview: &Preview, opened_at: Instant, dates: &Dates) -> Option<Stay> {
    for stack in preview.own_stacks() {
        let Some(at) = stack.last_push_at else { continue };
        if at < opened_at {
            return Some(Stay::DeployedBeforeOpening { stack: stack.stack.clone(), at });
        }
        if dates.too_late.contains(&at) {
            return Some(Stay::DeployedTooLate { stack: stack.stack.clone(), at });
        }
    }
    None
}
