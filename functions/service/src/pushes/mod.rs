//! Reads the pushes from which the age of a stack counts. The rule is in `ebb_engine::sweep`; a sweep asks it when it chooses, when a
//! stack's turn comes, and once more when the teardown has the lock.
//!
//! For example, `Web` needs `Api`, and `Api` needs `Data`. Their states are ten days old. Today's push has passed `Data` unchanged,
//! and has failed in `Api`. The events of `Data` and `Api` give these two their own pushes. `Web` has no new events, so it gets the
//! push of `Api`.

mod under_lock;

use std::collections::BTreeMap;

use ebb_engine::previews::records::{ByStack, Records};
use ebb_engine::sweep::{SeenInUse, Select, Tree};
use ebb_model::cdkd::history::{MOST_SKEW, Push, PushEnd};
use ebb_model::{Instant, Result, RunResult, StackRef};
use ebb_store::bucket::retry::{retry_transient, retry_while};
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::{at_once, previews};
pub(crate) use under_lock::{check_under_lock, conditions_of_sweep};

use crate::neighbours::Neighbourhood;
use crate::stack_order::users::Users;

/// The pushes under one prefix, for the conditions of one sweep. The run of `at` only says where.
#[derive(Clone, Copy)]
pub(crate) struct PushReader<'a> {
    pub(crate) at: Neighbourhood<'a>,
    pub(crate) select: &'a Select,
    pub(crate) files: &'a RunFiles,
}

impl PushReader<'_> {
    /// Gives its pushes to each tree that the sweep means.
    pub(crate) async fn note_all(self, trees: &mut [Tree]) -> Result<()> {
        let asked = self.select.matching(trees);
        // An earlier push makes none of them younger.
        let oldest = asked.iter().filter_map(|&n| trees[n].deployed_at()).min().unwrap_or(Instant::EPOCH);
        self.note(trees, &asked, oldest).await
    }

    /// For each of the `chosen` trees, the refusal if a push has made it young again.
    pub(crate) async fn check_chosen(self, trees: &[Tree], chosen: &[usize], chosen_at: Instant) -> Vec<Result<()>> {
        let mut trees = trees.to_vec();
        let noted = self.note_since(&mut trees, chosen, chosen_at).await;
        chosen.iter().map(|&n| noted.clone().and_then(|()| trees[n].refuse_pushed(self.select, chosen_at))).collect()
    }

    /// Gives the `chosen` trees their pushes. The others get only those since the choice, which has seen the earlier ones.
    pub(crate) async fn note_since(self, trees: &mut [Tree], chosen: &[usize], chosen_at: Instant) -> Result<()> {
        self.note(trees, chosen, chosen_at - MOST_SKEW).await
    }

    /// Gives the `asked` trees their own pushes, the unfinished ones of needed stacks that have started `after` this time, and
    /// their pull requests.
    async fn note(self, trees: &mut [Tree], asked: &[usize], after: Instant) -> Result<()> {
        let matching = self.select.matching(trees);
        if !self.select.counts_pushes() && !matching.iter().any(|&n| trees[n].has_ttl(self.select)) {
            return Ok(());
        }
        let mut earliest: BTreeMap<usize, Instant> = matching.into_iter().map(|n| (n, after)).collect();
        earliest.extend(asked.iter().map(|&n| (n, after.min(trees[n].deployed_at().unwrap_or(Instant::EPOCH)))));
        let reads: Vec<_> =
            earliest.iter().map(|(&n, &after)| last_push(self.at, self.files, trees[n].stack_ref(), after)).collect();
        let (pushes, records) = tokio::join!(at_once(reads), self.records());
        let mut unfinished = BTreeMap::new();
        for (&n, push) in earliest.keys().zip(pushes) {
            unfinished.extend(push.clone().filter(|push| push.end != PushEnd::Succeeded).map(|push| (n, push)));
            if let Ok(facts) = &mut trees[n].facts {
                facts.pushes.own = push;
            }
        }
        // A closed preview has no age that the push of a needed stack could put off.
        if self.select.closed.is_some() {
            return Ok(());
        }
        let records = records?;
        let by_stack = ByStack::new(&records);
        for &n in earliest.keys() {
            let found = by_stack.about(&trees[n].stack_ref());
            if let Ok(facts) = &mut trees[n].facts {
                facts.pull_requests = found.into_iter().map(|(_, record)| SeenInUse::from_record(record)).collect();
            }
        }

        let users = Box::pin(Users::find(self.at, trees, &Vec::from_iter(unfinished.keys().copied()))).await?;
        for (needed, push) in unfinished {
            for user in users.all_of(needed) {
                if let Ok(facts) = &mut trees[user].facts
                    && facts.pushes.needed_stack.as_ref().is_none_or(|known| known.started_at < push.started_at)
                {
                    facts.pushes.needed_stack = Some(push.clone());
                }
            }
        }
        Ok(())
    }

    /// Reads what the workflows have reported about pull requests. The sweep of closed previews reads that before each stack.
    async fn records(self) -> Result<Vec<Records>> {
        if self.select.closed.is_some() {
            return Ok(Vec::new());
        }
        retry_transient(self.at.clock, || previews::read_all(self.at.bucket, &self.at.run.prefix)).await
    }
}

/// Returns the stack's last push `after` this time, if there is one. Tries again if the bucket does not answer.
async fn last_push(at: Neighbourhood<'_>, files: &RunFiles, stack: StackRef, after: Instant) -> Option<Push> {
    let read = || at.index.runs.last_push(at.bucket, files, &stack, after);
    let is_transient =
        |push: &Option<Push>| matches!(push, Some(Push { end: PushEnd::Unread(why), .. }) if why.run_result == RunResult::Error);
    retry_while(at.clock, is_transient, read).await
}
