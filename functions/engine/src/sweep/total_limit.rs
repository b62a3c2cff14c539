//! `totalLimit`: how the accounts of a sweep share it. Each account chooses by itself, so their selections are cut afterwards.
//!
//! For example, three accounts have chosen 1, 6 and 8 stacks, and `totalLimit` is 9. They take turns, so they tear down 1, 4 and
//! 4.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::time::days;

use super::select::Excluded;
use super::{Chosen, Selection, Sweep};
use crate::stack_order;

pub const OVER_TOTAL_LIMIT: &str = "`totalLimit` is reached";

impl Sweep {
    /// How many of its `chosen` stacks each location may tear down. The locations take turns. Each day another one begins, so
    /// that stacks that fail again and again do not use up the limit for good.
    pub(crate) fn shares(&self, chosen: &[usize]) -> Vec<usize> {
        let Some(limit) = self.total_limit.filter(|limit| chosen.iter().sum::<usize>() > *limit) else { return chosen.to_vec() };
        let mut waiting: Vec<usize> = (0..chosen.len()).filter(|n| chosen[*n] > 0).collect();
        let first = usize::try_from(self.timestamp.as_secs() / days(1).as_secs()).unwrap_or_default() % waiting.len();
        waiting.rotate_left(first);
        let turns = (0..limit).flat_map(|round| waiting.iter().filter(move |n| chosen[**n] > round));
        let mut shares = vec![0; chosen.len()];
        turns.take(limit).for_each(|n| shares[*n] += 1);
        shares
    }
}

impl Selection {
    /// Cuts the selection to its first stacks. No stack that is cut off needs a chosen one.
    pub fn cut(&mut self, share: usize) {
        self.limit(share, OVER_TOTAL_LIMIT);
    }

    /// Cuts the selection to at most so many stacks, and gives them their groups and levels. It excludes the others with
    /// `reason`.
    pub fn limit(&mut self, most: usize, reason: &str) {
        let numbers: BTreeMap<usize, usize> = self.first(most).into_iter().enumerate().map(|(new, old)| (old, new)).collect();
        let renumbered =
            |old: &[usize]| old.iter().map(|n| numbers.get(n).copied()).collect::<Option<Vec<_>>>().unwrap_or_default();
        for (n, chosen) in std::mem::take(&mut self.chosen).into_iter().enumerate() {
            if numbers.contains_key(&n) {
                let [after, goes_with, needed_by] =
                    [&chosen.after, &chosen.goes_with, &chosen.needed_by].map(|old| renumbered(old));
                let follows = chosen.follows.iter().filter_map(|n| numbers.get(n).copied()).collect();
                self.chosen.push(Chosen { after, goes_with, needed_by, follows, ..chosen });
            } else if chosen.goes_with.is_empty() {
                self.excluded.push(Excluded::over_limit(chosen, reason.to_owned()));
            } else {
                let reason = format!("{reason}: it is one of {} stacks that need one another", chosen.goes_with.len() + 1);
                self.excluded.push(Excluded::over_limit(chosen, reason));
            }
        }
        self.excluded.sort_by(|a, b| (&a.stack, &a.region).cmp(&(&b.stack, &b.region)));
        self.number_groups();
    }

    /// Gives each chosen stack its group and its level.
    pub(super) fn number_groups(&mut self) {
        let groups = stack_order::groups(&Vec::from_iter(
            self.chosen.iter().map(|one| [&one.after[..], &one.goes_with, &one.needed_by, &one.follows].concat()),
        ));
        let levels = stack_order::levels(&Vec::from_iter(self.chosen.iter().map(|one| one.after.clone())));
        for (n, chosen) in self.chosen.iter_mut().enumerate() {
            (chosen.group, chosen.level) = (groups[n], levels[n]);
        }
    }

    /// Returns the numbers of the first stacks that fit into `most`, each with its preview and with all that it waits for. A
    /// preview or a cycle without room leaves its places to later stacks. A preview that is larger than the limit is taken in
    /// parts, because it would otherwise stay for good.
    fn first(&self, most: usize) -> BTreeSet<usize> {
        let mut previews: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (n, chosen) in self.chosen.iter().enumerate() {
            if let Some(preview) = chosen.preview {
                previews.entry(preview).or_default().push(n);
            }
        }
        previews.retain(|_, stacks| self.going_with(stacks.clone(), &BTreeSet::new(), &BTreeMap::new()).len() <= most);
        let mut taken = BTreeSet::new();
        for n in 0..self.chosen.len() {
            let with = self.going_with(vec![n], &taken, &previews);
            if taken.len() + with.len() <= most {
                taken.extend(with);
            }
        }
        taken
    }

    /// The `open` stacks, those that they wait for, and the others of their `previews`, without those that are `taken`.
    fn going_with(
        &self,
        mut open: Vec<usize>,
        taken: &BTreeSet<usize>,
        previews: &BTreeMap<usize, Vec<usize>>,
    ) -> BTreeSet<usize> {
        let mut with = BTreeSet::new();
        while let Some(n) = open.pop() {
            if !taken.contains(&n) && with.insert(n) {
                let chosen = &self.chosen[n];
                open.extend(chosen.after.iter().chain(&chosen.needed_by));
                open.extend(chosen.preview.and_then(|preview| previews.get(&preview)).into_iter().flatten());
            }
        }
        with
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::Instant;

    use super::*;
    use crate::sweep::testing::{chosen, everything, excluded, selection, stack};

    fn shares(total_limit: Option<usize>, day: u64, chosen: &[usize]) -> Vec<usize> {
        Sweep { total_limit, timestamp: Instant::EPOCH + days(day), ..Sweep::default() }.shares(chosen)
    }

    #[test]
    fn the_accounts_take_turns_until_the_limit_is_reached() {
        assert_eq!(shares(None, 0, &[9, 0, 1]), [9, 0, 1]);
        assert_eq!(shares(Some(10), 0, &[9, 0, 1]), [9, 0, 1]);
        assert_eq!(shares(Some(6), 0, &[9, 0, 1, 9]), [3, 0, 1, 2]);
    }

    #[test]
    fn each_day_another_account_begins() {
        assert_eq!([0, 1, 2].map(|day| shares(Some(1), day, &[5, 0, 5, 5])), [[1, 0, 0, 0], [0, 0, 1, 0], [0, 0, 0, 1]]);
    }

    #[test]
    fn a_cut_selection_keeps_the_consumers() {
        let mut selected = selection(&[stack("Net").written(900), stack("Web").imports(&["Net"]), stack("Z")], &everything());
        selected.cut(1);
        assert_eq!((chosen(&selected), selected.groups()), (vec!["Web"], 1));
        assert_eq!(excluded(&selected), [("Net", "OverLimit"), ("Z", "OverLimit")]);
    }
}
