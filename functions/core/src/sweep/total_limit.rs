//! `totalLimit`: how the accounts of a sweep share it. Each account chooses by itself, so their selections are cut afterwards.

use super::select::Excluded;
use super::{Selection, Sweep};

const DAY: u64 = 86_400_000;

impl Sweep {
    /// How many of its `chosen` stacks each location may tear down. The locations take turns. Each day another one begins, so
    /// that stacks that fail again and again do not use up the limit for good.
    pub fn shares(&self, chosen: &[usize]) -> Vec<usize> {
        let Some(limit) = self.total_limit.filter(|limit| chosen.iter().sum::<usize>() > *limit) else { return chosen.to_vec() };
        let mut waiting: Vec<usize> = (0..chosen.len()).filter(|n| chosen[*n] > 0).collect();
        let first = usize::try_from(self.timestamp / DAY).unwrap_or_default() % waiting.len();
        waiting.rotate_left(first);
        let turns = (0..limit).flat_map(|round| waiting.iter().filter(move |n| chosen[**n] > round));
        let mut shares = vec![0; chosen.len()];
        turns.take(limit).for_each(|n| shares[*n] += 1);
        shares
    }
}

impl Selection {
    /// Keeps the first stacks. Consumers come first, so no stack that stays imports from a chosen one.
    pub fn cut(&mut self, share: usize) {
        let over = self.chosen.split_off(share.min(self.chosen.len()));
        self.excluded.extend(over.into_iter().map(Excluded::over_total_limit));
        self.excluded.sort_by(|a, b| (&a.stack, &a.region).cmp(&(&b.stack, &b.region)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sweep::testing::{chosen, everything, excluded, selection, stack};

    fn shares(total_limit: Option<usize>, day: u64, chosen: &[usize]) -> Vec<usize> {
        Sweep { total_limit, timestamp: day * DAY, ..Sweep::default() }.shares(chosen)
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
