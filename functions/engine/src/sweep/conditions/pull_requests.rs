//! What GitHub's answers mean for the age of a stack. They make no stack due.
//!
//! For a sweep by age, "seen open" counts as a deployment. For example, a sweep takes what is older than 14 days, and the workflow
//! last saw pull request 42 open on 1 March. Its stacks are due on 15 March at the earliest, however old their deployment is.

use std::time::Duration;

use ebb_model::cdkd::history::PushEnd;
use ebb_model::pull_request::KEEP_LABEL;
use ebb_model::time::words::day_and_time;
use ebb_model::{Instant, Refusal, Result};

use crate::previews::closed::ClosedPreviews;
use crate::previews::records::Record;
use crate::sweep::Tree;
use crate::sweep::tree::Facts;

/// What the record of a pull request adds to the age of a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeenInUse {
    number: u64,
    at: Option<Instant>,
    grace_until: Option<Instant>,
    is_labelled: bool,
}

impl SeenInUse {
    pub fn from_record(record: &Record) -> SeenInUse {
        SeenInUse {
            number: record.number,
            at: record.in_use_at,
            grace_until: record.grace_until,
            is_labelled: record.is_labelled,
        }
    }
}

impl Facts {
    /// Says why a pull request spares the stack at `now` from a sweep that takes it after `period` seconds.
    pub(super) fn spared_by_pull_request(&self, period: u64, now: Instant) -> Option<String> {
        let (until, why) = self.due_by_pull_request(period)?;
        (until > now).then(|| format!("{why}, so it is due on {} UTC", day_and_time(until)))
    }

    /// Returns until when its pull requests spare the stack from such a sweep, and why.
    pub(super) fn due_by_pull_request(&self, period: u64) -> Option<(Instant, String)> {
        let mut latest: Option<(Instant, String)> = None;
        for SeenInUse { number, at, grace_until, .. } in &self.pull_requests {
            let by_use = at.map(|at| {
                let why = format!("pull request {number} was open or had the label {KEEP_LABEL} on {} UTC", day_and_time(at));
                (at + Duration::from_secs(period), why)
            });
            let by_grace = grace_until.map(|until| (until, format!("pull request {number} is closed, but within its grace")));
            latest = latest.max(by_use).max(by_grace);
        }
        latest
    }
}

impl Tree {
    /// Says whether the stack's pull request had the label that keeps a preview when the workflow last reported it.
    pub(crate) fn is_labelled(&self) -> bool {
        self.facts.as_ref().is_ok_and(|facts| facts.pull_requests.iter().any(|seen| seen.is_labelled))
    }

    /// Refuses a stack that is not as `ebb previews delete` has judged it. A reopened pull request may have deployed it since.
    pub(super) fn check_as_judged(&self, closed: &ClosedPreviews) -> Result<()> {
        let Some((_, judged)) = closed.find(&self.stack, &self.region) else {
            return Err(Refusal::DeployedAgain.because("it was not among the stacks that are due"));
        };
        let Ok(facts) = &self.facts else { return Ok(()) };
        if facts.is_list {
            return Ok(());
        }
        let mut pushed_at = facts.deployed_at.unwrap_or(Instant::EPOCH);
        if let Some(push) = facts.pushes.own.as_ref().filter(|push| push.started_at > judged.last_push_at) {
            if let PushEnd::Unread(why) = &push.end {
                return Err(why.run_result.because(format!("Ebb cannot tell when it was last deployed: {}", why.message)));
            }
            pushed_at = pushed_at.max(push.started_at);
        }
        if pushed_at > judged.last_push_at {
            return Err(Refusal::DeployedAgain.because(format!("it was deployed again on {} UTC", day_and_time(pushed_at))));
        }
        Ok(())
    }
}
