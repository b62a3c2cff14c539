//! Finds the stacks that a person may think they have kept, and that Ebb still deletes.
//!
//! A keep spares a stack, its preview and the stacks that it needs, but not those that use it. If nothing shows that `Api` and `Web`
//! are one preview, a sweep deletes `Web` although someone keeps `Api`. The forecast says which users the keep spares.

use ebb_api::list::{ListedStack, Next};
use ebb_model::{Instant, Result, StackRef};

use crate::forecast::Forecaster;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// Returns the stacks that use one of the `kept` ones, also through others, and that may be deleted before `until`.
pub async fn due_users(kept: &[StackRef], until: Instant, site: &Site, deps: &OverviewDeps) -> Result<Vec<StackRef>> {
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let users = Box::pin(forecaster.all_users(&*site.bucket, &site.place(), kept)).await?;
    let mut due = Vec::new();
    if users.is_empty() {
        return Ok(due);
    }
    let names = Vec::from_iter(users.iter().map(|user| user.stack.clone()));
    let rows = Box::pin(super::stacks(site, Some(&names), deps)).await?.stacks;
    for row in &rows {
        let stack = StackRef { stack: row.stack.clone(), region: row.region.clone() };
        if users.contains(&stack) && (may_be_swept(row, until) || is_due_in_workflow(row, &rows, until)) {
            due.push(stack);
        }
    }
    Ok(due)
}

/// Says whether a sweep or a schedule deletes the stack before `until`, or Ebb cannot rule that out.
fn may_be_swept(row: &ListedStack, until: Instant) -> bool {
    if row.next == Some(Next::Unknown) {
        return !row.is_protected() && !outlasts(row, until);
    }
    row.goes_at().is_some_and(|at| at < until)
}

/// Says whether the workflow deletes the stack before `until`. It leaves a preview whole while one of its stacks is kept.
fn is_due_in_workflow(row: &ListedStack, all: &[ListedStack], until: Instant) -> bool {
    let Some(own) = &row.pull_request else { return false };
    if own.goes_at.is_none_or(|at| at >= until) {
        return false;
    }
    for kept in all.iter().filter(|other| outlasts(other, until)) {
        if kept.pull_request.as_ref().is_some_and(|other| other.number == own.number && other.repository == own.repository) {
            return false;
        }
    }
    true
}

/// Says whether the stack is kept at least `until` then. A keep that Ebb cannot read never expires.
fn outlasts(row: &ListedStack, until: Instant) -> bool {
    row.is_kept() && row.kept_until().is_none_or(|end| end >= until)
}
