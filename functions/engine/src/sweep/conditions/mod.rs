//! The conditions of a sweep that a stack's files answer: its [`age`], and its tags.

pub(super) mod age;
pub(super) mod names;
pub(super) mod pull_requests;
mod ttl;

use ebb_model::cdkd::tag_values::{NO_SINGLE_VALUE, hash};
use ebb_model::time::age::in_words;
use ebb_model::time::words::day_and_time;
use ebb_model::{Instant, Refusal, RunError};

use super::Select;
use super::due::TagReading;
use super::excluded::{Excluded, ExclusionReason, Problem};
use super::tree::{Facts, Tree};

/// In `select.tags`: the tag may have any value.
pub(super) const ANY_VALUE: &str = "*";

/// A stack whose own state was read.
pub(super) struct ReadStack<'a> {
    pub(super) tree: &'a Tree,
    pub(super) facts: &'a Facts,
    pub(super) now: Instant,
}

impl ReadStack<'_> {
    /// Returns why the stack stays, or `None` if it meets all conditions on age and tags. A problem counts only if no other
    /// condition leaves the stack out: a sweep for one team's stacks does not fail because of another team's date.
    pub(super) fn unmet(&self, select: &Select) -> Option<Excluded> {
        if let Some(closed) = &select.closed
            && let Err(error) = self.tree.check_as_judged(closed)
        {
            let excluded = self.stays(ExclusionReason::TooYoung, &error.message);
            return Some(if error.is(Refusal::DeployedAgain) { excluded } else { excluded.with(Problem::UnreadableDate) });
        }
        let too_young =
            select.older_than.and_then(|age| self.too_young(age)).or_else(|| self.deployed_since(select.deployed_before?));
        if select.reads_tags()
            && let Some(run_error) = self.facts.unreadable_nested.as_ref()
        {
            return too_young.or_else(|| Some(Excluded::unreadable(self.tree, run_error)));
        }
        let other_tags = select.tags.iter().filter_map(|(tag, value)| self.other_value(tag, value));
        let not_due = select.due_tag.as_ref().and_then(|tag| self.not_due(tag));
        let alive = select.lifetime_tag.as_ref().and_then(|tag| self.alive(tag)).or_else(|| self.within_ttl(select));
        other_tags.chain(too_young).chain(not_due).chain(alive).min_by_key(|unmet| unmet.problem.is_some())
    }

    /// Returns the exclusion of a stack that no sweep can tear down. It needs attention unless a condition leaves it out anyway.
    pub(super) fn left_for(&self, select: &Select, run_error: &RunError) -> Excluded {
        let is_meant = self.unmet(select).is_none_or(|unmet| unmet.problem.is_some());
        if is_meant { Excluded::judged(self.tree, run_error) } else { Excluded::refused(self.tree, run_error) }
    }

    /// Returns an exclusion unless the stack is known to be at least `age` seconds old.
    fn too_young(&self, age: u64) -> Option<Excluded> {
        self.younger_than(age, ExclusionReason::TooYoung, |start| {
            format!("it was deployed on {} UTC, less than {} before the sweep", day_and_time(start.at), in_words(age))
        })
    }

    /// Returns an exclusion unless the stack is known to be at least `period` seconds old. `reason` has the words for a stack
    /// that was deployed itself.
    fn younger_than(&self, period: u64, why: ExclusionReason, reason: impl Fn(&age::Start<'_>) -> String) -> Option<Excluded> {
        let Some(deployed_at) = self.facts.deployed_at else { return Some(self.without_time(why)) };
        if let Some(doubt) = self.facts.doubt_of_age(period, self.now) {
            return Some(self.stays(why, &doubt.message).with(Problem::UnreadableDate));
        }
        let pushes = self.facts.pushes.certain();
        let start = pushes.start(deployed_at, period);
        if let Some(reason) = self.facts.spared_by_pull_request(period, start.due(period).max(self.now)) {
            return Some(self.stays(why, &reason));
        }
        if start.due(period) <= self.now {
            return None;
        }
        let reason = match start.push_of_needed() {
            Some(push) => format!("{push}, so it is due on {} UTC", day_and_time(start.due(period))),
            None => reason(&start),
        };
        Some(self.stays(why, &reason))
    }

    /// Returns an exclusion if the stack was deployed at `since` or later. Every deployment writes its time, so a state without
    /// one was not deployed since.
    fn deployed_since(&self, since: Instant) -> Option<Excluded> {
        let at = self.facts.deployed_at.filter(|at| *at >= since)?;
        Some(self.stays(
            ExclusionReason::TooYoung,
            &format!("it was deployed on {} UTC, after the time of the plan (`deployedBefore`)", day_and_time(at)),
        ))
    }

    /// Returns why the stack is not due by the date in `tag`, or `None` if that date is over. A stack without the tag is not due.
    fn not_due(&self, tag: &str) -> Option<Excluded> {
        let reason = match self.facts.due.date(tag, self.facts.deployed_at) {
            TagReading::Is(at) if at <= self.now => return None,
            TagReading::Is(at) => format!("it is due on {} UTC", day_and_time(at)),
            TagReading::Unknown(unknown) => return Some(Excluded::unknown(self.tree, unknown)),
            TagReading::Untagged => self.untagged(tag),
        };
        Some(self.stays(ExclusionReason::NotDue, &reason))
    }

    /// Returns why the stack is not due by the lifetime in `tag`, or `None` if that is over. A stack without the tag is not due.
    fn alive(&self, tag: &str) -> Option<Excluded> {
        let seconds = match self.facts.tags.get(tag).lifetime(tag, self.facts.deployed_at) {
            TagReading::Is(seconds) => seconds,
            TagReading::Unknown(unknown) => return Some(Excluded::unknown(self.tree, unknown)),
            TagReading::Untagged => return Some(self.stays(ExclusionReason::NotDue, &self.untagged(tag))),
        };
        self.within_lifetime(seconds)
    }

    /// Returns an exclusion unless a lifetime of `seconds` is known to be over.
    fn within_lifetime(&self, seconds: u64) -> Option<Excluded> {
        self.younger_than(seconds, ExclusionReason::NotDue, |start| {
            format!("it is due on {} UTC, {} after its last deployment", day_and_time(start.due(seconds)), in_words(seconds))
        })
    }

    /// Whether it has the tags of `select`, whatever their dates say. One whose tags need attention may have them.
    fn has_tags(&self, select: &Select) -> bool {
        let mut other_values = select.tags.iter().filter_map(|(tag, value)| self.other_value(tag, value));
        let mut dates = select.due_tag.iter().chain(&select.lifetime_tag);
        other_values.all(|unmet| unmet.problem.is_some())
            && dates.all(|tag| !self.facts.tags.get(tag).is_missing(self.facts.deployed_at))
    }

    /// Returns an exclusion unless the whole stack has `tag` with the value `wanted`. `*` stands for any value.
    fn other_value(&self, tag: &str, wanted: &str) -> Option<Excluded> {
        let found = self.facts.tags.get(tag);
        let reason = match found.hash(self.facts.deployed_at) {
            Some(has) if wanted == ANY_VALUE || has == hash(tag, wanted) => {
                return found.partly(tag).map(|unknown| Excluded::unknown(self.tree, unknown));
            }
            Some(NO_SINGLE_VALUE) => format!("its resources have different values in the tag {tag}, or a masked one"),
            Some(_) => format!("its tag {tag} has another value"),
            None => found.other_key(tag).unwrap_or_else(|| self.untagged(tag)),
        };
        Some(self.stays(ExclusionReason::OtherTags, &reason))
    }

    /// Returns the reason for a stack of which no resource has `tag`.
    fn untagged(&self, tag: &str) -> String {
        match self.facts.is_trimmed {
            true => format!("it was torn down in part, and no resource that is left has the tag {tag}. Tear it down by its name"),
            false => format!("no resource has the tag {tag}"),
        }
    }

    /// Returns the exclusion of a stack whose state has no time. Such a stack needs attention.
    fn without_time(&self, why: ExclusionReason) -> Excluded {
        self.stays(why, "its state does not say when it was written").with(Problem::UnreadableDate)
    }

    fn stays(&self, why: ExclusionReason, reason: &str) -> Excluded {
        Excluded::why(self.tree, why, reason)
    }
}

#[cfg(test)]
mod tests;
