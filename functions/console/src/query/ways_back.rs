//! The ways back of the stack that `ebb leftovers` names.

use std::sync::Arc;

use ebb_core::record::leftovers::{Entry, List};
use ebb_core::tell::client::{LastPush, WaysBack};
use ebb_core::{Result, Run, StackRef, Target, root_of};
use ebb_planner::Forecaster;
use ebb_store::leftovers::StackList;

use crate::Deps;
use crate::site::Site;

/// `open` are the entries of the `lists` that people see. A nested stack comes back only with its parent.
pub(super) async fn of(lists: &[StackList], open: &[(StackRef, Entry)], site: &Site, deps: &Deps) -> Result<Vec<WaysBack>> {
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let mut all = Vec::new();
    for (stack, list) in lists.iter().filter_map(StackList::if_read).filter(|(of, _)| root_of(&of.stack) == of.stack) {
        let mut left = dismissed(stack, list, site, deps).await?;
        left.extend(open.iter().filter(|(of, _)| of == stack).map(|(_, entry)| entry.clone()));
        let run = Run {
            account: site.account.clone(),
            bucket: site.bucket.name().to_owned(),
            prefix: site.prefix.clone(),
            stack: stack.stack.clone(),
            region: stack.region.clone(),
            target: site.role.clone().map(|role_arn| Target { role_arn, external_id: None }),
            timestamp: deps.services.clock.now(),
            dry_run: true,
            ..Run::default()
        };
        let ways = Box::pin(forecaster.ways_back(&*site.bucket, &run, list, &left)).await?;
        if ways.with_data.is_some() || ways.without_data.is_some() || ways.last_push == LastPush::RolledBack {
            all.push(ways);
        }
    }
    Ok(all)
}

/// Those that no state records. They are hidden, but still have their names and their data.
async fn dismissed(stack: &StackRef, list: &List, site: &Site, deps: &Deps) -> Result<Vec<Entry>> {
    let mut as_open = List::default();
    as_open
        .entries
        .extend(list.entries.iter().filter(|entry| entry.dismissed).map(|entry| Entry { dismissed: false, ..entry.clone() }));
    let lists = [StackList { stack: stack.clone(), list: Ok(Arc::new(as_open)) }];
    let left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, deps.services.clock.now()).await?;
    Ok(left.into_iter().map(|(_, entry)| Entry { dismissed: true, ..entry }).collect())
}
