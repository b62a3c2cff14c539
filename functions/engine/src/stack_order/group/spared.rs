//! Which stacks stay with one that stays on purpose. If someone keeps `Web` during a notice, the `Api` that it calls stays with it,
//! and so does the `Data` of that.

use std::collections::{BTreeMap, BTreeSet};

use super::{Group, Status};
use crate::sweep::{Chosen, Selection};

/// For each of the `chosen` stacks that one of the `spared` ones blocks, the first of those. Stacks are given by their numbers.
pub fn staying_with(chosen: &[Chosen], spared: &BTreeSet<usize>) -> BTreeMap<usize, usize> {
    let selection = Selection { chosen: chosen.to_vec(), ..Selection::default() };
    let mut staying = BTreeMap::new();
    for (n, one) in chosen.iter().enumerate().filter(|(n, _)| spared.contains(n)) {
        // The sweep's own rule decides, so that no screen can promise more than the sweep spares.
        let mut group = Group::begin(&selection, one.group);
        for row in group.stacks.iter_mut().filter(|row| row.n == n) {
            row.status = Status::Ended;
        }
        group.block(false);
        for row in group.stacks.iter().filter(|row| row.status == Status::Blocked && !spared.contains(&row.n)) {
            staying.entry(row.n).or_insert(n);
        }
    }
    staying
}
