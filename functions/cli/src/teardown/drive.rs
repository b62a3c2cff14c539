//! Works on the stacks of a command, side by side, in the order that their [`Group`] gives.

use ebb_engine::stack_order::group::{Group, Start};
use futures::TryStreamExt;
use futures::stream::FuturesUnordered;

use crate::error::Result;

/// What the work has done with its stacks.
pub(super) enum Done {
    Ended,
    /// They get another turn after the others.
    PutOff,
}

/// Calls `work` with each stack, or with all members of a cycle, as soon as the `group` lets it start.
pub(super) async fn drive(mut group: Group, at_once: usize, work: impl AsyncFn(&Start) -> Result<Done>) -> Result<()> {
    let (work, mut running) = (&work, FuturesUnordered::new());
    loop {
        while let Some(start) = group.start_next(at_once) {
            running.push(async move { work(&start).await.map(|done| (start.members, done)) });
        }
        match running.try_next().await? {
            Some((members, Done::Ended)) => group.end(&members),
            Some((members, Done::PutOff)) => group.put_off(&members),
            None => return Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::time::Duration;

    use super::*;
    use crate::clock;

    /// The second in which each stack starts. Stack 0 takes 100 seconds, and every other batch takes one.
    async fn starts(batches: &[(&[usize], &[usize])]) -> Vec<u64> {
        let (began, starts) = (tokio::time::Instant::now(), RefCell::new(std::collections::BTreeMap::new()));
        let mut group = Group::unordered(9);
        group.stacks.retain(|row| batches.iter().any(|(members, _)| members.contains(&row.n)));
        for row in &mut group.stacks {
            let (members, after) = batches.iter().find(|(members, _)| members.contains(&row.n)).unwrap();
            row.goes_with = members.iter().copied().filter(|n| *n != row.n).collect();
            row.after = after.to_vec();
        }
        let work = async |Start { members, .. }: &Start| {
            starts.borrow_mut().extend(members.iter().map(|n| (*n, began.elapsed().as_secs())));
            clock::sleep(Duration::from_secs(if *members == [0] { 100 } else { 1 })).await;
            Ok(Done::Ended)
        };
        drive(group, 5, work).await.unwrap();
        starts.into_inner().into_values().collect()
    }

    #[tokio::test(start_paused = true)]
    async fn five_run_together_and_a_slow_one_delays_only_what_comes_after_it() {
        let batches: [(&[usize], &[usize]); 8] =
            [(&[0], &[]), (&[1], &[0]), (&[2], &[]), (&[3], &[]), (&[4], &[]), (&[5], &[]), (&[6], &[]), (&[7], &[6])];
        assert_eq!(starts(&batches).await, [0, 100, 0, 0, 0, 0, 1, 2]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_cycle_of_six_starts_together() {
        assert_eq!(starts(&[(&[1], &[]), (&[2, 3, 4, 5, 6, 7], &[]), (&[8], &[2])]).await, [0, 1, 1, 1, 1, 1, 1, 2]);
    }
}
