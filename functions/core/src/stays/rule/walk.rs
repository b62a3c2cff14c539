//! Follows the links from the survivors, as far as the table says.

use std::collections::{BTreeSet, VecDeque};

use super::table::follows;
use super::{Cause, Effect, Link, Links};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Survivor {
    pub(crate) node: usize,
    pub(crate) cause: Cause,
}

/// A resource that stays with a survivor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stay {
    pub(crate) node: usize,
    pub(crate) survivor: Survivor,
    /// The resource that it stays with: the survivor, or one that stays with that.
    pub(crate) with: usize,
    pub(crate) link: Link,
}

/// What stays with the `survivors` with this `effect`, the nearest first. A resource can be there more than once. `can_stay` says
/// whether a resource still exists and can be left alone.
pub(crate) fn walk(links: &Links<'_>, survivors: &[Survivor], effect: Effect, can_stay: impl Fn(usize) -> bool) -> Vec<Stay> {
    let mut seen: BTreeSet<Survivor> = survivors.iter().copied().collect();
    let mut next: VecDeque<(Survivor, Survivor)> = survivors.iter().map(|&survivor| (survivor, survivor)).collect();
    let mut stays = Vec::new();
    while let Some((survivor, Survivor { node: with, cause })) = next.pop_front() {
        // No one calls the handler of a retained custom resource again, so it needs nothing. The graph keeps the handler of any other.
        if ebb_types::is_custom_resource(&links.row(with).resource_type) {
            continue;
        }
        for link in Link::ALL {
            // A handler that only depends on a part, or on a key, has nothing to do with the survivor.
            let counts = link != Link::Handler || with == survivor.node;
            let Some(follow) = follows(cause, link).filter(|follow| follow.effect == effect && counts) else { continue };
            for node in links.from(with, link).into_iter().filter(|&node| node != survivor.node && can_stay(node)) {
                stays.push(Stay { node, survivor, with, link });
                let then = follow.then.map(|cause| Survivor { node, cause }).filter(|then| seen.insert(*then));
                next.extend(then.map(|then| (survivor, then)));
            }
        }
    }
    stays
}
