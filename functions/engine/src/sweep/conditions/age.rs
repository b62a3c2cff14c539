//! Says from when the age of a stack counts, for `olderThan` and for a lifetime. That is its last push, or the date of its state if
//! that is later.
//!
//! cdkd deploys a stack after those that it needs, and records nothing for a stack that it does not reach. So an unfinished push of a
//! needed stack counts, too. For example, a sweep takes what is older than three days, and `Web` was last pushed on Monday. On
//! Wednesday, a push fails in `Data`, which `Web` needs. `Web` is now due on Saturday. However often `Data` fails, `Web` is due on
//! Sunday at the latest, which is twice the period after its own push. Otherwise a broken shared stack would hold all its users.

use std::time::Duration;

use ebb_model::cdkd::history::{Push, PushEnd};
use ebb_model::time::days;
use ebb_model::time::words::day_and_time;
use ebb_model::{Instant, Refusal, Result, RunError, text};

use super::ttl::Ttl;
use crate::sweep::due::TagReading;
use crate::sweep::tree::Facts;
use crate::sweep::{Select, Tree};

/// How long a stack may wait after its due date, if the sweep has no age by which to measure that.
const LONG_WAIT_AFTER_DATE: Duration = days(7);

/// What cdkd's events add to the states of a stack. It is empty until someone has read them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pushes {
    pub own: Option<Push>,
    /// Of the latest pushes of the stacks that it needs, the newest that has not succeeded.
    pub needed_stack: Option<Push>,
}

/// The moment from which an age counts.
pub(super) struct Start<'a> {
    pub(super) at: Instant,
    cause: Cause<'a>,
}

#[derive(Clone, Copy)]
enum Cause<'a> {
    State,
    OwnPush,
    PushOfNeeded(&'a Push),
}

impl Pushes {
    /// Returns the moment from which the age counts: the latest of `deployed_at`, its own push and the push of a needed stack.
    /// The last one adds at most one `period`. `period` is the age at which the stack is due, in seconds.
    pub(super) fn start(&self, deployed_at: Instant, period: u64) -> Start<'_> {
        let mut start = Start { at: deployed_at, cause: Cause::State };
        if let Some(push) = self.own.as_ref().filter(|push| push.started_at > start.at) {
            start = Start { at: push.started_at, cause: Cause::OwnPush };
        }
        if let Some(push) = self.needed_stack.as_ref().filter(|push| push.started_at > start.at) {
            start = Start { at: push.started_at.min(start.due(period)), cause: Cause::PushOfNeeded(push) };
        }
        start
    }

    /// Returns these pushes without the runs of which Ebb knows only the start.
    pub(super) fn certain(&self) -> Pushes {
        let is_read = |push: &Push| !matches!(push.end, PushEnd::Unread(_));
        Pushes { own: self.own.clone().filter(is_read), needed_stack: self.needed_stack.clone().filter(is_read) }
    }
}

impl Start<'_> {
    /// Returns when the stack is due, which is `period` seconds after this start.
    pub(super) fn due(&self, period: u64) -> Instant {
        self.at + Duration::from_secs(period)
    }

    /// Says which push has not reached the stack, if its age counts from such a push.
    pub(super) fn push_of_needed(&self) -> Option<String> {
        let Cause::PushOfNeeded(push) = self.cause else { return None };
        let stack = text::brief(&push.stack, 128);
        Some(format!("it needs {stack}, whose deployment of {} UTC has failed or has not ended", day_and_time(push.started_at)))
    }
}

impl Facts {
    /// Returns an error if the stack is due at `now` unless a run that Ebb cannot read is a push. Otherwise returns `None`.
    pub(super) fn doubt_of_age(&self, period: u64, now: Instant) -> Option<RunError> {
        let deployed_at = self.deployed_at.unwrap_or(Instant::EPOCH);
        if self.pushes.start(deployed_at, period).due(period) <= now
            || self.pushes.certain().start(deployed_at, period).due(period) > now
        {
            return None;
        }
        self.pushes.own.iter().chain(&self.pushes.needed_stack).find_map(|push| {
            let PushEnd::Unread(why) = &push.end else { return None };
            Some(why.run_result.because(format!("Ebb cannot tell when it was last deployed: {}", why.message)))
        })
    }

