//! The ways back of the stacks that `ebb leftovers` names.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::restore::ways_back::WaysBack;
use ebb_engine::stored::list::{Entry, List};
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::request::run::StateLocation;
use ebb_model::{ListedObject, Result, Run, StackRef, Target, is_region, is_stack_name, root_of};
use ebb_service::forecast::Forecaster;
use ebb_service::overview::OverviewDeps;
use ebb_service::overview::site::Site;
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::leftovers::StackList;

/// A pattern that matches more stacks is not about one preview.
const MOST_STACKS: usize = 8;

/// The stacks among the listed `objects` that are meant, or none if they are too many. A preview also needs its stacks
/// without leftovers, which their events show. A nested stack comes back only with its parent.
pub(super) fn stacks(
    lists: &[StackList],
    objects: &[ListedObject],
    is_meant: impl Fn(&StackRef) -> bool,
    site: &Site,
) -> BTreeSet<StackRef> {
    let mut stacks: BTreeSet<StackRef> = lists.iter().map(|owner| owner.stack.clone()).collect();
    stacks.extend(RunFiles::among(objects, &site.prefix).stacks().cloned());
    for object in objects {
        if let Some(StateKey::Regional(stack)) = parse_state_key(&site.prefix, &object.key) {
            stacks.insert(stack);
        }
    }
    stacks.retain(|owner| {
        is_meant(owner) && root_of(&owner.stack) == owner.stack && is_stack_name(&owner.stack) && is_region(&owner.region)
    });
    if BTreeSet::from_iter(stacks.iter().map(|owner| &owner.stack)).len() > MOST_STACKS {
        stacks.clear();
    }
    // Without its list, a stack would be deployed without its data.
    stacks.retain(|stack| lists.iter().all(|owner| owner.list.is_ok() || owner.stack.region != stack.region));
    stacks
}

/// Returns the ways back of each stack. Unless it `is_for_restore`, it leaves out the regions in which no stack has advice.
/// `open` are the entries of the `lists` that people see.
pub(super) async fn for_stacks(
    stacks: &BTreeSet<StackRef>,
    lists: &[StackList],
    open: &[(StackRef, Entry)],
    is_for_restore: bool,
    site: &Site,
    deps: &OverviewDeps,
) -> Result<Vec<WaysBack>> {
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let empty = List::default();
    let mut all = Vec::new();
    for stack in stacks {
        let list =
            lists.iter().filter_map(StackList::if_read).find(|(owner, _)| *owner == stack).map_or(&empty, |(_, list)| list);
        let mut left = dismissed(stack, list, site, deps).await?;
        left.extend(open.iter().filter(|(owner, _)| owner == stack).map(|(_, entry)| entry.clone()));
        let location = StateLocation {
            account: site.account.clone(),
            bucket: site.bucket.name().to_owned(),
            bucket_region: String::new(),
            prefix: site.prefix.clone(),
            target: site.role.clone().map(|role_arn| Target { role_arn, external_id: None }),
        };
        let run = Run { timestamp: deps.services.clock.now(), ..location.dry_run(&stack.stack, &stack.region) };
        all.push(Box::pin(forecaster.ways_back(&*site.bucket, &run, list, &left, is_for_restore)).await?);
    }
    let regions: BTreeSet<String> = all.iter().filter(|ways| ways.has_advice()).map(|ways| ways.region.clone()).collect();
    all.retain(|ways| is_for_restore || regions.contains(&ways.region));
    Ok(all)
}

/// Returns the stack's dismissed entries that no state records. They are hidden, but still have their names and their data.
async fn dismissed(stack: &StackRef, list: &List, site: &Site, deps: &OverviewDeps) -> Result<Vec<Entry>> {
    let mut as_open = List::default();
    as_open
        .entries
        .extend(list.entries.iter().filter(|entry| entry.dismissed).map(|entry| Entry { dismissed: false, ..entry.clone() }));
    let lists = [StackList { stack: stack.clone(), list: Ok(Arc::new(as_open)) }];
    let left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, deps.services.clock.now()).await?;
    Ok(left.into_iter().map(|(_, entry)| Entry { dismissed: true, ..entry }).collect())
}
