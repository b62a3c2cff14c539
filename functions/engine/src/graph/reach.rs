//! Follows edges, in whichever form the caller has them.

use std::collections::BTreeSet;

/// Returns these nodes, and all that `next` leads to from them.
pub(crate) fn reached<I: IntoIterator<Item = usize>>(mut open: Vec<usize>, next: impl Fn(usize) -> I) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    while let Some(node) = open.pop() {
        if found.insert(node) {
            open.extend(next(node));
        }
    }
    found
}