    /// Returns the longer of `olderThan` and the stack's lifetime, in seconds, or `None` if there is neither. A stack has to meet
    /// both.
    fn period(&self, select: &Select) -> Option<u64> {
        let named = select.lifetime_tag.as_ref().map(|tag| self.tags.get(tag).lifetime(tag, self.deployed_at));
        match (named, self.ttl(select)) {
            (Some(TagReading::Is(lifetime)), _) | (_, Some(Ttl::Seconds(lifetime))) => select.older_than.max(Some(lifetime)),
            _ => select.older_than,
        }
    }
}

impl Select {
    /// Says whether a push spares a stack, as it does with `olderThan` and `lifetimeTag`, and for closed previews. A fixed date
    /// and `deployedBefore` depend on the state alone.
    pub fn counts_pushes(&self) -> bool {
        self.older_than.is_some() || self.lifetime_tag.is_some() || self.closed.is_some()
    }
}

impl Tree {
    /// Returns the moment from which `select` counts its age, or `None` if its state is unreadable or has no time. Without a
    /// period, only its own pushes count.
    pub fn last_push_at(&self, select: &Select) -> Option<Instant> {
        let facts = self.facts.as_ref().ok()?;
        Some(facts.pushes.certain().start(facts.deployed_at?, facts.period(select).unwrap_or(0)).at)
    }

    /// Whether it has been due for twice the age at which the sweep takes it, or for a week if only a date makes it due. Without an
    /// age or a date, nothing says since when a sweep has wanted the stack, so it is never overdue.
    pub(crate) fn is_long_overdue(&self, select: &Select, now: Instant) -> bool {
        let Ok(facts) = &self.facts else { return false };
        let (mut due_at, mut long_wait) = (None, LONG_WAIT_AFTER_DATE);
        if let (Some(period), Some(pushed_at)) = (facts.period(select), self.last_push_at(select)) {
            let by_pull_request = facts.due_by_pull_request(period).map(|(at, _)| at);
            due_at = by_pull_request.max(Some(pushed_at + Duration::from_secs(period)));
            long_wait = Duration::from_secs(period).saturating_mul(2);
        }
        if let Some(tag) = &select.due_tag
            && let TagReading::Is(date) = facts.due.date(tag, facts.deployed_at)
        {
            due_at = due_at.max(Some(date));
        }
        if let Some(Ttl::Until(date)) = facts.ttl(select) {
            due_at = due_at.max(Some(date));
        }
        due_at.is_some_and(|due_at| now >= due_at + long_wait)
    }

    /// Refuses a stack that a sweep has chosen at `chosen_at`, and would not have chosen with the pushes that it has now.
    pub fn refuse_pushed(&self, select: &Select, chosen_at: Instant) -> Result<()> {
        if let Some(closed) = &select.closed {
            self.check_as_judged(closed)?;
        }
        let Ok(facts) = &self.facts else { return Ok(()) };
        let Some(period) = facts.period(select) else { return Ok(()) };
        if let Some(doubt) = facts.doubt_of_age(period, chosen_at) {
            return Err(doubt);
        }
        if let Some(why) = facts.spared_by_pull_request(period, chosen_at) {
            return Err(Refusal::DeployedAgain.because(format!("the stack is no longer due: {why}")));
        }
        let pushes = facts.pushes.certain();
        let start = pushes.start(facts.deployed_at.unwrap_or(Instant::EPOCH), period);
        // A new state has a refusal of its own, in every sweep.
        if start.due(period) <= chosen_at || matches!(start.cause, Cause::State) {
            return Ok(());
        }
        Err(Refusal::DeployedAgain.because(match start.push_of_needed() {
            Some(push) => format!("the stack is no longer due: {push}"),
            None => {
                format!(
                    "the stack was deployed again after it was chosen: that deployment began on {} UTC",
                    day_and_time(start.at)
                )
            }
        }))
    }
}
