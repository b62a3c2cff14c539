//! Follows the links from the survivors, step by step, as far as the table says.
//!
//! For example, a retained database names a secret, and a KMS key encrypts that secret. The first step retains the secret. The
//! table says that the secret now is a survivor itself, so the second step retains the key.

use std::collections::{BTreeSet, VecDeque};

use super::table::{Follow, follows};
use super::{Cause, HowItStays, Link, Links};

/// Names a resource that stays, and the cause that decides what stays with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Survivor {
    pub(crate) node: usize,
    pub(crate) cause: Cause,
}

/// Describes a resource that stays with a survivor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stay {
    pub(crate) node: usize,
    pub(crate) survivor: Survivor,
    /// Names the resource that `node` directly stays with: the survivor, or one that stays with the survivor.
    pub(crate) with: usize,
    pub(crate) link: Link,
}

/// Returns what stays with the `survivors` with this `effect`, the nearest first. A resource can be there more than once.
/// `can_stay` says whether a resource still exists and can be left alone.
pub(crate) fn walk(links: &Links<'_>, survivors: &[Survivor], effect: HowItStays, can_stay: impl Fn(usize) -> bool) -> Vec<Stay> {
    let mut seen: BTreeSet<Survivor> = survivors.iter().copied().collect();
    let mut next: VecDeque<(Survivor, Survivor)> = survivors.iter().map(|&survivor| (survivor, survivor)).collect();
    let mut stays = Vec::new();
    while let Some((survivor, Survivor { node: with, cause })) = next.pop_front() {
        for step in steps(links, Survivor { node: with, cause }, |found| found == effect) {
            let Step { node, link, then, .. } = step;
            // A handler that only depends on a part, or on a key, has nothing to do with the survivor.
            if (link != Link::Handler || with == survivor.node) && node != survivor.node && can_stay(node) {
                stays.push(Stay { node, survivor, with, link });
                let then = then.map(|cause| Survivor { node, cause }).filter(|then| seen.insert(*then));
                next.extend(then.map(|then| (survivor, then)));
            }
        }
    }
    stays
}

/// Describes a resource that stays directly with a survivor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) node: usize,
    pub(crate) link: Link,
    pub(crate) effect: HowItStays,
    /// Says why more stays with that resource in turn.
    pub(crate) then: Option<Cause>,
}

/// Returns the resources that stay directly with a survivor, by the links that the table lets it follow. It takes only the links
/// whose effect `counts` accepts.
pub(crate) fn steps(links: &Links<'_>, survivor: Survivor, counts: impl Fn(HowItStays) -> bool) -> Vec<Step> {
    // No one calls the handler of a retained custom resource again, so it needs nothing. Any other blocks its handler in the
    // graph.
    if ebb_catalog::is_custom_resource(&links.row(survivor.node).resource_type) {
        return Vec::new();
    }
    let mut steps = Vec::new();
    for link in Link::ALL {
        let Some(Follow { effect, then }) = follows(survivor.cause, link).filter(|follow| counts(follow.effect)) else {
            continue;
        };
        for node in links.from(survivor.node, link) {
            // The template has two policies here, and that of the part itself is the more specific one.
            let is_part = survivor.cause == Cause::Policy && matches!(link, Link::Contents | Link::Item);
            if !(is_part && links.row(node).says_delete()) {
                steps.push(Step { node, link, effect, then });
            }
        }
    }
    steps
}

/// Returns the `survivors`, and each retained resource with every cause that it has through them.
pub(crate) fn with_all_causes(
    links: &Links<'_>,
    survivors: Vec<Survivor>,
    is_retained: impl Fn(usize) -> bool,
) -> BTreeSet<Survivor> {
    let (mut all, mut next) = (BTreeSet::new(), survivors);
    while let Some(survivor) = next.pop() {
        if all.insert(survivor) {
            let retained = steps(links, survivor, |effect| matches!(effect, HowItStays::Fate | HowItStays::Retained));
            let retained = retained.into_iter().filter(|step| is_retained(step.node));
            next.extend(retained.filter_map(|step| Some(Survivor { node: step.node, cause: step.then? })));
        }
    }
    all
}
