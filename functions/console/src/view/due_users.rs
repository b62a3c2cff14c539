//! A keep spares a stack and what that needs, but not the stacks that use it. Someone who keeps the `Api` of a preview probably wants
//! its `Web`, too.

use ebb_core::tell::client::Next;
use ebb_core::{Millis, Result, StackRef};
use ebb_planner::Forecaster;

use crate::Deps;
use crate::site::Site;

/// The stacks that use one of the `kept` ones, also through others, and that a sweep or a schedule may delete within `ms`.
pub(crate) async fn due_users(kept: &[StackRef], ms: Millis, site: &Site, deps: &Deps) -> Result<Vec<StackRef>> {
    let until = deps.services.clock.now().saturating_add(ms);
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let users = Box::pin(forecaster.all_users(&*site.bucket, &site.place(), kept)).await?;
    if users.is_empty() {
        return Ok(Vec::new());
    }
    let names = Vec::from_iter(users.iter().map(|user| user.stack.clone()));
    let mut due = Vec::new();
    for row in Box::pin(super::stacks(site, Some(&names), deps)).await?.stacks {
        let may_be_due = row.next == Some(Next::Unknown) && !row.is_kept() && !row.is_protected();
        let is_due = row.goes_at().is_some_and(|at| at < until);
        let stack = StackRef { stack: row.stack, region: row.region };
        if users.contains(&stack) && (is_due || may_be_due) {
            due.push(stack);
        }
    }
    Ok(due)
}
